/** Newer readings on a cluster that has a node of 0.3.0. `LOGMR_RELEASED_0_3` names a built checkout of that release. */

import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_RELEASED_0_3;
const MODIFIED = new Date("2026-05-03T00:00:00Z");
const processes = new Processes();
afterAll(() => processes.close());

/** One record of each log has the word `needle`. */
const LOGS: Readonly<Record<string, readonly string[]>> = {
  audit: ["type=USER_CMD msg=audit(1777708800.100:7): auid=0 msg='op=needle res=failed'"],
  akamai: ["#Fields: date time cs-ip cs-uri sc-status", "2026-05-02 08:00:00 192.0.2.1 /needle 404"],
  cmtrace: ['<![LOG[needle]LOG]!><time="08:00:00.123-60" date="05-02-2026" component="A" type="3">'],
  epoch: ["a|7|1777708800000|needle", "b|8|1777708860000|y"],
  events: [
    '{"involvedObject":{"kind":"Pod"},"reason":"needle","type":"Normal","lastTimestamp":"2026-05-02T08:00:00Z"}',
  ],
  flask: ['192.0.2.1 - - [02/May/2026 08:00:00] "GET /needle HTTP/1.1" 404 -'],
  fraction: ['{"response_flags":"needle","response_code":502.0,"bytes_sent":10.0}'],
  general: ["260502 18:00:00\t     7 Query\tSELECT needle", "\t\t     8 Query\tCOMMIT"],
  layouts: [
    '{"time":"2026-05-02T08:00:00Z","msg":"needle"}',
    '{"time":"5/2/2026 1:00:00 PM"}',
    '{"time":"05/02/2026 14:00:00"}',
  ],
  quotes: ["level=info user='a needle' n=1"],
};
const NAMES = Object.keys(LOGS);

function flagsOf(name: string): readonly string[] {
  const logs = join(processes.directory, `logs-${name}`);
  mkdirSync(logs);
  for (const [log, lines] of Object.entries(LOGS)) {
    writeFileSync(join(logs, `${log}.log`), `${lines.join("\n")}\n`);
    utimesSync(join(logs, `${log}.log`), MODIFIED, MODIFIED);
  }
  return [
    ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", name, "--threads", "1"],
    ...["--data-dir", join(processes.directory, name), "--logs", `var=${logs}`],
  ];
}

const query = (sql: string, { grpc }: NodeProcess) => runClient(["query", sql, "--node", grpc]);

let current: NodeProcess;
beforeAll(async () => {
  current = await processes.nodeWith(flagsOf("new"));
});

test("an upgraded cluster uses the newer reading", async () => {
  const { stdout, stderr } = await query("SELECT res FROM 'var:audit.log'", current);
  expect(stdout).toBe('{"res":"failed"}\n');
  expect(stderr).not.toContain("0.3.0");
});

describe.skipIf(RELEASED === undefined)("With a node of 0.3.0 (skipped without LOGMR_RELEASED_0_3)", () => {
  let old: NodeProcess;
  beforeAll(async () => {
    const program = nodeFile(RELEASED ?? "");
    old = await processes.command(process.execPath, [program, ...flagsOf("old"), "--join", current.listen]);
    for (const node of [current, old]) {
      await eventually(async () => {
        const seen = await query("SELECT count(*) AS n FROM 'var:fraction.log'", node);
        return seen.stdout === '{"n":2}\n' ? { found: true, seen } : { seen };
      });
    }
  });

  test("either node searches the logs of both, with a note", async () => {
    for (const node of [current, old]) {
      expect(await query("SELECT count(*) AS n FROM 'var:*' WHERE contains(_raw, 'needle')", node)).toMatchObject({
        code: 0,
        stdout: `{"n":${2 * NAMES.length}}\n`,
        stderr: expect.stringContaining("cmtrace logs are read as in version 0.3.0"),
      });
    }
  });

  test.each(NAMES)("both nodes compile the same plan for %s, and read the same record", async (name) => {
    const groups = `GROUP BY "supplied fields" || _raw, _time, _level`;
    const sql = `SELECT count(*) AS n FROM 'var:${name}.log' WHERE contains(_raw, 'needle') ${groups}`;
    for (const node of [current, old]) expect(await query(sql, node)).toMatchObject({ code: 0, stdout: '{"n":2}\n' });
  });
});
