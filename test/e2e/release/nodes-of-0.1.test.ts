/**
 * Runs alongside nodes of release 0.1, and on their data directories. Needs a build of that version:
 * `LOGMR_RELEASED_0_1=/path/to/it npx vitest run test/e2e/release/nodes-of-0.1.test.ts`.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_RELEASED_0_1;
const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";
const LINES = { one: 100, two: 20, three: 3, alone: 100 } as const;
/** Ten starts and stops of nodes, some of which wait for the others. */
const TIMEOUT_MS = 300_000;
type Name = keyof typeof LINES;

const processes = new Processes();
afterAll(() => processes.close());

const ANY_PORT = { listen: "127.0.0.1:0", grpc: "127.0.0.1:0", http: "127.0.0.1:0" };

/** Starts a node with private logs, on the released or the current version. A restart reuses its addresses. */
async function start(name: Name, version: "released" | "this", joined?: NodeProcess, at = ANY_PORT) {
  const directory = join(processes.directory, `logs-${name}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "access.log"), LINE.repeat(LINES[name]));
  const flags = [
    ...["--listen", at.listen, "--grpc", at.grpc, "--http", at.http, "--name", name, "--threads", "1"],
    ...["--data-dir", join(processes.directory, name), "--logs", `web=${directory}`],
    ...(joined === undefined ? [] : ["--join", joined.listen]),
  ];
  if (version === "this") return await processes.nodeWith(flags);
  return await processes.command(process.execPath, [nodeFile(RELEASED ?? ""), ...flags]);
}

const runQuery = ({ grpc }: NodeProcess, ...flags: string[]) =>
  runClient(["query", COUNT, "--node", grpc, "--output", "json", ...flags]);

const untilCounted = (node: NodeProcess, lines: number) =>
  eventually(async () => {
    const seen = await runQuery(node, "--wait", "0s");
    return seen.stdout.includes(`:${lines}}`) ? { found: true, seen } : { seen };
  });

async function stop(node: NodeProcess): Promise<void> {
  node.process.kill("SIGTERM");
  await node.ended;
}

describe.skipIf(RELEASED === undefined)("With nodes of release 0.1 (skipped without LOGMR_RELEASED_0_1)", () => {
  test(
    "no result is incomplete during an upgrade, even if the first new node restarts",
    async () => {
      const one = await start("one", "released");
      const two = await start("two", "released", one);
      for (const node of [one, two]) await untilCounted(node, 120);
      const three = await start("three", "this", one);
      // Each version reads only the logs of its own nodes. A query over both is rejected.
      const isRefused = async (node: NodeProcess) => {
        const { code, stdout, stderr } = await runQuery(node, "--wait", "0s");
        expect(stdout, stderr).toBe("");
        return code === 5;
      };
      for (const { grpc } of [one, two]) {
        await eventually(async () => {
          const seen = (await runClient(["members", "--node", grpc])).stdout;
          return seen.includes('"three"') ? { found: true, seen } : { seen };
        });
      }
      for (const node of [one, two, three]) expect(await isRefused(node)).toBe(true);

      await stop(three);
      for (const node of [one, two]) expect(await isRefused(node)).toBe(true);
      const again = await start("three", "this", one, three);
      await stop(two);
      expect(await isRefused(again)).toBe(true);
      const newTwo = await start("two", "this", again, two);
      expect(newTwo.id).toBe(two.id);
      await stop(one);
      expect(await isRefused(newTwo)).toBe(true);
      const newOne = await start("one", "this", again, one);
      for (const node of [newOne, newTwo, again]) await untilCounted(node, 123);
    },
    TIMEOUT_MS,
  );

  test("it refuses user code, and its data directory opens intact, with the same identity and jobs", async () => {
    const old = await start("alone", "released");
    const job = (await runClient(["submit", COUNT, "--node", old.grpc])).stdout.trim();
    expect(JSON.parse((await runClient(["result", job, "--node", old.grpc, "--output", "json"])).stdout)).toEqual([
      { lines: 100 },
    ]);
    const file = join(processes.directory, "job.ts");
    writeFileSync(file, "export default { map: (row, emit) => emit(1, 1), reduce: (a, b) => a + b };");
    const refusal = {
      code: 2,
      stdout: "",
      stderr: expect.stringContaining("runs a version of logmr without logmr run"),
    };
    expect(await runClient(["run", file, "web:", "--node", old.grpc])).toMatchObject(refusal);
    await stop(old);
    const upgraded = await start("alone", "this", undefined, old);
    expect(upgraded.id).toBe(old.id);
    const kept = await runClient(["result", job, "--node", upgraded.grpc, "--output", "json"]);
    expect([kept.code, JSON.parse(kept.stdout)]).toEqual([0, [{ lines: 100 }]]);
  });
});
