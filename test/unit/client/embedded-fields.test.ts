import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { indexNeedlesOf } from "../../../src/engine/front/sql.js";
import { compileStage } from "../../../src/planner/compile-stage.js";
import { RecordMatcher } from "../../../src/tail/record-matcher.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ACCESS, query } from "./query-lines.js";

const klog = (rest: string): string => `I0302 10:15:30.123456       7 main.go:17] ${rest}`;
const monolog = (rest: string): string => `[2026-03-02 10:15:30] shop.INFO: ${rest}`;
const cri = (line: string): string => `2026-03-02T10:15:30.123456789Z stdout F ${line}`;
const docker = (line: string): string =>
  JSON.stringify({ log: `${line}\n`, stream: "stdout", time: "2026-03-02T10:15:30Z" });
const syslog = (line: string): string => `2026-03-02T10:15:30+00:00 box shop[7]: ${line}`;

async function rowsOf(sql: string, ...logs: readonly (readonly string[])[]) {
  const directory = temporaryDirectory("embedded");
  onTestFinished(() => removeDirectory(directory));
  const files = logs.map((_, index) => join(directory, `${index}.log`));
  for (const [index, file] of files.entries()) writeFileSync(file, `${logs[index]?.join("\n")}\n`);
  return (await runLocalQuery({ sql, files, threads: 1 })).table.rows;
}

