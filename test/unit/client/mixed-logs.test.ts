/** One log must not change what a search or an expression means for another. */

import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { withFieldSets } from "../../../src/engine/front/formats.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import type { Note } from "../../../src/job/note.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const root = temporaryDirectory("mixed-logs");
afterAll(() => removeDirectory(root));

const json = (...records: readonly object[]): string =>
  records.map((record) => `${JSON.stringify({ ts: "2026-03-02T10:00:00Z", msg: "done", ...record })}\n`).join("");
const syslog = (text: string): string => `2026-03-02T10:00:00Z gate api[71]: ${text}\n`;
const ACCESS = '192.0.2.7 - - [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 503 5 "-" "curl/8"\n';

/** No sample contains the `odd` record. */
const withLate = (usual: object, odd: object): string =>
  json(...Array.from({ length: 1500 }, (_, at) => ({ msg: "x".repeat(400), ...(at === 400 ? odd : usual) })));

let directories = 0;

/** Returns the directory, in which the logs are a.log, b.log and so on. */
function write(logs: readonly string[]): string {
  const directory = join(root, String(directories++));
  mkdirSync(directory);
  for (const [index, text] of logs.entries()) writeFileSync(join(directory, `${"abc"[index]}.log`), text);
  return directory;
}

const namedIn = (notes: readonly Note[]): readonly string[] =>
  notes.flatMap(({ code, files }) => (code === "mixed-types" ? files.map((file) => basename(file)) : []));

async function search(text: string, logs: readonly string[]) {
  const files: string[] = [];
  const { notes } = await searchLogs(
    { inputs: [write(logs)], threads: 1 },
    { search: parseSearch(text) },
    { onRecords: (records) => void files.push(...records.map(({ file }) => basename(file))) },
  );
  return { files: files.sort(), named: namedIn(notes) };
}

async function query(sql: string, logs: readonly string[]) {
  const { table, notes } = await runLocalQuery({ sql, files: [write(logs)], threads: 1 });
  return { values: table.rows.flat(), named: namedIn(notes) };
}

