import { expect, test } from "vitest";
import { finishQuery } from "../../../../src/engine/finish/finish-query.js";
import { Kernels } from "../../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../../src/engine/vertex-accumulator.js";
import { fieldsOfFormats } from "../../../../src/sources/model/format-fields.js";
import { bytesOf, memoryReader, wholeRange } from "../plans.js";

const [WITH_KEY, WITHOUT_KEY] = ['json:[["n","i64"],["key","string"]]', 'json:[["n","i64"]]'];
/** The first row of each batch does not parse. The first two files have names of the same length and share a program. */
const FILES = [
  ["a/one.log", WITHOUT_KEY],
  ["b/two.log", WITHOUT_KEY],
  ["a/three.log", WITH_KEY],
] as const;
const TEXT = bytesOf(["not JSON", '{"n":1,"key":"k"}', '{"n":2,"key":"k"}', ""].join("\n"));

test.each([
  ["upper(split_part(_file, '/', 1))", "A,4,0 B,2,0"],
  ["regexp_extract(_file, '/(.*)[.]', 1)", "one,2,0 three,2,0 two,2,0"],
  ["reverse(_file) LIKE '%a'", "false,2,0 true,4,0"],
  ["coalesce(upper(key), 'none') || length(_file)", "K11,2,0 none9,4,0"],
  ["coalesce(CAST(_file AS BIGINT), 0)", "0,6,6"],
])("%s has the right value for each file, and counts each malformed row", (key, expected) => {
  const fields = fieldsOfFormats([WITH_KEY, WITHOUT_KEY]);
  const plan = compileQuery(`SELECT ${key}, count(*) GROUP BY 1 ORDER BY 1`, { nowMs: 0, fields });
  const groups = new VertexAccumulator(Kernels.instantiate(), plan.map);
  for (const [fileName, format] of FILES) groups.scan(memoryReader(TEXT), { ...wholeRange(TEXT, format), fileName });
  const { rows } = finishQuery(plan, groups.rows(), groups.counters);
  expect(rows.map((row) => [...row, groups.counters.malformedFields].join()).join(" ")).toBe(expected);
});
