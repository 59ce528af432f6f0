/** Parsing outside a scan, which shares one instance of the kernels. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { withText } from "../../../../src/engine/batches/scratch.js";
import { formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { embeddedFieldsOf } from "../../../../src/engine/formats/lines/text-fields.js";
import {
  csvTokens,
  jsonTokens,
  logfmtTokens,
  pathKey,
  textOfToken,
} from "../../../../src/engine/formats/lines/tokens.js";
import { latin1Of } from "../../../../src/engine/formats/model/latin1.js";
import { runFieldProgram } from "../../../../src/engine/formats/parsing/parse-line.js";

function fieldOf(format: string, line: string, name: string): unknown {
  const value = runFieldProgram(formatByName(format), Buffer.from(line), new Set([name]))?.values.get(name);
  return value instanceof Uint8Array ? latin1Of(value) : value;
}

const memoryBytes = (): number => withText("", 0, ({ memory }) => memory.bytes.length);

test("the tokens of JSON are its members at any depth", () => {
  const leaves = (value: unknown, path: readonly string[]): readonly (readonly [string, unknown])[] =>
    value !== null && typeof value === "object" && !Array.isArray(value)
      ? Object.entries(value).flatMap(([key, inner]) => leaves(inner, [...path, key]))
      : [[pathKey(path), value]];
  const key = fc.stringMatching(/^[a-z. ]{1,3}$/);
  const leaf = fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.constant(null), fc.array(fc.string()));
  const objects = fc.dictionary(key, fc.oneof(leaf, fc.dictionary(key, fc.oneof(leaf, fc.dictionary(key, leaf)))));
  fc.assert(
    fc.property(objects, (object) => {
      const found = [...(jsonTokens(JSON.stringify(object)) ?? [])].flatMap(([path, token]) => {
        if (token.kind === "text" || token.kind === "escaped") return [[path, textOfToken(token, false)]];
        return token.text.startsWith("{") ? [] : [[path, JSON.parse(token.text || "null")]];
      });
      expect(found).toEqual(leaves(object, []));
    }),
  );
});

test("a record can have any number of tokens", () => {
  const values = Array.from({ length: 5000 }, (_, index) => `v${index}`);
  expect(csvTokens(values.join(","), ",")?.map(({ text }) => text)).toEqual(values);
  expect(logfmtTokens(values.map((value) => `${value}=1`).join(" "))?.size).toBe(values.length);
});

test("a key in brackets does not replace an earlier one", () => {
  const tokens = logfmtTokens("a=1 [x a=2 b=3 b=4 ] c=5 c=6");
  expect(["a", "b", "c"].map((key) => tokens?.get(pathKey([key]))?.text)).toEqual(["1", "4", "6"]);
});

test("a character above Latin-1 is not a delimiter", () => {
  expect(csvTokens("\u2c2c,\u2c22", ",")?.map(({ text }) => text)).toEqual(["\u2c2c", "\u2c22"]);
});

test.each([
  [
    'saved user=ada ms=12 {"cart":{"id":7,"note":"a=b"}}',
    { user: "ada", ms: "12", "cart.id": "7", "cart.note": "a=b" },
  ],
  ["error: no route to host", {}],
  ["duration: 12.5 ms  statement: SELECT 1", { duration: "12.5 ms" }],
  ['<e id="7"><Data Name="user">a &amp; b</Data></e>', { id: "7", user: "a & b" }],
])("the fields that are offered for %j include %j", (text, expected) => {
  const fields = Object.fromEntries(embeddedFieldsOf(text).map(({ name, token }) => [name, token.text]));
  expect(fields).toMatchObject(expected);
  for (const name of ["error", "cart", "a", "e", "Data"]) expect(fields).not.toHaveProperty(name);
});

test("a step can use the scratch kernels while they parse its line", () => {
  const line = String.raw`{"@t":"2026-03-02T10:15:30Z","@mt":"Order {Id} of {Name}","Id":7,"Name":"a\"b"}`;
  expect(fieldOf('json:[["@mt","string"]]', line, "_message")).toBe('Order 7 of a"b');
});

test("memory stays bounded after many formats and after a long line", () => {
  for (let index = 0; index < 1000; index += 1)
    expect(fieldOf(`json:[["k${index}","i64"]]`, `{"k${index}":${index}}`, `k${index}`)).toBe(BigInt(index));
  expect(memoryBytes()).toBeLessThan(40 * 2 ** 20);
  expect(fieldOf('json:[["a","string"]]', `{"b":"${"x".repeat(48 * 2 ** 20)}","a":"y"}`, "a")).toBe("y");
  expect(memoryBytes()).toBeLessThan(8 * 2 ** 20);
});
