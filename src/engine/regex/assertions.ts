/** Evaluates zero-width assertions, such as `\b` and `^`, for all regex engines. */

import { isWordByte } from "./code-sets.js";
import type { AssertionKind } from "./pattern.js";
import type { Instruction } from "./pattern-program.js";

/** UTF-8 continuation bytes are in this half-open range. */
export const FIRST_CONTINUATION_BYTE = 0x80;
export const FIRST_LEADING_BYTE = 0xc0;

const NEWLINE = 0x0a;

const A_WORD_BYTE = 0x61;
export const NON_WORD_BYTE = 0x20;

/**
 * Maps the previous byte to a representative that no assertion distinguishes from it, so that automata have fewer
 * states.
 */
export const representativeOf = (byte: number): number =>
  byte === NEWLINE ? byte : isWordByte(byte) ? A_WORD_BYTE : NON_WORD_BYTE;

/** Like {@link representativeOf}, but a program without boundaries distinguishes no bytes. */
export const contextOf = (byte: number, hasBoundaries: boolean): number =>
  hasBoundaries ? representativeOf(byte) : NON_WORD_BYTE;

/** Returns whether a program asserts word or line boundaries. */
export const hasBoundaries = (instructions: readonly Instruction[]): boolean =>
  instructions.some((entry) => entry.kind === "assert" && /border$|^line-/.test(entry.assertion));

/** The bytes on either side of a position, undefined beyond the ends of the text. */
export interface Surroundings {
  readonly before: number | undefined;
  readonly after: number | undefined;
}

export const isContinuation = (byte: number): boolean => byte >= FIRST_CONTINUATION_BYTE && byte < FIRST_LEADING_BYTE;

export function holdsAt(assertion: AssertionKind, { before, after }: Surroundings): boolean {
  if (assertion === "text-start") return before === undefined;
  if (assertion === "text-end") return after === undefined;
  if (assertion === "line-start") return before === undefined || before === NEWLINE;
  if (assertion === "line-end") return after === undefined || after === NEWLINE;
  // No boundary falls inside a UTF-8 sequence.
  if (after !== undefined && isContinuation(after)) return false;
  if (assertion === "character-start") return true;
  const isBoundary = (before !== undefined && isWordByte(before)) !== (after !== undefined && isWordByte(after));
  return isBoundary === (assertion === "word-border");
}

/** The start and end offsets of the whole match and of each group, or -1 for a group that did not participate. */
export type Captures = readonly number[];
