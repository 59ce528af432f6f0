import fc from "fast-check";
import { expect, it } from "vitest";
import { ColumnTypes } from "../../../src/engine/formats/inference/column-types.js";
import { inferJson } from "../../../src/engine/formats/inference/infer-records.js";
import { knownLines } from "../../../src/engine/formats/inference/known-lines.js";
import { jsonTokens, logfmtTokens } from "../../../src/engine/formats/lines/tokens.js";

const key = fc.constantFrom("a", "b", "2", "1", "time", "é", "__proto__", "a.b", 'q"');
const scalar = fc.oneof(
  fc.constantFrom(null, true, "", "x", "2026-03-02T00:00:01.123Z", "é", 'q"', "\u2028", "\ud83d\ude00"),
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.constantFrom(2 ** 63, 2 ** 53, 1e21, -0, 1e300),
  fc.constantFrom(
    "2026-02-29T00:00:00Z",
    "2026-02-28T23:59:60Z",
    "2026-03-02T00:00:01",
    "2026-03-02t00:00:01Z",
    "1.50",
  ),
);
const value = fc.oneof(
  { weight: 5, arbitrary: scalar },
  fc.array(scalar, { maxLength: 3 }),
  fc.dictionary(key, scalar, { maxKeys: 3 }),
);
/** Mostly `JSON.stringify` output. Some lines have duplicate keys, other number spellings, spaces, or invalid JSON. */
const line = fc.oneof(
  { weight: 8, arbitrary: fc.dictionary(key, value, { maxKeys: 5 }).map((object) => JSON.stringify(object)) },
  fc.constantFrom(
    '{"a":1,"a":"x"}',
    '{"a":1.0}',
    '{"a":1.50,"b":"1.50","2":-0.2500}',
    '{"a":[1.50],"b":1.50e3}',
    '{"a":"x1.50,"}',
    '{"a":1e3}',
    '{"a":+1}',
    '{"a": 1}',
    '{"a":"\\u00e9"}',
    '{"a":[1,}',
    "{}",
    "null",
    "",
    `${'{"a":'.repeat(66)}1${"}".repeat(66)}`,
    `${'{"a":'.repeat(30)}1${"}".repeat(30)}`,
    `{"a":${"[".repeat(30)}${"]".repeat(30)}}`,
    `{"a":${"[".repeat(20_000)}${"]".repeat(20_000)}}`,
  ),
);

it("the fast and slow paths infer the same columns", () => {
  fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 30 }), (lines) => {
      const bytesOf = (texts: readonly string[]): readonly Uint8Array[] => texts.map((text) => Buffer.from(text));
      // A leading space leaves the tokens unchanged, but forces the slow path.
      const walked = inferJson(bytesOf(lines.map((text) => ` ${text}`)));
      expect(inferJson(bytesOf(lines))).toEqual(walked);
    }),
    { numRuns: 500 },
  );
});

const WORDS = [
  ...["x", "GET", "no", "1a", "10.0.0.1", "u12", "/a", "true", "falsey", "", "-", "--", "n/a", "NULL", "nan", "a\\nb"],
  ...["0", "-0", "7", "007", "1.5", "01.5", "1e3", "1,5", "1.000,5", "9007199254740993", "9".repeat(20), " 7", "7 "],
  ...["9ms", "1.5s", "1h30m", "3µs", "3μs", "-2m", "03/04/2026", "3-4-26 08:15", "14.03.2026", "2 Mar 2026 08:15:00"],
  ...["2026-03-31T00:00:01Z", "2026-04-31T00:00:01Z", "2026-03-02 00:00:01.5+01:00", "2026-03-02T00:00:01+1500"],
  ...["2026-03-02", "2026/03/02 00:00:01", "[1]", '[{"a":"]"}]', "{}", '{"a":1}', '{"a":"x"}', "null"],
];
const written = fc.constantFrom(...WORDS).chain((word) => fc.constantFrom(word, `"${word}"`));

it.each([
  ["json", (text: string) => `{"b":1,"a":${text}}`],
  ["logfmt", (text: string) => `b=1 a=${text}`],
] as const)("%s: a line that matches the known lines adds nothing to the columns", (kind, lineOf) => {
  const tokensOf = kind === "json" ? jsonTokens : logfmtTokens;
  const latin1 = (text: string): string => Buffer.from(lineOf(text)).toString("latin1");
  const everyLine = WORDS.flatMap((word) => [word, `"${word}"`]).map(latin1);
  let matches = 0;
  fc.assert(
    fc.property(fc.array(written, { maxLength: 3 }), (texts) => {
      const types = new ColumnTypes(10);
      const isNew = (text: string): boolean =>
        [...(tokensOf(text) ?? [])].map(([path, token]) => types.add(path, token)).includes(true);
      for (const text of ["null", ...texts]) isNew(latin1(text));
      const known = knownLines(kind, types.classes);
      for (const text of everyLine.filter((candidate) => known.test(candidate))) {
        matches += 1;
        expect([text, tokensOf(text) !== undefined, isNew(text)]).toEqual([text, true, false]);
      }
    }),
    { numRuns: 300 },
  );
  expect(matches).toBeGreaterThan(1000);
});
