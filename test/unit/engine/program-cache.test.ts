import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, call, field, memoryReader, plan, sortedTable, tableOf, wholeRange } from "./plans.js";

/** Each program of this plan has a memo, which it fills while it runs. */
const MAP = plan({ keys: [call("string", "reverse", field("user"))] });

/** Scans a file in each of `formats` formats, twice. Returns the groups, the unparsed lines and the size of the kernels' memory. */
function scanFormats(formats: number) {
  const kernels = Kernels.instantiate();
  const accumulator = new VertexAccumulator(kernels, MAP);
  for (let file = 0; file < 2 * formats; file += 1) {
    const key = `key${file % formats}`;
    const bytes = bytesOf(`{"user":"ab${file % 2}","${key}":1}\nno record ${file}\n`);
    const format = `json:[["user","string"],["${key}","i64"]]`;
    accumulator.scan(memoryReader(bytes), { ...wholeRange(bytes, format), fileIndex: file });
  }
  const { counters, firstUnparsed } = accumulator;
  const rows = sortedTable(tableOf(accumulator, MAP));
  return { rows, counters, firstUnparsed, bytes: kernels.memory.allocatedBytes };
}

test("four times as many formats take no more memory, and evicted programs lose no rows", () => {
  const [few, many] = [scanFormats(150), scanFormats(600)];
  expect(many.bytes).toBeLessThan(1.1 * few.bytes);
  expect(many.rows).toEqual([
    ["0ba", 600n],
    ["1ba", 600n],
  ]);
  expect(many.counters.unparsed).toBe(1200);
  expect(many.firstUnparsed).toEqual(few.firstUnparsed);
});