describe("a field inside text is a column", () => {
  // biome-ignore format: one case per line
  test.each<[string, string, string, unknown[]]>([
    ["klog", klog(String.raw`"No user=eve" err="no \"user=mallory\"" user="ada l" tries=3`), "user, err, tries", ["ada l", 'no "user=mallory"', 3n]],
    ["klog's multiline value", klog('"Failed" output=<\n\tno space\n > exit=2'), "output, exit", ["no space", 2n]],
    ["klogr", klog('sync "msg"="done" "key"="shop/web" "tries"=3'), "key, tries", ["shop/web", 3n]],
    ["a sentence", monolog("Asked zone=example.org. for user=ada. It took=1.5s. and gave status=500."), "zone, user, took, status", ["example.org.", "ada", "1.5s", 500n]],
    ["zap", '2026-03-02T10:15:30.123Z\tINFO\tshop/cart.go:17\tsaved\t{"cart": 7, "took": 0.5, "new": true}', "cart, took, new", [7n, 0.5, true]],
    ["Monolog", monolog('Paid {"user":{"id":9},"a.b":"x"} {"ip":"192.0.2.7"}'), '"user.id", "a.b", ip', [9n, "x", "192.0.2.7"]],
    ["truncated JSON", monolog('Paid {"id":9,"note":"cut of'), "id, note", [9n, "cut of"]],
    ["PostgreSQL", "2026-03-02 10:15:30 UTC [7]: [3-1] user=ada,db=shop,app=JDBC Driver,client=192.0.2.7 LOG:  ready", "user, db, app, client", ["ada", "shop", "JDBC Driver", "192.0.2.7"]],
    ["nginx", '2026/03/02 10:15:30 [error] 3#3: *6 refused, client: 192.0.2.7, server: a, request: "GET / HTTP/1.1", subrequest: "/auth"', "client, request, subrequest", ["192.0.2.7", "GET / HTTP/1.1", "/auth"]],
    ["Postfix", syslog("4F2: to=<ada@example.org>, relay=mx[192.0.2.7]:25, delay=0.4, status=sent (250 OK)"), '"to", relay, delay, status', ["ada@example.org", "mx[192.0.2.7]:25", 0.4, "sent"]],
    ["a Java object", "2026-03-02 10:15:30,123 INFO [main] a.B - saved cart={id=7, name='a b'}", '"cart.id", "cart.name"', [7n, "a b"]],
    ["a pod log", cri(klog('"Synced" volumeName="data"')), "VolumeName", ["data"]],
    ["Docker", docker(monolog(String.raw`Paid {"by":"caf\u00e9"}`)), '"by"', ["café"]],
    ["the message of JSON", '{"level":"info","msg":"paid user=ada"}', "user", ["ada"]],
    ["JSON in a JSON string", JSON.stringify({ id: 1, event: JSON.stringify({ error: { code: 403 } }) }), '"event.error.code"', [403n]],
    ["JSON in CSV", 'id,body\n1,"{""code"":7}"', '"body.code"', [7n]],
    ["a shadowed name", klog('"Added" source="api"'), 'source, "_fields.source", "_fields.none"', ["main.go:17", "api", null]],
  ])("in %s", async (_, line, columns, values) => {
    expect(await rowsOf(`SELECT ${columns}`, [line])).toEqual([values]);
  });

  test("after a multiline string in a pod log, but not in a stack trace", async () => {
    const lines = [
      monolog('Failed {"exception":"boom'),
      "#0 a.php(1)",
      '","user":"ada"}',
      monolog("Failed"),
      "#0 f(user=eve)",
    ];
    expect(await rowsOf("SELECT user", lines.map(cri))).toEqual([["ada"], [null]]);
  });

  test("whose type is widened by a late value", async () => {
    const lines = [...Array.from({ length: 200 }, () => klog('"Done" took=1')), klog('"Done" took=0.5')];
    expect(await rowsOf("SELECT sum(took)", lines)).toEqual([[200.5]]);
  });

  test("also in a file that lacks a column of another file", async () => {
    const logs = [[ACCESS], [klog('"Served" status=502')], ['{"msg":"served","status":502}']];
    expect(await rowsOf("SELECT count(*) WHERE status = 502", ...logs)).toEqual([[3n]]);
  });

  test("also in the other records of a mixed file", async () => {
    const json = '{"level":"info","msg":"served","status":200}';
    const lines = [json, json, json, klog('"Served" status=502 cache=cold')];
    expect(await rowsOf("SELECT status, cache WHERE status > 200", lines)).toEqual([[502n, "cold"]]);
  });

  test("that SELECT * omits, and that an alias hides", async () => {
    const lines = [klog('"Served" code=7')];
    expect((await rowsOf("SELECT * WHERE code = 7", lines))[0]).toHaveLength(5);
    expect(await rowsOf("SELECT level AS code WHERE code = 'INFO'", lines)).toEqual([["INFO"]]);
  });

  test.each([
    ["klog", klog('"Served" code=7')],
    ["syslog", syslog("served code=7")],
    ["JSON", JSON.stringify({ level: "info", msg: "served code=7" })],
  ])("that a later alias does not hide, in %s", async (_, line) => {
    expect(await rowsOf("SELECT code AS own, 2 AS code", [line])).toEqual([[7n, 2n]]);
    expect(await rowsOf("SELECT sum(code) AS own, 2 AS code", [line])).toEqual([[7n, 2n]]);
    expect(await rowsOf("SELECT own + code FROM (SELECT code AS own, 2 AS code FROM logs)", [line])).toEqual([[9n]]);
    // As with any column, the name then means the field throughout the query.
    expect(await rowsOf("SELECT code AS own, 2 AS code, code + 1", [line])).toEqual([[7n, 2n, 8n]]);
    await expect(rowsOf("SELECT max(code), 2 AS code, code + 1", [line])).rejects.toThrow("GROUP BY");
    // The alias is the only possible meaning of these names.
    expect(await rowsOf("SELECT other + 1, 2 AS other", [line])).toEqual([[3n, 2n]]);
    expect(await rowsOf("SELECT code + 1, count(*) AS code", [line])).toEqual([[2n, 1n]]);
    const counted = "SELECT code * 2, count(*) AS code FROM logs";
    expect(await rowsOf(`${counted} UNION ALL ${counted}`, [line])).toEqual([
      [2n, 1n],
      [2n, 1n],
    ]);
    // A branch that needs its alias does not decide for another.
    const union = (name: string) =>
      `SELECT 5 AS ${name}, count(*) + ${name} FROM logs UNION ALL SELECT ${name} AS own, 2 AS ${name} FROM logs ORDER BY 1`;
    await expect(rowsOf(union("code"), [line])).rejects.toThrow("GROUP BY");
    expect(await rowsOf(union("other"), [line])).toEqual([
      [2n, 2n],
      [5n, 6n],
    ]);
  });

  test("in a subquery, even if the enclosing query has a column of that name", async () => {
    const directory = temporaryDirectory("embedded");
    onTestFinished(() => removeDirectory(directory));
    const [outer, inner] = [join(directory, "outer.log"), join(directory, "inner.log")];
    writeFileSync(outer, '{"user":"ada","team":1}\n{"user":"bob","team":2}\n');
    writeFileSync(inner, `${monolog("Refused user=bob")}\n`);
    const rowsWhere = async (condition: string) =>
      (await runLocalQuery({ sql: `SELECT team FROM '${outer}' WHERE ${condition}`, files: [], threads: 1 })).table
        .rows;
    expect(await rowsWhere(`user IN (SELECT user FROM '${inner}')`)).toEqual([[2n]]);
    expect(await rowsWhere(`EXISTS (SELECT 1 FROM '${inner}' WHERE user = 'ada')`)).toEqual([]);
    await expect(rowsWhere(`1 IN (SELECT team FROM '${inner}')`)).rejects.toThrow("from the enclosing query");
  });

  const filler = Array.from({ length: 15_000 }, (_, index) => `{"event":"tick","index":${index}}`);
  test.each([
    ["a field inside text", [monolog("Refused user=bob code=7"), monolog("Refused user=cy code=8")]],
    ["a rare key", [...filler, '{"event":"refused","user":"bob","code":7}', ...filler]],
  ])("in a correlated subquery, %s takes precedence over a column of the enclosing query", async (_, lines) => {
    const directory = temporaryDirectory("embedded");
    onTestFinished(() => removeDirectory(directory));
    const [outer, inner] = [join(directory, "outer.log"), join(directory, "inner.log")];
    writeFileSync(outer, '{"user":"ada","team":1,"code":7}\n{"user":"bob","team":2,"code":9}\n');
    writeFileSync(inner, `${lines.join("\n")}\n`);
    const valuesOf = async (item: string, where = "true") => {
      const sql = `SELECT ${item} FROM '${outer}' o WHERE ${where} ORDER BY team`;
      return (await runLocalQuery({ sql, files: [], threads: 1 })).table.rows.flat();
    };
    const exists = (condition: string) => `EXISTS (SELECT 1 FROM '${inner}' i WHERE ${condition})`;
    expect(await valuesOf("team", exists("user = o.user"))).toEqual([2n]);
    expect(await valuesOf("team", `NOT ${exists("user = o.user")}`)).toEqual([1n]);
    expect(await valuesOf("team", exists("i.user = o.user AND code = 7"))).toEqual([2n]);
    expect(await valuesOf(exists("user = o.user"))).toEqual([false, true]);
    expect(await valuesOf(`(SELECT count(*) FROM '${inner}' WHERE user = o.user)`)).toEqual([0n, 1n]);
    expect(await valuesOf(`(SELECT max(code) FROM '${inner}' i WHERE i.user = o.user)`)).toEqual([null, 7n]);
    expect(await valuesOf("team", `EXISTS (SELECT user AS user FROM '${inner}' WHERE user = o.user)`)).toEqual([2n]);
    expect(await valuesOf(`(SELECT max(code) AS code FROM '${inner}' WHERE user = o.user)`)).toEqual([null, 7n]);
    // Only the enclosing query has `team`.
    expect(await valuesOf("team", exists("i.code = o.code AND team = 1"))).toEqual([1n]);
  });

  test("only in the logs of the SELECT that may mean it", async () => {
    const directory = temporaryDirectory("embedded");
    onTestFinished(() => removeDirectory(directory));
    const [text, other] = [join(directory, "text.log"), join(directory, "other.log")];
    writeFileSync(text, `${monolog("Paid user=ada team=1 code=7")}\n`);
    writeFileSync(other, `${monolog("Seen who=ada")}\n`);
    const rowsFor = async (sql: string) => (await runLocalQuery({ sql, files: [], threads: 1 })).table.rows;
    const teams = `WITH o AS (SELECT user AS name, team * 100 AS code FROM '${text}' WHERE code > 50)`;
    expect(
      await rowsFor(
        `${teams} SELECT code FROM o WHERE EXISTS (SELECT 1 FROM '${other}' WHERE who = o.name AND code > 0)`,
      ),
    ).toEqual([[100n]]);
    expect(await rowsFor(`${teams} SELECT code + 1, total AS code FROM (SELECT count(*) AS total FROM o)`)).toEqual([
      [2n, 1n],
    ]);
    writeFileSync(other, `${monolog("Seen code=8")}\n`);
    expect(await rowsFor(`${teams} SELECT code FROM o WHERE 8 IN (SELECT code FROM '${other}')`)).toEqual([[100n]]);
    writeFileSync(other, `${monolog("Seen who=ada")}\n`);
    const counts = async (sql: string) => (await rowsFor(`${teams}, ${sql}`)).length;
    // An earlier alias of an uncorrelated subquery keeps its precedence.
    const aliased = `SELECT team * 1000 AS code FROM '${text}' WHERE code > 50`;
    expect(await rowsFor(`${teams} SELECT code FROM o WHERE EXISTS (${aliased})`)).toEqual([[100n]]);
    // No `*` passes on the columns of `text`, so `user` is that of the enclosing query.
    const matches = "SELECT 1 FROM (SELECT name AS user FROM o) u WHERE EXISTS (SELECT 1 FROM i WHERE who = user)";
    const seen = `SELECT n.* FROM (SELECT who FROM '${other}') n`;
    expect(await counts(`i AS (${seen} JOIN '${text}' t ON t.user = n.who) ${matches}`)).toBe(1);
    expect(await counts(`i AS (${seen} WHERE EXISTS (SELECT * FROM '${text}' WHERE team = 1)) ${matches}`)).toBe(1);
    const starred = `WITH i AS (SELECT * FROM '${text}'), o AS (SELECT who AS user FROM '${other}')`;
    await expect(
      rowsFor(`${starred} SELECT 1 FROM o WHERE EXISTS (SELECT 1 FROM i WHERE user = o.user)`),
    ).rejects.toThrow('* omits the field "user"');
  });

  test("whatever aliases, joins and set operations a subquery has", async () => {
    const directory = temporaryDirectory("embedded");
    onTestFinished(() => removeDirectory(directory));
    const save = (name: string, lines: readonly string[]) => {
      writeFileSync(join(directory, name), `${lines.join("\n")}\n`);
      return `'${join(directory, name)}'`;
    };
    const people = save("people.csv", ["name,user,code", "ada,ada,100", "bob,bob,5", "eve,eve,100"]);
    const json = save("seen.jsonl", ['{"who":"ada"}', '{"who":"bob"}']);
    const text = save("paid.log", [monolog("Paid user=ada who=ada code=7"), monolog("Paid user=bob who=bob code=70")]);
    const usual = Array<string>(60_000).fill(`{"who":"ada","n":1,"pad":"${"x".repeat(35)}"}`);
    const rare = save("rare.jsonl", usual.with(31_234, '{"who":"bob","n":2,"code":70,"user":"bob"}'));
    const matches = async (subquery: string) => {
      const sql = `SELECT name FROM ${people} o WHERE EXISTS (${subquery}) ORDER BY 1`;
      return (await runLocalQuery({ sql, files: [], threads: 1 })).table.rows.join();
    };
    expect(await matches(`SELECT user AS user FROM (SELECT * FROM ${rare}) WHERE user = name`)).toBe("bob");
    expect(await matches(`SELECT n AS code FROM (SELECT * FROM ${rare}) WHERE who = name AND code > 50`)).toBe("bob");
    await expect(matches(`SELECT 1 AS user FROM (SELECT * FROM ${text}) WHERE user = o.user`)).rejects.toThrow(
      '* omits the field "user"',
    );
    // These tables cannot have a column `user`, so it is that of the enclosing query.
    const filtered = `SELECT * FROM ${json} j SEMI JOIN ${text} t ON t.who = j.who`;
    expect(await matches(`SELECT 1 FROM (${filtered}) WHERE who = user`)).toBe("ada,bob");
    const union = `SELECT who FROM ${json} UNION ALL SELECT * EXCLUDE (time, logger, level) FROM ${text}`;
    expect(await matches(`SELECT 1 FROM (${union}) WHERE who = user`)).toBe("ada,bob");
    const qualified = `SELECT logs.* FROM ${json} logs JOIN ${text} t ON t.who = logs.who`;
    expect(await matches(`SELECT 1 FROM (${qualified}) WHERE who = user`)).toBe("ada,bob");
    const numbered = `SELECT table2.* FROM ${json} JOIN ${text} USING (who)`;
    await expect(matches(`SELECT 1 FROM (${numbered}) WHERE user = o.user`)).rejects.toThrow("* omits the field");
    const counts = async (from: string) => {
      const sql = `SELECT (SELECT count(*) FROM ${json} j ${from}) FROM ${people} o ORDER BY name`;
      return (await runLocalQuery({ sql, files: [], threads: 1 })).table.rows.join();
    };
    expect(await counts(`SEMI JOIN ${text} t ON t.who = j.who WHERE j.who = user`)).toBe("1,1,0");
    // `code` is a field inside text in a correlated value too.
    expect(await counts(`WHERE j.who = o.name AND who IN (SELECT who FROM ${text} WHERE code > 50)`)).toBe("0,1,0");
    expect(await counts(`SEMI JOIN ${text} t ON t.who = j.who AND code > 50 WHERE j.who = o.name`)).toBe("0,1,0");
    // `code` is a field of the nearest enclosing SELECT.
    const nested = `SELECT 1 FROM ${text} t WHERE EXISTS (SELECT 1 FROM ${json} j WHERE j.who = t.who AND code > `;
    expect(await matches(`${nested} 50)`)).toBe("ada,bob,eve");
    expect(await matches(`${nested} 80)`)).toBe("");
  });

  test.each(["usr", "eve", "id"])("but %s is unknown", async (name) => {
    await expect(query([klog('"No eve=1" user=ada url=/a?id=7')], `SELECT ${name}`)).rejects.toThrow(
      `unknown column "${name}"`,
    );
  });
});

