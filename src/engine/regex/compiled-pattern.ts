/** A cache of compiled patterns, and the regular expression functions on JavaScript strings. */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { checkStringLength } from "../errors/scalar-error.js";
import type { Captures } from "./assertions.js";
import { GroupMatcher } from "./group-matcher.js";
import { parsePattern } from "./parse-pattern.js";
import type { PatternNode } from "./pattern.js";
import { compileProgram, type PatternProgram } from "./pattern-program.js";

export interface CompiledPattern {
  readonly node: PatternNode;
  readonly groups: number;
  readonly program: PatternProgram;
  readonly matcher: GroupMatcher;
}

/** An estimate for a typical automaton. */
const PATTERN_BYTES = 32 * 1024;
const cache = new Cache<string, CompiledPattern>({
  ...CACHES.patterns,
  bytesOf: () => PATTERN_BYTES,
});

/** Throws a `PatternError`. */
export function compilePattern(pattern: string): CompiledPattern {
  return getOrCreate(cache, pattern, () => {
    const { node, groups } = parsePattern(pattern);
    const program = compileProgram(node, groups);
    return { node, groups, program, matcher: new GroupMatcher(program) };
  });
}

/** The maximum UTF-8 size of one UTF-16 code unit. */
const MAX_UNIT_BYTES = 3;
/** The annotation keeps `Buffer` out of the console's page, which only compiles patterns. */
let scratch = /* @__PURE__ */ Buffer.alloc(4096);

/** Encodes a string into {@link scratch}, and returns its length in bytes. */
function write(text: string): number {
  const maxBytes = text.length * MAX_UNIT_BYTES;
  if (maxBytes > scratch.length) scratch = Buffer.alloc(2 * maxBytes);
  return scratch.write(text, 0, maxBytes, "utf8");
}

/** Returns whether a pattern matches anywhere in a string. */
export function matchesPattern(text: string, pattern: string): boolean {
  const { matcher } = compilePattern(pattern);
  const length = write(text);
  return matcher.find(scratch, length) !== undefined;
}

/** Replaces the first match or all matches. In `replacement`, `\1` is the first group and `\0` the whole match. */
export function replaceMatches(text: string, pattern: string, replacement: string, isGlobal: boolean): string {
  const { matcher } = compilePattern(pattern);
  const length = write(text);
  const parts = partsOfReplacement(replacement);
  let replaced = "";
  let copied = 0;
  for (const captures of matcher.findAll(scratch, length)) {
    const [start = 0, end = 0] = captures;
    replaced += scratch.toString("utf8", copied, start);
    for (const part of parts) {
      replaced += typeof part === "string" ? part : groupText(captures, part);
    }
    copied = end;
    checkStringLength("regexp_replace", replaced.length);
    if (!isGlobal) break;
  }
  return replaced + scratch.toString("utf8", copied, length);
}

const groupText = (captures: Captures, group: number): string => {
  const [start = -1, end = -1] = [captures[2 * group], captures[2 * group + 1]];
  return start < 0 ? "" : scratch.toString("utf8", start, end);
};

/** Splits a replacement into literal strings and group numbers. */
export const partsOfReplacement = (replacement: string): readonly (string | number)[] =>
  (replacement.match(/\\[0-9\\]|[^\\]+|\\/g) ?? []).map((part) =>
    /^\\\d$/.test(part) ? Number(part[1]) : part === "\\\\" ? "\\" : part,
  );

/** Returns the highest group that a replacement refers to, or 0. */
export const highestGroup = (replacement: string): number =>
  Math.max(0, ...partsOfReplacement(replacement).filter((part) => typeof part === "number"));

/**
 * Returns a group of the leftmost match, where 0 is the whole match. Empty if there is no match or the group did not
 * participate.
 */
export function extractGroup(text: string, pattern: string, group: number): string {
  const { matcher } = compilePattern(pattern);
  const length = write(text);
  const captures = matcher.find(scratch, length);
  return captures === undefined ? "" : groupText(captures, group);
}

/** Returns a group of each match, or null where the group did not participate. */
export function extractGroups(text: string, pattern: string, group: number): readonly (string | null)[] {
  const length = write(text);
  return Array.from(compilePattern(pattern).matcher.findAll(scratch, length), (captures) =>
    (captures[2 * group] ?? -1) < 0 ? null : groupText(captures, group),
  );
}
