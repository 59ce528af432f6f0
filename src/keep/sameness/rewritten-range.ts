/**
 * Recognizes a log that `sed -i` or an editor has written again, so that its lines do not count twice. Mistaking a new log for a
 * rewritten one would hide lines, so a shared banner or a shared second is not enough.
 */

import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import type { Stream } from "../segments/segment-format.js";

const SAMPLE_BYTES = 32 * 1024;
const SAMPLE_LINES = 32;
/** A line is searched this far around the place that its time suggests. */
const WINDOW_BYTES = 1024 * 1024;
/** Without timestamps, this many different lines must be the same. */
export const MIN_UNTIMED_LINES = 8;

export interface ComparedText {
  readonly size: number;
  /** Returns fewer bytes at the end. */
  read(offset: number, length: number): Promise<Buffer> | Buffer;
}

export interface OldText extends ComparedText, Pick<Stream, "forgotten"> {
  /** Whether it is read from its file. Otherwise, forgotten and expired lines read as newlines. */
  readonly isWhole?: boolean;
}

interface Line {
  /** With its newline, and one character per byte. */
  readonly text: string;
  readonly offset: number;
}

/** Returns the complete lines in a part of a text. */
async function linesOf(text: ComparedText, from: number, length: number): Promise<readonly Line[]> {
  const start = Math.max(0, from);
  const found = (await text.read(start, length)).toString("latin1").matchAll(/(?<=^|\n)[^\n]+\n/g);
  return Array.from(found, (match) => ({ text: match[0], offset: start + match.index })).slice(start > 0 ? 1 : 0);
}

const lastLinesOf = (text: ComparedText, bytes: number): Promise<readonly Line[]> =>
  linesOf(text, text.size - bytes, bytes);

/** Returns the range of `old` that `next` has in place of it, or undefined if `next` is another log. `format` is that of `old`. */
export async function rewrittenRange(old: OldText, next: ComparedText, format: string): Promise<Stream["rewritten"]> {
  const timeOf = ({ text }: Line): number | undefined => edgeTimeOf(format, Buffer.from(text, "latin1"), 0, "first");
  // A banner may precede the first timestamp.
  const headOf = async (text: ComparedText): Promise<readonly Line[]> => {
    const lines = await linesOf(text, 0, SAMPLE_BYTES);
    const first = lines.findIndex((line) => timeOf(line) !== undefined);
    return lines.slice(0, Math.max(0, first) + SAMPLE_LINES);
  };
  const head = await headOf(next);
  const firstMs = head.map(timeOf).find((time) => time !== undefined);
  const { first, last } = (old.isWhole ? undefined : old.forgotten) ?? {};
  const lastMs =
    (last?.end === old.size ? last.times?.[1] : undefined) ??
    lastTimeOf(await lastLinesOf(old, firstMs === undefined ? SAMPLE_BYTES : WINDOW_BYTES), timeOf);
  if (firstMs === undefined) return lastMs === undefined ? await untimedRange(old, next, head) : undefined;
  if (lastMs === undefined || firstMs >= lastMs) return undefined;
  const timesOf = (lines: readonly Line[]): number[] => lines.flatMap((line) => timeOf(line) ?? []);
  const oldTimes = timesOf(await headOf(old));
  const sameTimes = timesOf(head).slice(0, oldTimes.length);
  // An edit may have changed every line.
  const isEdited = new Set(sameTimes).size > 1 && sameTimes.every((time, index) => time === oldTimes[index]);
  let start = 0;
  const outlined = [first, last].flatMap((one) =>
    one !== undefined && one.end <= SAMPLE_BYTES ? (one.times ?? []) : [],
  );
  const hasAllTimes = async (): Promise<boolean> => {
    const [known, found] = [
      new Set([...oldTimes, ...outlined]),
      new Set(timesOf(await linesOf(next, 0, 2 * SAMPLE_BYTES))),
    ];
    return known.size > 1 && [...known].every((time) => found.has(time));
  };
  if (!isEdited && !(first !== undefined && (await hasAllTimes()))) {
    const near = await linesAround(old, firstMs, timeOf);
    const earlier = head.filter((line) => (timeOf(line) ?? Number.POSITIVE_INFINITY) <= lastMs);
    const shared = sharedLines(earlier, near);
    // Any number of the lines may have been forgotten.
    if ((first === undefined && 2 * shared.length < earlier.length) || new Set(timesOf(shared)).size < 2)
      return undefined;
    start = startOf(head, near);
  }
  // The old text may end with lines that the new one lacks, as after a restore, or if a program still has the old file open.
  const untilLast = (line: Line): number | undefined => ((timeOf(line) ?? 0) > lastMs ? undefined : timeOf(line));
  const nextLastMs = lastTimeOf(await linesAround(next, lastMs + 1, timeOf), untilLast) ?? lastMs;
  const around = nextLastMs < lastMs ? await linesAround(old, nextLastMs + 1, timeOf) : [];
  return { start, end: around.find((line) => (timeOf(line) ?? 0) > nextLastMs)?.offset ?? old.size };
}

