/** The substring index never rules out text that a query can see, and an unusable index rules out nothing. */

import { crc32 } from "node:zlib";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { cleanText } from "../../../src/engine/formats/lines/clean-text.js";
import { textOfToken } from "../../../src/engine/formats/lines/tokens.js";
import { withoutColors } from "../../../src/engine/formats/model/levels.js";
import { IndexBuilder, type ReadRange, searchIndex, verifyIndex } from "../../../src/engine/front/text-index.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { COLUMN_BITS, gramBits } from "../../../src/engine/text-index/grams.js";

const builder = new IndexBuilder();
const readerOf =
  (index: Uint8Array): ReadRange =>
  (start, length) =>
    index.subarray(start, start + length);
const search = (index: Uint8Array, needle: string): ReturnType<typeof searchIndex> =>
  searchIndex(readerOf(index), { clauses: [[needle]], joinsLines: false });

function indexOf(text: string, pieceBytes = text.length): Uint8Array {
  const bytes = Buffer.from(text, "latin1");
  for (let start = 0; start < bytes.length; start += pieceBytes) builder.add(bytes.subarray(start, start + pieceBytes));
  return builder.finish();
}

/** Returns lines with a new 32-digit ID each, and those IDs. */
function tracedLog(lines: number, seed: number): { readonly text: string; readonly ids: readonly string[] } {
  let state = seed;
  const word = (): string => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return (Math.imul(state ^ (state >>> 16), 0x45d9f3b) >>> 0).toString(16).padStart(8, "0");
  };
  const ids = Array.from({ length: lines }, () => word() + word() + word() + word());
  return { text: ids.map((id) => `{"trace":"${id}","msg":"the request was handled in time"}\n`).join(""), ids };
}

describe("The kernel", () => {
  const { call, memory } = Kernels.instantiate();
  const [column, packed, input] = [COLUMN_BITS, COLUMN_BITS / 8, 4096].map(
    (bytes) => memory.allocate(bytes).address,
  ) as [number, number, number];
  function add(text: string): { readonly isComplete: boolean; readonly count: number; has(bit: number): boolean } {
    call.clearMemory(column, COLUMN_BITS);
    // What follows the text must not matter.
    memory.texts.write(`${text}0123456789abcdef`, input, "latin1");
    const isComplete = call.addGrams(input, input + text.length, column) === 1;
    return { isComplete, count: call.packColumn(column, packed), has: (bit) => memory.bytes[column + bit] !== 0 };
  }
  const textOf = (parts: readonly string[], maxLength: number): fc.Arbitrary<string> =>
    fc.array(fc.constantFrom(...parts), { maxLength, size: "max" }).map((chosen) => chosen.join(""));

  test("sets the same bits as the reference implementation", () => {
    const parts = [..."aZk09._@-/:`[{ \n\xe1\xc1\x0d\x10", "error", "10.0.0.17", "4711", "A1b2"];
    fc.assert(
      fc.property(textOf(parts, 80), (text) => {
        const { count, has } = add(text);
        const bits = gramBits(text);
        expect([count, bits.every(has)]).toEqual([bits.length, true]);
      }),
      { numRuns: 500 },
    );
  });

  const latin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");
  const DECODINGS: readonly ((text: string) => string)[] = [
    (text) => textOfToken({ kind: "escaped", text }, false),
    (text) => latin1(cleanText(Buffer.from(text, "latin1"), ["ansi"])),
    (text) => latin1(cleanText(Buffer.from(text, "latin1"), ["windows-1252"])),
    withoutColors,
    (text) =>
      text.replace(/\\\\|\\x([\da-f]{2})/gi, (_, hex?: string) => (hex ? latin1(Buffer.from(hex, "hex")) : "\\")),
  ];
  const COMMON = [
    "\\u0041",
    "\\u002d",
    "\\x2d",
    "\\\\u0062",
    "\\n",
    '\\"',
    "\\u00e9",
    "\\u212a",
    "\\x5C ",
    "\\u003c",
    "\xe9",
  ];
  const COLORS = ["\x1b[1;31m", "\x1b[0m", "\\u001b[32m", "\\\\u001B[K", "\\x1B[0m"];
  const WORDS = ["abc", "de", "f", "12", "3.4.5", " "];
  const FRAGMENTS = [
    "\\",
    "\\u005c",
    "\\x5c",
    "u0041",
    "x41",
    "\\u00",
    "\\x",
    "\\u0075",
    "\\u0031",
    "4",
    "\x1b",
    "[",
    "\\u005b",
    "m",
  ];

  test.each([
    ["what loggers write", [...COMMON, ...COLORS, ...WORDS, ...WORDS], 1],
    ["escapes that are made of other escapes", [...COMMON, ...COLORS, ...WORDS, ...FRAGMENTS, ...FRAGMENTS], 0.5],
  ])("has the grams of every decoding of %s", (_, parts, completeShare) => {
    let [runs, complete] = [0, 0];
    fc.assert(
      fc.property(textOf(parts, 12), (text) => {
        const { isComplete, has } = add(text);
        runs += 1;
        if (!isComplete) return;
        complete += 1;
        const views = new Set([text]);
        for (const view of views) for (const decode of DECODINGS) views.add(decode(view));
        expect([...views].filter((view) => !gramBits(view).every(has))).toEqual([]);
      }),
      { numRuns: 1000 },
    );
    expect(complete / runs).toBeGreaterThanOrEqual(completeShare);
  });
});

