/** A value that a query reads as NULL is reported with its column, a count and an example. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { decodeFindings, encodeFindings } from "../../../src/engine/partial/findings-codec.js";
import { areDroppedValid, type DroppedValues, mergeDropped } from "../../../src/job/dropped-values.js";
import { withMasks } from "../../../src/job/masks.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ACCESS } from "./query-lines.js";

const directory = temporaryDirectory("dropped");
afterAll(() => removeDirectory(directory));

let files = 0;

/** Returns the column, the count and the example of each note. */
async function droppedBy(lines: readonly string[], sql: string, options: object = {}): Promise<readonly string[]> {
  files += 1;
  const path = join(directory, `${files}.log`);
  writeFileSync(path, `${lines.join("\n")}\n`);
  const { notes } = await runLocalQuery({ sql, files: [path], threads: 1, ...options });
  return notes
    .filter(({ code }) => code === "malformed-values")
    .map(({ parameters: { column, count, example } }) => `${column} ${count} ${example}`);
}

const syslog = (...messages: readonly string[]): readonly string[] =>
  messages.map((message) => `Dec  3 02:00:01 db1 backup[811]: ${message}`);
const SIZES = syslog("done rows=120", "done rows=430", "done rows=1,250,000", "done rows=n/a", "done rows=-", "idle");
const KINDS = syslog("size 12", "name ada", "size many", "size 7");
const WORD = "split_part(message, ' ', 2)";
const CUT_AGENT = ACCESS.slice(0, -3);

describe("a dropped value is reported", () => {
  test.each([
    ["inside text", SIZES, 'SELECT sum("rows")', "rows 1 1,250,000"],
    [
      "once, however often it is used",
      SIZES,
      'SELECT sum("rows"), max("rows"::int) WHERE "rows" > 0 OR true',
      "rows 1 1,250,000",
    ],
    ["in a filter", SIZES, 'SELECT count(*) WHERE "rows" > 100', "rows 1 1,250,000"],
    ["outside the top N", SIZES, 'SELECT "rows" ORDER BY "rows" + 0 LIMIT 1', "rows 1 1,250,000"],
    ["by a cast", KINDS, `SELECT sum(${WORD}::int)`, "message 2 ada"],
    ["behind a default", KINDS, `SELECT sum(coalesce(${WORD}::int, 0))`, "message 2 ada"],
    ["by strptime", syslog("at 04.03.2024", "at soon"), `SELECT max(strptime(${WORD}, '%d.%m.%Y'))`, "message 1 soon"],
    ["in a later stage", KINDS, `SELECT sum(w::int) FROM (SELECT ${WORD} AS w, count(*) GROUP BY 1)`, "w 2 ada"],
    ["by a cast of a group key", KINDS, `SELECT ${WORD}::int, count(*) GROUP BY ${WORD}`, "message 2 ada"],
    ["in HAVING", SIZES, 'SELECT count(*) GROUP BY "rows" HAVING "rows" > 100 AND count(*) > 0', "rows 1 1,250,000"],
    ["by a cast of an aggregate", KINDS, `SELECT max(${WORD})::int`, "max(message) 1 many"],
    ["once per group", KINDS, `SELECT upper(min(${WORD}))::int GROUP BY message`, "min(message) 2 ADA"],
    ["by an aggregate in HAVING", KINDS, `SELECT count(*) HAVING max(${WORD})::int > 5`, "max(message) 1 many"],
    [
      "by an aggregate in ORDER BY",
      KINDS,
      `SELECT message GROUP BY 1 ORDER BY max(${WORD})::int LIMIT 1`,
      "max(message) 2 ada",
    ],
    ["in JSON", ['{"v":1}', '{"v":2}', '{"v":"slow"}'], "SELECT sum(v)", "v 1 slow"],
    ["in CSV", ["a,v", "x,1", "y,2", "z,slow"], "SELECT sum(v)", "v 1 slow"],
    [
      "after an access log",
      [`${ACCESS} rt=0.1`, `${ACCESS} rt=slow`],
      "SELECT sum(request_time)",
      "request_time 1 slow",
    ],
    ["in a truncated line", [ACCESS, ACCESS, CUT_AGENT], "SELECT count(user_agent)", 'user_agent 1 "curl/8.5'],
    ["in a request", [ACCESS, ACCESS.replace("/a HTTP/1.1", "/a b")], "SELECT count(url)", "url 1 GET /a b"],
    ["as a time", ['{"time":"2026-03-02T10:00:00Z"}', '{"time":"never"}'], "SELECT max(_time)", "_time 1 never"],
    [
      "with its control characters escaped",
      syslog("a 1", "a x\u0007y"),
      `SELECT sum(${WORD}::int)`,
      "message 1 x\\u{7}y",
    ],
    [
      "cut between characters",
      syslog(`a x${"é".repeat(40)}`),
      `SELECT sum(${WORD}::int)`,
      `message 1 x${"é".repeat(29)}…`,
    ],
  ])("%s", async (_, lines, sql, expected) => {
    expect(await droppedBy(lines, sql)).toEqual([expected]);
  });

  test("for each column", async () => {
    const lines = ['{"a":1,"b":2}', '{"a":"x","b":"yy"}', '{"a":3,"b":"z"}'];
    expect(await droppedBy(lines, "SELECT sum(a), sum(b)")).toEqual(["a 1 x", "b 2 z"]);
  });

  test("once for queries that share a scan", async () => {
    const also = ['SELECT max("rows" + 0)', 'SELECT host, avg("rows") GROUP BY 1'];
    expect(await droppedBy(SIZES, 'SELECT sum("rows")', { also })).toEqual(["rows 1 1,250,000"]);
  });

  test("as its mask shows it", async () => {
    const format = withMasks(undefined, { requested: "emails" });
    const [note] = await droppedBy(syslog("a 1", "a ada@example.org"), `SELECT sum(${WORD}::int)`, { format });
    expect(note).toMatch(/^message 1 /);
    expect(note).not.toContain("ada@");
  });

  test("in the same way by several threads", async () => {
    const lines = Array.from({ length: 120_000 }, (_, at) =>
      syslog(`done rows=${at % 1000 === 7 ? `x${200_000 - at}` : at}`),
    );
    expect(await droppedBy(lines.flat(), 'SELECT sum("rows")', { threads: 2 })).toEqual(["rows 120 x80993"]);
  });
});

