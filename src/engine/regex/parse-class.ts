/** Parses character classes and escapes. */

import { CLASS_ESCAPES, complement, MAX_CODE_POINT, NAMED_CLASSES, normalized, withBothCases } from "./code-sets.js";
import { type CodeRange, PatternError } from "./pattern.js";
import type { PatternReader } from "./pattern-reader.js";

const CONTROL_ESCAPES: ReadonlyMap<string, number> = new Map([
  ["a", 0x07],
  ["f", 0x0c],
  ["n", 0x0a],
  ["r", 0x0d],
  ["t", 0x09],
  ["v", 0x0b],
]);

/** Parses `[…]` into a set. Case folding is applied before negation. */
export function parseClass(reader: PatternReader, ignoresCase: boolean): readonly CodeRange[] {
  const start = reader.position;
  reader.skip(1);
  const isNegated = reader.take("^");
  const ranges: CodeRange[] = [];
  let isFirst = true;
  while (isFirst || !reader.isNext("]")) {
    if (reader.isAtEnd) throw new PatternError(start, "this [ has no closing ]");
    isFirst = false;
    ranges.push(...classItem(reader, ignoresCase));
  }
  reader.skip(1);
  return isNegated ? complement(ranges) : normalized(ranges);
}

function classItem(reader: PatternReader, ignoresCase: boolean): readonly CodeRange[] {
  const folded = (ranges: readonly CodeRange[]) => (ignoresCase ? withBothCases(ranges) : ranges);
  const named = reader.takeMatch(/\[:(\^?)([a-z]*):\]/y);
  if (named !== undefined) {
    const ranges = NAMED_CLASSES.get(named[2] ?? "");
    if (ranges !== undefined) return named[1] === "^" ? complement(folded(ranges)) : folded(ranges);
    const known = [...NAMED_CLASSES.keys()].join(", ");
    throw new PatternError(
      reader.position - named[0].length,
      `unknown character class "${named[2]}"; the classes are ${known}`,
    );
  }
  const ranges = reader.isNext("\\") ? CLASS_ESCAPES.get(reader.peek(1)) : undefined;
  if (ranges !== undefined) {
    reader.skip(2);
    return ranges;
  }
  const at = reader.position;
  const first = classPoint(reader);
  if (!reader.isNext("-") || reader.peek(1) === "]" || reader.peek(1) === "") return folded([[first, first]]);
  reader.skip(1);
  const last = classPoint(reader);
  if (last < first) throw new PatternError(at, "this range is out of order");
  return folded([[first, last]]);
}

const classPoint = (reader: PatternReader): number => (reader.isNext("\\") ? parseEscape(reader) : reader.next());

/** Parses an escape that denotes one code point. */
export function parseEscape(reader: PatternReader): number {
  const start = reader.position;
  const hex = reader.takeMatch(/\\x(?:([0-9A-Fa-f]{2})|\{([0-9A-Fa-f]{1,6})\})/y);
  if (hex !== undefined) {
    const point = Number.parseInt(hex[1] ?? hex[2] ?? "", 16);
    if (point <= MAX_CODE_POINT) return point;
    throw new PatternError(start, "the highest code point is \\x{10FFFF}");
  }
  reader.skip(1);
  const letter = reader.peek();
  const control = CONTROL_ESCAPES.get(letter);
  if (control !== undefined) {
    reader.skip(1);
    return control;
  }
  if (/[1-9]/.test(letter))
    throw new PatternError(start, "backreferences are not supported, because they cannot be matched in linear time");
  if (letter === "") throw new PatternError(start, "the pattern ends after this \\; write \\\\");
  if (/[A-Za-z0-9]/.test(letter)) throw new PatternError(start, `unknown escape \\${letter}`);
  return reader.next();
}
