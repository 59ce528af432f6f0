/**
 * Probes a few lines at several offsets of a log. By default, they only confirm an old modification time. With `--seek`, a binary
 * search finds where a time starts, which assumes that the log is roughly in time order (docs/internals/decisions/0091-seeking.md).
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { formatByName, stepsOf } from "../../engine/front/formats.js";
import { formatWithin } from "../../job/format-segments.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { timeOfLine } from "../model/line-time.js";
import type { InputFile } from "../model/source.js";
import { withReader } from "../reading/open-reader.js";

const KIB = 1024;
/** This much before the start time is read in any case. A file of up to this size is therefore read completely. */
export const MARGIN_BYTES = 4096 * KIB;
/** The margin is dropped for a file that ended this long before the start time. It exceeds any error in a time zone. */
const FAR_MS = 24 * 3_600_000;
/** A file whose timestamps go back by more than this is not in time order. */
const MAX_DISORDER_MS = 10 * 60_000;
const PROBE_BYTES = 32 * KIB;
const START_BYTES = 8 * KIB;
const TIMES_PER_PROBE = 4;
/** How many lines are tried for each timestamp, to get past a stack trace. */
const MAX_LINES = 32;
const MAX_EVEN_PROBES = 64;
/** This many probes, and the last line, must agree with an old modification time. */
const MTIME_PROBES = 4;
/** Bisection stops at this distance between probes. */
const RESOLUTION_BYTES = 256 * KIB;
/** Probes are denser near the result: each is this factor farther away than the previous one. */
const DISTANCE_GROWTH = 1.25;
/** The probes of an object are requests, one after the other. A smaller object is downloaded in less time. */
export const MIN_REMOTE_SEEK_BYTES = 256 * KIB * KIB;
const NEWLINE = 0x0a;

/** Returns a function that reads the time of a line near `offset`, in Unix milliseconds. The line has no newline. */
function timeParser(format: string, offset: number): (line: Uint8Array) => number | undefined {
  const parser = formatByName(formatWithin(format, { start: offset, end: offset + 1 }));
  return (line) => timeOfLine(parser, line);
}

/** Returns the first or last timestamp among the complete lines of `text`, in Unix milliseconds. `offset` is its place in the file. */
export function edgeTimeOf(
  format: string,
  text: Uint8Array,
  offset: number,
  edge: "first" | "last",
): number | undefined {
  const timeOf = timeParser(format, offset);
  const ends = offset === 0 ? [-1] : [];
  for (let end = text.indexOf(NEWLINE); end >= 0; end = text.indexOf(NEWLINE, end + 1)) ends.push(end);
  for (let count = 1; count < ends.length; count += 1) {
    const index = edge === "first" ? count : ends.length - count;
    const timeMs = timeOf(text.subarray((ends[index - 1] ?? 0) + 1, ends[index]));
    if (timeMs !== undefined) return timeMs;
  }
  return undefined;
}

/** Returns the timestamps of a few lines spread over `text`, in Unix milliseconds. `offset` is its place in the file. */
function sampleTimes(format: string, text: Uint8Array, offset: number): readonly number[] {
  const timeOf = timeParser(format, offset);
  const times: number[] = [];
  // Except at the start of the file, the first line is incomplete.
  let at = offset === 0 ? 0 : -1;
  for (let part = 0; part < TIMES_PER_PROBE; part += 1) {
    const from = Math.floor((part * text.length) / TIMES_PER_PROBE);
    if (from > at) at = text.indexOf(NEWLINE, from) + 1 || text.length;
    for (let lines = 0, end = text.indexOf(NEWLINE, at); lines < MAX_LINES && end >= 0; lines += 1) {
      const timeMs = timeOf(text.subarray(at, end));
      at = end + 1;
      end = text.indexOf(NEWLINE, at);
      if (timeMs === undefined) continue;
      times.push(timeMs);
      break;
    }
  }
  return times;
}

/** What seeking knows about a file. */
export interface SeekResult {
  /** The records that start before this offset are taken to be too old. */
  readonly seekOffset?: number;
  /** The latest of a few timestamps at the start, in Unix milliseconds. */
  readonly startMs?: number;
}

type SeekableFile = Pick<InputFile, "path" | "locator" | "size" | "format" | "encoding" | "mtimeMs">;

/** Whether a file was last modified so long before a time that it has no later record, if {@link agreesWithMtime}. */
export const isStale = (mtimeMs: number, sinceMs: number): boolean => mtimeMs < sinceMs - FAR_MS;

/** `sampledMs` is the latest of a file's sampled timestamps. A build tool or a wrong clock can set any modification time. */
export const agreesWithMtime = (sampledMs: number | undefined, mtimeMs: number): boolean =>
  sampledMs !== undefined && sampledMs < mtimeMs + FAR_MS;

/**
 * Seeks in a plain file, and returns an empty result for any other input. Without `bisects`, it skips all of a file or nothing.
 * Throws an InputError if the file cannot be read.
 */
