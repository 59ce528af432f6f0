import { isUtf8 } from "node:buffer";
import fc from "fast-check";
import { expect, test } from "vitest";
import { cleanText } from "../../../src/engine/formats/lines/clean-text.js";

const PIECES = [
  "\x1b",
  "\x1b[",
  "\\u001b[",
  "\\",
  "31;1",
  "m",
  "K",
  "plain text ",
  "\xe4",
  "\x80",
  "\xc3\xa4",
  "\xe2\x82",
  "\xf0\x9f\x98\x80",
];

const texts = fc
  .array(fc.constantFrom(...PIECES), { maxLength: 30 })
  .map((pieces) => Buffer.from(pieces.join(""), "latin1"));

test("any text becomes UTF-8, and valid UTF-8 stays as it is", () => {
  fc.assert(
    fc.property(texts, (text) => {
      const clean = cleanText(text, ["windows-1252"]);
      expect(isUtf8(clean)).toBe(true);
      expect(text.equals(clean)).toBe(isUtf8(text));
    }),
    { numRuns: 2000, seed: 1 },
  );
});

test("removing color codes restores a text, wherever they were inserted", () => {
  const words = fc.constantFrom("plain text of more than 16 bytes ", "m", "31;1", "[", "é", "😀", "\\\\");
  const codes = fc.constantFrom("", "\x1b[m", "\x1b[31;1m", "\x1b[?25l", "\x1b[K", "\\u001b[0m");
  fc.assert(
    fc.property(fc.array(fc.tuple(words, codes)), fc.boolean(), (pairs, isWindows) => {
      const clean = cleanText(Buffer.from(pairs.flat().join("")), isWindows ? ["ansi", "windows-1252"] : ["ansi"]);
      expect(Buffer.from(clean).toString()).toBe(pairs.map(([word]) => word).join(""));
    }),
    { numRuns: 2000, seed: 1 },
  );
});

test.each([
  ["ansi", "a\x1b[31;1 b\x1b", "a\x1b[31;1 b\x1b"],
  ["ansi", String.raw`\\u001b[0m`, String.raw`\\u001b[0m`],
  ["single-quotes", "k='a b' n=1\nj='c'", 'k="a b" n=1\nj="c"'],
  ["single-quotes", "k='it's' n=1", `k="it's" n=1`],
  ["single-quotes", String.raw`k='a"b\' n=1`, String.raw`k="a\"b\\" n=1`],
  ["single-quotes", `k="a='b c'" n='open`, `k="a='b c'" n='open`],
  ["single-quotes", "no pair k='a b'", "no pair k='a b'"],
  ["audit-pairs", "type=A msg='op=login res=failed'\x1dUID=\"root\"", 'type=A op=login res=failed UID="root"'],
] as const)("%s turns %j into %j", (cleanup, text, expected) => {
  expect(Buffer.from(cleanText(Buffer.from(text), [cleanup])).toString()).toBe(expected);
});

test("Windows-1252 letters and signs become the same characters", () => {
  const text = cleanText(Buffer.from("M\xfcller: 5 \x80 \x84x\x93", "latin1"), ["windows-1252"]);
  expect(Buffer.from(text).toString()).toBe("Müller: 5 € „x“");
});
