import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { readRecord } from "../../../src/engine/formats/parsing/parse-line.js";
import { recordsOf } from "../../../src/engine/formats/parsing/split-records.js";
import { TextJoiner } from "../../../src/engine/formats/steps/text-joiner.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { expectSameInAnySplit, rangeReader } from "./ranges.js";

const textOf = (line: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<Uint8Array> =>
  fc.array(line, { maxLength, size: "max" }).map((lines) => bytesOf(lines.map((one) => `${one}\n`).join("")));

const decoded = (value: unknown): string | null => (value instanceof Uint8Array ? Buffer.from(value).toString() : null);

function expectSameValuesAlone(text: fc.Arbitrary<Uint8Array>, format: string, names: readonly string[]): void {
  const map = plan({ keys: [...names, "_raw"].map((name) => field(name)) });
  const wanted = new Set(names);
  const property = fc.property(text, (bytes) => {
    const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
    accumulator.scan(memoryReader(bytes), wholeRange(bytes, format));
    const expected = recordsOf(formatByName(format), bytes).map((record) => {
      const parsed = readRecord(formatByName(format), record, wanted);
      const values = names.map((name) => (typeof parsed === "string" ? null : parsed.values.get(name)));
      return JSON.stringify([...values, record.text].map(decoded));
    });
    const found = tableOf(accumulator, map).map((row) => JSON.stringify(row.slice(0, -1)));
    expect(new Set(found)).toEqual(new Set(expected));
  });
  fc.assert(property, { numRuns: 60 });
}

test("the fields inside a text do not depend on the other rows of its batch", () => {
  const piece = fc.constantFrom(
    ...[
      " a=",
      " A=",
      ",a=",
      ' "a"=',
      " b=",
      ",b=",
      "a.b=",
      ", a: ",
      '{"a":',
      '{"b":',
      '"a.b":',
      ',"a":',
      "null",
      "<\n\t",
      "\n >",
    ],
    ...[" ; a=", " ; b=", "\ta=", ", a=", "|a=", " CEF:0|", "x y"],
    ...[...'ab1é \t,;|:=<>()[]{}\'""\\.', "\n ", String.raw`\"`, String.raw`\u0041`],
  );
  const line = fc
    .array(piece, { maxLength: 14, size: "max" })
    .map((pieces) => `[2026-03-02 10:15:30] x.INFO: ${pieces.join("")}.`);
  expectSameValuesAlone(textOf(line, 100), 'embedded([["a","string"],["a.b","string"]]):monolog', ["a", "a.b"]);
});

const MONOLOG = "[2026-03-02 10:15:30] x.INFO: ";

describe("an export with a timestamp before the first line of each event", () => {
  const format = "prefix(time,0):monolog";
  const line = fc.constantFrom(
    `2026-03-02T10:15:31Z ${MONOLOG}a`,
    "2026-03-02T10:15:31Z \tat b",
    "\tat c",
    "FROM d",
    "",
    `${MONOLOG}e`,
  );

  test("forms the same records in any split into ranges and reads", () => {
    const { joins } = formatByName(format);
    if (joins === undefined) throw new Error("expected multiline records");
    const kernels = Kernels.instantiate();
    const batch = new Batch(kernels);
    const readRecords = rangeReader(kernels, batch, { joiner: new TextJoiner(batch, joins, 100) }, (row, word) => {
      const raw = word(batch.joinedRaws + row * 8);
      return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
    });
    expectSameInAnySplit(textOf(line, 30), readRecords, { joins, reachBytes: 100 }, 300);
  });
});

describe("journal entries", () => {
  const format = 'journald:json:[["MESSAGE","string"],["PRIORITY","numbers"],["__REALTIME_TIMESTAMP","numbers"]]';
  const entry = fc
    .record({
      MESSAGE: fc.constantFrom(
        "ERROR up",
        '{"level":"warn","msg":"x"}',
        "a.BError: x",
        "\tat a",
        "\tat a",
        "  b",
        "}",
        undefined,
      ),
      PRIORITY: fc.constantFrom("6", "6", "6", "3"),
      _PID: fc.constantFrom("1", "1", "2"),
      __REALTIME_TIMESTAMP: fc.constantFrom(0, 0, 0, 1, 2).map((second) => String((1_772_446_530 + second) * 1e6)),
    })
    .map((fields) => JSON.stringify(fields));

  test("form the same records in any split into ranges and reads", () => {
    const { joins } = formatByName(format);
    if (joins === undefined) throw new Error("expected multiline records");
    const kernels = Kernels.instantiate();
    const batch = new Batch(kernels);
    const reachBytes = 600;
    const readRecords = rangeReader(
      kernels,
      batch,
      { joiner: new TextJoiner(batch, joins, reachBytes) },
      (row, word) => {
        const raw = word(batch.joinedRaws + row * 8);
        return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
      },
    );
    expectSameInAnySplit(textOf(entry, 30), readRecords, { joins, reachBytes }, 500);
  });

  test("have the same values in a scan and one at a time", () => {
    expectSameValuesAlone(textOf(entry, 40), format, ["MESSAGE", "_level", "_message"]);
  });
});
