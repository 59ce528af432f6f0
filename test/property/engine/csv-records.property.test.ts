import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { recordFormatString } from "../../../src/engine/formats/model/record-spec.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import { bytesOf, field, memoryReader, plan, scanned, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { naiveTable } from "./naive-map.js";

const kernels = Kernels.instantiate();

const CSV = recordFormatString({
  kind: "csv",
  delimiter: ",",
  header: "id,note,by",
  columns: [
    { path: ["id"], type: "i64" },
    { path: ["note"], type: "string" },
    { path: ["by"], type: "string" },
  ],
});
const BY_NOTE = plan({ keys: [field("id", "i64"), field("note"), field("by")] });

const value = fc.oneof(
  fc.constantFrom("1", "x", "", '"a ""b"""', '"two\nlines"', '"three\r\nof\n\nthem"', '"a,b"', '5" pipe', '"'),
  fc.nat(70).map((length) => "y".repeat(length)),
);
const text = fc
  .array(fc.tuple(fc.array(value, { minLength: 2, maxLength: 4 }), fc.constantFrom("\n", "\n", "\r\n")), {
    maxLength: 20,
  })
  .map((rows) => bytesOf(`id,note,by\n${rows.map(([values, end]) => values.join(",") + end).join("")}`));

describe("CSV values with line breaks", () => {
  test("are the same with any read size", () => {
    fc.assert(
      fc.property(text, fc.integer({ min: 1, max: 300 }), (bytes, maxBytes) => {
        const accumulator = new VertexAccumulator(kernels, BY_NOTE);
        accumulator.scan(memoryReader(bytes, maxBytes), wholeRange(bytes, CSV));
        const expected = naiveTable(bytes, BY_NOTE, CSV);
        expect(tableOf(accumulator, BY_NOTE)).toEqual(expected.table);
        expect(accumulator.counters).toMatchObject({ lines: expected.lines, unparsed: expected.unparsed });
      }),
      { numRuns: 1000 },
    );
  });

  const note = `"${"a line of a note, with a comma\n".repeat(40)}end"`;
  const long = bytesOf(`id,note,by\n${Array.from({ length: 4000 }, (_, id) => `${id},${note},ada\n`).join("")}`);

  test("are the same for every grid-aligned split of a file", () => {
    const whole = scanned(long, plan({ keys: [field("by")] }), CSV);
    expect(tableOf(whole, plan({ keys: [field("by")] }))).toEqual([["ada", 4000n]]);
    expect(whole.counters).toMatchObject({ unparsed: 0, lines: 4000 * 41 + 1, bytes: long.length });
    const parts = new VertexAccumulator(kernels, plan({ keys: [field("by")] }));
    for (let start = 0; start < long.length; start += LEAF_BYTES) {
      parts.scan(memoryReader(long), {
        ...wholeRange(long, CSV),
        start,
        end: Math.min(start + LEAF_BYTES, long.length),
      });
    }
    expect(parts.counters).toEqual(whole.counters);
    expect(Buffer.compare(parts.seal(), whole.seal())).toBe(0);
  });

  test("that are never closed cost one line each, and no extra time", () => {
    const open = bytesOf(`id,note,by\n${'1,"x,y\n'.repeat(400_000)}`);
    const { counters } = scanned(open, plan({}), CSV);
    expect(counters).toMatchObject({ lines: 400_001, unparsed: 400_000 });
  });
});
