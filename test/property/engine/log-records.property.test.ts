import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { recordRule } from "../../../src/engine/formats/lines/record-rule.js";
import { RULES } from "../../../src/engine/formats/lines/record-shapes.js";
import { splitRecords } from "../../../src/engine/formats/parsing/split-records.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { expectSameInAnySplit, rangeReader } from "./ranges.js";

const SHAPES = ["dd:dd", "^?="];
const REACH_BYTES = 120;

const line = fc.oneof(
  { weight: 3, arbitrary: fc.nat(40).map((length) => `12:34${"x".repeat(length)}`) },
  { weight: 3, arbitrary: fc.nat(60).map((length) => "\tat ".padEnd(length, "y")) },
  fc.constantFrom("", "", "12:3", "A==", "A=", "\0\0", "B1=2", "1234:5"),
  fc.constantFrom(
    "\x1b[32m12\x1b[0m:34",
    "\x1b[31m",
    '{"Level":1}',
    '{"a":1}',
    "x [02/Mar/2026:10",
    " [02/Mar/2026:10",
    "ts=1",
  ),
  fc.integer({ min: 235, max: 260 }).map((length) => `${"z".repeat(length)}[02/Mar/2026:10`),
);
const text = fc
  .tuple(fc.array(fc.tuple(line, fc.constantFrom("\n", "\n", "\r\n")), { maxLength: 40 }), fc.boolean())
  .map(([lines, isCut]) => {
    const joined = lines.map((parts) => parts.join("")).join("");
    return new Uint8Array(Buffer.from(isCut ? joined.slice(0, -1) : joined));
  });

const kernels = Kernels.instantiate();
const batch = new Batch(kernels);
const readerOf = (shapes: readonly string[]) =>
  rangeReader(kernels, batch, { records: recordRule(kernels, shapes, REACH_BYTES) }, (row, word) => [
    word(batch.lines + row * 8),
    word(batch.records + row * 8),
  ]);
const readRecords = readerOf(SHAPES);

describe("multiline records", () => {
  test("are the same for any split into ranges and reads", () => {
    expectSameInAnySplit(text, readRecords, { startShapes: SHAPES, reachBytes: REACH_BYTES }, 2000);
  });

  test.each([[[RULES.text]], [[RULES.text, RULES.exceptions]], [[RULES.text, RULES.padded]]])(
    "match it with the rules %j",
    (rules) => {
      const part = fc.constantFrom(
        ..."a . ( 1 : { [ } _ Error Exception Traceback at \x1b[0m \xe2\x94".split(" "),
        " ",
        ":in ",
      );
      const bytes = fc
        .array(fc.array(part, { maxLength: 4 }), { maxLength: 30 })
        .map((lines) => new Uint8Array(Buffer.from(lines.map((parts) => parts.join("")).join("\n"), "latin1")));
      expectSameInAnySplit(bytes, readerOf(rules), { startShapes: rules, reachBytes: REACH_BYTES }, 300);
    },
  );

  test("fill several batches, and a single one may exceed a batch", () => {
    const trace = "\n\tat some.where(File.java:17)".repeat(9000);
    const bytes = new Uint8Array(Buffer.from(`${`12:34 short\n`.repeat(5000)}12:35${trace}\n12:36 end\n`));
    const { records, lines, bytes: counted } = readRecords(bytes, 0, bytes.length, Number.POSITIVE_INFINITY);
    const within = splitRecords({ startShapes: SHAPES, reachBytes: REACH_BYTES }, bytes);
    expect(records.length).toBe(within.length);
    expect([lines, counted]).toEqual([14_002, bytes.length]);
  });
});

describe("a log with stack traces", () => {
  const FIRST = "2026-03-02 10:15:30,123 - shop.cart - ERROR - no item";
  const trace = 'Traceback (most recent call last):\n  File "cart.py", line 17\n\nKeyError: 17';
  const log = new Uint8Array(Buffer.from(`cut off\n${FIRST}\n${trace}\n\n${FIRST}\n`));
  const read = (map: ReturnType<typeof plan>) => {
    const accumulator = new VertexAccumulator(kernels, map);
    accumulator.scan(memoryReader(log), wholeRange(log, "python"));
    return { table: tableOf(accumulator, map), counters: accumulator.counters };
  };

  test("has them in the message and in _raw, and counts every line once", () => {
    const { table, counters } = read(plan({ keys: [field("message"), field("_raw")] }));
    expect(table).toEqual([
      [`no item\n${trace}`, `${FIRST}\n${trace}`, 1n],
      ["no item", FIRST, 1n],
    ]);
    expect(counters).toMatchObject({ lines: 8, unparsed: 1, bytes: log.length });
  });

  test("has one unparsed row per record", () => {
    const { table } = read(plan({ keys: [field("_raw")], ofUnparsed: true }));
    expect(table).toEqual([["cut off", 1n]]);
  });
});
