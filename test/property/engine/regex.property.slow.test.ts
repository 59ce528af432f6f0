/** The kernel's DFA and the simulation must agree with JavaScript's regular expressions, which serve as the oracle. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { compilePattern, extractGroup, matchesPattern } from "../../../src/engine/regex/compiled-pattern.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, call, field, literal, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { findMatch } from "./pike-vm.js";

/** Each level of nested repetition doubles the oracle's time. */
const MAX_REPEATS = 3;

/** Patterns that mean the same in JavaScript without the flags `u` and `s`. */
const pattern = fc
  .letrec<{ atom: string; piece: string; sequence: string; choice: string }>((tie) => ({
    atom: fc.oneof(
      { depthSize: "small", withCrossShrink: true },
      fc.constantFrom(
        "a",
        "b",
        "\u00fc",
        ".",
        "\\d",
        "\\w",
        "\\b",
        "\\B",
        "^",
        "$",
        "[ab]",
        "[^a]",
        "[a-c\u00fc]",
        "\\.",
        " ",
      ),
      tie("choice").map((inner) => `(${inner})`),
      tie("choice").map((inner) => `(?:${inner})`),
    ),
    piece: fc
      .tuple(tie("atom"), fc.constantFrom("", "", "", "*", "+", "?", "{2}", "{1,2}", "*?", "+?"))
      .map(([atom, repeat]) => (/^(?:\\b|\\B|\^|\$)$/.test(atom) ? atom : atom + repeat)),
    sequence: fc.array(tie("piece"), { maxLength: 4 }).map((parts) => parts.join("")),
    choice: fc.array(tie("sequence"), { minLength: 1, maxLength: 2 }).map((options) => options.join("|")),
  }))
  .choice.filter((written) => (written.replaceAll("(?:", "(").match(/[*+?{]/g) ?? []).length <= MAX_REPEATS);

const text = (pieces: readonly string[], maxLength: number): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(...pieces), { maxLength }).map((parts) => parts.join(""));

/** Short, because the oracle's time may double with each character. */
const shortText = text(["a", "b", "c", "1", "_", ".", " ", "\u00fc", "\u{1f600}"], 6);
const subject = text(["a", "b", "c", "1", "_", ".", " ", "\u00fc", "\u{1f600}", "aab", "x".repeat(40)], 8);

/** JavaScript finds `\\B` inside a surrogate pair. A letter of one code unit is equivalent for all patterns here. */
const ofOneUnit = (text: string): string => text.replaceAll("\u{1f600}", "\u4e2d");

describe("the group matcher", () => {
  test("captures the same as the simulation, regardless of earlier matches", () => {
    fc.assert(
      fc.property(pattern, fc.array(subject, { minLength: 1, maxLength: 4 }), (written, texts) => {
        const { program, matcher } = compilePattern(written);
        for (const text of [...texts, ...texts]) {
          expect(matcher.find(bytesOf(text))).toEqual(findMatch(program, bytesOf(text)));
        }
      }),
      { numRuns: 3000 },
    );
  });

  test("does so with more states than it caches", () => {
    const { program, matcher } = compilePattern("(a|b)*a(a|b){12}(c)");
    const sides = Array.from({ length: 6000 }, (_, place) =>
      (Math.imul(place, 0x9e37_79b1) >>> 13) % 2 === 0 ? "a" : "b",
    );
    const text = bytesOf(`${sides.join("")}c`);
    expect(matcher.find(text)).toEqual(findMatch(program, text));
  });
});

describe("the matcher", () => {
  test("finds a match where JavaScript does", () => {
    fc.assert(
      fc.property(pattern, shortText, (written, text) => {
        expect(matchesPattern(text, written)).toBe(new RegExp(written, "u").test(ofOneUnit(text)));
      }),
      { numRuns: 1000 },
    );
  });

  test("finds it ignoring case", () => {
    const eitherCase = text(["a", "b", "A", "B", "c", "1", " "], 6);
    fc.assert(
      fc.property(pattern, eitherCase, (written, text) => {
        expect(matchesPattern(text, `(?i)${written}`)).toBe(new RegExp(written, "iu").test(text));
      }),
      { numRuns: 1000 },
    );
  });

  test("finds the same leftmost match, and the same groups outside loops", () => {
    fc.assert(
      fc.property(pattern, shortText, (written, text) => {
        const match = new RegExp(written, "u").exec(ofOneUnit(text));
        const isEmptyLoop = /[*+}?]/.test(written) && /\(\)|\^|\$|\\b|\\B|\|/.test(written);
        fc.pre(!isEmptyLoop && !/[)][*+?{]/.test(written));
        const { groups } = compilePattern(written);
        for (let group = 0; group <= groups; group += 1) {
          expect(ofOneUnit(extractGroup(text, written, group))).toBe(match?.[group] ?? "");
        }
      }),
      { numRuns: 1000 },
    );
  });
});