export function seekTime(file: SeekableFile, sinceMs: number, bisects: boolean): SeekResult {
  const { size = 0, format, mtimeMs } = file;
  // A probe reads its lines in one format, although a step may lie among them.
  if (size === 0 || file.encoding !== undefined || stepsOf(format).length > 0) return {};
  if (file.locator.object !== undefined && size < MIN_REMOTE_SEEK_BYTES) return {};
  if (!bisects) {
    if (size <= MARGIN_BYTES || !isStale(mtimeMs, sinceMs)) return {};
    const sampledMs = withReader(file, (read) => new Probes(read, size, format).latestMs());
    return agreesWithMtime(sampledMs, mtimeMs) ? { seekOffset: size } : {};
  }
  return withReader(file, (read) => ({
    seekOffset: size <= MARGIN_BYTES ? 0 : new Probes(read, size, format).seek(sinceMs),
    ...startOf(format, readRange(read, 0, Math.min(size, START_BYTES))),
  }));
}

/** `head` is the start of the file's text. */
export function startOf(format: string, head: Uint8Array): Pick<SeekResult, "startMs"> {
  const times = sampleTimes(format, head.subarray(0, START_BYTES), 0).concat(edgeTimeOf(format, head, 0, "last") ?? []);
  return times.length === 0 ? {} : { startMs: Math.max(...times) };
}

class Probes {
  readonly #read: ReadAt;
  readonly #size: number;
  readonly #format: string;
  readonly #times = new Map<number, readonly number[]>();

  constructor(read: ReadAt, size: number, format: string) {
    this.#read = read;
    this.#size = size;
    this.#format = format;
  }

  at(offset: number): readonly number[] {
    return getOrCreate(this.#times, offset, () =>
      sampleTimes(this.#format, readRange(this.#read, offset, Math.min(PROBE_BYTES, this.#size - offset)), offset),
    );
  }

  /** Returns the latest timestamp of a few evenly spaced probes and of the last line. Undefined if the end has none. */
  latestMs(): number | undefined {
    const last = this.#size - PROBE_BYTES;
    const lastMs = edgeTimeOf(this.#format, readRange(this.#read, last, PROBE_BYTES), last, "last");
    const offsets = Array.from({ length: MTIME_PROBES }, (_, probe) => Math.floor((last * probe) / MTIME_PROBES));
    return lastMs === undefined ? undefined : Math.max(lastMs, ...offsets.flatMap((offset) => this.at(offset)));
  }

  seek(sinceMs: number): number {
    const last = this.#size - PROBE_BYTES;
    const [firstTimes, lastTimes] = [this.at(0), this.at(last)];
    if (firstTimes.length + lastTimes.length === 0 || Math.max(...firstTimes) >= sinceMs) return 0;
    const count = Math.min(MAX_EVEN_PROBES, Math.ceil(last / (MARGIN_BYTES / 4)));
    for (let probe = 1; probe < count; probe += 1) this.at(Math.floor((last * probe) / count));
    const near = this.#bisect(sinceMs);
    const reach = Math.min(near, Math.max(MARGIN_BYTES, last / count));
    for (let distance = RESOLUTION_BYTES; distance < reach; distance *= DISTANCE_GROWTH)
      this.at(near - Math.floor(distance));
    const { latenessMs, disorderMs, latestMs } = this.#order();
    if (disorderMs > MAX_DISORDER_MS) return 0;
    if (lastTimes.length > 0 && latestMs < sinceMs - FAR_MS) return this.#size;
    // Where some lines are late, a probe may have seen only those.
    return Math.max(0, this.#bisect(sinceMs - 2 * latenessMs) - MARGIN_BYTES);
  }

  get #offsets(): readonly number[] {
    return [...this.#times.keys()].sort((left, right) => left - right);
  }

  /** Returns an offset up to which every probe is older than `timeMs`. A probe without timestamps proves nothing. */
  #bisect(timeMs: number): number {
    let [low, high] = [0, this.#size];
    for (const offset of this.#offsets) {
      const times = this.at(offset);
      if (times.some((time) => time >= timeMs)) {
        high = offset;
        break;
      }
      if (times.length > 0) low = offset;
    }
    while (high - low > RESOLUTION_BYTES) {
      const middle = Math.floor((low + high) / 2);
      const times = this.at(middle);
      if (times.length > 0 && Math.max(...times) < timeMs) low = middle;
      else high = middle;
    }
    return low;
  }

  /** Returns how far a line's time, and a probe's latest time, fall below an earlier one at most. */
  #order(): { readonly latenessMs: number; readonly disorderMs: number; readonly latestMs: number } {
    let [latestMs, latenessMs, disorderMs] = [Number.NEGATIVE_INFINITY, 0, 0];
    for (const times of this.#offsets.map((offset) => this.at(offset))) {
      if (times.length > 0) disorderMs = Math.max(disorderMs, latestMs - Math.max(...times));
      for (const time of times) {
        latenessMs = Math.max(latenessMs, latestMs - time);
        latestMs = Math.max(latestMs, time);
      }
    }
    return { latenessMs, disorderMs, latestMs };
  }
}
