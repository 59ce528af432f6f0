/**
 * Finds the lines of a log in a text that has them in another order, or among other lines, as after `sort` or `cat`. The functions
 * yield after each read.
 */

import type { ByteRange } from "../../job/tree.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import { LineIndex, type Share, sharesOf, visitLines } from "./line-index.js";
import { type ComparedText, MIN_UNTIMED_LINES, type OldText } from "./rewritten-range.js";

const SAMPLE_BYTES = 256 * 1024;

/** Of a very long text, it has one share of the lines. */
export interface IndexedText {
  readonly lines: LineIndex;
  readonly share: Share;
}

export async function* indexOf(text: ComparedText): AsyncGenerator<void, IndexedText> {
  const [lines, [share]] = [new LineIndex(), sharesOf(text.size)];
  yield* visitLines(text, share, ({ hash }) => lines.add(hash, 0));
  return { lines, share };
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
  { lines, share }: IndexedText,
  format: string,
): AsyncGenerator<void, Containment | undefined> {
  const [times, hashes] = [new Set<number>(), new Set<number>()];
  const counts = { all: 0, shared: 0 };
  let run = { start: 0, isTimed: false };
  let range: ByteRange | undefined;
  const endRun = (end: number): void => {
    if (run.isTimed) range = { start: range?.start ?? run.start, end };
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
    if (timeMs === undefined) return;
    run.isTimed = true;
    if (times.size < 2) times.add(timeMs);
  });
  endRun(log.size);
  const shares = { ofLog: counts.shared / counts.all, ofOther: counts.shared / lines.size };
  // Nothing is left to compare the forgotten lines with.
  const lacksOthers = log.forgotten !== undefined && !log.isWhole && counts.shared === counts.all;
  if (range !== undefined && (times.size > 1 || lacksOthers)) return { range, ...shares, hasTwoTimes: true };
  const isWhole = counts.shared === counts.all && hashes.size >= MIN_UNTIMED_LINES;
  return isWhole ? { range: { start: 0, end: log.size }, ...shares, hasTwoTimes: false } : undefined;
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
