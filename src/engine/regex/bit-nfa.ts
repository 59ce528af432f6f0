/**
 * Builds a Glushkov automaton: one position for each character class in the pattern, and the positions that may follow
 * it. This stays small where a DFA explodes, as for `a.{60}b`. The kernel runs it as a bit-parallel NFA.
 */

import { hasBoundaries, NON_WORD_BYTE } from "./assertions.js";
import { MAX_CODE_POINT } from "./code-sets.js";
import type { CodeRange } from "./pattern.js";
import type { PatternProgram } from "./pattern-program.js";
import { closureOf } from "./thread-closure.js";

const MAX_POSITIONS = 128;
const ASCII = 128;
const GROUP_SIZE = 8;

/** Sets of positions are bit masks: bit `n` is position `n`. */
export interface BitNfa {
  readonly count: number;
  /** The positions at which a match may start: at the start of the text, and elsewhere. */
  readonly entered: readonly [atStart: bigint, elsewhere: bigint];
  /** The positions that complete a match: anywhere, and at the end of the text. */
  readonly completing: readonly [anywhere: bigint, atEnd: bigint];
  /** The follow sets of each group of eight positions, indexed by group × 256 + the group's bits. */
  readonly following: readonly bigint[];
  /** The positions that accept a character, indexed by ASCII code and then by code point range. */
  readonly accepting: readonly bigint[];
  /** The first code point of each range, ascending, starting at 0x80. */
  readonly rangeStarts: readonly number[];
}

interface Reached {
  readonly positions: bigint;
  /** Whether the match instruction was reached. */
  readonly isMatch: boolean;
}

/**
 * `program` must be compiled over code points. Returns undefined if it has more than {@link MAX_POSITIONS}, asserts
 * word or line boundaries, or matches the empty string.
 */
export function buildBitNfa(program: PatternProgram): BitNfa | undefined {
  const { instructions, start } = program;
  const indexes = instructions.flatMap((entry, index) => (entry.kind === "point" ? [index] : []));
  if (indexes.length > MAX_POSITIONS || hasBoundaries(instructions)) return undefined;
  const numbers = new Map(indexes.map((index, number) => [index, number]));
  const reach = (from: number, isAtStart: boolean, isAtEnd: boolean): Reached => {
    const around = { before: isAtStart ? undefined : NON_WORD_BYTE, after: isAtEnd ? undefined : NON_WORD_BYTE };
    let [positions, isMatch] = [0n, false];
    for (const { at } of closureOf(instructions, [{ at: from, source: 0, slots: [] }], around).active) {
      if (instructions[at]?.kind === "match") isMatch = true;
      else positions |= 1n << BigInt(numbers.get(at) ?? 0);
    }
    return { positions, isMatch };
  };
  if (reach(start, true, true).isMatch) return undefined;
  const sets = indexes.map((index) => {
    const instruction = instructions[index];
    const [next, ranges] = instruction?.kind === "point" ? [instruction.next, instruction.ranges] : [index, []];
    return { inside: reach(next, false, false), atEnd: reach(next, false, true), ranges };
  });
  const maskOf = (isWanted: (set: (typeof sets)[number]) => boolean): bigint =>
    sets.reduce((all, set, number) => (isWanted(set) ? all | (1n << BigInt(number)) : all), 0n);
  const rangeStarts = rangeStartsOf(sets.map(({ ranges }) => ranges));
  const characters = [...Array.from({ length: ASCII }, (_, code) => code), ...rangeStarts];
  return {
    count: indexes.length,
    entered: [reach(start, true, false).positions, reach(start, false, false).positions],
    completing: [maskOf(({ inside }) => inside.isMatch), maskOf(({ atEnd }) => atEnd.isMatch)],
    following: followingSets(sets.map(({ inside }) => inside.positions)),
    accepting: characters.map((code) =>
      maskOf(({ ranges }) => ranges.some(([first, last]) => code >= first && code <= last)),
    ),
    rangeStarts,
  };
}

/** Returns the non-ASCII code points at which some set starts or ends. */
function rangeStartsOf(sets: readonly (readonly CodeRange[])[]): readonly number[] {
  const rangeStarts = new Set<number>([ASCII]);
  for (const [first, last] of sets.flat()) rangeStarts.add(first).add(last + 1);
  return [...rangeStarts].filter((code) => code >= ASCII && code <= MAX_CODE_POINT).sort((left, right) => left - right);
}

function followingSets(followers: readonly bigint[]): readonly bigint[] {
  const sets: bigint[] = [];
  for (let first = 0; first < followers.length; first += GROUP_SIZE) {
    const group = followers.slice(first, first + GROUP_SIZE);
    for (let set = 0; set < 256; set += 1) {
      sets.push(group.reduce((all, next, bit) => ((set >> bit) & 1 ? all | next : all), 0n));
    }
  }
  return sets;
}
