import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { Expression } from "../../../src/engine/plan.js";
import type { Captures } from "../../../src/engine/regex/assertions.js";
import { compilePattern } from "../../../src/engine/regex/compiled-pattern.js";
import type { PatternProgram } from "../../../src/engine/regex/pattern-program.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { bytesOf, call, field, literal, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { findMatch } from "./pike-vm.js";

/** Restarts the reference implementation after each match, which takes quadratic time. */
function restartedMatches(program: PatternProgram, text: Buffer): readonly Captures[] {
  const matches: Captures[] = [];
  for (let from = 0; from <= text.length; ) {
    const marks = findMatch(program, text, from);
    if (marks === undefined) break;
    const [start = 0, end = 0] = marks;
    if (start < end || start !== matches.at(-1)?.[1]) matches.push(marks);
    from = end;
    if (start < end) continue;
    do from += 1;
    while (((text[from] ?? 0) & 0xc0) === 0x80);
  }
  return matches;
}

const { pattern } = fc.letrec<{ pattern: string }>((tie) => ({
  pattern: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom("a", "a", "b", "é", ".", "", "\\b", "^", "$", "a*b", "(aa)*b"),
    fc.tuple(tie("pattern"), fc.constantFrom("", "|"), tie("pattern")).map((parts) => parts.join("")),
    fc.tuple(tie("pattern"), fc.constantFrom("", "*", "+", "?", "*?")).map(([inner, times]) => `(${inner})${times}`),
  ),
}));

it("finds the same matches as a search that restarts after each one", () => {
  const texts = fc.string({ unit: fc.constantFrom("a", "a", "a", "b", "é", " "), maxLength: 12 });
  fc.assert(
    fc.property(pattern, texts, (source, text) => {
      const { matcher, program } = compilePattern(source);
      expect([...matcher.findAll(Buffer.from(text))]).toEqual(restartedMatches(program, Buffer.from(text)));
    }),
    { numRuns: 3000 },
  );
});

describe("the kernels", () => {
  const kernels = Kernels.instantiate();
  const LINE = field("_raw");
  const text = (value: string): Expression => literal("string", value);
  const marked = (input: Expression, source: string): Expression =>
    call("string", "regexp_replace", input, text(source), text("<\\0>"), text("g"));

  /** Returns the distinct rows of the expressions over the lines. */
  function evaluate(keys: readonly Expression[], lines: readonly string[]): ReadonlySet<unknown> {
    const map = plan({ keys });
    const bytes = bytesOf(`${lines.join("\n")}\n`);
    const accumulator = new VertexAccumulator(kernels, map);
    accumulator.scan(memoryReader(bytes), wholeRange(bytes, "plain"));
    return new Set(tableOf(accumulator, map).map((row) => row.slice(0, -1)));
  }

  /** Returns the line, the line with its matches in angle brackets, and the first group of its first match. */
  function reference(source: string, line: string): readonly string[] {
    const bytes = Buffer.from(line);
    const matches = restartedMatches(compilePattern(source).program, bytes);
    const parts = matches.map(
      ([start, end], index) =>
        `${bytes.toString("utf8", matches[index - 1]?.[1], start)}<${bytes.toString("utf8", start, end)}>`,
    );
    const [, , from = -1, to = -1] = matches[0] ?? [];
    const group = from < 0 ? "" : bytes.toString("utf8", from, to);
    return [line, parts.join("") + bytes.toString("utf8", matches.at(-1)?.[1]), group];
  }

  const counted = fc.constantFrom(
    "",
    "",
    "[ab]{8}-[ab-]{27}|",
    "a{70}b|",
    "[^-]{3,5}-|",
    "(?:aa)+-|",
    "\\b[ab]+",
    "a+[ab]+é",
  );
  /** Long enough for attempts to pass several checkpoints. */
  const line = fc
    .array(fc.constantFrom("a", "b", "é", " ", "-", "abbaabab-", "a".repeat(31), "a".repeat(64)), { minLength: 1 })
    .map((parts) => `b${parts.join("")}`.slice(parts.length % 2));

  it("replace and extract what the reference implementation finds", () => {
    fc.assert(
      fc.property(counted, pattern, fc.array(line, { minLength: 1, maxLength: 4 }), (prefix, rest, lines) => {
        const source = `${prefix}(${rest})`;
        const extracted = call("string", "regexp_extract", LINE, text(source), literal("i64", 1));
        const rows = evaluate([LINE, marked(LINE, source), extracted], lines);
        expect(rows).toEqual(new Set([...new Set(lines)].map((each) => reference(source, each))));
      }),
      { numRuns: 100 },
    );
  });

  it.each([
    ["a*b|a", "<a>"],
    ["(aa)*b|a", "<a>"],
    ["(aaa)+[bc]", "a"],
    ["aa*[bc]", "a"],
  ])("search a long line for %s in linear time", (source, replaced) => {
    const length = 300_000;
    const rows = evaluate([marked(LINE, source)], ["a".repeat(length)]);
    expect(rows).toEqual(new Set([[replaced.repeat(length)]]));
  });

  it("find an empty match in the empty result of another function", () => {
    const nothing = call("string", "regexp_extract", LINE, text("x"));
    expect(evaluate([marked(nothing, "^")], ["a"])).toEqual(new Set([["<>"]]));
  });
});
