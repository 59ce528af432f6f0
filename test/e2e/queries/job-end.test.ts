import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

/** Waits until the node lists a finished job. */
const endOn = (node: NodeProcess): Promise<string> =>
  eventually(async () => {
    const { stdout } = await runClient(["jobs", "--output", "json", "--node", node.grpc]);
    return { found: JSON.parse(stdout || "[]")[0]?.ended ?? undefined, seen: stdout };
  });

test("Every node reports the same end of a job, even after a restart", async () => {
  const logs = join(processes.directory, "logs");
  mkdirSync(logs);
  writeFileSync(join(logs, "app.log"), "one\ntwo\n");
  const flags = ["--data-dir", join(processes.directory, "first"), "--logs", `app=${logs}`, "--threads", "1"];
  const first = await processes.node(flags);
  await runClient(["submit", "SELECT count(*) FROM 'app:*'", "--wait", "--node", first.grpc]);
  const ended = await endOn(first);

  first.process.kill("SIGTERM");
  await first.ended;
  const restarted = await processes.node(flags);
  expect(await endOn(restarted)).toBe(ended);
  expect(await endOn(await processes.node(["--join", restarted.listen, "--threads", "1"]))).toBe(ended);
});
