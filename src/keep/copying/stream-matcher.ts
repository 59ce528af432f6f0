/** Compares a text with the streams that it may repeat or replace. */

import { basename, dirname } from "node:path";
import { crc32 } from "node:zlib";
import { isRotatedPath, unrotatedPath } from "../../base/rotated-names.js";
import { intersect } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { CHECKED_BYTES } from "../../sources/files/fingerprint.js";
import { Comparison } from "../sameness/comparison.js";
import { type Compared, type Nominee, type Subject, withKnownEnd } from "../sameness/evidence.js";
import { forgottenRanges } from "../sameness/forgotten-text.js";
import { startKeys, startsLike } from "../sameness/nominate.js";
import type { ComparedText, OldText } from "../sameness/rewritten-range.js";
import { requirementOf } from "../sameness/verdict.js";
import { FRAME_BYTES, type Repeat, type Stream, type TimeBounds } from "../segments/segment-format.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import { type NewVersion, timesOf } from "./new-version.js";
import type { TrackedFile } from "./tracked-file.js";

/** A file that appears within this time of another's end may be its rotated copy, or its new version. */
export const ROTATION_MS = 10_000;
/** How much of a text's start nominates streams. */
export const HEAD_BYTES = 128 * 1024;
/** The nearest and newest are compared, each with a frame in memory. */
const MAX_NOMINEES = 32;
const MANY_STREAMS = 256;
/** Of the logs that have ended under one name, this many of the newest may be replaced. */
const MAX_ENDED = 3;
/** A file whose name has changed this long after its last write was prepared elsewhere. */
const PREPARED_MS = 1_000;

/** Whether queries read any of its text. */
export function isVisible({ withdrawn, rewritten, fingerprint, end }: Stream): boolean {
  if (withdrawn !== undefined) return false;
  if (rewritten === undefined) return true;
  return rewritten.start > 0 || rewritten.end < (fingerprint?.offset ?? end ?? 0);
}

/** Returns the name of the log from which rotation makes this path, if it does. logrotate's `renamecopy` uses `.tmp`. */
function originalNameOf(path: string): string | undefined {
  return path.endsWith(".tmp")
    ? basename(path, ".tmp")
    : isRotatedPath(path)
      ? basename(unrotatedPath(path))
      : undefined;
}

/** As in `app.log.4711`, which looks like a rotated name. Rotation does not count that far, a date is longer, and a time follows a date. */
export const hasProcessId = (path: string): boolean => /[._-][1-9]\d{3,6}$/.test(path) && !/\d{8}[_-]\d{6}$/.test(path);

/** Whether rotation gives the name `rotated` to a log at `path`, in its directory or below. */
export const isRotationOf = (path: string, rotated: string): boolean =>
  originalNameOf(rotated) === basename(path) && (dirname(path) === "." || rotated.startsWith(`${dirname(path)}/`));

export interface Candidate extends Nominee {
  /** The files that have or had its text. */
  readonly files: readonly TrackedFile[];
}

/** A stream that a file may be a new version of. */
export interface Predecessor {
  readonly copy: StreamCopy;
  /** Only the name links them, so they must share lines with timestamps. */
  readonly needsLines: boolean;
  /** What the file was found to replace when it was admitted. The stream of an archive lacks the forgotten lines that may show it. */
  readonly range?: Stream["rewritten"];
}

export type Unread = Pick<Compared, "stream" | "unreadableAt">;

export class StreamMatcher {
  /** The IDs of the streams in that state. */
  readonly orphaned = new Set<string>();
  readonly truncated = new WeakSet<TrackedFile>();
  readonly #table: StreamTable;
  readonly #files: ReadonlySet<TrackedFile>;

  constructor(table: StreamTable, files: ReadonlySet<TrackedFile>) {
    this.#table = table;
    this.#files = files;
  }

