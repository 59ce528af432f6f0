/** For line patterns, the kernel's DFA, the reference matcher and the simulation must agree. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { runFieldProgram } from "../../../src/engine/formats/parsing/parse-line.js";
import { compileLinePattern } from "../../../src/engine/regex/line-pattern.js";
import type { PatternProgram } from "../../../src/engine/regex/pattern-program.js";
import { field, plan, run } from "../../unit/engine/plans.js";
import { findMatch } from "./pike-vm.js";

const piece = fc
  .tuple(
    fc.constantFrom("a", "b", ".", "\\S", "[^b]", "[ab]", "\\d", " ", "ü", "\\b", "(?:a|ab)", "(?:a*b)", "[^ü]"),
    fc.constantFrom("", "", "*", "+", "?", "{2}", "*?", "+?", "{0,2}?"),
  )
  .map(([atom, repeat]) => (atom === "\\b" ? atom : atom + repeat));
const sequence = fc.array(piece, { maxLength: 3 }).map((pieces) => pieces.join(""));

/** Three groups. The second is inside a repetition or an alternation. */
const pattern = fc
  .tuple(
    sequence,
    sequence,
    sequence,
    sequence,
    fc.constantFrom("(?:#)*", "(?:#)?", "(?:#|a)", "#"),
    fc.constantFrom("", "$"),
  )
  .map(([one, two, three, between, around, end]) => {
    const second = around.replace("#", `(?<two>${two})`);
    return `(?<one>${one})${between}${second}(?<three>${three})${end}`;
  });

const bytes = (pieces: readonly string[]): fc.Arbitrary<Uint8Array> =>
  fc
    .array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 12 })
    .map((parts) => new Uint8Array(Buffer.from(parts.join(""), "latin1")));

const UMLAUT = Buffer.from("ü").toString("latin1");
const line = bytes(["a", "b", "ab", "1", " ", "-", UMLAUT, "\xfc", "\x92"]);
/** Undefined for a pattern that is rejected for having too many states. */
function programOf(written: string): PatternProgram | undefined {
  try {
    return compileLinePattern(written).program;
  } catch {
    return undefined;
  }
}

const NAMES = ["one", "two", "three"];

describe("a line is split into fields", () => {
  test("identically by the kernel, the reference matcher and the simulation", () => {
    fc.assert(
      fc.property(pattern, line, (written, text) => {
        const program = programOf(written);
        fc.pre(program !== undefined);
        const marks = findMatch(program, text);
        const groups = NAMES.map((_, index) => {
          const [start = -1, end = -1] = marks?.slice(2 * index + 2, 2 * index + 4) ?? [];
          const group = Buffer.from(text.subarray(start, end));
          return start < 0 || group.toString() === "-" ? null : group;
        });
        const format = formatByName(`re:${written}`);
        const row = runFieldProgram(format, text, new Set(NAMES));
        expect(NAMES.map((name) => row?.values.get(name) ?? null)).toEqual(
          groups.map((group) => (group === null ? null : new Uint8Array(group))),
        );
        expect(row === undefined).toBe(marks === undefined);
        const table = run(text, plan({ keys: NAMES.map((name) => field(name)) }), format.name);
        const expected = marks === undefined ? [] : [[...groups.map((group) => group?.toString() ?? null), 1n]];
        expect(table).toEqual(expected);
      }),
      { numRuns: 100 },
    );
  });

  test("never between the bytes of a character", () => {
    fc.assert(
      fc.property(pattern, bytes(["a", "b", UMLAUT, " "]), (written, text) => {
        const program = programOf(written);
        fc.pre(program !== undefined);
        for (const mark of findMatch(program, text) ?? []) {
          expect((text[mark] ?? 0) & 0xc0).not.toBe(0x80);
        }
      }),
    );
  });

  test("in linear time, however ambiguous the pattern is", () => {
    const text = `${"a".repeat(200_000)}!`;
    for (const hostile of ["(?<x>(?:a*)*)b", "(?<x>(?:a|a)*)b", "(?<x>(?:a+)+)$", "(?<x>.*.*.*.*)b"]) {
      expect(run(text, plan({ keys: [field("x")] }), `re:${hostile}`)).toEqual([]);
    }
    expect(() => formatByName("re:(?<x>(?:.*a){9}.{60}b)")).toThrow("too many ways");
  });
});