describe("the kernel", () => {
  const kernels = Kernels.instantiate();
  const matched = (text: Uint8Array, written: string): readonly (readonly unknown[])[] => {
    const map = plan({ keys: [call("bool", "regexp_matches", field("_raw"), literal("string", written))] });
    const accumulator = new VertexAccumulator(kernels, map);
    accumulator.scan(memoryReader(text), wholeRange(text, "plain"));
    return tableOf(accumulator, map);
  };

  /** Its DFA would be too large. */
  const LARGE = "a.{14}b.{14}c\u00fc";
  /** UTF-8 sequences that are complete, truncated or invalid. */
  const piece = fc.constantFrom(
    ...["a", "b", "/", "\u00fc", "\ufffd", "\u{1f600}", "a".repeat(20)].map(bytesOf),
    ...[[0xe9], [0xc3], [0x80], [0xe2, 0x82], [0xed, 0xa0, 0x80], [0xf0, 0x9f, 0x98], [0xff]].map((bytes) =>
      Uint8Array.from(bytes),
    ),
  );
  const anyBytes = fc.array(piece, { maxLength: 8 }).map((pieces) => Buffer.concat(pieces));

  test.each([
    ["a DFA", "", subject.map((line) => Buffer.from(line))],
    ["positions", `|${LARGE}`, subject.map((line) => Buffer.from(line))],
    ["a DFA, including in invalid UTF-8", "", anyBytes],
    ["positions, including in invalid UTF-8", `|${LARGE}`, anyBytes],
  ])("finds a match by %s where the simulation does", (_by, suffix, line) => {
    fc.assert(
      fc.property(pattern, fc.array(line, { minLength: 1, maxLength: 6 }), (choice, lines) => {
        const written = choice + suffix;
        const expected = lines.map((bytes) => matchesPattern(bytes.toString(), written));
        const counts = [false, true]
          .map((value) => [value, BigInt(expected.filter((entry) => entry === value).length)] as const)
          .filter(([, count]) => count > 0n);
        const text = Buffer.concat(lines.flatMap((bytes) => [bytes, Buffer.from("\n")]));
        expect(matched(text, written)).toEqual(counts);
      }),
      { numRuns: 300 },
    );
  });

  test("finds a literal of any length at any position, and never past the end of the text", () => {
    const filler = fc.array(fc.constantFrom("a", "b", "ab", "ba", "c".repeat(31)), { maxLength: 12 });
    fc.assert(
      fc.property(
        fc.stringMatching(/^[ab]{1,60}$/),
        fc.array(fc.tuple(filler, fc.integer({ min: 0, max: 61 }), filler), { minLength: 1, maxLength: 12 }),
        (wanted, all) => {
          // A line that ends inside the literal is followed by one that may start with the rest of it.
          const lines = all.map(
            ([before, length, after]) => before.join("") + wanted.slice(0, length) + after.join(""),
          );
          const found = lines.filter((line) => line.includes(`${wanted}c`)).length;
          const expected = [
            [false, BigInt(lines.length - found)],
            [true, BigInt(found)],
          ].filter(([, count]) => count !== 0n);
          // There is no empty line after the last newline.
          const text = lines.join("\n") + (lines.at(-1) === "" ? "\n" : "");
          expect(matched(bytesOf(text), `${wanted}c+`)).toEqual(expected);
        },
      ),
      { numRuns: 300, examples: [["a", [[[], 0, []]]]] },
    );
  });

  test.each([
    ["(a+)+$", `${"a".repeat(2_000_000)}b`, false],
    ["(a|a)*c$", "a".repeat(1_000_000), false],
    ["(x+x+)+y", "x".repeat(500_000), false],
    ["a.{10}b$", `${"a".repeat(30_000)}b`, true],
  ])("matches %s over a long line in one pass", (written, line, expected) => {
    expect(matched(bytesOf(line), written)).toEqual([[expected, 1n]]);
  });

  test.each([
    ["as positions", "a.{14}b.{14}c"],
    ["by a search, with more positions than there are bits", "a.{60}b.{60}a.{20}"],
    ["by a search, with word boundaries", "a.{14}b.{14}c\\b"],
    ["by the simulation", "[ab]*a[abc]{14}b[abc]{14}c\\b"],
  ])("matches a pattern with too many states %s", (_how, written) => {
    for (const line of [`${"ab".repeat(20)}${"c".repeat(20)}`, "ab".repeat(200), "cb".repeat(200)]) {
      expect(matched(bytesOf(line), written)).toEqual([[new RegExp(written).test(line), 1n]]);
    }
  });

  test("reads an invalid UTF-8 byte as one character", () => {
    const line = Uint8Array.of(0x61, 0xe9, 0x62);
    for (const written of ["^a.b$", "a[^/]b", "\\W", "b$"]) expect(matched(line, written)).toEqual([[true, 1n]]);
    for (const written of ["a..b", "a\\wb", "\u00e9"]) expect(matched(line, written)).toEqual([[false, 1n]]);
  });
});
