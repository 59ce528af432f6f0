/** Compiles a pattern to a Thompson NFA over bytes or code points, with instructions for captures and assertions. */

import { MAX_CODE_POINT } from "./code-sets.js";
import { type AssertionKind, type CodeRange, PatternError, type PatternNode } from "./pattern.js";
import { type ByteRange, utf8Sequences } from "./utf8-ranges.js";

/** Targets are instruction indexes. */
export type Instruction =
  | { readonly kind: "byte"; readonly range: ByteRange; next: number }
  | { readonly kind: "point"; readonly ranges: readonly CodeRange[]; next: number }
  /** Earlier targets have priority. */
  | { readonly kind: "fork"; readonly targets: number[] }
  | { readonly kind: "assert"; readonly assertion: AssertionKind; next: number }
  /** Records the position as the start (even slot) or end (odd slot) of a group. */
  | { readonly kind: "mark"; readonly slot: number; next: number }
  | { readonly kind: "match" };

export interface PatternProgram {
  readonly instructions: readonly Instruction[];
  readonly start: number;
  /** The number of capture slots: two for the whole match and two for each group. */
  readonly slots: number;
}

const MAX_INSTRUCTIONS = 20_000;
const FIRST_BEYOND_ASCII = 0x80;
const LAST_CONTINUATION = 0xbf;
const LAST_BYTE = 0xff;

/**
 * `line` is for the bytes of a log, which may be invalid UTF-8. There, `.*`, `\S+` and the like accept any non-ASCII
 * byte.
 */
type Unit = "byte" | "point" | "line";

/**
 * Compiles a program that consumes one `unit` per step. Throws a {@link PatternError} if repetitions make it too large.
 */
export function compileProgram(node: PatternNode, groups: number, unit: Unit = "byte"): PatternProgram {
  const builder = new ProgramBuilder(unit);
  const match = builder.add({ kind: "match" });
  const start = builder.emit({ kind: "group", node, index: 0 }, match);
  return { instructions: builder.instructions, start, slots: 2 * (groups + 1) };
}

/** Returns whether a set contains all non-ASCII characters. */
function isWide(ranges: readonly CodeRange[]): boolean {
  const last = ranges.at(-1);
  return last !== undefined && last[0] <= FIRST_BEYOND_ASCII && last[1] === MAX_CODE_POINT;
}

/**
 * Returns the byte ranges for a set that contains all non-ASCII characters. Under unbounded repetition, such a set can
 * match byte by byte. Returns undefined for other sets.
 */
function looseRanges(ranges: readonly CodeRange[]): readonly ByteRange[] | undefined {
  if (!isWide(ranges)) return undefined;
  return ranges.map(([first, end]) => [first, Math.min(end, LAST_BYTE)]);
}

/** Emits back to front, so that each node's successor is known. */
class ProgramBuilder {
  readonly instructions: Instruction[] = [];
  readonly #unit: Unit;

  constructor(unit: Unit) {
    this.#unit = unit;
  }

  add(instruction: Instruction): number {
    if (this.instructions.length >= MAX_INSTRUCTIONS) {
      throw new PatternError(0, "the pattern is too large; use smaller repetition counts");
    }
    this.instructions.push(instruction);
    return this.instructions.length - 1;
  }

  /** Emits a node that continues at `next`, and returns its first instruction. */
  emit(node: PatternNode, next: number): number {
    switch (node.kind) {
      case "empty":
        return next;
      case "set":
        if (this.#unit === "point") return this.add({ kind: "point", ranges: node.ranges, next });
        if (this.#unit === "line" && isWide(node.ranges)) return this.#emitLoose(node.ranges, next);
        return this.#fork(
          node.ranges
            .flatMap(utf8Sequences)
            .map((sequence) =>
              sequence.reduceRight((target, range) => this.add({ kind: "byte", range, next: target }), next),
            ),
        );
      case "sequence":
        return node.parts.reduceRight((target, part) => this.emit(part, target), next);
      case "choice":
        return this.#fork(node.options.map((option) => this.emit(option, next)));
      case "group": {
        const end = this.add({ kind: "mark", slot: 2 * node.index + 1, next });
        return this.add({ kind: "mark", slot: 2 * node.index, next: this.emit(node.node, end) });
      }
      case "assertion":
        return this.add({ kind: "assert", assertion: node.assertion, next });
      case "repeat":
        return this.#repeat(node, next);
    }
  }

  #repeat(repeat: Extract<PatternNode, { kind: "repeat" }>, next: number): number {
    const { node, min, max, isLazy } = repeat;
    const ordered = (more: number, done: number): number[] => (isLazy ? [done, more] : [more, done]);
    let target = next;
    if (max === null) {
      const targets: number[] = [];
      const loop = this.add({ kind: "fork", targets });
      const ranges = this.#unit === "line" && node.kind === "set" ? looseRanges(node.ranges) : undefined;
      if (ranges === undefined) {
        targets.push(...ordered(this.emit(node, loop), next));
      } else {
        const done = this.add({ kind: "assert", assertion: "character-start", next });
        targets.push(
          ...ordered(this.#fork(ranges.map((range) => this.add({ kind: "byte", range, next: loop }))), done),
        );
      }
      // `x+` needs no second copy of `x`: the loop is entered at its body.
      if (min === 1) return targets[isLazy ? 1 : 0] ?? loop;
      target = loop;
    } else {
      for (let optional = min; optional < max; optional += 1) {
        target = this.add({ kind: "fork", targets: ordered(this.emit(node, target), next) });
      }
    }

    for (let copy = 0; copy < min; copy += 1) target = this.emit(node, target);
    return target;
  }

  /**
   * Emits one character of a set that contains all non-ASCII characters: any non-ASCII byte, then its continuation
   * bytes.
   */
  #emitLoose(ranges: readonly CodeRange[], next: number): number {
    const done = this.add({ kind: "assert", assertion: "character-start", next });
    const targets = [done];
    const rest = this.add({ kind: "fork", targets });
    targets.unshift(this.add({ kind: "byte", range: [FIRST_BEYOND_ASCII, LAST_CONTINUATION], next: rest }));
    const first = this.add({ kind: "byte", range: [FIRST_BEYOND_ASCII, LAST_BYTE], next: rest });
    const ascii = ranges
      .filter(([from]) => from < FIRST_BEYOND_ASCII)
      .map(([from, to]) => this.add({ kind: "byte", range: [from, Math.min(to, FIRST_BEYOND_ASCII - 1)], next }));
    return this.#fork([...ascii, first]);
  }

  #fork(targets: readonly number[]): number {
    const [only] = targets;
    return targets.length === 1 && only !== undefined ? only : this.add({ kind: "fork", targets: [...targets] });
  }
}