async function edgeTimesOf(text: ComparedText, bytes: number, format: string): Promise<readonly number[]> {
  const head = await linesOf(text, 0, bytes);
  const tail = (await lastLinesOf(text, bytes)).filter(({ offset }) => offset > (head.at(-1)?.offset ?? -1));
  return [...head, ...tail].flatMap((line) => edgeTimeOf(format, Buffer.from(line.text, "latin1"), 0, "first") ?? []);
}

const isAscending = (times: readonly number[]): boolean =>
  times.every((time, index) => time >= (times[index - 1] ?? time));

/** Whether the lines at both ends of a text are in the order of their times. */
export const isInTimeOrder = async (text: ComparedText, format: string): Promise<boolean> =>
  isAscending(await edgeTimesOf(text, SAMPLE_BYTES, format));

/**
 * Whether `next` has all the times at both ends of `old`, although one of them is out of time order, which {@link rewrittenRange}
 * relies on. A sorted text counts only if `old` has forgotten lines, because otherwise the lines are better evidence.
 */
export async function isEditOfUnordered(old: OldText, next: ComparedText, format: string): Promise<boolean> {
  const times = await edgeTimesOf(old, SAMPLE_BYTES, format);
  const forgotten = [old.forgotten?.first, old.forgotten?.last].flatMap((outline) =>
    outline !== undefined && (outline.end <= SAMPLE_BYTES || outline.end === old.size) ? (outline.times ?? []) : [],
  );
  if (isAscending(times) && forgotten.length === 0) return false;
  const found = await edgeTimesOf(next, WINDOW_BYTES / 4, format);
  const [known, own] = [new Set([...times, ...forgotten]), new Set(found)];
  const isUnordered = !isAscending(times) || !isAscending(found);
  return isUnordered && known.size > 1 && [...known].every((time) => own.has(time));
}

/** The runs of a program can start alike, so the new text must also have the last lines of the old one. */
async function untimedRange(
  old: ComparedText,
  next: ComparedText,
  head: readonly Line[],
): Promise<Stream["rewritten"]> {
  const tail = (await lastLinesOf(old, SAMPLE_BYTES)).slice(-SAMPLE_LINES);
  const near = await linesOf(old, 0, WINDOW_BYTES);
  const isShared = (lines: readonly Line[], among: readonly Line[]): boolean =>
    new Set(sharedLines(lines, among).map(({ text }) => text)).size >= Math.max(MIN_UNTIMED_LINES, lines.length / 2);
  // The new version of a short log may have grown since the edit.
  if (!isShared(head.slice(0, near.length), near) || !isShared(tail, await lastLinesOf(next, WINDOW_BYTES)))
    return undefined;
  return { start: startOf(head, near), end: old.size, cause: "doubt" };
}

function sharedLines(lines: readonly Line[], among: readonly Line[]): readonly Line[] {
  const texts = new Set(among.map(({ text }) => text));
  return lines.filter(({ text }) => texts.has(text));
}

/** Returns the offset of the old line that the new text starts with. Any lines before the first shared one were edited. */
function startOf(head: readonly Line[], old: readonly Line[]): number {
  const [first] = sharedLines(head, old);
  const edited = first === undefined ? 0 : head.indexOf(first);
  return old[Math.max(0, old.findIndex(({ text }) => text === first?.text) - edited)]?.offset ?? 0;
}

function lastTimeOf(lines: readonly Line[], timeOf: (line: Line) => number | undefined): number | undefined {
  const last = lines.findLast((line) => timeOf(line) !== undefined);
  return last && timeOf(last);
}

/** Returns the lines near the first one with at least this time. */
async function linesAround(
  text: ComparedText,
  timeMs: number,
  timeOf: (line: Line) => number | undefined,
): Promise<readonly Line[]> {
  let [low, high] = [0, text.size];
  while (high - low > WINDOW_BYTES / 4) {
    const middle = Math.floor((low + high) / 2);
    let foundMs: number | undefined;
    // A record can be longer than a sample.
    for (let bytes = SAMPLE_BYTES; foundMs === undefined && bytes <= WINDOW_BYTES; bytes *= 2) {
      const first = (await linesOf(text, middle, bytes)).find((line) => timeOf(line) !== undefined);
      if (first !== undefined) foundMs = timeOf(first);
      else if (middle + bytes >= text.size) foundMs = Number.POSITIVE_INFINITY;
    }
    if ((foundMs ?? 0) < timeMs) low = middle;
    else high = middle;
  }
  return await linesOf(text, low - SAMPLE_BYTES, WINDOW_BYTES);
}