describe("a search", () => {
  test.each([
    ["db:5432", syslog("cannot reach db:5432"), json({ db: "main" })],
    ["db:5432", json({ msg: "cannot reach db:5432" }), withLate({}, { db: "main" })],
    ["body.code:E7", json({ body: '{"code":"E7"}' }), json({ "body.code": "x" })],
    ["user:ada", json({ msg: "denied user=ada" }), json({ user: "bob" })],
    ["status:500", json({ Status: 500 }), json({ status: 200 })],
    ["status:failed", syslog("backup status=failed"), ACCESS],
    ["took:>1s", syslog("done took=1500ms"), json({ took: "1" })],
    ["took:1.5", syslog("done took=1.50"), json({ took: 7 })],
    ["time:<2026-03-01T00:00:00Z", json({ msg: "done time=042" }), ACCESS],
    ["status:>200", "Completed 500 Internal Server Error in 14ms\n", json({ status: 200 })],
    ["code:5xx", json({ code: 503 }), json({ code: 0.5 })],
    ["container:web", syslog("stopped container:web"), json({ container: "db" })],
  ])("for %s finds what it finds in a log alone", async (text, log, other) => {
    expect(await search(text, [log, other])).toEqual({ files: ["a.log"], named: [] });
  });

  test.each([
    ["took:>1000", json({ took: 5000 }), json({ took: "1,500" }, { took: 2000 })],
    ["took:>1000", json({ took: 5000 }), withLate({ took: 7 }, { took: "1,500" })],
    ["pid:>=4", json({ pid: 4 }), json({ pid: "main" })],
    ["time:>=5", json({ time: 7 }), ACCESS],
  ])("for %s matches nothing in a log that it does not fit, and names that log", async (text, log, other) => {
    expect(await search(text, [log, other])).toEqual({ files: ["a.log"], named: ["b.log"] });
  });

  test.each(["took:>9ms", "took:[9ms TO 5s]"])("for %s matches no word, alone or beside durations", async (text) => {
    const durations = json({ took: "1500ms" }, { took: "2ms" });
    for (const words of [json({ took: "timeout" }, { took: "n/a" }), withLate({}, { took: "main" })]) {
      expect((await search(text, [words])).files).toEqual([]);
      expect((await search(text, [words, durations])).files).toEqual(["b.log"]);
    }
  });

  test("for a pod reads no other pod, and finds the term as text in Docker's logs", async () => {
    const directory = write([`{"log":"saw pod:api-9\\n","stream":"stdout","time":"2026-03-02T10:00:00Z"}\n`]);
    for (const pod of ["api-1", "web-1"]) {
      mkdirSync(join(directory, `pods/shop_${pod}_0d1f/main`), { recursive: true });
      writeFileSync(
        join(directory, `pods/shop_${pod}_0d1f/main/0.log`),
        "2026-03-02T10:00:00Z stdout F saw pod:api-9\n",
      );
    }
    const filesIn = async (input: string): Promise<readonly string[]> => {
      const files: string[] = [];
      const onRecords = (records) => void files.push(...records.map(({ file }) => relative(directory, file)));
      await searchLogs({ inputs: [input], threads: 1 }, { search: parseSearch("pod:api-*") }, { onRecords });
      return files.sort();
    };
    expect(await filesIn(join(directory, "pods"))).toEqual(["pods/shop_api-1_0d1f/main/0.log"]);
    expect(await filesIn(directory)).toEqual(["a.log", "pods/shop_api-1_0d1f/main/0.log"]);
  });

  test("compares a number among timestamps as its log alone does, and other logs' timestamps as times", async () => {
    const odd = withLate({ due: "2026-03-01T10:00:00Z" }, { due: "500" });
    const early = json({ due: "2026-03-07T11:00:00+02:00" });
    const text = "due:>2026-03-07T10:00:00Z";
    expect((await search(text, [odd])).files).toEqual(["a.log"]);
    expect(await search(text, [odd, early])).toEqual({ files: ["a.log"], named: [] });
  });

  test("has no note for a log whose text values all convert", async () => {
    const found = await search("pid:>=4", [json({ pid: 4 }), syslog("started")]);
    expect(found).toEqual({ files: ["a.log", "b.log"], named: [] });
  });

  test("does not match the text of a term in a log that has the field", async () => {
    const logs = [json({ db: "main", msg: "cannot reach db:5432" }), syslog("started")];
    expect((await search("-db:5432", logs)).files).toEqual(["a.log", "b.log"]);
  });

  test("fails if a comparison fits no log", async () => {
    await expect(search("took:>1000", [json({ took: "1,500" }), json({ took: "2,5", n: 1 })])).rejects.toThrow(
      "commas",
    );
  });
});

