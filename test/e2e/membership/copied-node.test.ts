import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { untilProblems } from "../../support/doctor.js";
import { Processes, runClient, runNode } from "../../support/node-process.js";
import { reservedListeners } from "../../support/ports.js";
import { freeListeners } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

test("Of two nodes with copies of one data directory, the newer exits and names the other's address", async () => {
  const original = join(processes.directory, "original");
  const copy = join(processes.directory, "copy");
  const first = await processes.nodeWith([...(await reservedListeners()), "--name", "web-1", "--data-dir", original]);
  first.process.kill("SIGTERM");
  await first.ended;
  cpSync(original, copy, { recursive: true });
  const again = await processes.nodeWith([
    ...["--listen", first.listen, "--grpc", first.grpc, "--http", first.http],
    ...["--data-dir", original],
  ]);
  const listeners = freeListeners();
  const clone = await runNode([...listeners, "--data-dir", copy, "--join", again.listen]);
  expect(clone).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`web-1 is already running at ${again.grpc} with this identity`),
  });
  expect(again.process.exitCode).toBeNull();
  await untilProblems(["--node", again.grpc], ["duplicate-identity web-1"]);
});

test("A copy that starts before its original is reported until the other machine has its own identity", async () => {
  const [original = "", copy = "", logs = ""] = ["a", "b", "logs"].map((name) => join(processes.directory, name));
  mkdirSync(logs);
  writeFileSync(join(logs, "a.log"), "line\n");
  const seed = await processes.node(["--name", "seed", "--threads", "1"]);
  const flags = ["--join", seed.listen, "--logs", `web=${logs}`, "--threads", "1"];
  const first = await processes.node([...flags, "--name", "web-2", "--data-dir", original]);
  first.process.kill("SIGTERM");
  await first.ended;
  cpSync(original, copy, { recursive: true });
  const clone = await processes.node([...flags, "--data-dir", copy]);
  const count = () => runClient(["search", "line", "web:", "--count", "--quiet", "--node", seed.grpc]);
  // So far, the data directory has only moved.
  await expect.poll(count, { timeout: 30_000 }).toMatchObject({ code: 0, stdout: "1\n" });
  await untilProblems(["--node", seed.grpc], []);

  const again = [
    ...flags,
    "--listen",
    first.listen,
    "--grpc",
    first.grpc,
    "--http",
    first.http,
    "--data-dir",
    original,
  ];
  expect(await runNode(again)).toMatchObject({ code: 2, stderr: expect.stringContaining(clone.grpc) });
  await untilProblems(["--node", seed.grpc], ["duplicate-identity web-2"]);
  expect(await count()).toMatchObject({ code: 4, stdout: "1\n", stderr: expect.stringContaining(first.grpc) });

  await processes.nodeWith([...again, "--new-identity", "--name", "web-3"]);
  await untilProblems(["--node", seed.grpc], []);
  expect(await count()).toMatchObject({ code: 0, stdout: "2\n" });
});
