/** A cluster keeps answering while it has a node of 0.4.0. `LOGMR_RELEASED_0_4` names a built checkout of that release. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_RELEASED_0_4;
const processes = new Processes();
afterAll(() => processes.close());

const ANY_PORTS = { listen: "127.0.0.1:0", grpc: "127.0.0.1:0" };
const logsOf = (name: string) => join(processes.directory, `logs-${name}`);
const flagsOf = (name: string, { listen, grpc } = ANY_PORTS) => [
  ...["--listen", listen, "--grpc", grpc, "--http", "127.0.0.1:0", "--name", name, "--threads", "1"],
  ...["--data-dir", join(processes.directory, name), "--logs", `s=${logsOf(name)}`],
];

function writeDays(name: string, days: readonly number[]): void {
  mkdirSync(logsOf(name));
  for (const day of days) {
    const items = [{ sku: "A" }, { sku: "B" }];
    const record = { ts: `2026-03-0${day}T10:00:00Z`, level: "info", day, tags: ["a", "a"], items };
    writeFileSync(join(logsOf(name), `app.log.${7 - day}`), `${JSON.stringify(record)}\n`);
  }
}

const query = (sql: string, { grpc }: NodeProcess) => runClient(["query", sql, "s:", "--node", grpc]);
const untilAnswer = (sql: string, node: NodeProcess, answer: string) =>
  eventually(async () => {
    const seen = await query(sql, node);
    return seen.stdout === `${answer}\n` ? { found: seen, seen } : { seen };
  });
const ORDERED = "SELECT string_agg(day, '') AS days";

describe.skipIf(RELEASED === undefined)("With a node of 0.4.0 (skipped without LOGMR_RELEASED_0_4)", () => {
  let current: NodeProcess;
  let old: NodeProcess;
  beforeAll(async () => {
    writeDays("new", [1, 3, 5]);
    writeDays("old", [2, 4, 6]);
    current = await processes.nodeWith(flagsOf("new"));
    const released = [nodeFile(RELEASED ?? ""), ...flagsOf("old"), "--join", current.listen];
    old = await processes.command(process.execPath, released);
    for (const node of [current, old]) await untilAnswer("SELECT count(*) AS n", node, '{"n":6}');
  });

  test.each([
    ORDERED,
    "SELECT last(a.day) FROM logs a FULL JOIN logs b USING (day)",
    "SELECT list_distinct(tags), count(*) WHERE tags = ['a', 'a'] GROUP BY 1",
    "SELECT count(*) WHERE lower(items.sku) = 'a'",
  ])("both nodes give the same answer to %s", async (sql) => {
    const { code, stdout } = await query(sql, old);
    expect(code).toBe(0);
    expect(await query(sql, current)).toMatchObject({ code, stdout });
  });

  test("a note names the node until it is upgraded, and then the order is right", async () => {
    expect((await query(ORDERED, current)).stderr).toContain("instead of _time; upgrade old");
    old.process.kill("SIGTERM");
    await old.ended;
    await processes.nodeWith(flagsOf("old", old));
    expect((await untilAnswer(ORDERED, current, '{"days":"123456"}')).stderr).not.toContain("upgrade");
  });
});
