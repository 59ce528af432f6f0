import { expect, test, vi } from "vitest";
import { Batch } from "../../../src/engine/batches/batch.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, call, field, memoryReader, plan, sortedTable, tableOf, wholeRange } from "./plans.js";

/** Each program of this plan has a memo, which it fills while it runs. */
const MAP = plan({ keys: [call("string", "reverse", field("user"))] });

/** Scans a file in each of `formats` formats, `rounds` times. Returns the groups, the unparsed lines and the size of the kernels' memory. */
function scanFormats(formats: number, rounds = 1) {
  const kernels = Kernels.instantiate();
  const accumulator = new VertexAccumulator(kernels, MAP);
  for (let file = 0; file < rounds * formats; file += 1) {
    const key = `key${file % formats}`;
    const bytes = bytesOf(`{"user":"ab${file % 2}","${key}":1}\nno record ${file}\n`);
    const format = `json:[["user","string"],["${key}","i64"]]`;
    accumulator.scan(memoryReader(bytes), { ...wholeRange(bytes, format), fileIndex: file });
  }
  const { counters, firstUnparsed } = accumulator;
  const rows = sortedTable(tableOf(accumulator, MAP));
  return { rows, counters, firstUnparsed, bytes: kernels.memory.allocatedBytes };
}

test("ten times as many formats take no more memory, and evicted programs lose no rows", () => {
  const [few, many] = [scanFormats(30), scanFormats(300)];
  expect(many.bytes).toBeLessThan(1.1 * few.bytes);
  expect(many.rows).toEqual([
    ["0ba", 150n],
    ["1ba", 150n],
  ]);
  expect(many.counters.unparsed).toBe(300);
  expect(many.firstUnparsed).toEqual(few.firstUnparsed);
});

test("formats that alternate stop being compiled again", () => {
  const compile = vi.spyOn(Batch.prototype, "compileProgram");
  const compiledIn = (rounds: number): number => {
    compile.mockClear();
    scanFormats(30, rounds);
    return compile.mock.calls.length;
  };
  expect(compiledIn(12)).toBe(compiledIn(6));
  compile.mockRestore();
});
