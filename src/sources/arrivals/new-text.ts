/** Decides which text of a changed or unknown file is new. A copy or a replacement of a log repeats text that has arrived before. */

import { statSync } from "node:fs";
import { dirname } from "node:path";
import { isRotatedPath } from "../../base/rotated-names.js";
import { MAX_LATENESS_MS } from "../../job/late-records.js";
import { fingerprintAt, hasFingerprint, pagesOf } from "../files/fingerprint.js";
import { isWrittenAtOnce } from "../files/growth-time.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { hasTime } from "../model/format-fields.js";
import { firstTimeOf } from "../sampling/time-span.js";
import { type FileGrowth, type Listed, withAppend, withoutArrivals } from "./file-growth.js";
import { NODE_START_MS } from "./growth-store.js";

/** How much of either end of a file is searched for a timestamp. */
const END_BYTES = 128 * 1024;
const NEWLINE = 0x0a;
/** The CRC-32 of no bytes is 0. */
export const EMPTY: FileGrowth["end"] = { offset: 0, headBytes: 0, headCrc32: 0, lastCrc32: 0 };

export interface OpenText {
  readonly read: ReadAt;
  readonly format: string;
  readonly holeSize: number;
}

/** What was known before a listing. Times are Unix milliseconds. */
export interface Earlier {
  /** The state of the file's inode. */
  readonly known: FileGrowth | undefined;
  /** Returns the files of which it may be a copy, by their names. */
  readonly originals: () => readonly FileGrowth[];
  /** Returns the files that had its path, and are gone. */
  readonly predecessors: () => readonly FileGrowth[];
  /** When the same glob was last listed. */
  readonly previousMs: number | undefined;
  /** See `ArrivalRequest`. */
  readonly sinceMs: number;
}

/** Returns the state of a file after a listing. */
export function growthOf(now: Listed, text: OpenText, earlier: Earlier): FileGrowth {
  const before = continuedState(now, text, earlier);
  if (now.mtimeMs < NODE_START_MS) return withAppend({ ...withoutArrivals(now), ...before, end: now.end }, now);
  const { createdMs = 0 } = now;
  const afterMs = earlier.known?.listedMs ?? earlier.previousMs ?? (createdMs >= NODE_START_MS ? createdMs : undefined);
  const isOld = before === undefined && afterMs !== undefined && startsBefore(text, afterMs - MAX_LATENESS_MS);
  const isCopy = isWrittenAtOnce({ size: now.end.offset, mtimeMs: now.mtimeMs, birthtimeMs: createdMs });
  // Old text can have a new end only if its file was appended to.
  if (isOld && (earlier.known !== undefined || (isCopy && createdMs >= earlier.sinceMs)))
    return withAppend(withoutArrivals(now), now);
  const isAllNew = afterMs !== undefined && !isOld;
  const from = before ?? (isAllNew ? withoutArrivals({ ...now, end: EMPTY, listedMs: afterMs }) : undefined);
  if (from !== undefined && (from.listedMs >= earlier.sinceMs || now.mtimeMs < earlier.sinceMs))
    return withAppend(from, now);
  // A rule first lists its files shortly after it is applied. The modification time shows whether their ends are newer.
  const start = Math.max(from?.end.offset ?? 0, undatedEndOf(text, now.end.offset));
  const rest = { ...now, end: fingerprintAt(pagesOf(text.read), start) };
  return withAppend({ ...withAppend(from ?? withoutArrivals(rest), rest), listedMs: now.mtimeMs }, now);
}

/** Returns the latest state whose text the file still starts with. */
function continuedState(
  now: Listed,
  text: OpenText,
  { known, originals, predecessors }: Earlier,
): FileGrowth | undefined {
  const isContinued = ({ end }: FileGrowth): boolean =>
    end.offset <= now.end.offset && hasFingerprint(pagesOf(text.read), end);
  // A writer without O_APPEND continues after a hole when its log is truncated.
  const hasHoleUpTo = ({ end }: FileGrowth): boolean => text.holeSize > 0 && end.offset <= now.end.offset;
  const isKnown = known !== undefined && !isInodeReused(known, now);
  if (isKnown && (isContinued(known) || hasHoleUpTo(known))) return known;
  // rsync replaces a log with a longer one, whereas a job that runs again may print exactly the same undated text.
  const replaced = (isKnown ? [] : predecessors()).filter(
    ({ end }) => end.offset < now.end.offset || hasTime(text.format),
  );
  return [...originals(), ...replaced]
    .filter((one) => one.end.offset > 0 && isContinued(one))
    .sort((left, right) => right.listedMs - left.listedMs)[0];
}

/** Some platforms report the change time in place of the birth time. A directory shows that, because creating a file changes it. */
function isInodeReused(known: FileGrowth, now: Listed): boolean {
  if (known.createdMs === undefined || known.createdMs === now.createdMs) return false;
  const directory = statSync(dirname(now.location));
  return directory.birthtimeMs !== directory.ctimeMs;
}

/** Returns the path whose log a file may copy: that of a rotated file, and `job.out` for `job.out.bak` or `job.out~`. */
export const copiedPathOf = (location: string): string | undefined =>
  isRotatedPath(location) ? location : /^(.+)(?:[.](?:bak|backup|copy|old|orig|save)|~)$/s.exec(location)?.[1];

/** Text that seems new, but starts with an old timestamp, was restored or edited. */
function startsBefore({ read, format, holeSize }: OpenText, timeMs: number): boolean {
  const { firstMs = timeMs } = hasTime(format) ? firstTimeOf(format, readRange(read, holeSize, END_BYTES)) : {};
  return firstMs < timeMs;
}

/** Returns the offset after the last line with a timestamp, or that of the last line in a log without timestamps. */
function undatedEndOf({ read, format, holeSize }: OpenText, size: number): number {
  const offset = Math.max(holeSize, size - END_BYTES);
  const tail = readRange(read, offset, size - offset);
  const isDated = hasTime(format);
  for (let end = tail.length; end > 0; ) {
    const start = tail.subarray(0, end - 1).lastIndexOf(NEWLINE) + 1;
    if (!isDated) return offset + start;
    if (firstTimeOf(format, tail.subarray(start, end)).firstMs !== undefined) return offset + end;
    end = start;
  }
  return offset;
}
