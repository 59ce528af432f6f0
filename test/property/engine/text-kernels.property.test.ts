import { createHash } from "node:crypto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, call, field, literal, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";

const RAW = field("_raw");

/** Returns a function that maps each distinct line to the value of `expression`. */
function evaluator(expression) {
  const map = plan({ keys: [RAW, expression] });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  return (lines) => {
    accumulator.reset();
    const log = bytesOf(lines.map((line) => `${line}\n`).join(""));
    accumulator.scan(memoryReader(log), wholeRange(log, "plain"));
    return new Map(tableOf(accumulator, map).map(([line, value]) => [line, value]));
  };
}

const nullIf = (text) =>
  call("string", "case", call("bool", "eq", RAW, literal("string", text)), literal("string", null), RAW);

test("md5 equals that of node:crypto, beside rows of other lengths and NULLs", () => {
  const evaluate = evaluator(call("string", "md5", nullIf("a")));
  const length = fc.oneof(fc.constantFrom(1, 55, 56, 63, 64, 65, 119, 120, 128), fc.integer({ min: 1, max: 700 }));
  const line = length.map((count) => Array.from({ length: count }, (_, at) => "abcdefg"[(at * at) % 7]).join(""));
  fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 11 }), (lines) => {
      const digestOf = (text) => (text === "a" ? null : createHash("md5").update(text).digest("hex"));
      expect(evaluate(lines)).toEqual(new Map(lines.map((text) => [text, digestOf(text)])));
    }),
    { numRuns: 300 },
  );
});

test.each(["", "-", "😀é"])("concat and concat_ws skip NULLs, and keep empty strings: %j", (separator) => {
  const parts = [
    nullIf("a"),
    literal("string", null),
    call("string", "replace", nullIf("a"), literal("string", "b"), literal("string", "")),
    nullIf("b"),
  ];
  const partsOf = (text) => [
    ...(text === "a" ? [] : [text, text.replaceAll("b", "")]),
    ...(text === "b" ? [] : [text]),
  ];
  const concat = evaluator(call("string", "concat", ...parts));
  const separated = evaluator(call("string", "concat_ws", literal("string", separator), ...parts));
  const nothing = evaluator(call("string", "concat_ws", literal("string", separator), nullIf("a")));
  const line = fc
    .array(fc.constantFrom("a", "b", "é", "😀"), { minLength: 1, maxLength: 3 })
    .map((all) => all.join(""));
  fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 9 }), (lines) => {
      expect(concat(lines)).toEqual(new Map(lines.map((text) => [text, partsOf(text).join("")])));
      expect(separated(lines)).toEqual(new Map(lines.map((text) => [text, partsOf(text).join(separator)])));
      expect(nothing(lines)).toEqual(new Map(lines.map((text) => [text, text === "a" ? "" : text])));
    }),
    { numRuns: 100 },
  );
});
