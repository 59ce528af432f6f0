import fc from "fast-check";
import { expect, test } from "vitest";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { mixedFormatString } from "../../../src/engine/formats/definitions/mixed-formats.js";
import { readLine } from "../../../src/engine/formats/parsing/parse-line.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";

const FORMAT = 'json:[["level","string"]]';
const KEYS =
  "time ts caller timestamp level levelno status method @t @l msg message MESSAGE __REALTIME_TIMESTAMP other";
const TEXTS = [
  ...["", "-", "info", "WARN", " Error ", "\x1b[31merror\x1b[39m", "\x1b[3", "a\n", "x".repeat(70), "502", "9ms"],
  ...[
    "2026-03-02T10:15:30Z",
    "2026-03-02 10:15:30,5",
    "02/Mar/2026:10:15:30 +0100",
    "02.03.2026",
    "2026-13-02T10:15:30Z",
  ],
];
const digits = (length: number) => fc.stringMatching(new RegExp(`^[1-5]\\d{${length - 1}}$`));
const value = fc.oneof(
  fc.constantFrom(...TEXTS).map((text) => JSON.stringify(text)),
  fc.constantFrom("null", "true", '{"a":1}', "[104, 105]", "[256]", "[]", "1.7724465305e+09", "0.12345678901234567890"),
  fc.integer({ min: 0, max: 700 }).map(String),
  fc.integer({ min: 8, max: 20 }).chain(digits),
  fc
    .tuple(fc.constantFrom(9, 10, 13).chain(digits), fc.integer({ min: 1, max: 12 }).chain(digits))
    .map((parts) => parts.join(".")),
);
const line = fc
  .array(fc.tuple(fc.constantFrom(...KEYS.split(" ")), value), { maxLength: 5 })
  .map((members) => `{${members.map(([key, text]) => `"${key}":${text}`).join(",")}}`);

const WORDS = [
  ...[
    "info",
    "ERROR",
    "Warning",
    "debug2",
    "SYSTEM",
    "LOG",
    "W",
    "Got",
    "cart",
    "level=",
    "17",
    "2026-03-02T10:15:30Z",
  ],
  ...[" ", " ", " ", "\t", ":", "[", "]", "(", ")", "|", "- ", "!", "_", "/", "17 ", "x".repeat(45)],
];
const words = fc.array(fc.constantFrom(...WORDS), { minLength: 1, maxLength: 9 }).map((parts) => parts.join(""));
const prefixed = (...prefixes: readonly string[]): fc.Arbitrary<string> =>
  fc.tuple(fc.constantFrom(...prefixes), fc.oneof(words, words, line)).map((parts) => parts.join(""));
const plain = (spec: object): string => `plain:${JSON.stringify({ time: "iso", reach: 30, level: "marked", ...spec })}`;
const SYSLOG = "Mar  2 10:15:30 box app[7]: ";

test.each([
  [FORMAT, line],
  [plain({}), words],
  [plain({ level: "bare" }), words],
  [mixedFormatString([FORMAT, plain({ needsTime: true })], "plain"), prefixed("")],
  [mixedFormatString([FORMAT, "timed"], "syslog:2026-03"), prefixed(SYSLOG, SYSLOG, "")],
  [`ansi:compose:${mixedFormatString(["timed", plain({})], FORMAT)}`, prefixed("web-1  | ", "\x1b[33mdb-1  | ", "")],
])("the canonical columns of %s are the same in a scan and line by line", (format, line) => {
  const names = ["_time", "_level", "_message", "_pattern"];
  const keys = [
    field("_offset", "i64"),
    field("_time", "timestamp"),
    field("_level", "string"),
    field("_message", "string"),
    field("_pattern", "string"),
  ];
  const map = plan({ keys, aggregates: [aggregate("count")] });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  const wanted = new Set(names);
  const property = fc.property(fc.array(line, { maxLength: 40 }), (lines) => {
    const text = Buffer.from(lines.join("\n"));
    accumulator.reset();
    accumulator.scan(memoryReader(text), wholeRange(text, format));
    const parsed = lines.flatMap((one) => {
      const record = readLine(formatByName(format), Buffer.from(one), wanted);
      return typeof record === "string" ? [] : record;
    });
    const expected = parsed.map(({ values }) =>
      names
        .map((name) => values.get(name) ?? null)
        .map((one) => (one instanceof Uint8Array ? Buffer.from(one).toString() : one)),
    );
    const unparsed = lines.filter((one) => readLine(formatByName(format), Buffer.from(one)) === "unparsed");
    expect(accumulator.counters.unparsed).toBe(unparsed.length);
    const rows = tableOf(accumulator, map).toSorted(([left], [right]) => Number(left) - Number(right));
    expect(rows.map((row) => row.slice(1, 5))).toEqual(expected);
    expect(accumulator.counters.malformedFields).toBe(parsed.reduce((sum, { malformed }) => sum + malformed, 0));
  });
  fc.assert(property, { numRuns: 100, seed: 7 });
});
