import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { splitLines } from "../../../src/engine/formats/lines/lines.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { BATCH_ROWS } from "../../../src/engine/kernels/layout.js";
import { prefilterOf } from "../../../src/engine/operators/line-prefilter.js";
import type { Expression } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, call, field, literal, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";
import { naiveTable } from "./naive-map.js";

const RAW = field("_raw");
const like = (pattern: string): Expression => call("bool", "like", RAW, literal("string", pattern));
const counted = (filter: Expression) => plan({ filter, aggregates: [aggregate("count"), aggregate("last", RAW)] });

const NEEDLES = [
  "abc",
  "aab",
  "aaaa",
  "é/é",
  "abcabcabcabcabca",
  "abcabcabcabcabcab",
  "abcabcabcabcabcabcabcabcabcabcabcabcabcabc",
];

/** Text in which needles and near misses are frequent or rare. */
const text = fc
  .array(
    fc.oneof(
      { weight: 6, arbitrary: fc.constantFrom("a", "b", "c", "ab", "aa", "\n", "\r\n", "é", "/", "\0") },
      { weight: 2, arbitrary: fc.constantFrom(...NEEDLES) },
      { weight: 2, arbitrary: fc.integer({ min: 1, max: 200 }).map((length) => "x".repeat(length)) },
      { weight: 1, arbitrary: fc.integer({ min: 1, max: 70 }).map((lines) => "y\n".repeat(lines)) },
    ),
    { maxLength: 80 },
  )
  .map((pieces) => new Uint8Array(Buffer.from(pieces.join(""))));

const kernels = Kernels.instantiate();

describe("the prefilter", () => {
  it.each(NEEDLES)("finds the lines with %j, and counts all lines", (needle) => {
    const map = counted(like(`%${needle}%`));
    expect(prefilterOf(map, formatByName("plain"))).toBeDefined();
    const accumulator = new VertexAccumulator(kernels, map);
    fc.assert(
      fc.property(text, fc.integer({ min: 1, max: 300 }), (bytes, readBytes) => {
        accumulator.reset();
        accumulator.scan(memoryReader(bytes, readBytes), wholeRange(bytes, "plain"));
        const expected = naiveTable(bytes, map, "plain");
        expect(tableOf(accumulator, map)).toEqual(expected.table);
        expect(accumulator.counters).toEqual({
          lines: splitLines(bytes).length,
          bytes: bytes.length,
          unparsed: 0,
          malformedFields: 0,
        });
      }),
      { numRuns: 300 },
    );
  });

  it("finds what the filter finds, for any set of needles in any case", () => {
    const pieces = ["a", "B", "ab", "Ab", "é", "*", "@", "`", "abAB", "baBa", "aaaaaaaaa"];
    const word = fc.array(fc.constantFrom(...pieces), { minLength: 2, maxLength: 12 }).map((parts) => parts.join(""));
    const tests = [
      (words) => words.map((each) => call("bool", "contains", RAW, literal("string", each))),
      (words) => words.map((each) => call("bool", "ilike", RAW, literal("string", `%${each.replaceAll("é", "_")}%`))),
      (words) => [call("bool", "regexp_matches", RAW, literal("string", words.join("|").replaceAll("*", "\\*")))],
      (words) => [
        call("bool", "regexp_matches", RAW, literal("string", `(?i)(${words.join("|").replaceAll("*", ".")})+`)),
      ],
    ];
    const cases = fc.array(word, { minLength: 1, maxLength: 6 }).chain((words) => {
      const variants = words.flatMap((each) => [each, each.toUpperCase(), each.slice(1), each.replace("*", "\n")]);
      const texts = fc.array(fc.constantFrom(...variants, ...pieces, "\n", "\n", "\r\n", "x".repeat(70)), {
        maxLength: 60,
      });
      return fc.tuple(fc.constant(words), texts, fc.constantFrom(...tests));
    });
    fc.assert(
      fc.property(cases, ([words, parts, test]) => {
        const map = counted(test(words).reduce((left, right) => call("bool", "or", left, right)));
        const bytes = new Uint8Array(Buffer.from(parts.join("")));
        const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
        accumulator.scan(memoryReader(bytes), wholeRange(bytes, "plain"));
        expect(tableOf(accumulator, map)).toEqual(naiveTable(bytes, map, "plain").table);
        expect(accumulator.counters.lines).toBe(splitLines(bytes).length);
      }),
      { numRuns: 150 },
    );
  });

  it.each([
    ["log4j", ["2026-03-02 10:00:00,000 [main] INFO  a.B - ", "\tat "]],
    ["combined", ['192.0.2.1 - - [02/Mar/2026:00:00:00 +0000] "GET / HTTP/1.1" 200 1 "-" "', ""]],
  ])("keeps the same records of %s as the filter alone", (format, starts) => {
    const line = fc.tuple(fc.constantFrom(...starts, ""), fc.constantFrom("", "abc", "ABC", "ab", "c", "x".repeat(99)));
    const scanned = (filter, bytes, readBytes) => {
      const map = { ...plan({ filter, keys: [RAW], aggregates: [aggregate("count")] }), withUnparsed: true };
      const accumulator = new VertexAccumulator(kernels, map);
      accumulator.scan(memoryReader(bytes, readBytes), wholeRange(bytes, format));
      return [
        prefilterOf(map, formatByName(format)) !== undefined,
        tableOf(accumulator, map),
        accumulator.counters.lines,
      ];
    };
    const filter = call("bool", "ilike", RAW, literal("string", "%abc%"));
    const doubleNegation = call("bool", "not", call("bool", "not", filter));
    fc.assert(
      fc.property(fc.array(line, { maxLength: 40 }), fc.integer({ min: 1, max: 500 }), (lines, readBytes) => {
        const bytes = new Uint8Array(Buffer.from(lines.map((parts) => parts.join("")).join("\n")));
        const [isPrefiltered, ...expected] = scanned(doubleNegation, bytes, readBytes);
        expect(isPrefiltered).toBe(false);
        expect(scanned(filter, bytes, readBytes)).toEqual([true, ...expected]);
      }),
      { numRuns: 60 },
    );
  });

  it("gives the same bytes for any split into ranges", () => {
    const map = counted(like("%abc%"));
    const whole = new VertexAccumulator(Kernels.instantiate(), map);
    const parts = new VertexAccumulator(kernels, map);
    fc.assert(
      fc.property(text, fc.array(fc.nat(), { maxLength: 5 }), (bytes, cuts) => {
        whole.reset();
        whole.scan(memoryReader(bytes), wholeRange(bytes, "plain"));
        parts.reset();
        const borders = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
        borders.slice(1).forEach((end, index) => {
          parts.scan(memoryReader(bytes), { ...wholeRange(bytes, "plain"), start: borders[index] ?? 0, end });
        });
        expect(parts.seal()).toEqual(whole.seal());
      }),
      { numRuns: 300 },
    );
  });

  it("continues after a batch is full", () => {
    const map = counted(like("%abc%"));
    const accumulator = new VertexAccumulator(kernels, map);
    const bytes = new Uint8Array(Buffer.from("abc\nx\n".repeat(3 * BATCH_ROWS)));
    accumulator.scan(memoryReader(bytes), wholeRange(bytes, "plain"));
    expect(tableOf(accumulator, map)).toEqual([[BigInt(3 * BATCH_ROWS), "abc"]]);
    expect(accumulator.counters.lines).toBe(6 * BATCH_ROWS);
  });
});

