import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { TextJoiner } from "../../../src/engine/formats/steps/text-joiner.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { naiveTable } from "./naive-map.js";
import { expectSameInAnySplit, rangeReader } from "./ranges.js";

const REACH_BYTES = 600;
const TIME = "2026-03-02T10:15:30.123456789Z";
const FIRST = "2026-03-02 10:15:30,123 - shop - ERROR - ";

const stream = fc.constantFrom("stdout", "stderr");
const within = fc.oneof(
  fc.nat(30).map((length) => FIRST + "x".repeat(length)),
  fc.nat(30).map((length) => "\tat ".padEnd(length, "y")),
  fc.constant(""),
);
/** The parts of a split line may be interleaved with lines of the other stream. */
const unit = fc.oneof(
  fc.tuple(stream, within).map(([name, text]) => [`${TIME} ${name} F ${text}`]),
  within.map((text) => [`${TIME} stdout P ${text}`, `${TIME} stderr F other`, `${TIME} stdout F the end`]),
  fc.constantFrom([""], ["no line of the runtime"]),
);
const text = fc
  .array(unit, { maxLength: 20 })
  .map((units) => bytesOf(units.map((lines) => lines.map((line) => `${line}\n`).join("")).join("")));

const kernels = Kernels.instantiate();

describe("records inside a container runtime's log", () => {
  const { joins } = formatByName("cri:python");
  if (joins === undefined) throw new Error("expected multiline records");
  const batch = new Batch(kernels);
  const joiner = new TextJoiner(batch, joins, REACH_BYTES);
  const readRecords = rangeReader(kernels, batch, { joiner }, (row, word) => {
    const raw = word(batch.joinedRaws + row * 8);
    return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
  });

  test("are the same for any split into ranges and reads", () => {
    expectSameInAnySplit(text, readRecords, { joins, reachBytes: REACH_BYTES }, 1000);
  });

  test("have the same values in a scan and one at a time", () => {
    const map = plan({ keys: [field("message"), field("severity"), field("stream"), field("_raw")] });
    fc.assert(
      fc.property(text, (bytes) => {
        const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
        accumulator.scan(memoryReader(bytes), wholeRange(bytes, "cri:python"));
        const expected = naiveTable(bytes, map, "cri:python");
        expect(tableOf(accumulator, map)).toEqual(expected.table);
        expect(accumulator.counters).toMatchObject({ lines: expected.lines, unparsed: expected.unparsed });
      }),
      { numRuns: 200 },
    );
  });
});

test("Lines that the runtime split are joined in any range, although the full lines before a range are skipped", () => {
  const { joins } = formatByName("cri:combined");
  if (joins === undefined) throw new Error("expected partial lines");
  const batch = new Batch(kernels);
  const joiner = new TextJoiner(batch, joins, REACH_BYTES);
  expect(joiner.hasVisibleJoins).toBe(true);
  const readRecords = rangeReader(kernels, batch, { joiner }, (row, word) => {
    const raw = word(batch.joinedRaws + row * 8);
    return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
  });
  expectSameInAnySplit(text, readRecords, { joins, reachBytes: REACH_BYTES }, 1000);
});
