import fc from "fast-check";
import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { naiveTable } from "./naive-map.js";

// An edge of the key graph holds up to 32 bytes.
const KEYS = ["level", "levels", "a", "key_of_16_bytes_", "k".repeat(31), "k".repeat(32)];
const FORMAT = `logfmt:${JSON.stringify(KEYS.map((key) => [key, "string"]))}`;

const value = fc.oneof(
  fc.constantFrom("", "=info", "=", '="', '=""', '="a b"', '="\\""', '="\\', '="a"b', '=a"b', "=é", '"'),
  fc.constantFrom("='", "=''", "='a'", "='a b'", "='a level=b'", "='it's'", "='\\'", "='a'b", "='\"'", "=a'", "=#a"),
  fc.constantFrom("=a]", "=(a", '=")"', "=a ]"),
  fc.nat(80).map((length) => `=${"x".repeat(length)}`),
  fc.nat(80).map((length) => `="${"y ".repeat(length)}"`),
);
const pair = fc.record({
  key: fc.constantFrom(...KEYS, "", "é", "[a", "(b)"),
  value,
  blank: fc.constantFrom(" ", " ", " ", "\t", "  "),
});
const pairs = fc.array(pair, { maxLength: 6 });

/** Lines that mostly repeat the keys of the previous line. Some have different values. */
const log = fc.array(fc.record({ pairs, others: fc.array(fc.array(value, { maxLength: 6 }), { maxLength: 5 }) }), {
  minLength: 1,
  maxLength: 8,
});

const kernels = Kernels.instantiate();

test("logfmt pairs parse as they do alone, regardless of the keys of earlier lines", () => {
  const map = plan({ keys: KEYS.map((key) => field(key, "string")), aggregates: [aggregate("count")] });
  const accumulator = new VertexAccumulator(kernels, map);
  fc.assert(
    fc.property(log, (stretches) => {
      const lines = stretches.flatMap(({ pairs: first, others }) =>
        [[], ...others].map((values) =>
          first.map(({ key, value: usual, blank }, index) => `${key}${values[index] ?? usual}${blank}`).join(""),
        ),
      );
      const text = new Uint8Array(Buffer.from(lines.join("\n")));
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text, FORMAT));
      const expected = naiveTable(text, map, FORMAT);
      expect(tableOf(accumulator, map)).toEqual(expected.table);
      expect(accumulator.counters).toMatchObject({ lines: expected.lines, unparsed: expected.unparsed });
    }),
    { numRuns: 1500 },
  );
});
