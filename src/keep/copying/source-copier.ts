/**
 * Follows the files of a source, and copies their text into frames. It assigns each file to a stream, which is how a query
 * knows whether to read the file or the segments. Calls must not overlap.
 */

import { setImmediate } from "node:timers/promises";
import { crc32 } from "node:zlib";
import { messageOf } from "../../base/message-of.js";
import { isCompressedPath, isRotatedPath, uncompressedPath, unrotatedPath } from "../../base/rotated-names.js";
import type { Gap } from "../../job/gaps.js";
import type { FileText } from "../../sources/follow/file-text.js";
import { CHECKED_BYTES, FollowedFile } from "../../sources/follow/followed-file.js";
import { Follower } from "../../sources/follow/follower.js";
import type { LogPlace } from "../../sources/follow/log-place.js";
import { isBeingWritten } from "../../sources/model/quiet-time.js";
import type { KeeperState, Stream } from "../segments/segment-format.js";
import type { SegmentSet } from "../segments/segment-set.js";
import type { EncodedFrame } from "../segments/write-segment.js";
import { archiveContinues, headOfArchive, type ImportOutcome, importArchive, openArchive } from "./archive-import.js";
import { PendingFrames } from "./pending-frames.js";
import { findRewrites } from "./rewrites.js";
import { newStreamId, StreamCopy } from "./stream-copy.js";

/** Only an open file can be read to its end after it has been removed. */
const MAX_OPEN_FILES = 2048;
/** A line is written a moment after its timestamp. */
const GAP_MARGIN_MS = 1_000;
/** A rotated file that has been idle this long gets no more lines. */
const SETTLED_MS = 2_000;
const IMPORT_RETRY_MS = 30_000;

export interface CopierOptions {
  readonly place: LogPlace;
  readonly segments: SegmentSet;
  readonly state: KeeperState;
  /** The format to detect with, which has the source's time zone. */
  readonly requested: string | undefined;
  /** Whether there is room for the archives that predate keeping. */
  importsOldArchives(): boolean;
  /** Returns the next value of a counter, to date a change in how a stream must be read. */
  nextChange(): number;
  /** Returns the time by which files age, in Unix milliseconds. */
  steadyMs(): number;
  onProblem(message: string): void;
}

/** What a commit stores. */
export interface Batch {
  readonly frames: readonly EncodedFrame[];
  readonly index: Uint8Array | undefined;
  readonly streams: readonly Stream[];
  readonly gaps: readonly Gap[];
  readonly files: KeeperState["files"];
}

interface RunningImport {
  readonly copy: StreamCopy;
  readonly text: FileText;
  readonly steps: AsyncGenerator<void, ImportOutcome>;
}

const gapSince = (kind: Gap["kind"], path: string, fromMs: number): Gap => ({
  kind,
  path,
  fromMs: Math.floor(fromMs - GAP_MARGIN_MS),
  toMs: Date.now(),
});

export class SourceCopier {
  readonly #options: CopierOptions;
  readonly #follower: Follower;
  /** The streams that have a followed file, by ID. */
  readonly #copies = new Map<string, StreamCopy>();
  /** The streams that have lost their file since the last commit. */
  readonly #ended = new Map<string, StreamCopy>();
  /** By stream ID, for about a minute. */
  readonly #changes = new Map<string, { readonly change: number; readonly atMs: number }>();
  readonly #retryAtMs = new WeakMap<StreamCopy, number>();
  readonly #pending = new PendingFrames();
  readonly gaps: Gap[] = [];
  #import: RunningImport | undefined;
  #polledAtMs = 0;

