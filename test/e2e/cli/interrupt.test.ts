/** The effect of Ctrl-C on a cluster query. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient, startClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const LINES = 1_000_000;
const QUERY = "SELECT count(DISTINCT sha256(_raw)) FROM 'web:*.log'";

/** Every line is distinct, so that a job over them takes seconds. */
function writeLogs(directory: string): void {
  mkdirSync(directory);
  const lines = Array.from({ length: LINES }, (_, line) => `line ${line}\n`);
  writeFileSync(join(directory, "app.log"), lines.join(""));
}

async function jobStates(node: NodeProcess): Promise<readonly string[]> {
  const { stdout } = await runClient(["jobs", "--node", node.grpc, "--output", "json"]);
  return (JSON.parse(stdout) as readonly { readonly state: string }[]).map(({ state }) => state);
}

test("Interrupting a query cancels its job, unless it has an explicit key", async () => {
  const logs = join(processes.directory, "logs");
  writeLogs(logs);
  const node = await processes.node(["--logs", `web=${logs}`, "--threads", "1"]);
  const interrupt = async (
    flags: readonly string[],
    code: number | null,
    isExpected: (states: readonly string[]) => boolean,
  ) => {
    const client = startClient(["query", QUERY, "--node", node.grpc, ...flags]);
    const running = async () => {
      const seen = await jobStates(node);
      return seen.includes("RUNNING") ? { found: true, seen } : { seen };
    };
    await eventually(running);
    client.kill("SIGINT");
    expect(await client.ended).toBe(code);
    const seen = await jobStates(node);
    expect(isExpected(seen), JSON.stringify(seen)).toBe(true);
  };
  await interrupt([], 130, (states) => states.join() === "CANCELLED");
  await interrupt(["--id", "kept"], null, (states) => states.includes("RUNNING") || states.includes("COMPLETED"));
});