describe("An index", () => {
  const { text, ids } = tracedLog(40_000, 1);
  const index = indexOf(text);

  test("finds any substring in any case, in the part of the text that has it", () => {
    fc.assert(
      fc.property(fc.nat(text.length - 1), fc.integer({ min: 1, max: 64 }), fc.boolean(), (start, length, isUpper) => {
        const [needle = ""] = text.slice(start, start + length).split("\n");
        const range = { start, end: start + 1 };
        expect(search(index, isUpper ? needle.toUpperCase() : needle)?.mayMatch(range)).toBe(true);
      }),
      { numRuns: 1000 },
    );
  });

  test("rules out other IDs, their halves, and the other parts of the text", () => {
    const others = tracedLog(200, 2).ids;
    expect(others.filter((id) => search(index, id)?.mayMatch())).toEqual([]);
    expect(others.filter((id) => search(index, id.slice(16))?.mayMatch()).length).toBeLessThan(10);
    expect(search(index, ids[0] ?? "")?.mayMatch({ start: text.length / 2, end: text.length })).toBe(false);
  });

  test("does not depend on the pieces in which its text arrives", () => {
    const small = tracedLog(100, 3).text.trimEnd();
    for (const pieceBytes of [1, 7, 4096]) expect(indexOf(small, pieceBytes)).toEqual(indexOf(small));
  });

  test.each([20, 1000, 20_000])("stays within its size limit for %i lines that consist of an ID", (lines) => {
    const dense = tracedLog(lines, 4)
      .ids.map((id) => `${id}${[...id].reverse().join("")}\n`)
      .join("");
    expect(indexOf(dense).length).toBeLessThanOrEqual(dense.length * 0.06 + 32);
  });

  test("finds the needles of several clauses in different parts of the text", () => {
    const clauses = [[ids[0] ?? ""], ["absent from the text", ids.at(-1) ?? ""]];
    expect(searchIndex(readerOf(index), { clauses, joinsLines: false })?.mayMatch()).toBe(true);
  });

  test("does not rule out a line that is too long to index", () => {
    expect(search(indexOf(`needle${" ".repeat(17 * 2 ** 20)}\nnext\n`, 2 ** 20), "needle")?.mayMatch()).toBe(true);
  });

  test("is unusable or right after any damage", () => {
    const small = tracedLog(300, 5);
    const intact = indexOf(small.text);
    const damage = fc.constantFrom<(at: number) => Uint8Array>(
      (at) => intact.subarray(0, at),
      (at) => intact.map((byte, offset) => (offset === at ? byte ^ 1 : byte)),
      (at) => Uint8Array.from(intact).fill(0, Math.min(at, intact.length - 8)),
    );
    fc.assert(
      fc.property(damage, fc.nat(intact.length - 1), fc.constantFrom(...small.ids), (change, at, id) => {
        expect(search(change(at), id)?.mayMatch()).not.toBe(false);
        expect(verifyIndex(readerOf(change(at)))).toBeUndefined();
      }),
      { numRuns: 500 },
    );
    expect(verifyIndex(readerOf(intact))).toBe(small.text.length);
  });

  test("of a later version is unusable", () => {
    const later = Buffer.from(index);
    later.writeUInt16LE(2, 4);
    later.writeUInt32LE(crc32(later.subarray(0, 16)), 16);
    expect(search(later, "absent from the text")).toBeUndefined();
  });
});
