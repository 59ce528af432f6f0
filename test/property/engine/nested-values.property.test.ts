/** The kernels for lists and nested names equal their reference implementations, on valid and on damaged JSON. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("nested");
afterAll(() => removeDirectory(directory));

const space = fc.constantFrom("", "", "", " ", "\n\t");
const key = fc.constantFrom('"a"', '"a"', '"A"', '"b"', '"a.b"', String.raw`"\u0061"`, '"ab"', '""');
const scalar = fc.constantFrom(
  ...[
    "0",
    "-0",
    "7",
    "1.50",
    "1e3",
    "12345678901234567890",
    "true",
    "false",
    "null",
    "NaN",
    "-Infinity",
    '""',
    '"x"',
    '"é]"',
  ],
  ...[String.raw`"\"\\"`, String.raw`"\u00e9\n\ud83d\ude00"`, `"${"long, ".repeat(14)}"`],
);
const { value: json } = fc.letrec<{ value: string }>((tie) => {
  const padded = fc.tuple(space, tie("value"), space).map((parts) => parts.join(""));
  const member = fc.tuple(space, key, space, fc.constant(":"), padded).map((parts) => parts.join(""));
  const array = fc.array(padded, { maxLength: 3 }).map((items) => `[${items.join()}]`);
  const object = fc.array(member, { maxLength: 3 }).map((items) => `{${items.join()}}`);
  return { value: fc.oneof({ maxDepth: 4 }, scalar, array, object) };
});
const damaged = fc
  .tuple(json, fc.nat(), fc.nat(1), fc.constantFrom("", ...'[]{},:"\\0-.e\u0001\f '))
  .map(([text, at, cut, added]) => text.slice(0, at % text.length) + added + text.slice((at % text.length) + cut));
const DEEP = `${"[".repeat(3000)}{"a":7}${"]".repeat(3000)}`;
const texts = [...new Set([DEEP, "", "{,}", ...fc.sample(fc.oneof(json, damaged), 2000)])];
const path = join(directory, "texts.json");
writeFileSync(path, texts.map((x, n) => `${JSON.stringify({ n, x })}\n`).join(""));

const rowsOf = async (sql: string) =>
  (await runLocalQuery({ sql, files: [path], format: 'json:[["n","i64"],["x","string"]]', threads: 1 })).table.rows;

test.each([
  ...["x::JSON[]", "x[1]", "x[-2]", "x[n % 4]", "x['a']", "x['a.b']", "json_array_length(x)", "list_contains(x, 7)"],
  ...["any_element(x, x = 'x')", "x ->> 'a'", "x ->> -1", "x ->> '/0/a'", "x ->> '$'", "x -> 'a' ->> 0"],
])("%s has the same values in the scan as after it", async (expression) => {
  // A group key is computed by the kernels, and a function of group keys in JavaScript.
  const inKernels = await rowsOf(`SELECT x, ${expression}, n GROUP BY ALL ORDER BY n`);
  const inJavaScript = await rowsOf(`SELECT x, ${expression}, n GROUP BY x, n ORDER BY n`);
  const wellFormed = (row: readonly unknown[] = []): string =>
    JSON.stringify(row.map((cell) => (cell === null ? null : Buffer.from(String(cell)).toString())));
  expect(inKernels).toHaveLength(texts.length);
  expect(new Set(inKernels.map(([, value]) => value)).size).toBeGreaterThan(1);
  for (const [n, row] of inKernels.entries()) expect(wellFormed(row)).toBe(wellFormed(inJavaScript[n]));
});
