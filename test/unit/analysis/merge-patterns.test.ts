import fc from "fast-check";
import { expect, test } from "vitest";
import { wildcardOf } from "../../../src/analysis/patterns/count-patterns.js";
import { mergePatterns } from "../../../src/analysis/patterns/merge-patterns.js";
import { wildcardRegex } from "../../../src/analysis/patterns/pattern-search.js";

const templatesOf = (patterns: readonly string[]): readonly string[] =>
  [...new Set(mergePatterns(patterns).values())].sort();
const fill = (template: string, words: string): readonly string[] =>
  words.split(",").map((word) => template.replaceAll("#", word));
const name = (index: number): string =>
  `q${index.toString(26).replace(/\d/g, (digit) => "qrstuvwxyz".charAt(Number(digit)))}x`;

test.each([
  ["four words", fill("cache miss for product:#", "lamp,map,boots,tent"), "cache miss for product:<*>"],
  ["two names after a label", fill("session closed for user #", "ada,bob"), "session closed for user <*>"],
  ["two values of a key", fill("flushed cache region=#", "north,south"), "flushed cache region=<*>"],
  ["two host names", fill("cannot reach # now", "a.example,b.example"), "cannot reach <*> now"],
  ["a word in place of a variable", fill("cannot reach # now", "<*>,localhost"), "cannot reach <*> now"],
  [
    "a value that appears twice",
    fill("user # has the home directory #", "a,b,c,d"),
    "user <*> has the home directory <*>",
  ],
  ["units of size", fill("wrote <*> # to disk", "KB,MB"), "wrote <*> to disk"],
  ["an optional variable", fill("connection from <*> (#)", "<*>,"), "connection from <*> (<*>)"],
  ["a variable between two words", ["retrying now", "retrying <*> now"], "retrying <*> now"],
  ["a variable at either end", ["retrying", "<*> retrying", "retrying <*>"], "<*> retrying <*>"],
  ["punctuation after a variable", fill("# answered <*> in <*> ms", "<*>,<*> /"), "<*> answered <*> in <*> ms"],
  ["the root path", fill("GET # answered <*> in <*> ms", "<*>,/"), "GET <*> answered <*> in <*> ms"],
])("merges patterns that differ in %s", (_, patterns, template) => {
  expect(templatesOf(patterns)).toEqual([template]);
});

test.each([
  ["two plain words", fill("the link is #", "up,down")],
  ["what happened", fill("the backup job #", "started,stopped,paused,resumed,failed")],
  ["the outcome after a key", fill("payment done result=#", "success,failure")],
  ["the type of exception", fill("the request ended with #", "IOException,KeyError,TypeError,OSError,ValueError")],
  ["half of their words", fill("connection #", "reset,lost,idle,busy")],
  ["the method in a message", fill("# <*> answered <*> in <*> ms", "GET,PUT,POST,HEAD,DELETE")],
  ["the method or status", [...fill("# <path> 200", "GET,PUT,POST,HEAD,<*>"), "GET <path> 503"]],
])("keeps patterns apart that differ in %s", (_, patterns) => {
  expect(templatesOf(patterns)).toEqual(patterns.toSorted());
});

test("finds several variables that are never the same twice, and keeps a rare message", () => {
  const noise = Array.from({ length: 3000 }, (_, index) =>
    index % 2 === 0 ? `${name(index)} bought ${name(index + 1)} today` : `sent ${name(index)} to ${name(index * 7)}`,
  );
  expect(templatesOf([...noise, "the disk is full"])).toEqual([
    "<*> bought <*> today",
    "sent <*> to <*>",
    "the disk is full",
  ]);
});

test("each template matches its patterns, whatever their order", () => {
  const words = fc.array(fc.constantFrom("a", "b", "c", "d", "e", "user", "<*>", "(<*>)", "k=v", "k=w", "x.y"), {
    maxLength: 5,
  });
  const property = fc.property(fc.array(words, { maxLength: 200, size: "max" }), (lists) => {
    const patterns = lists.map((list) => list.join(" "));
    const merged = mergePatterns(patterns);
    expect(mergePatterns(patterns.toReversed())).toEqual(merged);
    for (const [pattern, template] of merged) {
      expect(pattern).toMatch(new RegExp(wildcardRegex(wildcardOf(template, [pattern], new Map()))));
      expect(template).not.toMatch(/<\*>\w|\w<\*>/);
    }
  });
  fc.assert(property, { numRuns: 25, seed: 7 });
});

test("a name with spaces is one variable, but other words after a name are not", () => {
  const names = fill("Invalid user # from <*>", "ada,bob,mary jones,Jan van Dam");
  const others = fill("Invalid user # from <*>", "bob disconnected,bob timeout");
  expect(templatesOf([...names, ...others])).toEqual(["Invalid user <*> from <*>", ...others]);
});
