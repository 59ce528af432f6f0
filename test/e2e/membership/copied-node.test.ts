import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runNode } from "../../support/node-process.js";
import { freeListeners } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

test("Of two nodes with copies of one data directory, the newer exits and names the other's address", async () => {
  const original = join(processes.directory, "original");
  const copy = join(processes.directory, "copy");
  const first = await processes.node(["--name", "web-1", "--data-dir", original]);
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
});
