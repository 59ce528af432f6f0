import fc from "fast-check";
import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { rootCauseOf } from "../../../src/engine/traces/root-cause.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { EXCEPTION_COLUMNS } from "../../../src/job/exception-columns.js";
import { aggregate, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { AMBIGUOUS_HEADINGS } from "../../unit/engine/traces/ambiguous-headings.js";
import { RECORDED_TRACES } from "../../unit/engine/traces/recorded-traces.js";

const keys = ["_raw", ...Object.values(EXCEPTION_COLUMNS)].map((name) => field(name, "string"));
const map = plan({ keys, aggregates: [aggregate("count")] });
const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
const HEADER = "2026-03-02 10:15:30,125 [main] ERROR shop - ";

/** Checks that no result depends on the records or the memory around it. Returns the number of records with an exception. */
function expectSameAsAlone(texts: readonly string[]): number {
  const log = Buffer.from(texts.map((text) => `${HEADER}${text}\n`).join(""));
  accumulator.reset();
  accumulator.scan(memoryReader(log), wholeRange(log, "logback"));
  const rows = tableOf(accumulator, map);
  for (const [raw, ...values] of rows) {
    const alone = rootCauseOf(String(raw));
    const expected = [alone?.type, alone?.message, alone?.signature];
    expect(values.slice(0, 3), String(raw)).toEqual(expected.map((value) => value ?? null));
    if (alone === undefined) continue;
    expect(alone.type, String(raw)).not.toBe("");
    expect(alone.signature.slice(0, alone.type.length), String(raw)).toBe(alone.type);
    for (const value of Object.values(alone)) {
      expect(value, String(raw)).not.toContain("\n");
      expect(value.length, String(raw)).toBeLessThanOrEqual(400);
    }
  }
  return rows.filter(([, type]) => type !== null).length;
}

const TRACES = [...RECORDED_TRACES.values()];
/** Indented lines never start a record. */
const indented = (text: string): string => `\n ${text.replaceAll("\n", "\n ")}`;
const ENCODINGS: readonly ((text: string) => string)[] = [
  indented,
  (text) => text,
  (stack) => JSON.stringify({ stack }),
  (stack) => JSON.stringify({ log: JSON.stringify({ stack }) }),
  (text) => text.replaceAll("\n", "#012").replaceAll("\t", "#011"),
  (text) => text.replaceAll("\n", " "),
  (text) => text.replaceAll("\n", "\r"),
];

test("a recorded trace has the same root cause in a scan as alone", () => {
  const texts = ENCODINGS.flatMap((encode) => TRACES.map(encode));
  expect(expectSameAsAlone(texts)).toBeGreaterThan(3 * TRACES.length);
});

test("the kernel ignores what an object has below a depth of 64", () => {
  const nested = (depth: number): string =>
    `${'{"a":'.repeat(depth)}{"type":"KeyError","frames":[{"file":"shop.py"}]}${"}".repeat(depth)}`;
  expect(expectSameAsAlone([60, 61, 62, 63, 64, 5000].map(nested))).toBe(3);
});

test("the kernel does not take a time for the position of a frame", () => {
  const ends = ["12:30:00", "2026-03-02 10:30:00", "2026-03-02T10:30:00", "node:http2:30:10"];
  expect(expectSameAsAlone(ends.map((end) => indented(`Error: late\nat ${end}`)))).toBe(1);
});

test.each(AMBIGUOUS_HEADINGS)("the type in %j is the same in a scan as alone", (text, type) => {
  expect(expectSameAsAlone([text, JSON.stringify({ stack: text })])).toBe(type === null ? 0 : 2);
});

test("damaged and spliced traces give short values of one line, whatever surrounds them", () => {
  const PARTS = [
    ..." \n\t:.()[]\"'\\/#$|é7",
    ...[
      "",
      "",
      ": ",
      "Error",
      "Error: ",
      "Caused by: ",
      " ---> a.B: c",
      "Suppressed: ",
      "at ",
      " in ",
      " at ",
      "::",
      " - ",
    ],
    ...["\\u00e9", "\\u20ac", "\\ud83d", "\\r", "X".repeat(390), "é".repeat(210)],
    ...[
      "\r",
      "{",
      "}",
      ",",
      "`2[a,b]",
      " (1, 0x2)",
      "$1",
      "__2_3",
      "::h0123456789abcdef",
      "'",
      "\u00a0\u00a0",
      "panicked at '",
    ],
  ];
  const headings = AMBIGUOUS_HEADINGS.map(([text]) => text);
  const lines = TRACES.flatMap((text) => text.split("\n")).map((line) => `\n${line}\n`);
  const insertion = fc.oneof(fc.constantFrom(...PARTS), fc.constantFrom(...PARTS), fc.constantFrom(...lines));
  const edit = fc.tuple(fc.nat(), fc.constantFrom(0, 0, 1, 3, 20, 200), insertion, fc.boolean());
  const record = fc
    .tuple(fc.constantFrom(...TRACES, ...headings), fc.array(edit, { maxLength: 12 }), fc.constantFrom(...ENCODINGS))
    .map(([trace, edits, encode]) => {
      const edited = edits.reduce((text, [place, removed, inserted, isAtLineEnd]) => {
        const anywhere = place % (text.length + 1);
        const at = isAtLineEnd ? Math.max(0, text.indexOf("\n", anywhere)) + (place % 2) : anywhere;
        return text.slice(0, at) + inserted + text.slice(at + removed);
      }, trace);
      return encode(edited);
    });
  fc.assert(fc.property(fc.array(record, { minLength: 20, maxLength: 40 }), (texts) => void expectSameAsAlone(texts)));
});
