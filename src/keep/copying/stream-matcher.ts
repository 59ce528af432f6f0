/** Compares a text with the streams that it may repeat or replace. */

import { basename, dirname } from "node:path";
import { crc32 } from "node:zlib";
import { isRotatedPath } from "../../base/rotated-names.js";
import type { ByteRange } from "../../job/tree.js";
import { CHECKED_BYTES } from "../../sources/follow/fingerprint.js";
import { Comparison } from "../sameness/comparison.js";
import { type Compared, type Nominee, type Subject, withKnownEnd } from "../sameness/evidence.js";
import { forgottenRanges } from "../sameness/forgotten-text.js";
import { startKeys, startsLike } from "../sameness/nominate.js";
import { type ComparedText, type OldText, rewrittenRange } from "../sameness/rewritten-range.js";
import { requirementOf } from "../sameness/verdict.js";
import { FRAME_BYTES, type Repeat, type Stream, type TimeBounds } from "../segments/segment-format.js";
import { intersect } from "../segments/stream-ranges.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import type { TrackedFile } from "./tracked-file.js";

/** A file that appears within this time of another's end may be its rotated copy, or its new version. */
export const ROTATION_MS = 10_000;
/** How much of a text's start nominates streams. */
export const HEAD_BYTES = 128 * 1024;
/** The nearest and newest are compared, each with a frame in memory. */
const MAX_NOMINEES = 32;
const MANY_STREAMS = 256;

export interface Candidate extends Nominee {
  /** The files that have or had its text. */
  readonly files: readonly TrackedFile[];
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
      const { cause, end } = other?.stream.rewritten ?? { cause: "repeat", end: 0 };
      if (other?.stream.isGone && !isDoubtful && cause === "repeat" && end < bytes)
        other.update({ rewritten: { start: 0, end: bytes, cause } });
    }
  }

  /** Returns the streams whose place the file has taken. An editor first renames the old file to a backup. */
  predecessorsOf(file: TrackedFile): readonly StreamCopy[] {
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
    return [...copies];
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

  /** Hides the lines of the `predecessors` of which `text` is a new version. Returns the frames that could not be read. */
  async markEdits(
    predecessors: readonly StreamCopy[],
    text: ComparedText,
    repeats: readonly Repeat[],
    isFirstLook: boolean,
  ): Promise<readonly Unread[]> {
    const unread = new Map<string, Unread>();
    for (const { stream } of predecessors) {
      const old = this.#table.find(stream.id);
      if (old === undefined) continue;
      const oldText = this.textOf(old, (unreadableAt) => unread.set(stream.id, { stream, unreadableAt }));
      const rewritten = await rewrittenRange(oldText, text, old.recordFormat);
      // A file that only grows into a similar text is being written by a job.
      if (rewritten?.cause === "doubt" && !isFirstLook) continue;
      const equalBytes = repeats.find((repeat) => repeat.stream === stream.id && !repeat.isDoubtful)?.bytes ?? 0;
      // After a crash, only a part of the new version may be left.
      const { cause, end = 0 } = old.stream.rewritten ?? {};
      if (rewritten !== undefined && rewritten.end > Math.max(equalBytes, cause === "repeat" ? 0 : end))
        old.update({ rewritten });
    }
    return [...unread.values()];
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
