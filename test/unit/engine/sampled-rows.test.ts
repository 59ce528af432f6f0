import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { RECORD_OFFSET } from "../../../src/engine/formats/canonical/canonical-fields.js";
import { sampleConditionOf } from "../../../src/engine/pipeline/sampled-rows.js";
import type { Expression, MapPlan } from "../../../src/engine/plan.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("sampled-rows");
afterAll(() => removeDirectory(directory));

const timeOf = (at: number): string => new Date(Date.UTC(2026, 2, 2) + 100 * at).toISOString();
const levelOf = (at: number): string => (at % 89 === 0 ? "ERROR" : "INFO");
const TRACE = ["Traceback (most recent call last):", '  File "shop.py", line 9, in run', "    go()", "KeyError: 'id'"];
const hasCrashed = (at: number): boolean => at % 997 === 500;

/** Each returns the lines of a record, and sometimes a crash after it. */
const FORMATS: Readonly<Record<string, (at: number) => readonly string[]>> = {
  json: (at) => [
    JSON.stringify({ time: timeOf(at), level: levelOf(at), msg: `step "${at % 7}" user=u${at % 5}` }),
    ...(hasCrashed(at) ? [...TRACE, "", "no record"] : []),
  ],
  text: (at) => [
    `${timeOf(at)} ${levelOf(at)} \u001b[1mstep\u001b[0m ${at % 7} user=u${at % 5}`,
    ...(hasCrashed(at) ? TRACE : []),
  ],
  syslog: (at) =>
    [`${levelOf(at)} step ${at % 7}`, ...(hasCrashed(at) ? TRACE : [])].map(
      (text) => `${timeOf(at)} web shop[7]: ${text}`,
    ),
  container: (at) =>
    [`${levelOf(at)} step ${at % 7}`, ...(hasCrashed(at) ? TRACE : [])].map((text) => `${timeOf(at)} stdout F ${text}`),
};

test("Of two sampling conditions, the one with fewer fields comes first", () => {
  const field = (name: string): Expression => ({ kind: "field", type: "i64", name });
  const call = (name: string, ...operands: Expression[]) =>
    ({ kind: "call", function: name, arguments: operands }) as Expression;
  const cheap = call("lt", call("mod", field(RECORD_OFFSET)));
  const costly = call("or", cheap, field("status"));
  for (const filter of [call("and", cheap, costly), call("and", costly, cheap)])
    expect(sampleConditionOf({ filter, withUnparsed: true, keys: [] } as unknown as MapPlan)).toBe(cheap);
});

test.each(Object.entries(FORMATS))("A sample of %s has the same rows as any other filter", async (name, linesAt) => {
  const path = join(directory, `${name}.log`);
  writeFileSync(path, Array.from({ length: 20_000 }, (_, at) => `${linesAt(at).join("\n")}\n`).join(""));
  const resultsWith = async (remainder: string) => {
    const from = `FROM records() WHERE _level = 'error' OR ${remainder} < 3`;
    const columns = "_offset, _time, _raw, _message, _pattern, _exception_signature";
    const listed = await runLocalQuery({ sql: `SELECT ${columns} ${from} ORDER BY 1`, files: [path], threads: 1 });
    const also = [`SELECT _pattern, count(_exception), max(_time) ${from} GROUP BY 1 ORDER BY 1`];
    const sql = "SELECT _level, count(*) FROM records() GROUP BY 1 ORDER BY 1";
    const shared = await runLocalQuery({ sql, also, files: [path], threads: 1 });
    return [listed, shared, ...shared.also].map(({ table }) => table.rows);
  };
  const sampled = await resultsWith("_offset % 31");
  expect(sampled[0]?.length).toBeGreaterThan(1000);
  expect(sampled).toEqual(await resultsWith("_offset - _offset // 31 * 31"));
});

test.each(Object.entries(FORMATS))("Periodic blocks of %s have the rows of a whole scan", async (name, linesAt) => {
  const path = join(directory, `${name}-blocks.log`);
  const text = Array.from({ length: 60_000 }, (_, at) => `${linesAt(at).join("\n")}\n`).join("");
  writeFileSync(path, text);
  writeFileSync(`${path}.gz`, gzipSync(text));
  const query = async (where: string, file = path) => {
    const sql = `SELECT _offset, _time, _raw, _exception_signature FROM records() WHERE ${where} ORDER BY 1`;
    return (await runLocalQuery({ sql, files: [file], threads: 1 })).table;
  };
  const all = await query("true");
  for (const [period, length] of [
    [100_003, 9000],
    [70_000, 1],
    [262_144, 16_384],
  ]) {
    const expected = all.rows.filter(([offset]) => Number(offset) % period < length);
    const blocks = await query(`_offset % ${period} < ${length}`);
    expect(blocks.rows).toEqual(expected);
    expect((await query(`_offset % ${period} < ${length}`, `${path}.gz`)).rows).toEqual(expected);
    // Lines that may have to be joined are read whole.
    expect(blocks.counters.bytes < text.length / 4).toBe(name === "json" || name === "text");
  }
});

test("A condition on _offset does not skip the line that changes the columns of a W3C log", async () => {
  const path = join(directory, "w3c.log");
  const lines = (line) => `${line}\n`.repeat(20_000);
  const first = `#Fields: date time cs-method cs-uri-stem sc-status\n${lines("2026-03-02 10:00:00 GET /a 200")}`;
  writeFileSync(
    path,
    `${first}#Fields: sc-status cs-method cs-uri-stem date time\n${lines("404 GET /b 2026-03-02 10:00:01")}`,
  );
  for (const where of ["_offset % 70001 < 3000", "_offset >= 900000"]) {
    const sql = `SELECT count(*) - count(_time), max(status) FROM records() WHERE ${where} AND _raw NOT LIKE '#%'`;
    expect((await runLocalQuery({ sql, files: [path], threads: 1 })).table.rows).toEqual([[0n, 404n]]);
  }
});

test("A file that a condition excludes by name is not read", async () => {
  const files = ["a", "b", "c"].map((name) => join(directory, `excluded-${name}.log`));
  for (const file of files) writeFileSync(file, "x\n".repeat(200_000));
  for (const count of [1, 2]) {
    const sql = `SELECT count(*) FROM records() WHERE _file NOT IN ('${files.slice(0, count).join("', '")}')`;
    const { rows, counters } = (await runLocalQuery({ sql, files, threads: 1 })).table;
    expect([Number(rows[0][0]), counters.lines]).toEqual([200_000 * (3 - count), 200_000 * (3 - count)]);
  }
});
