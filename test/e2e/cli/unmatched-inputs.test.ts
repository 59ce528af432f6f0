/** An input without files is never skipped silently, although the other inputs of a cluster's search have some. */

import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CLIENT_FILE, Processes, runClient } from "../../support/node-process.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

const at = (name: string): string => join(processes.directory, name);
let node: string;
beforeAll(async () => {
  const sources = ["web", "sys", "empty"];
  for (const name of sources) mkdirSync(at(name));
  const lines = `{"time":"${new Date().toISOString()}","level":"error","message":"payment failed"}\n`.repeat(3);
  for (const name of ["web/access.log", "sys/app.log"]) writeFileSync(at(name), lines);
  node = (await processes.node(sources.flatMap((name) => ["--logs", `${name}=${at(name)}`]))).grpc;
});

test.each([
  ["search", "web:acess.log", 4],
  ["search", "empty:", 0],
  ["patterns", "web:*.gz", 0],
  ["why", "web:acess.log", 4],
])("%s names %s, and exits with %i", async (command, input, exitCode) => {
  const { code, stderr } = await runClient([command, "payment", input, "sys:", "--node", node]);
  expect(code).toBe(exitCode);
  expect(stderr.split(`"${input}" matches no file`)).toHaveLength(2);
});

test.each([[[]], [["web:access.log", "sys:"]]])("a search of %j has no note", async (inputs) => {
  expect(await runClient(["search", "-c", "payment", ...inputs, "--node", node])).toEqual({
    code: 0,
    stdout: "6\n",
    stderr: "",
  });
});

test("a report does not count sources as files", async () => {
  const { stdout } = await runClient(["report", "web:", "sys:", "--output", "terminal", "--node", node]);
  expect(stdout).toContain("2 inputs");
});

test("tail names the input for which it waits", async () => {
  const child = spawn(process.execPath, [CLIENT_FILE, "tail", "payment", "sys:", "web:acess.log", "--node", node], {
    env: environment(),
  });
  processes.adopt(child);
  const lines = createInterface(child.stderr)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toContain("Following 1 file");
  expect((await lines.next()).value).toContain('"web:acess.log" matches no file');
});