test("a tail finds a field that appears late, and still finds the term as text", () => {
  const matcher = new RecordMatcher({ search: "user:ada", before: 0, after: 0 });
  const bytesOf = (...messages: readonly string[]): Buffer =>
    Buffer.from(messages.map((one) => `${klog(one)}\n`).join(""));
  const match = (...messages: readonly string[]): readonly string[] =>
    matcher.match({ bytes: bytesOf(...messages), offset: 0, file: "a.log", node: null }).map(({ message }) => message);
  matcher.detect({ bytes: bytesOf("started"), isWhole: true, referenceMs: 0 }, { read: () => 0 });
  expect(match("started")).toEqual([]);
  expect(match("user=ada", "user=adam", "key user:ada:7")).toEqual(["user=ada", "key user:ada:7"]);
});

test.each([
  ["monolog", "user", true],
  ["cri:monolog", "user", true],
  ["docker:monolog", "user", false],
  ['json:[["msg","string"]]', "user", false],
  ["monolog", "body.user", false],
])("the index is used for %s and %s only if escapes are decoded once: %s", (base, name, isUsed) => {
  const formats = [`embedded([["${name}","string"]]):${base}`];
  const { plan } = compileStage({
    request: { sql: `SELECT _raw FROM records() WHERE "${name}" = 'margaret'` },
    nowMs: 0,
    formats,
    traitsOf: () => ({ name: "a.log", isEmpty: false, hasUnlistedKeys: false }),
    filesByFrom: undefined,
    lookups: new Map(),
    results: new Map(),
  });
  expect(indexNeedlesOf(plan.map, formats)?.clauses).toEqual(isUsed ? [["margaret"]] : undefined);
});

