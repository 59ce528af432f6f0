/** The keys and values of user code survive copying and encoding, or are refused. */

import { deepStrictEqual } from "node:assert";
import fc from "fast-check";
import { expect, test } from "vitest";
import { canonicalKey, keyOrder } from "../../../../src/engine/code/child/keys.js";
import { decodeValue, encodeValue, ValueCopier } from "../../../../src/engine/code/value-codec.js";

function expectRoundTrip(value: unknown): void {
  const text = encodeValue(value);
  expect(text).not.toMatch(/[\t\n]/);
  deepStrictEqual(decodeValue(Buffer.from(text).toString()), value);
  deepStrictEqual(new ValueCopier().copy(value), value);
}

test.each<[string, unknown]>([
  ["special numbers", [-0, Number.NaN, Number.NEGATIVE_INFINITY, 5e-324, 2n ** 80n]],
  ["a lone surrogate", "a\ud800\t\n"],
  ["an own __proto__", JSON.parse('{"__proto__":{"a":1},"b":[{"__proto__":2}]}')],
  ["an object that looks like a tag", [{ $Set: [1] }, { a: 1, $b: 2 }, '{"$Set":[]}', new Set([1])]],
  ["an object without a prototype", Object.assign(Object.create(null), { constructor: 1 })],
  ["holes and undefined", Object.assign(new Array(3), { 1: undefined })],
  ["a view of part of a buffer", new Float64Array([1, 2, 3]).subarray(1)],
  ["a Buffer and 64-bit arrays", [Buffer.from("abc"), BigUint64Array.of(2n ** 63n)]],
])("%s round-trips", (_, value) => expectRoundTrip(value));

test("Any supported value round-trips", () => {
  const types = { withBigInt: true, withMap: true, withSet: true, withNullPrototype: true, withTypedArray: true };
  const values = fc.anything({ ...types, withSparseArray: true, stringUnit: "binary", maxDepth: 3 });
  fc.assert(fc.property(fc.oneof(values, fc.date({ noInvalidDate: true })), expectRoundTrip), {
    seed: 1,
    numRuns: 100,
  });
});

const cycle: unknown[] = [];
cycle.push(cycle);

test.each<[string, unknown]>([
  ["an instance of Sketch", { inner: new (class Sketch {})() }],
  ["an instance of Counts", new (class Counts extends Map {})()],
  ["an instance of Promise", Promise.resolve()],
  ["a function", [() => 1]],
  ["a symbol", new Set([Symbol()])],
  ["a value that contains itself", cycle],
])("%s is refused", (what, value) => {
  expect(() => encodeValue(value)).toThrow(`cannot store ${what}`);
  expect(() => new ValueCopier().copy(value)).toThrow(`cannot store ${what}`);
});

test("Keys sort by type and then by value", () => {
  const numbers = [-Infinity, -(2n ** 60n) - 1n, -(2 ** 60), -1.5, 0, 2, 10n, 2n ** 60n, 2n ** 60n + 1n, Infinity, NaN];
  const strings = ["", "\0", "\t", "\n", " ", "10", "2", "a", "a\0", "é", "\uffff", "😀"];
  const keys = [false, true, ...numbers, ...strings, [], [2], [2, "a"], [10], ["a", 2], ["a\0", 1], [[1]], null];
  const byOrder = (left: unknown, right: unknown) => Buffer.from(keyOrder(left)).compare(Buffer.from(keyOrder(right)));
  expect(keys.toReversed().sort(byOrder)).toEqual(keys);
  expect(keys.map(keyOrder).join("")).not.toMatch(/[\t\n]/);
});

test("Equal keys have one form, and an object is not a key", () => {
  expect(canonicalKey([-0, undefined])).toEqual([0, null]);
  expect(() => canonicalKey([{ a: 1 }])).toThrow("a key must be a string, number");
});
