import fc from "fast-check";
import { expect, test } from "vitest";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { scalarFunction } from "../../../src/engine/functions/catalog.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { prefilterOf } from "../../../src/engine/operators/line-prefilter.js";
import type { Expression } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import {
  aggregate,
  bytesOf,
  call,
  field,
  literal,
  memoryReader,
  plan,
  tableOf,
  wholeRange,
} from "../../unit/engine/plans.js";

const RAW = field("_raw");
const DECODED = call("string", "decode_escapes", RAW);
const kernels = Kernels.instantiate();

const ESCAPES = String.raw`\ \\ \" \/ \n \q \u \u00 \x \x4 \u0061 \u0042 \x63 \u00e9 \u00E9 \xC3\xA9 \u20ac \ud83d \uDE00 \u001b \u001B[31m \x1b[0m \u005b`;
const piece = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom(..."abcB/é[m1\x1b", "ab", "bc", "abc", "\x1b[1;2m") },
  { weight: 3, arbitrary: fc.constantFrom(...ESCAPES.split(" ")) },
  fc.integer({ min: 1, max: 300 }).map((length) => "z".repeat(length)),
);
const lines = fc.array(
  fc.array(piece, { minLength: 1, maxLength: 8 }).map((parts) => parts.join("")),
  { minLength: 1, maxLength: 30, size: "max" },
);

function scan(map: ReturnType<typeof plan>, texts: readonly string[]): ReturnType<typeof tableOf> {
  const accumulator = new VertexAccumulator(kernels, map);
  const log = bytesOf(texts.map((text) => `${text}\n`).join(""));
  accumulator.scan(memoryReader(log), wholeRange(log, "plain"));
  return tableOf(accumulator, map);
}

test("decode_escapes gives the same result in the kernel and the catalog", () => {
  const decode = (text: string) =>
    scalarFunction("decode_escapes")?.evaluate([text], { arguments: ["string"], result: "string" });
  fc.assert(
    fc.property(lines, (texts) => {
      const found = scan(plan({ keys: [RAW, DECODED] }), texts).map(([text, value]) => [text, value] as const);
      expect(new Map(found)).toEqual(new Map(texts.map((text) => [text, decode(text)])));
    }),
    { numRuns: 300 },
  );
});

test.each([["abc"], ["b/c"], ["aé"], ["zzzzzzzzab"], ["abc", "éa"]])(
  "the prefilter keeps every line that has %s when it is decoded",
  (...words) => {
    const filter = words
      .flatMap((word) =>
        [RAW, DECODED].map((text) =>
          call("bool", word.includes("é") ? "like" : "ilike", text, literal("string", `%${word}%`)),
        ),
      )
      .reduce((left, right) => call("bool", "or", left, right));
    const planOf = (condition: Expression) =>
      plan({ filter: condition, keys: [RAW], aggregates: [aggregate("count")] });
    const [prefiltered, unfiltered] = [planOf(filter), planOf(call("bool", "not", call("bool", "not", filter)))];
    expect([prefiltered, unfiltered].map((map) => prefilterOf(map, formatByName("plain")) !== undefined)).toEqual([
      true,
      false,
    ]);
    fc.assert(
      fc.property(lines, (texts) => {
        expect(scan(prefiltered, texts)).toEqual(scan(unfiltered, texts));
      }),
      { numRuns: 100 },
    );
  },
);