describe("json_extract_string", () => {
  const json = String.raw`{"a":{"b":[1, 2.50, null, "x\u00e9"]},"a.b":7,"a/b":true,"d":1,"d":2,"big":12345678901234567890123,"e":1e3}`;

  // The expected values are those of DuckDB 2.0.
  test("selects values by JSONPath, JSON Pointer and key", async () => {
    const expected = {
      "$.a": '{"b":[1,2.5,null,"xé"]}',
      "$.a.b[1]": "2.5",
      "$.a.b[2]": null,
      "$.a.b[#-1]": "xé",
      "$.a.b[-1]": "xé",
      "$.a.b[#]": null,
      "$.a.b[9]": null,
      '$."a.b"': "7",
      "a.b": "7",
      "/a/b/0": "1",
      "/a/b/01": null,
      "/a~1b": "true",
      "$.d": "1",
      "$.D": null,
      "$[0]": null,
      "$.big": "12345678901234567890123",
      "$.e": "1000.0",
    };
    const calls = Object.keys(expected).map((path) => `json_extract_string(_raw, '${path}')`);
    expect(await rowsOf(`SELECT ${calls.join(", ")}`, [json])).toEqual([Object.values(expected)]);
  });

  test("is NULL for malformed JSON", async () => {
    const lines = ['{"a":1,}', '{"a":1} x', '{"a":1', '{"a":"1', "text"];
    const { rows } = await query(lines, "SELECT json_extract_string(_raw, 'a')", "plain");
    expect(rows).toEqual(["1", "null", "null", "null", "null"]);
  });

  test.each([
    ["$.a[*]", "has a wildcard"],
    ["$a", 'is invalid at "a"'],
  ])("rejects the path %s", async (path, problem) => {
    await expect(query([json], `SELECT json_extract_string(_raw, '${path}')`)).rejects.toThrow(problem);
  });
});
