import fc from "fast-check";
import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, field, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";

/** Numbers of every length, including longer than one vector load, and near misses. */
const digits = fc.string({ unit: fc.constantFrom(..."0123456789"), maxLength: 18 });
const number = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.tuple(fc.constantFrom("", "-"), digits, fc.constantFrom("", "."), digits).map((all) => all.join("")),
  },
  { weight: 3, arbitrary: fc.double({ noNaN: true, noDefaultInfinity: true }).map(String) },
  { weight: 3, arbitrary: fc.bigInt({ min: -(2n ** 64n), max: 2n ** 64n }).map(String) },
  {
    weight: 1,
    arbitrary: fc.constantFrom("0", "-0", "0.0", "1.5.2", "--1", "1-1", "9007199254740993", "1e22", "5e-324"),
  },
);

/** Runs of integers that fit in a word, which are converted together, with a few other values. Undefined omits the key. */
const mostlyShort = fc.oneof(
  {
    weight: 20,
    arbitrary: fc.tuple(fc.nat(99_999_999), fc.nat(7)).map(([value, cut]) => String(Math.floor(value / 10 ** cut))),
  },
  { weight: 3, arbitrary: fc.constant(undefined) },
  { weight: 1, arbitrary: fc.constantFrom("-5", "007", "1.5", "1e3", '"12"', "null", "true", "123456789") },
);
const numberLists = fc.oneof(
  fc.array(number, { maxLength: 40 }),
  fc.array(mostlyShort, { minLength: 8, maxLength: 40 }),
);

const IS_TOKEN = /^(?:[-\d"]|null|true)/;

/** A key has no negative zero. */
function expectedValue(written: string | undefined, type: "f64" | "i64"): number | bigint | null {
  const text = written?.replaceAll('"', "") ?? "";
  if (type === "f64") return /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/.test(text) ? Number(text) + 0 : null;
  return /^-?\d+$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text) ? BigInt(text) : null;
}

test.each(["f64", "i64"] as const)("numbers parse to %s as in JavaScript", (type) => {
  const format = `json:[["x","${type}"]]`;
  const map = plan({ keys: [field("_offset", "i64"), field("x", type)] });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  fc.assert(
    fc.property(numberLists, (numbers) => {
      const text = bytesOf(numbers.map((written) => (written === undefined ? "{}" : `{"x":${written}}`)).join("\n"));
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text, format));
      const rows = tableOf(accumulator, map).toSorted(([left], [right]) => Number(left) - Number(right));
      const valid = numbers.filter((written) => written === undefined || IS_TOKEN.test(written));
      expect(rows.map(([, value]) => value)).toEqual(valid.map((written) => expectedValue(written, type)));
      expect(accumulator.counters).toMatchObject({ unparsed: numbers.length - valid.length });
    }),
    { numRuns: 800 },
  );
});