describe("SQL", () => {
  test.each(["status", "STATUS"])("%s does not read a stray key that has the spelling of another log", async (name) => {
    const stray = withLate({ status: "ok" }, { status: "ok", Status: "failed" });
    const sql = `SELECT count(*) WHERE ${name} = 'failed'`;
    expect((await query(sql, [stray])).values).toEqual([0n]);
    expect((await query(sql, [stray, json({ Status: "failed" })])).values).toEqual([1n]);
  });

  test.each([
    ["SELECT status // 100", [json({ status: "503" })], [5n]],
    ["SELECT (status + 1) // 100, coalesce(status, 0) // 100", [json({ status: "503" })], [5n, 5n]],
    ["SELECT max(status) // 100", [json({ status: "503" })], [5n]],
    ["SELECT id // 10", [json({ id: "9007199254740993" })], [900719925474099n]],
    ["SELECT status // 100.0", [json({ status: "503" })], [5.03]],
    ["SELECT n // 2", [json({ n: "3" }, { n: "1.5" })], [1.5, 0.75]],
    ["SELECT n // 2", [json({ n: "3" }, { n: "500ms" })], [1.5, 0.25]],
    ["SELECT n // 2", [json({ n: 3 }), json({ n: 1.5 })], [1, 0.75]],
    ["SELECT n // 2", [syslog("done n=3"), json({ n: 1.5 })], [1, 0.75]],
    ["SELECT bytes * 2", [ACCESS, json({ bytes: "5kB" })], [10, 10000]],
    ["SELECT status // 100 || 'xx' GROUP BY status // 100", [ACCESS, json({ status: "404" })], ["4xx", "5xx"]],
    [
      "SELECT n * 2 AS severity GROUP BY severity",
      [json({ level: "info", n: 1 }), json({ severity: "x", n: 2 })],
      [2n, 4n],
    ],
    ["SELECT n AS severity WHERE severity = 1", [json({ level: 5, n: 1 }), json({ severity: 1, n: 2 })], [1n, 2n]],
    ["SELECT n // 2 GROUP BY n", [json({ n: 9 }), json({ n: 1.5 })], [0.75, 4]],
    ["SELECT n || 'ms', count(*) GROUP BY n", [json({ n: 9 }, { n: 9 }), json({ n: 1.5 })], ["1.5ms", 1n, "9ms", 2n]],
    ["SELECT n || 'ms' AS n GROUP BY n", [json({ n: 9 }), json({ n: 1.5 })], ["1.5ms", "9ms"]],
    ["SELECT n || ':' || count(*) GROUP BY n", [json({ n: 9 }), json({ n: 1.5 })], ["1.5:1", "9:1"]],
    ["SELECT n AS m GROUP BY 1 HAVING m::text = '9'", [json({ n: 9 }), json({ n: 1.5 })], [9]],
    ["SELECT n + 1, count(*) GROUP BY n", [json({ n: 9 }), json({ n: 9 }, { n: 1.5 })], [2.5, 1n, 10, 2n]],
    ["SELECT user, user < '9' GROUP BY user", [json({ user: "ada" }), json({ user: 5 })], [5, true, "ada", false]],
    ["SELECT status + 1 GROUP BY status", [json({ status: 1 }), json({ status: 1.5 })], [2, 2.5]],
    ["SELECT count(*) WHERE status::text = 'failed'", [ACCESS, syslog("backup status=failed")], [1n]],
    ["SELECT status", [json({ Status: 500 }), json({ status: 200 })], [500n, 200n]],
    ['SELECT status, "Status"', [json({ Status: 500 }), json({ status: 200 })], [null, 500n, 200n, null]],
    ["SELECT max(status)", [withLate({ Status: 200 }, { status: 503 }), json({ status: 404 })], [503n]],
    ["SELECT sum(pid)", [json({ pid: 4 }), syslog("started")], [75]],
    ["SELECT hour(_time) AS minute, count(*) GROUP BY minute", [ACCESS, json({ minute: 7 })], [10n, 2n]],
    ["SELECT hour(_time) AS minute WHERE minute > 8", [ACCESS, json({ minute: 7 })], [10n]],
    ["SELECT count(*) FROM (SELECT n FROM logs) WHERE n // 2 = 1", [json({ n: 3 }), json({ n: 1.5 })], [1n]],
    ["SELECT sum(n) WHERE _file LIKE '%a.log'", [json({ n: 3 }), json({ n: "1,5" })], [3]],
    ["SELECT max(n) WHERE _file LIKE '%a.log'", [json({ n: "ada" }), json({ n: 5 })], ["ada"]],
    ["SELECT n // 2 WHERE _file LIKE '%a.log'", [json({ n: 9 }), withLate({ n: 1 }, { n: 1.5 })], [4n]],
    ["SELECT sum(n) // 2 WHERE _file LIKE '%a.log'", [json({ n: 9 }), json({ n: 1.5 })], [4n]],
    ["SELECT sum(n) // 2 WHERE _file LIKE '%a.log'", [json({ n: "9" }), json({ n: "1.5" })], [4n]],
    ["SELECT avg(n) // 2", [json({ n: 9 }), json({ n: 1.5 })], [2.625]],
    ["SELECT sum(n) // 2", [json({ n: 7.5 }), syslog("started")], [3.75]],
    ["SELECT n, n // 2", [json({ n: 9 }), json({ n: 1.5 })], [9, 4, 1.5, 0.75]],
    ["SELECT string_agg(n, ' ' ORDER BY n)", [json({ n: 9 }), json({ n: 1.5 })], ["1.5 9"]],
    [
      "SELECT count(*) WHERE _file LIKE '%a.log' AND n > 1 OR _file LIKE '%c.log' AND n > 5",
      [json({ n: 3 }), json({ n: "1,5" }), json({ n: 7 })],
      [2n],
    ],
  ])("%s gives the values of each log alone", async (sql, logs, values) => {
    const answer = await query(sql, logs);
    expect(answer.values.map(String)).toEqual(values.map(String));
    expect(answer.named).toEqual([]);
  });

  test.each([
    ["SELECT count(*) WHERE status // 100 = 5", [ACCESS, json({ status: "ok" })], [1n]],
    ["SELECT max(n)", [json({ n: "ada" }), json({ n: 5 })], [5]],
    ["SELECT max(n // 2)", [json({ n: 9 }), withLate({ n: 1 }, { n: 1.5 })], [4.5]],
    ["SELECT count(*) GROUP BY status HAVING status >= 500", [json({ status: 503 }), json({ status: "ok" })], [1n]],
    ["SELECT max(n) // 2", [json({ n: "9" }), json({ n: "1.5" })], [4.5]],
    ["SELECT max(n) // 2", [json({ n: 9 }), withLate({ n: 1 }, { n: 1.5 })], [4.5]],
    ["SELECT x // 2 FROM (SELECT max(n) AS x FROM logs)", [json({ n: 9 }), json({ n: 1.5 })], [4.5]],
    ["SELECT max(a.n // 2) FROM logs a JOIN logs b ON a.msg = b.msg", [json({ n: 9 }), json({ n: 1.5 })], [4.5]],
    ["SELECT count(*) WHERE at > '2026-01-01'", [json({ at: "2026-03-02T10:00:00Z" }), json({ at: 5 })], [1n]],
    ["SELECT sum(n) FILTER (WHERE _file LIKE '%a.log')", [json({ n: 3 }), json({ n: "1,5" })], [3]],
  ])("%s names the log whose values do not fit", async (sql, logs, values) => {
    expect(await query(sql, logs)).toEqual({ values, named: ["b.log"] });
  });

  test.each([
    ["ok", json({ status: "ok" })],
    ["failed", syslog("backup status=failed")],
    ["9ms", json({ status: "9ms" })],
  ])("the status of an access log is text beside the status %s", async (text, log) => {
    expect(await query("SELECT status", [ACCESS, log])).toEqual({ values: ["503", text], named: [] });
  });

  test("quoted numbers take the type of an access log, unless a word is among them", async () => {
    const quoted = json({ status: "200" });
    expect((await query("SELECT status", [ACCESS, quoted])).values).toEqual([503n, 200n]);
    const { values } = await query("SELECT status", [ACCESS, quoted + json({ status: "ok" })]);
    expect(values).toEqual(["503", "200", "ok"]);
  });

  test("// truncates numeric strings in a computed field", async () => {
    const format = withFieldSets("json", [
      { name: "classes", files: ["**"], fields: [{ name: "class", sql: "status // 100", place: "formats.yaml:3" }] },
    ]);
    const { table } = await runLocalQuery({ sql: "SELECT class", files: [write([json({ status: "503" })])], format });
    expect(table.rows).toEqual([[5]]);
  });

  test.each(["SELECT sum(n)", "SELECT count(*) WHERE n > 1", "SELECT n ORDER BY n"])(
    "%s fails on an ambiguous value, and names it",
    async (sql) => {
      await expect(query(sql, [json({ n: 3 }), json({ n: "1,5" })])).rejects.toThrow(/n is "1,5" in \S+b\.log/);
    },
  );
});
