/** A cluster keeps answering while it has a node of the previous release. `LOGMR_PREVIOUS_RELEASE` names a built checkout of that release. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { withNode } from "../../../src/client/remote/connect.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const processes = new Processes();
afterAll(() => processes.close());

const logsOf = (name: string) => join(processes.directory, `logs-${name}`);
const flagsOf = (name: string) => [
  ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", name, "--threads", "1"],
  ...["--data-dir", join(processes.directory, name), "--logs", `s=${logsOf(name)}`, "--logs", `t=${logsOf(name)}-text`],
];

const TEXT_LOGS = {
  syslog: ["a: Refused. id: 7", "a: Refused, id: 7, peer: 10.0.0.1:5", "a: x", "a: y", "[DROP] x"].map(
    (rest) => `2026-03-02T10:00:00Z gw ${rest}`,
  ),
  batch: ["2026-03-02 10:00:00.120 47 ERROR cannot pay"],
  quoted: ["[2026-03-02 10:00:00] fw.INFO: SRC=own [SRC=quoted] Took: 5 ms Max Memory: 8 MB"],
  spelled: ['<e time="2026-03-02T10:00:00Z" level = "WARN"><data name="id" value="7"/><msg a="1">up</msg ></e>'],
  exported: [
    "2026-03-02T10:00:01Z [2026-03-02 10:00:00] shop.INFO: a",
    "\tb",
    "2026-03-02T10:00:01Z [2026-03-02 10:00:00] shop.INFO: c",
  ],
  modsecurity: ["[02/Mar/2026:10:00:00.123456 +0100] [shop/sid#55d0] started"],
  xml: ["<e><time>2026-03-02T10:00:00Z</time><msg>up</msg></e>"],
};
/** Queries that releases before 0.5 answered differently, each with its answer. */
const REVISED = [
  ["SELECT string_agg(day, '') AS days", '{"days":"123456"}'],
  ["SELECT count(_client) AS n FROM 't:syslog'", '{"n":2}'],
  ["SELECT count(*) AS n FROM logs ANTI JOIN (SELECT day FROM logs WHERE day < 3) e USING (day)", '{"n":4}'],
  ["SELECT count(*) AS n FROM logs SEMI JOIN (SELECT day FROM logs WHERE day < 3) e USING (day)", '{"n":2}'],
  ["SELECT count(*) AS n FROM 't:syslog'", '{"n":10}'],
  ["SELECT count(id) AS n FROM 't:syslog'", '{"n":4}'],
  ["SELECT count(ip_prefix(peer)) AS n FROM 't:syslog'", '{"n":2}'],
  ["SELECT DISTINCT _message FROM 't:batch'", '{"_message":"cannot pay"}'],
  ["SELECT DISTINCT _message FROM 't:xml'", '{"_message":"up"}'],
] as const;

function writeDays(name: string, days: readonly number[]): void {
  mkdirSync(logsOf(name));
  mkdirSync(`${logsOf(name)}-text`);
  for (const [file, lines] of Object.entries(TEXT_LOGS))
    writeFileSync(join(`${logsOf(name)}-text`, file), `${lines.join("\n")}\n`);
  for (const day of days) {
    const items = [{ sku: "A" }, { sku: "B" }];
    const record = { ts: `2026-03-0${day}T10:00:00Z`, level: "info", day, tags: ["a", "a"], items };
    writeFileSync(join(logsOf(name), `app.log.${7 - day}`), `${JSON.stringify(record)}\n`);
  }
}

const query = (sql: string, { grpc }: NodeProcess) =>
  runClient(["query", sql, ...(sql.includes("'t:") ? [] : ["s:"]), "--node", grpc]);
const untilAnswer = (sql: string, node: NodeProcess, answer: string) =>
  eventually(async () => {
    const seen = await query(sql, node);
    return seen.stdout === `${answer}\n` ? { found: seen, seen } : { seen };
  });

describe.skipIf(RELEASED === undefined)(
  "With a node of the previous release (skipped without LOGMR_PREVIOUS_RELEASE)",
  () => {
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
      "SELECT last(a.day) FROM logs a FULL JOIN logs b USING (day)",
      "SELECT list_distinct(tags), count(*) WHERE tags = ['a', 'a'] GROUP BY 1",
      "SELECT count(*) WHERE lower(items.sku) = 'a'",
      "SELECT DISTINCT lower('É' || level), 'É' || level ~ '(?i)é'",
      "SELECT DISTINCT SRC, Took FROM 't:quoted'",
      "SELECT DISTINCT _level, message, \"_fields.id\" FROM 't:spelled'",
      "SELECT DISTINCT message FROM 't:exported' ORDER BY 1",
      "SELECT DISTINCT _time FROM 't:modsecurity'",
    ])("both nodes give the same answer to %s", async (sql) => {
      const { code, stdout } = await query(sql, old);
      expect(code).toBe(0);
      expect(await query(sql, current)).toMatchObject({ code, stdout });
    });

    test.each(REVISED)("either node can plan %s", async (sql, answer) => {
      for (const node of [current, old])
        expect(await query(sql, node)).toMatchObject({ code: 0, stdout: `${answer}\n` });
    });

    test("the new node refuses SQL that the old one lacks, and names the old one", async () => {
      const { code, stderr } = await query("SELECT day, count(*) GROUP BY ROLLUP (day)", current);
      expect(code).toBe(2);
      expect(stderr).toMatch(/ROLLUP.* is not available yet: .*\bold\b/);
    });

    test("either node notes the records that a level cannot match", async () => {
      for (const { grpc } of [current, old]) {
        const { stderr } = await runClient(["search", "level:error Refused", "t:syslog", "--node", grpc]);
        expect(stderr).toContain("4 records have no level");
      }
    });

    test("the new node reads the fields inside text as the old one does", async () => {
      const { stdout } = await query("SELECT SRC, count(*) AS n FROM 't:quoted' GROUP BY 1", current);
      expect(stdout).toBe('{"SRC":"own","n":2}\n');
    });

    test("the new node advertises every revision of the old one", async () => {
      const members = await withNode(current.grpc, (client) => client.members());
      const [own, previous] = ["new", "old"].map((node) => members.find(({ name }) => name === node)?.revisions);
      expect(previous).toHaveProperty(["release:0.8"], 1);
      expect(own).toMatchObject({ ...previous, "release:0.9": 1 });
    });

    test("a query, a search and a rule can have computed fields", async () => {
      const [formats, rules] = ["own.yaml", "rules.yaml"].map((name) => join(processes.directory, name));
      writeFileSync(formats, "own: { format: auto, fields: { _user: { sql: day } } }");
      writeFileSync(rules, "rules: [{ name: a, search: '_user:1', sources: [s], above: 0 }]");
      const commands = [
        [/^\{"n":6\}\n$/, "query", "SELECT count(_user) AS n", "s:"],
        [/^1\n$/, "search", "-c", "_user:2", "s:"],
        [/created|unchanged/, "alerts", "apply", rules],
      ] as const;
      for (const { grpc } of [current, old]) {
        for (const [answer, ...words] of commands) {
          const { code, stdout, stderr } = await runClient([...words, "--formats", formats, "--node", grpc]);
          expect(code, stderr).toBe(0);
          expect(stdout).toMatch(answer);
        }
      }
    });

    test("a search through either node sees the elements of arrays", async () => {
      for (const { grpc } of [current, old])
        expect((await runClient(["search", "-c", "tags:a", "s:", "--node", grpc])).stdout).toBe("6\n");
    });
  },
);
