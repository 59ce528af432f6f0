/** `why` follows a failure across nodes. `LOGMR_PREVIOUS_RELEASE` names a built checkout of the previous release. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const processes = new Processes();
afterAll(() => processes.close());

const STACK = ["Traceback (most recent call last):", '  File "a.py", line 9, in run', "    go()", "KeyError: 'id'"];

/** The callee, at depth 1, has a clock that is five seconds ahead. It becomes slow, and later fails. */
function flagsOf(name: string, depth: number): readonly string[] {
  const logs = join(processes.directory, `logs-${name}`);
  const lines = Array.from({ length: 1800 }, (_, at) => {
    const hasFailed = at >= 1500 && at % 2 === 0;
    const fields = {
      time: new Date(Date.UTC(2026, 2, 2, 10) + 1000 * (at + 5 * depth)),
      level: hasFailed ? "error" : "info",
      ...{ trace_id: `t${at}`, span_id: `s${depth}`, parent_id: `s${depth - 1}` },
      duration_ms: 20 - 10 * depth + (at >= 1200 ? 900 : 0),
    };
    return (hasFailed ? ["it broke", ...STACK] : ["done"]).map((msg) => `${JSON.stringify({ ...fields, msg })}\n`);
  });
  mkdirSync(logs);
  writeFileSync(join(logs, "app.json"), lines.flat().join(""));
  return [
    ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", name, "--threads", "1"],
    ...["--data-dir", join(processes.directory, name), "--logs", `app=${logs}`],
  ];
}

test.skipIf(RELEASED === undefined)(
  "A chain leads to a node of the previous release (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const current = await processes.nodeWith(flagsOf("front", 0));
    const flags = [...flagsOf("store", 1), "--join", current.listen];
    const old = await processes.command(process.execPath, [nodeFile(RELEASED ?? ""), ...flags]);
    for (const { grpc } of [current, old]) {
      await eventually(async () => {
        const seen = await runClient(["query", "SELECT count(DISTINCT _node) AS n FROM 'app:*'", "--node", grpc]);
        return seen.stdout === '{"n":2}\n' ? { found: true, seen } : { seen };
      });
      const { code, stdout, stderr } = await runClient(["why", "app:", "--node", grpc, "--output", "json"]);
      expect(code, stderr).toBe(0);
      const story = { evidence: "traces", chain: [{ service: "store" }, { service: "front" }] };
      expect(JSON.parse(stdout).incidents).toMatchObject([
        { kind: "errors", window: { matches: 300 }, ...story },
        { kind: "slow", ...story },
      ]);
    }
  },
);
