/** Patterns ready to be matched, by their text. */

import { checkStringLength } from "../functions/scalar-error.js";
import { GroupMatcher } from "./group-matcher.js";
import { parsePattern } from "./parse-pattern.js";
import type { PatternNode } from "./pattern.js";
import { compileProgram, type PatternProgram } from "./pattern-program.js";
import type { MatchMarks } from "./simulate.js";

export interface CompiledPattern {
  readonly node: PatternNode;
  readonly groups: number;
  readonly program: PatternProgram;
  readonly matcher: GroupMatcher;
}

const MAX_KEPT = 64;
const kept = new Map<string, CompiledPattern>();

/** Throws a `PatternError`. */
export function compilePattern(pattern: string): CompiledPattern {
  const known = kept.get(pattern);
  if (known !== undefined) return known;
  const { node, groups } = parsePattern(pattern);
  const program = compileProgram(node, groups);
  const compiled = { node, groups, program, matcher: new GroupMatcher(program) };
  if (kept.size >= MAX_KEPT) kept.clear();
  kept.set(pattern, compiled);
  return compiled;
}

/** Of a unit of a JavaScript string, in UTF-8. */
const MAX_UNIT_BYTES = 3;
let room = Buffer.alloc(4096);

/** Writes a text where it can be matched; returns how many bytes of {@link room} it has. */
function write(text: string): number {
  const most = text.length * MAX_UNIT_BYTES;
  if (most > room.length) room = Buffer.alloc(2 * most);
  return room.write(text, 0, most, "utf8");
}

/** Whether a pattern matches somewhere in a text. */
export function matchesPattern(text: string, pattern: string): boolean {
  const { matcher } = compilePattern(pattern);
  const length = write(text);
  return matcher.find(room, length) !== undefined;
}

/** A text with a match, or all of them, replaced; in `replacement` `\1` is the text of a group, `\0` all of the match. */
export function replaceMatches(text: string, pattern: string, replacement: string, isGlobal: boolean): string {
  const { matcher } = compilePattern(pattern);
  const length = write(text);
  const parts = partsOfReplacement(replacement);
  let replaced = "";
  let copied = 0;
  for (const marks of matcher.findAll(room, length)) {
    const [start = 0, end = 0] = marks;
    replaced += room.toString("utf8", copied, start);
    for (const part of parts) {
      replaced += typeof part === "string" ? part : groupText(marks, part);
    }
    copied = end;
    checkStringLength("regexp_replace", replaced.length);
    if (!isGlobal) break;
  }
  return replaced + room.toString("utf8", copied, length);
}

const groupText = (marks: MatchMarks, group: number): string => {
  const [start = -1, end = -1] = [marks[2 * group], marks[2 * group + 1]];
  return start < 0 ? "" : room.toString("utf8", start, end);
};

/** Texts and numbers of groups. */
export const partsOfReplacement = (replacement: string): readonly (string | number)[] =>
  (replacement.match(/\\[0-9\\]|[^\\]+|\\/g) ?? []).map((part) =>
    /^\\\d$/.test(part) ? Number(part[1]) : part === "\\\\" ? "\\" : part,
  );

/** The highest group that a replacement names; 0 if it names none. */
export const highestGroup = (replacement: string): number =>
  Math.max(0, ...partsOfReplacement(replacement).filter((part) => typeof part === "number"));

/** The text of a group of the leftmost match, 0 for all of it; empty where there is no match or the group took no part. */
export function extractGroup(text: string, pattern: string, group: number): string {
  const { matcher } = compilePattern(pattern);
  const length = write(text);
  const marks = matcher.find(room, length);
  const start = marks?.[2 * group] ?? -1;
  const end = marks?.[2 * group + 1] ?? -1;
  return start < 0 || end < 0 ? "" : room.toString("utf8", start, end);
}