test.each([
  [
    "a request that is a TLS handshake",
    [ACCESS, ACCESS.replace("GET /a HTTP/1.1", "\\x16\\x03\\x01")],
    "SELECT count(url)",
  ],
  ["a request without a protocol", [ACCESS, ACCESS.replace(" HTTP/1.1", "")], "SELECT *"],
  ["a column that the query does not read", [ACCESS, ACCESS, CUT_AGENT], "SELECT count(referer)"],
  ["an empty match", KINDS, "SELECT sum(regexp_extract(message, '[0-9]+')::int)"],
  ["a row that another condition rejects", KINDS, `SELECT count(*) WHERE message ~ '[0-9]' AND ${WORD}::int > 5`],
  ["a row that FILTER rejects", KINDS, `SELECT sum(${WORD}::int) FILTER (WHERE message ~ '[0-9]')`],
  ["a branch that is not taken", KINDS, `SELECT sum(CASE WHEN message ~ '[0-9]' THEN ${WORD}::int END)`],
  ["a group that HAVING rejects", KINDS, `SELECT ${WORD}::int GROUP BY message HAVING message ~ '[0-9]'`],
  ["a key that is tested for NULL", KINDS, `SELECT ${WORD}::int IS NULL GROUP BY message`],
  ["an aggregate that converts", KINDS, `SELECT min(${WORD})::int`],
  ["an aggregate that is tested for NULL", KINDS, `SELECT max(${WORD})::int IS NULL`],
  ["an aggregate that HAVING rejects", KINDS, `SELECT max(${WORD})::int HAVING count(*) > 9`],
  ["the order of groups", SIZES, 'SELECT "rows", count(*) GROUP BY 1 ORDER BY 1'],
  ["a test for NULL", KINDS, `SELECT sum(${WORD}::int) WHERE TRY_CAST(${WORD} AS INT) IS NOT NULL`],
  [
    "a second attempt",
    syslog("a 2024-03-04", "a 04.03.2024"),
    `SELECT max(coalesce(strptime(${WORD}, '%Y-%m-%d'), strptime(${WORD}, '%d.%m.%Y')))`,
  ],
])("no value is dropped by %s", async (_, lines, sql) => {
  expect(await droppedBy(lines, sql)).toEqual([]);
});

describe("the list of dropped values", () => {
  const entry = (column: string, count = 1, example = "x\0\xff"): DroppedValues => ({
    column,
    cause: "type",
    count,
    example,
  });
  const many = Array.from({ length: 30 }, (_, at) => entry(`c${(at * 7) % 25}`, at + 1, `e${30 - at}`));

  test("does not depend on the order of merging, and stays within the limits for restricted nodes", () => {
    const merged = mergeDropped([], many);
    expect(many.toReversed().reduce<readonly DroppedValues[]>((all, one) => mergeDropped(all, [one]), [])).toEqual(
      merged,
    );
    expect(areDroppedValid(merged, 100)).toBe(true);
  });

  test.each([entry("c".repeat(101)), entry("c", 0.5), entry("c", -1), entry("c", 100), entry("c", 1, "e".repeat(61))])(
    "from a restricted node is refused with %j",
    (invalid) => expect(areDroppedValid([invalid], 100)).toBe(false),
  );

  test("survives a partial", () => {
    const dropped = [entry("a"), { ...entry("größe", 3), cause: "layout" } as const];
    const findings = [{ field: "a", tokenClass: 128, position: 0 }];
    expect(decodeFindings(encodeFindings({ findings, dropped }))).toEqual({ findings, dropped });
  });
});
