/**
 * Compiles the patterns that parse whole log lines. Groups are named, and the match is anchored at the start of the
 * line.
 */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { GroupMatcher } from "./group-matcher.js";
import { type Needles, needlesOfPattern } from "./needles.js";
import { type NamedGroup, parseLinePattern } from "./parse-pattern.js";
import { PatternError, type PatternNode } from "./pattern.js";
import { compileProgram, type PatternProgram } from "./pattern-program.js";
import { buildTaggedAutomaton, type TaggedAutomaton } from "./tagged-automaton.js";

export interface LinePattern {
  readonly names: readonly NamedGroup[];
  readonly automaton: TaggedAutomaton;
  readonly matcher: GroupMatcher;
  readonly program: PatternProgram;
  /** A text that matches contains one of these. */
  readonly needles: Needles;
}

/** An estimate for a typical automaton. */
const PATTERN_BYTES = 32 * 1024;
const cache = new Cache<string, LinePattern>({
  ...CACHES.linePatterns,
  bytesOf: () => PATTERN_BYTES,
});

/** Throws a {@link PatternError} if the pattern is invalid or has no DFA. Line parsing has no slower fallback. */
export function compileLinePattern(pattern: string): LinePattern {
  return getOrCreate(cache, pattern, () => {
    const { node, groups, names } = parseLinePattern(pattern);
    const start: PatternNode = { kind: "assertion", assertion: "text-start" };
    const program = compileProgram({ kind: "sequence", parts: [start, node] }, groups, "line");
    const automaton = buildTaggedAutomaton(program);
    if (automaton === undefined) {
      throw new PatternError(0, "it can match a line in too many ways; use [^ ]* instead of .*, and fewer repetitions");
    }
    const found = needlesOfPattern(node);
    // A line pattern matches bytes, so a needle's UTF-8 is right only for ASCII.
    const needles = found?.every(({ bytes }) => bytes.every((byte) => byte < 0x80)) ? found : undefined;
    return { names, automaton, matcher: new GroupMatcher(program), program, needles };
  });
}
