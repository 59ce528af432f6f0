/**
 * Finds the lines of a log in a text that has them in another order, or among other lines, as after `sort` or `cat`. The functions
 * yield after each read.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { ByteRange } from "../../job/tree.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import { ALL_LINES, type HashedLine, LineIndex, type Share, sharesOf, visitLines } from "./line-index.js";
import { type ComparedText, MIN_UNTIMED_LINES, type OldText } from "./rewritten-range.js";

const SAMPLE_BYTES = 256 * 1024;

/** Of a very long text, it has one share of the lines. */
export interface IndexedText {
  readonly text: ComparedText;
  readonly lines: LineIndex;
  readonly share: Share;
}

export async function* indexOf(text: ComparedText): AsyncGenerator<void, IndexedText> {
  const [lines, [share]] = [new LineIndex(), sharesOf(text.size)];
  yield* visitLines(text, share, ({ hash }) => lines.add(hash, 0));
  return { text, lines, share };
}

export interface Containment {
  /** From the first to the last run of shared lines. If there are timestamps, a run needs one. */
  readonly range: ByteRange;
  /** The shared lines as a fraction of those of the log, and of the different lines of the other text. */
  readonly ofLog: number;
  readonly ofOther: number;
  /** Without two timestamps, the texts may be runs of a job. */
  readonly hasTwoTimes: boolean;
}

/** Returns undefined unless the shared lines have two timestamps, or are all lines of a log that is not very short. */
export async function* containmentOf(
  log: OldText,
  { text: other, lines, share }: IndexedText,
  format: string,
): AsyncGenerator<void, Containment | undefined> {
  const [times, hashes] = [new Set<number>(), new Set<number>()];
  const counts = { all: 0, shared: 0 };
  let run = { start: 0, isTimed: false };
  /** `outer` reaches to the lines that the other text lacks, and `inner` only to the shared ones. */
  let outer: ByteRange | undefined;
  let inner: ByteRange | undefined;
  const endRun = (end: number): void => {
    if (run.isTimed) outer = { start: outer?.start ?? run.start, end };
  };
  yield* visitLines(log, share, ({ hash, start, end, text }) => {
    counts.all += 1;
    if (lines.get(hash) === undefined) {
      endRun(start);
      run = { start: end, isTimed: false };
      return;
    }
    counts.shared += 1;
    if (hashes.size < MIN_UNTIMED_LINES) hashes.add(hash);
    const timeMs =
      format === "plain" || (run.isTimed && times.size > 1) ? undefined : edgeTimeOf(format, text(), 0, "first");
    run.isTimed ||= timeMs !== undefined;
    if (run.isTimed) inner = { start: inner?.start ?? start, end };
    if (timeMs !== undefined && times.size < 2) times.add(timeMs);
  });
  endRun(log.size);
  const shares = { ofLog: counts.shared / counts.all, ofOther: counts.shared / lines.size };
  // Nothing is left to compare the forgotten lines with.
  const lacksOthers = log.forgotten !== undefined && !log.isWhole && counts.shared === counts.all;
  if (outer !== undefined && inner !== undefined && (times.size > 1 || lacksOthers)) {
    // Lines without a timestamp belong to the record before them.
    const exact = { start: outer.start === 0 ? 0 : inner.start, end: outer.end };
    const range = share.count === 1 ? exact : yield* provenRange(log, other, outer, inner);
    return { range, ...shares, hasTwoTimes: true };
  }
  if (counts.shared < counts.all || hashes.size < MIN_UNTIMED_LINES) return undefined;
  return { range: { start: 0, end: log.size }, ...shares, hasTwoTimes: false };
}

/** One share leaves the lines between `inner` and `outer` open. This extends `inner` over those that the other text has. */
async function* provenRange(
  log: ComparedText,
  other: ComparedText,
  outer: ByteRange,
  inner: ByteRange,
): AsyncGenerator<void, ByteRange> {
  const missing = new Map<number, ByteRange[]>();
  for (const margin of [
    { start: outer.start, end: inner.start },
    { start: inner.end, end: outer.end },
  ]) {
    yield* visitLines(
      log,
      ALL_LINES,
      ({ hash, start, end }) => getOrCreate(missing, hash, () => []).push({ start, end }),
      margin,
    );
  }
  if (missing.size > 0) yield* visitLines(other, ALL_LINES, ({ hash }) => missing.delete(hash));
  let { start, end } = outer;
  for (const line of [...missing.values()].flat()) {
    if (line.end <= inner.start) start = Math.max(start, line.end);
    else end = Math.min(end, line.start);
  }
  return { start, end };
}

/** Whether the other text has every line in a range of a log. */
export async function* hasAllLines(
  log: ComparedText,
  range: ByteRange,
  other: ComparedText,
): AsyncGenerator<void, boolean> {
  let lacking = 0;
  for (const share of sharesOf(other.size)) {
    const lines = new LineIndex();
    yield* visitLines(other, share, ({ hash }) => lines.add(hash, 0));
    const count = ({ hash }: HashedLine): void => {
      lacking += Number(lines.get(hash) === undefined);
    };
    yield* visitLines(log, share, count, range);
    if (lacking > 0) return false;
  }
  return true;
}

/** Returns the fraction of the lines in the middle of a log that the other text has, or NaN if there are none. */
export async function* sampledShareOf(log: ComparedText, { lines, share }: IndexedText): AsyncGenerator<void, number> {
  const from = Math.max(0, Math.floor((log.size - SAMPLE_BYTES) / 2));
  const sample = {
    size: Math.min(log.size, SAMPLE_BYTES),
    read: (offset: number, length: number) => log.read(from + offset, length),
  };
  const counts = { all: 0, shared: 0 };
  yield* visitLines(sample, share, ({ hash }) => {
    counts.all += 1;
    counts.shared += Number(lines.get(hash) !== undefined);
  });
  return counts.shared / counts.all;
}