  constructor(options: CopierOptions) {
    const { place, state, segments } = options;
    this.#options = options;
    this.#follower = new Follower(place, {
      positions: state.files.map(({ position }) => position),
      ageMs: state.retention.ageMs,
      maxOpenFiles: MAX_OPEN_FILES,
      temporaryDirectory: undefined,
    });
    const saved = new Map(state.files.map((file) => [file.position.id, file]));
    for (const file of this.#follower.files) {
      const kept = saved.get(file.position.id);
      if (kept === undefined) continue;
      const id = kept.position.stream;
      this.#copies.set(id, new StreamCopy(id, file, kept, this.#pending, segments.streams.get(id)?.stream));
    }
  }

  get copies(): Iterable<StreamCopy> {
    return [...this.#copies.values(), ...this.#ended.values()];
  }

  /** The gaps that will be recorded in a moment, unless a missing file returns. */
  get likelyGaps(): readonly Gap[] {
    const lost = [...this.#copies.values()].filter(
      (copy) => copy.isGone && copy.file.isLost && this.#isUnfinished(copy),
    );
    return lost.map(({ path, readAtMs }) => gapSince("removed", path, readAtMs));
  }

  /** Returns the number of the last change in how a stream must be read, or 0 if that was long ago. */
  changeOf(id: string): number {
    return this.#changes.get(id)?.change ?? 0;
  }

  /** Looks for changes in the files. Returns whether there were any. */
  async poll(): Promise<boolean> {
    const startMs = Date.now();
    await this.#follower.poll();
    const { gaps, positions, removed } = this.#follower.takeChanges();
    for (const { kind, path, message } of gaps) {
      if (kind === "unreadable") this.#options.onProblem(message);
      if (kind !== "truncated") continue;
      const copy = [...this.#copies.values()].find((one) => one.path === path && !one.isGone);
      this.gaps.push(gapSince("truncated", path, copy?.readAtMs ?? this.#polledAtMs));
    }
    const { files } = this.#follower;
    const followed = new Set(files.map(({ position }) => position.stream));
    for (const copy of this.#copies.values()) if (!followed.has(copy.id)) this.#end(copy);
    for (const file of files) {
      const copy = this.#copies.get(file.position.stream ?? "") ?? (await this.#adopt(file));
      if (copy !== undefined) this.#update(copy, file);
    }
    for (const copy of await findRewrites([...this.copies], this.#options.segments)) this.#noteChange(copy);
    for (const [id, { atMs }] of this.#changes) if (startMs - atMs > 60_000) this.#changes.delete(id);
    this.#polledAtMs = startMs;
    return (
      positions.length + removed.length > 0 || files.some((file) => file.unreadBytes > 0 || file.missing !== undefined)
    );
  }

  /**
   * Reads the files in turns, until `hasRoom` returns false. Returns the time before which everything has been read, if all
   * that the last poll found has been.
   */
  async copy(hasRoom: () => boolean, only?: (copy: StreamCopy) => boolean): Promise<number | undefined> {
    const { requested } = this.#options;
    // Opens the files that the follower had closed.
    const unread = [...this.#follower.unread()].flatMap(
      ({ position }) => this.#copies.get(position.stream ?? "") ?? [],
    );
    const queue = new Set(unread.filter((copy) => only?.(copy) !== false));
    for (const copy of queue) {
      if (!hasRoom()) break;
      queue.delete(copy);
      if (!(await copy.read(requested)) || copy.file.unreadBytes === 0) continue;
      queue.add(copy);
      await setImmediate();
    }
    if (only !== undefined) return undefined;
    while (queue.size === 0 && hasRoom() && (await this.#importSome()));
    // The watermark must not pass a gap that is not recorded yet.
    let isCaughtUp = this.likelyGaps.length === 0;
    for (const copy of this.#copies.values()) {
      const { file } = copy;
      if (queue.has(copy) || this.#isAwaited(copy) || (file.unreadBytes > 0 && file.text === undefined))
        isCaughtUp = false;
      else if (file.missing === undefined && copy.archive === undefined) {
        if (file.unreadBytes === 0) copy.readAtMs = this.#polledAtMs;
        const isIdle = this.#polledAtMs - (file.state?.mtimeMs ?? this.#polledAtMs) > SETTLED_MS;
        copy.isSettled = file.unreadBytes === 0 && isIdle && isRotatedPath(copy.path);
      }
    }
    return isCaughtUp ? this.#polledAtMs : undefined;
  }

  /** Passes what has been read to `commit`, and forgets it if that succeeds. */
  async commit(commit: (batch: Batch) => Promise<void>): Promise<void> {
    const changed = [...this.copies].filter(({ isChanged }) => isChanged);
    for (const copy of changed) copy.compress();
    await commit({
      frames: this.#pending.frames,
      index: this.#pending.takeIndex(),
      streams: changed.filter(({ keptBytes }) => keptBytes > 0).map(({ stream }) => stream),
      gaps: [...this.gaps],
      files: [...this.#copies.values()].map(({ saved }) => saved),
    });
    for (const copy of changed) Object.assign(copy, { frames: [], isChanged: false });
    this.#pending.clear();
    this.#ended.clear();
    this.gaps.length = 0;
  }

  /** Closes all files, which frees the disk space of removed ones. The next poll opens them again. */
  close(): void {
    this.#follower.close();
    this.#stopImport();
  }

  #noteChange(copy: StreamCopy): void {
    copy.isChanged = true;
    this.#changes.set(copy.id, { change: this.#options.nextChange(), atMs: Date.now() });
  }

  #update(copy: StreamCopy, file: FollowedFile): void {
    if (file !== copy.file && file.position.isIgnored && !copy.file.position.isIgnored) {
      const isComplete = copy.file.isFinal && copy.file.unreadBytes === 0;
      copy.archive = isComplete ? "imported" : "pending";
      if (!isComplete) copy.mtimeMs = Math.max(copy.mtimeMs, file.state?.mtimeMs ?? 0);
    }
    copy.file = file;
    const { path } = file.position;
    const isGone = file.relation === undefined;
    if (isGone !== copy.isGone || (path !== copy.path && copy.archive === "imported")) this.#noteChange(copy);
    copy.isChanged ||= path !== copy.path;
    Object.assign(copy, { path, isGone }, !isGone && { rewritten: undefined });
  }

  /** Whether lines may be lost if the stream's file does not return. */
  #isUnfinished(copy: StreamCopy): boolean {
    const { file, archive, isSettled } = copy;
    if (isSettled && (archive !== undefined || file.unreadBytes === 0)) return false;
    if (file.position.isIgnored) return this.#isAwaited(copy, true);
    // A truncation already has its gap.
    return !file.wasTruncated && !(file.isFinal && file.unreadBytes === 0);
  }

  #end(copy: StreamCopy): void {
    if (this.#isUnfinished(copy)) this.gaps.push(gapSince("removed", copy.path, copy.readAtMs));
    if (this.#import?.copy === copy) this.#stopImport();
    this.#copies.delete(copy.id);
    this.#ended.set(copy.id, copy);
    if (!copy.isGone || copy.covers !== undefined) this.#noteChange(copy);
    if (copy.covers !== undefined) this.#changes.set(copy.covers, { change: this.changeOf(copy.id), atMs: Date.now() });
    Object.assign(copy, { isGone: true, covers: undefined });
  }

  /** Whether the stream is an archive with lines that were written since keeping began, and that have not been copied. */
  #isAwaited(copy: StreamCopy, includesFailed = false): boolean {
    const isNew = copy.mtimeMs >= this.#options.state.sinceMs;
    return copy.archive === "pending" && isNew && (includesFailed || !this.#retryAtMs.has(copy));
  }

  /** Starts a stream for a new file, unless the file brings back the text of one that is gone. */
  async #adopt(file: FollowedFile, mayReturn = true): Promise<StreamCopy | undefined> {
    const { path, isIgnored } = file.position;
    const { segments, state } = this.#options;
    const mtimeMs = file.state?.mtimeMs ?? 0;
    const head = isIgnored ? await headOfArchive(this.#options.place, file) : undefined;
    // The next poll finds it under its new name.
    if (head === "moved") return undefined;
    const candidate = mayReturn ? this.#returningStream(file, head) : undefined;
    // The path of a stream decides who may read it, so the start of an archive is not enough to move it.
    const isElsewhere = isIgnored && candidate !== undefined && unrotatedPath(candidate.path) !== unrotatedPath(path);
    const stream =
      isElsewhere && !(await archiveContinues(this.#options.place, file, candidate.fingerprint))
        ? undefined
        : candidate;
    const ended = this.#ended.get(stream?.id ?? "");
    const lastFrame = segments.streams.get(stream?.id ?? "")?.frames.at(-1);
    const isTooOld = this.#options.steadyMs() - mtimeMs > state.retention.ageMs;
    const saved = {
      keptBytes: lastFrame === undefined ? 0 : lastFrame.offset + lastFrame.bytes,
      readAtMs: Math.min(this.#polledAtMs || state.sinceMs, mtimeMs),
      isSettled: false,
      archive: head === undefined ? undefined : isTooOld ? ("skipped" as const) : ("pending" as const),
      covers:
        isIgnored && head === undefined && isCompressedPath(path) ? this.#streamAt(uncompressedPath(path)) : undefined,
    };
    const copy = ended ?? new StreamCopy(stream?.id ?? newStreamId(), file, saved, this.#pending, stream);
    Object.assign(copy, { file, archive: saved.archive });
    const resumed = isIgnored ? {} : stream?.fingerprint;
    file.position = { ...file.position, ...resumed, stream: copy.id };
    if (stream === undefined && isTooOld) file.skip();
    this.#ended.delete(copy.id);
    this.#copies.set(copy.id, copy);
    return copy;
  }

  /** Returns the stream of the file that an encrypted one was made from. */
  #streamAt(path: string): string | undefined {
    return [...this.copies].find((copy) => copy.keptBytes > 0 && uncompressedPath(copy.path) === path)?.id;
  }

  /** Unrelated logs can have the same few lines, so a short text must also have the same name and mtime. */
  #returningStream(file: FollowedFile, archiveHead: Uint8Array | undefined): Stream | undefined {
    const { text, position, state } = file;
    const head = archiveHead ?? text?.read(0, CHECKED_BYTES);
    if (head === undefined) return undefined;
    const fullHead = crc32(head);
    const origin = isRotatedPath(position.path) ? unrotatedPath(position.path) : undefined;
    const isMatch = ({ id, fingerprint, log, mtimeMs }: Stream): boolean => {
      if (fingerprint === undefined || this.#copies.has(id)) return false;
      const { headBytes, headCrc32 } = fingerprint;
      if (headBytes < head.length) {
        // Only the first lines were kept before the log was rotated.
        if (origin !== log || crc32(head.subarray(0, headBytes)) !== headCrc32) return false;
      } else {
        const isSameLog = uncompressedPath(log) === uncompressedPath(position.log) || origin !== undefined;
        const isSameTime = Math.floor(mtimeMs / 1000) === Math.floor((state?.mtimeMs ?? 0) / 1000);
        if (headCrc32 !== fullHead || (head.length < CHECKED_BYTES && !(isSameLog && isSameTime))) return false;
      }
      return text === undefined || new FollowedFile({ ...position, ...fingerprint }).fitOf(text) === "continues";
    };
    for (const { stream } of this.#ended.values()) if (isMatch(stream)) return stream;
    for (const { stream } of this.#options.segments.streams.values()) {
      if (isMatch(stream) && !this.#ended.has(stream.id)) return stream;
    }
    return undefined;
  }

  /** Copies a piece of the newest archive that is pending. Returns false if there is nothing to do now. */
  async #importSome(): Promise<boolean> {
    const isDue = (copy: StreamCopy): boolean =>
      copy.archive === "pending" &&
      !copy.isGone &&
      (this.#retryAtMs.get(copy) ?? 0) <= performance.now() &&
      (this.#isAwaited(copy, true) || this.#options.importsOldArchives());
    if (this.#import !== undefined && !isDue(this.#import.copy)) this.#stopImport();
    const copy =
      this.#import?.copy ??
      [...this.#copies.values()].filter(isDue).sort((left, right) => right.mtimeMs - left.mtimeMs)[0];
    if (copy === undefined) return false;
    try {
      if (this.#import === undefined) {
        const archive = openArchive(this.#options.place, copy.file);
        if (archive === "moved") return false;
        if (archive === undefined) copy.archive = "skipped";
        else
          this.#import = {
            copy,
            text: archive.text,
            steps: importArchive(copy, archive.parts, this.#options.requested),
          };
      }
      const step = await this.#import?.steps.next();
      if (step?.done === true) await this.#finishImport(copy, step.value);
    } catch (error) {
      this.#stopImport();
      const isUnfinished = isBeingWritten(copy.file.state?.mtimeMs ?? 0, Date.now());
      this.#retryAtMs.set(copy, performance.now() + (isUnfinished ? SETTLED_MS : IMPORT_RETRY_MS));
      if (!isUnfinished) this.#options.onProblem(`"${copy.path}" cannot be decompressed: ${messageOf(error)}`);
    }
    await setImmediate();
    return true;
  }

  async #finishImport(copy: StreamCopy, outcome: ImportOutcome): Promise<void> {
    this.#stopImport();
    if (outcome === "different") {
      this.#end(copy);
      await this.#adopt(copy.file, false);
    } else {
      copy.archive = outcome;
      this.#noteChange(copy);
    }
  }

  #stopImport(): void {
    const running = this.#import;
    this.#import = undefined;
    const close = (): void => running?.text.close();
    running?.steps.return("skipped").then(close, close);
  }
}
