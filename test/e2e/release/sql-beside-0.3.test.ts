/** New SQL on a cluster that has a node of 0.3.0. `LOGMR_RELEASED_0_3` names a built checkout of that release. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_RELEASED_0_3;
const processes = new Processes();
afterAll(() => processes.close());

/** Of 20,000 requests, every tenth never ends. The ends are too many for a lookup. */
const LOG = Array.from({ length: 20_000 }, (_, id) =>
  (id % 10 === 0 ? ["start"] : ["start", "end"]).map(
    (msg) =>
      `${JSON.stringify({ time: new Date(1.77e12 + id), level: "info", msg, id, tags: [msg], to: { ms: "9ms" } })}\n`,
  ),
)
  .flat()
  .join("");

function flagsOf(name: string): readonly string[] {
  const logs = join(processes.directory, `logs-${name}`);
  mkdirSync(logs);
  writeFileSync(join(logs, "app.json"), LOG);
  return [
    ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", name, "--threads", "1"],
    ...["--data-dir", join(processes.directory, name), "--logs", `${name}=${logs}`],
  ];
}

const query = (sql: string, { grpc }: NodeProcess) => runClient(["query", sql, "--node", grpc]);
const joined = (kind: string, source: string, condition = "true"): string =>
  `SELECT count(*) AS n FROM '${source}:*' ${kind} JOIN (SELECT id FROM '${source}:*' WHERE msg = 'end' AND ${condition}) e USING (id)`;

let current: NodeProcess;
beforeAll(async () => {
  current = await processes.nodeWith(flagsOf("new"));
});

test.each([
  ["ANTI", "true", 2000],
  ["SEMI", "true", 36_000],
  ["ANTI", "id < 10", 37_982],
])("a cluster runs %s JOIN with the ends where %s", async (kind, condition, count) => {
  expect((await query(joined(kind, "new", condition), current)).stdout).toBe(`{"n":${count}}\n`);
});

const count = (search: string, source: string, { grpc }: NodeProcess) =>
  runClient(["search", "-c", search, `${source}:`, "--node", grpc]);

test("a search of a cluster sees the elements of arrays", async () => {
  expect((await count("tags:end", "new", current)).stdout).toBe("18000\n");
});

describe.skipIf(RELEASED === undefined)("With a node of 0.3.0 (skipped without LOGMR_RELEASED_0_3)", () => {
  let old: NodeProcess;
  beforeAll(async () => {
    const program = nodeFile(RELEASED ?? "");
    old = await processes.command(process.execPath, [program, ...flagsOf("old"), "--join", current.listen]);
    await eventually(async () => {
      const seen = await query("SELECT count(*) FROM 'old:*'", current);
      return seen.code === 0 ? { found: true, seen } : { seen };
    });
  });

  test("searches and queries have the old reading, and only new syntax is refused", async () => {
    for (const [node, source] of [
      [current, "old"],
      [old, "new"],
    ] as const) {
      expect(await count("msg:end -tags:end", source, node)).toMatchObject({
        stdout: "18000\n",
        stderr: expect.stringContaining("until every node is upgraded"),
      });
      const sql = `SELECT "to.ms" * 1000 AS ms, json_extract_string(tags, '/0') AS tag FROM '${source}:*' LIMIT 1`;
      expect((await query(sql, node)).stdout).toBe('{"ms":9,"tag":"start"}\n');
    }
    for (const value of [
      "to.ms",
      "unnest(tags)",
      "tags[1]",
      "tags ->> 0",
      "time::time",
      "time - time",
      "bool_or(id > 1)",
    ]) {
      expect(await query(`SELECT ${value} FROM 'old:*' LIMIT 1`, current), value).toMatchObject({
        stdout: "",
        stderr: expect.stringMatching(/version 0.3.0.* does not support/),
      });
    }
  });

  test.each([[[]], [["-n", "3"]]])("a search with the flags %j prints its matches and no other line", async (flags) => {
    const words = ["search", "id:>4 id:<6", "old:", "--output", "raw", "--node", current.grpc, ...flags];
    expect((await runClient(words)).stdout).toBe(LOG.match(/^.*"id":5,.*\n/gm)?.join(""));
  });

  test("ANTI JOIN is right or refused, and an inner join still runs", async () => {
    expect((await query(joined("ANTI", "new", "id >= 0"), current)).stdout).toBe(`{"n":2000}\n`);
    expect(await query(joined("ANTI", "old"), current)).toMatchObject({
      stdout: "",
      stderr: expect.stringContaining("sql-syntax"),
    });
    expect(await query(joined("ANTI", "new"), old)).toMatchObject({ code: 2, stdout: "" });
    expect((await query(joined("INNER", "old"), current)).stdout).toBe(`{"n":36000}\n`);
  });
});
