/** Decides in which parts of a file a record can start that has the needles of a search. */

import { adaptiveFormat, kindOf, RECORD_START_BYTES, reachOf } from "../../engine/front/formats.js";
import type { ByteRange } from "../../job/tree.js";
import type { ReadAt } from "../files/read-at.js";

/** A range of whole lines, with a bit for each clause whose needles are in none of them. */
export interface SearchedRange extends ByteRange {
  readonly absentClauses: number;
}

/** Returns how many bytes after the start of a record its needles may be. A value of CSV or XML can have any number of lines. */
export function needleReachOf(format: string): number {
  const { elements, required, startShapes, traceJoin } = adaptiveFormat(format);
  // The later lines of a stack trace supply only its exception.
  if (traceJoin !== undefined && startShapes === undefined) return 0;
  return elements !== undefined || required[0]?.kind === "csv" ? Number.POSITIVE_INFINITY : reachOf(format);
}

/** Returns a test for an offset at which a line starts. Where only crashes have several lines, a line of JSON or logfmt starts a record. */
export function recordStartTest(format: string, read: ReadAt): (offset: number) => boolean {
  if (reachOf(format, false) > 0 || adaptiveFormat(format).joins !== undefined) return () => false;
  const head = new Uint8Array(RECORD_START_BYTES);
  return (offset) => {
    const text = head.subarray(0, read(head, offset));
    const end = text.indexOf(0x0a);
    return kindOf(end < 0 ? text : text.subarray(0, end), []) === "structured";
  };
}

/** Returns the ranges in order, and fills the gaps in `whole` with ranges that may have any needle. */
function withGaps(searched: readonly SearchedRange[], whole: ByteRange): readonly SearchedRange[] {
  const ranges: SearchedRange[] = [];
  let start = whole.start;
  for (const range of searched) {
    if (range.end <= start || range.start >= whole.end) continue;
    if (range.start > start) ranges.push({ start, end: range.start, absentClauses: 0 });
    ranges.push({ ...range, start: Math.max(start, range.start), end: Math.min(range.end, whole.end) });
    start = range.end;
  }
  return start < whole.end ? [...ranges, { start, end: whole.end, absentClauses: 0 }] : ranges;
}

/**
 * Returns the parts of `whole` in which a matching record can start, in order. `whole` must end with the text, and `searched` must be
 * sorted. A record can have each clause in another line, up to `reachBytes` after its start. It ends
 * before any offset for which `startsRecordAt` holds.
 */
export function candidateRanges(
  searched: readonly SearchedRange[],
  whole: ByteRange,
  reachBytes: number,
  startsRecordAt: (offset: number) => boolean = () => false,
): readonly ByteRange[] {
  const ranges = withGaps(searched, whole);
  const clauses = ranges.reduce((all, { absentClauses }) => all | absentClauses, 0);
  const bits = Array.from({ length: 32 - Math.clz32(clauses) }, (_, index) => 1 << index);
  /** For each clause, where the next range starts that may have it. */
  const nextStarts: (number | undefined)[] = bits.map(() => undefined);
  const candidates: ByteRange[] = [];
  for (const { start, end, absentClauses } of ranges.toReversed()) {
    const isInReach = nextStarts.some((next) => next !== undefined && next - reachBytes < end);
    if (absentClauses !== 0 && isInReach && startsRecordAt(end)) nextStarts.fill(undefined);
    let first = start;
    for (const [index, bit] of bits.entries()) {
      const next = (absentClauses & bit) === 0 ? start : nextStarts[index];
      nextStarts[index] = next;
      first = next === undefined ? end : Math.max(first, next - reachBytes);
    }
    if (first < end) candidates.push({ start: first, end });
  }
  return candidates.reverse();
}