  /** `file` is the subject's file, if it still has one. */
  nominate(subject: Subject, head: Buffer, file: TrackedFile | undefined): readonly Candidate[] {
    const alike = this.#table.filter(startsLike(head, subject.log), startKeys(head, subject.log));
    // Thousands of files can share a header. Among so many, a copy has a similar name.
    const name = basename(subject.log);
    const isNear = ({ isGone, log, path }: Stream): boolean =>
      isGone ||
      path === subject.path ||
      [log, path].some((own) => name.startsWith(own.slice(own.lastIndexOf("/") + 1)) && !own.endsWith(name));
    const streams = alike.length > MANY_STREAMS ? alike.filter(isNear) : alike;
    if (streams.length === 0) return [];
    const holders = new Map<string | undefined, TrackedFile[]>(streams.map(({ id }) => [id, []]));
    for (const one of this.#files) holders.get(one.copy?.stream.id)?.push(one);
    const headCrc32 = crc32(head.subarray(0, CHECKED_BYTES));
    const nearnessOf = ({ stream }: Nominee): number =>
      Number(subject.path.startsWith(`${dirname(stream.log)}/`)) +
      Number(stream.fingerprint?.headCrc32 === headCrc32) / 2 +
      Number(stream.fingerprint?.offset === head.length) / 4;
    const bounds = new Map<string | undefined, TimeBounds | undefined>();
    const sharesTimes = ({ stream, files }: Candidate): boolean => {
      const [copy, key] = [this.#table.open(stream), stream.format?.format];
      const frames = copy.sealedFrames();
      const own = frames.find(({ times }) => times !== undefined)?.times;
      if (!bounds.has(key)) bounds.set(key, copy.boundsOf(head.subarray(0, head.lastIndexOf("\n") + 1), 0));
      const times = bounds.get(key);
      // Frames have no bounds if they predate the detection of timestamps.
      if (own === undefined)
        return times !== undefined || frames[0]?.offset !== 0 || files.some(({ reader }) => reader?.hasUnread);
      return times === undefined
        ? head.length >= HEAD_BYTES
        : times[0] <= own[1] && (times[1] >= own[0] || frames[0]?.offset !== 0);
    };
    // A rotated name refers to the log of its own directory, if that has one with the same start.
    const isAbove = (path: string): boolean => subject.path.startsWith(`${dirname(path)}/`);
    const localNames = new Set(streams.flatMap(({ log }) => (isAbove(log) ? basename(log) : [])));
    const isForeign = ({ log, path }: Stream): boolean =>
      localNames.has(basename(log)) && !isAbove(log) && !isAbove(path);
    return streams
      .map((stream): Candidate => {
        const files = holders.get(stream.id) ?? [];
        const found = this.#stateOf(stream, files, file);
        const state = (found === "went" || found === "truncated") && isForeign(stream) ? "gone" : found;
        return {
          stream,
          files,
          fileMtimeMs: files.at(-1)?.stat.mtimeMs,
          fileBytes: files.at(-1)?.reader?.offset,
          state,
        };
      })
      .filter((one) => {
        const requirement = requirementOf(subject, one);
        return requirement === "nothing" || (requirement === "times" && sharesTimes(one));
      })
      .sort((left, right) => nearnessOf(right) - nearnessOf(left) || right.stream.mtimeMs - left.stream.mtimeMs)
      .slice(0, MAX_NOMINEES);
  }

  /** Yields after each piece of the text. `next` returns less than a frame at its end. `size` is undefined unless that was reached. */
  async *compare(
    subject: Subject,
    nominees: readonly Nominee[],
    next: () => Promise<Buffer>,
  ): AsyncGenerator<void, { readonly compared: readonly Compared[]; readonly size: number | undefined }> {
    const all = nominees.map((nominee) => ({
      nominee,
      comparison: new Comparison(this.#table.open(nominee.stream), subject.log),
    }));
    let [size, isLast] = [0, false];
    while (!isLast && all.some(({ comparison }) => !comparison.isDecided)) {
      if (size > 0) yield;
      const bytes = await next();
      [size, isLast] = [size + bytes.length, bytes.length < FRAME_BYTES];
      for (const { comparison } of all) await comparison.take(bytes, isLast);
    }
    const compared = all.map(({ nominee, comparison }) => ({ ...nominee, ...comparison.proof }));
    if (!isLast) return { compared, size: undefined };
    return { compared: compared.map((one) => withKnownEnd(subject, one, size)), size };
  }

  addRepeats(copy: StreamCopy, found: readonly Repeat[]): void {
    const isKnown = (one: Repeat): boolean =>
      copy.stream.repeats?.some((old) => old.stream === one.stream && old.bytes >= one.bytes) === true;
    const repeats = found.filter((one) => !isKnown(one));
    if (repeats.length === 0) return;
    const others = (copy.stream.repeats ?? []).filter((old) => !repeats.some(({ stream }) => stream === old.stream));
    copy.update({ repeats: [...others, ...repeats] });
    for (const { stream, bytes, isDoubtful } of repeats) {
      const other = this.#table.find(stream);
      // Its file is accounted for, and may get another text.
      if (other !== undefined && !isDoubtful && bytes >= other.keptBytes && this.orphaned.delete(stream))
        other.update({ isGone: true });
    }
  }

  /** Returns the streams whose place the file has taken. An editor first renames the old file to a backup. */
  predecessorsOf(file: TrackedFile): readonly Predecessor[] {
    const log = file.replaced?.place ?? file.log;
    const copies = new Set<StreamCopy>();
    for (const other of this.#files) {
      if (other.path !== log && other.log !== log) continue;
      const { copy, path } = other;
      if (copy === undefined || copy.stream.format?.encoding !== undefined) continue;
      const isBackup = path.startsWith(log) && /^(?:~|\.bak|\.orig)$/.test(path.slice(log.length));
      const isReplaced = path === log && (other === file || !other.isListed) && copy.stream.path === path;
      // Rotation reuses its names for other text.
      const mayBeEdit = !isRotatedPath(path) || file.replaced?.copy === copy;
      if (isBackup || (isReplaced && (mayBeEdit || copy.sealedFrames().some(({ times }) => times)))) copies.add(copy);
    }
    return [...copies].map((copy) => ({ copy, needsLines: false }));
  }

  /** Returns the latest streams whose files ended under a name, or under the name that it has after rotation. */
  endedAt(name: string): readonly StreamCopy[] {
    const original = hasProcessId(name) ? undefined : originalNameOf(name);
    // Its new version may have been truncated before it was copied.
    const hasJustForgotten = ({ id, forgotten, withdrawn }: Stream): boolean =>
      forgotten !== undefined && withdrawn === undefined && [...this.#files].some(({ copy }) => copy?.stream.id === id);
    const hasEnded = (stream: Stream): boolean =>
      stream.isGone &&
      (original === undefined
        ? stream.path === name
        : stream.path.endsWith(original) && isRotationOf(stream.path, name)) &&
      stream.format?.encoding === undefined &&
      (isVisible(stream) || (original !== undefined && hasJustForgotten(stream)));
    return this.#table
      .filter(hasEnded)
      .toSorted((one, other) => one.mtimeMs - other.mtimeMs)
      .slice(-MAX_ENDED)
      .map((stream) => this.#table.open(stream));
  }

  /**
   * Like {@link predecessorsOf}, but adds the logs that were removed long before the file appeared, or that an edit has replaced
   * just before it was rotated. `head` is the start of the file's text, which must reach back into their times.
   */
  mayReplace(file: TrackedFile, head: Buffer): readonly Predecessor[] {
    const [lines, recent] = [head.subarray(0, head.lastIndexOf("\n") + 1), this.predecessorsOf(file)];
    const ended = this.endedAt(file.replaced?.place ?? file.log).flatMap((copy) => {
      if (recent.some((one) => one.copy === copy)) return [];
      const [known, needsLines] = [timesOf(copy), this.#needsLines(file, copy)];
      const mayFit =
        known === undefined ? !needsLines : (copy.boundsOf(lines, 0)?.[0] ?? Number.NEGATIVE_INFINITY) < known[1];
      return mayFit ? { copy, needsLines } : [];
    });
    return [...ended, ...recent];
  }

  #needsLines(file: TrackedFile, copy: StreamCopy): boolean {
    if (file.replaced?.copy === copy || copy.stream.forgotten !== undefined) return false;
    const wasPrepared = !isRotatedPath(file.log) && file.stat.ctimeMs - file.stat.mtimeMs > PREPARED_MS;
    return !wasPrepared && ![...this.#files].some((other) => other.copy === copy);
  }

  /** Whether a file has the start of a stream, as a copy does while it is written. */
  isHalfCopied(id: string): boolean {
    return [...this.#files].some(
      ({ isListed, reader }) => isListed && reader?.copy.stream.id === id && reader.isShorter,
    );
  }

  /** Returns the ranges that were forgotten in the streams that this one repeats. It has them if it was kept before that was known. */
  forgottenInOriginalsOf({ stream: { repeats = [] } }: StreamCopy): readonly ByteRange[] {
    return repeats.flatMap(({ stream, bytes, isDoubtful }) => {
      const original = isDoubtful ? undefined : this.#table.find(stream);
      const ranges = original === undefined ? [] : forgottenRanges(original.stream, original.sealedFrames());
      return intersect(ranges, [{ start: 0, end: bytes }]);
    });
  }

  /** Returns the text of a stream that a new file may replace. */
  textOf(old: StreamCopy, onUnreadable?: (frameOffset: number) => void): OldText {
    const file = [...this.#files].find(
      (file) => file.reader?.copy === old && !file.reader.isDecoded && !file.reader.isShorter && file.isIntact,
    );
    // Forgotten and expired lines leave gaps in the frames, but not in the file.
    const read: ComparedText["read"] = (offset, length) =>
      file?.text?.read(offset, Math.max(0, Math.min(length, old.keptBytes - offset))) ??
      old.read(offset, length, onUnreadable);
    return { size: old.keptBytes, read, isWhole: file !== undefined, forgotten: old.stream.forgotten };
  }

  /**
   * Hides the lines of the `predecessors` of which a text is a new version, and yields after each read. Returns those streams,
   * and the frames that could not be read.
   */
  async *markEdits(
    predecessors: readonly Predecessor[],
    version: NewVersion,
    repeats: readonly Repeat[],
    isFirstLook: boolean,
  ): AsyncGenerator<void, { readonly edited: readonly Stream[]; readonly unread: readonly Unread[] }> {
    const edited: Stream[] = [];
    const unread = new Map<string, Unread>();
    for (const {
      copy: { stream },
      needsLines,
      range,
    } of predecessors) {
      const copy = this.#table.find(stream.id);
      if (copy === undefined) continue;
      const oldText = this.textOf(copy, (unreadableAt) => unread.set(stream.id, { stream, unreadableAt }));
      const rewritten = (yield* version.rangeOf(copy, oldText, needsLines)) ?? range;
      // A commit may have closed the stream meanwhile.
      const old = this.#table.find(stream.id);
      // A file that only grows into a similar text is being written by a job.
      if (old === undefined || rewritten === undefined || (rewritten.cause === "doubt" && !isFirstLook)) continue;
      const equalBytes = repeats.find((repeat) => repeat.stream === stream.id && !repeat.isDoubtful)?.bytes ?? 0;
      // After a crash, only a part of the new version may be left.
      const known = old.stream.rewritten;
      const isWider =
        known === undefined ||
        rewritten.end > known.end ||
        (rewritten.end === known.end && rewritten.start < known.start);
      if (!isWider || rewritten.end <= equalBytes) continue;
      old.update({ rewritten });
      edited.push(old.stream);
    }
    return { edited, unread: [...unread.values()] };
  }

  #stateOf(
    { id, origin, mtimeMs }: Stream,
    files: readonly TrackedFile[],
    subject: TrackedFile | undefined,
  ): Nominee["state"] {
    const seenAtMs = subject?.seenAtMs ?? Number.NEGATIVE_INFINITY;
    const live = files.find((file) => file.isListed && file !== subject);
    // After a restart, all files are seen at once, but an earlier comparison still shows their order.
    const wasCompared = subject?.copy?.stream.repeats?.some((repeat) => repeat.stream === id);
    if (live !== undefined) return live.seenAtMs < seenAtMs || wasCompared ? "older" : "live";
    if (subject !== undefined && files.includes(subject)) return "own";
    const last = files.findLast(({ missingSinceMs = 0 }) => missingSinceMs >= seenAtMs - ROTATION_MS);
    if (last !== undefined) return this.truncated.has(last) ? "truncated" : "went";
    if (!this.orphaned.has(id)) return "gone";
    // Its unchanged file may have been kept again under another ID, and the subject is then only a copy of that file.
    const isKeptAgain = (file: TrackedFile): boolean =>
      file !== subject && file.isListed && file.stat.mtimeMs === mtimeMs && file.origin === origin;
    return [...this.#files].some(isKeptAgain) ? "older" : "orphaned";
  }
}