describe("the needles", () => {
  const textOf = (filter: Expression, format = "plain"): string | undefined => {
    const needles = prefilterOf(counted(filter), formatByName(format));
    return needles?.map(({ bytes, ignoresCase }) => `${ignoresCase ? "(?i)" : ""}${Buffer.from(bytes)}`).join(" | ");
  };
  const of = (name: string, wanted: string): Expression => call("bool", name, RAW, literal("string", wanted));

  it.each([
    [like("%GET%lantern_x%"), "lantern"],
    [of("contains", "word"), "word"],
    [of("starts_with", "word"), "word"],
    [of("ends_with", "word"), "word"],
    [of("eq", "word"), "word"],
    [of("regexp_matches", "Firefox/1[0-9]+"), "Firefox/1"],
    [call("bool", "and", like("%abc%"), of("contains", "longer")), "longer"],
    [call("bool", "or", like("%abc%"), like("%def%")), "abc | def"],
    [of("ilike", "%abc%"), "(?i)abc"],
    [like("%abc\ndefg%"), "defg"],
    [of("regexp_matches", "(?i)x+(time ?out|refused)"), "(?i)time | (?i)refused"],
  ])("for %j are %j", (filter, expected) => {
    expect(textOf(filter)).toBe(expected);
  });

  it.each([
    ["an alternative without a word", call("bool", "or", like("%abc%"), like("%d%"))],
    ["a negated word", call("bool", "not", like("%abc%"))],
    ["a word that is too short", like("%ab%")],
    ["a pattern without a word", of("regexp_matches", "[a-c]+")],
    [
      "a field whose conversion failures are counted",
      call("bool", "and", like("%abc%"), call("bool", "gt", call("i64", "cast", RAW), literal("i64", "5"))),
    ],
  ])("is absent for %s", (_, filter) => {
    expect(textOf(filter)).toBeUndefined();
  });

  it("is absent if a line must parse to be a row", () => {
    expect(textOf(like("%abc%"), "combined")).toBeUndefined();
  });

  it("is absent if unparsed lines are requested", () => {
    expect(prefilterOf({ ...counted(like("%abc%")), ofUnparsed: true }, formatByName("plain"))).toBeUndefined();
  });
});
