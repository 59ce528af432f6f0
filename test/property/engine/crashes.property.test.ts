import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { adaptiveFormat } from "../../../src/engine/formats/definitions/adaptive-formats.js";
import { recordRule } from "../../../src/engine/formats/lines/record-rule.js";
import { TextJoiner } from "../../../src/engine/formats/steps/text-joiner.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, call, field, literal, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { crashLines } from "./crash-lines.js";
import { expectSameInAnySplit, rangeReader } from "./ranges.js";

/** A window is an eighth of it, so a few lines. */
const REACH_BYTES = 2400;
const TIME = "2026-03-02T10:15:30.123456789Z";
const JSON_FORMAT = 'json:[["time","timestamp"],["level","string"],["msg","string"]]';
const FORMATS = [
  JSON_FORMAT,
  `or(["plain:{\\"begins\\":[\\"<text>\\",\\"Traceback \\"],\\"level\\":\\"marked\\"}"]):${JSON_FORMAT}`,
  "python",
  'plain:{"reach":24,"time":"iso"}',
  'plain:{"begins":["<text>"],"reach":24,"time":"iso"}',
];

const textOf = (lines: readonly string[]): Uint8Array => bytesOf(lines.map((line) => `${line}\n`).join(""));
const bareText = crashLines.map(textOf);

/** Interleaves two streams, and splits some lines. */
const criText = fc
  .tuple(crashLines, crashLines, fc.infiniteStream(fc.noBias(fc.nat(19))))
  .map(([errors, output, choices]) => {
    const streams = { stderr: [...errors], stdout: [...output] };
    const lines: string[] = [];
    while (streams.stderr.length + streams.stdout.length > 0) {
      const choice: number = choices.next().value;
      const name = choice < 5 ? "stdout" : "stderr";
      const line = streams[name].shift();
      if (line === undefined) continue;
      const parts =
        choice % 10 === 0 && line.length > 30 ? [`P ${line.slice(0, 30)}`, `F ${line.slice(30)}`] : [`F ${line}`];
      lines.push(...parts.map((part) => `${TIME} ${name} ${part}`));
    }
    return textOf(lines);
  });

const kernels = Kernels.instantiate();
const batch = new Batch(kernels);

describe.each(FORMATS)("crashes in %s", (name) => {
  test("are the same for any split into ranges and reads", () => {
    const { startShapes = [] } = adaptiveFormat(name);
    const read = rangeReader(
      kernels,
      batch,
      { records: recordRule(kernels, startShapes, REACH_BYTES) },
      (row, word) => [word(batch.lines + row * 8), word(batch.records + row * 8)],
    );
    expectSameInAnySplit(bareText, read, { startShapes, reachBytes: REACH_BYTES }, 300);
  });

  test("match it on the streams of a container", () => {
    const { joins } = adaptiveFormat(`cri:${name}`);
    if (joins === undefined) throw new Error("expected multiline records");
    const read = rangeReader(kernels, batch, { joiner: new TextJoiner(batch, joins, 4 * REACH_BYTES) }, (row, word) => {
      const raw = word(batch.joinedRaws + row * 8);
      return [raw, raw + word(batch.joinedRaws + row * 8 + 4)];
    });
    expectSameInAnySplit(criText, read, { joins, reachBytes: 4 * REACH_BYTES }, 150);
  });

  test.each([
    ["", bareText],
    ["cri:", criText],
  ])("have the same values with a prefilter, in any range of %j", (wrapper, text) => {
    const keys = [
      field("_offset", "i64"),
      field("_raw"),
      field("_time", "timestamp"),
      field("_level"),
      field("_exception"),
    ];
    const scan = (bytes: Uint8Array, borders: readonly number[], word?: string) => {
      const filter = word === undefined ? null : call("bool", "contains", field("_raw"), literal("string", word));
      const map = plan({ keys, filter, withUnparsed: true, isAdaptive: true });
      const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
      for (const [index, end] of borders.entries())
        accumulator.scan(memoryReader(bytes, 700), {
          ...wholeRange(bytes, wrapper + name),
          start: borders[index - 1] ?? 0,
          end,
        });
      return { rows: tableOf(accumulator, map), lines: accumulator.counters.lines };
    };
    fc.assert(
      fc.property(text, fc.nat(), fc.constantFrom("Error", "main", "served", "shop.py"), (bytes, cut, word) => {
        const { rows, lines } = scan(bytes, [bytes.length]);
        const matches = rows.filter(([, raw]) => String(raw).includes(word));
        expect(scan(bytes, [cut % (bytes.length + 1), bytes.length], word)).toEqual({ rows: matches, lines });
      }),
      { numRuns: 25 },
    );
  });
});
