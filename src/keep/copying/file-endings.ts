/** Closes the files that have ended, and records a gap for each one whose text may not have been kept. */

import { dirname } from "node:path";
import { messageOf } from "../../base/message-of.js";
import { uncompressedPath, unrotatedPath } from "../../base/rotated-names.js";
import { DAY_MS } from "../../base/time-units.js";
import type { Gap } from "../../job/gaps.js";
import { GRACE_MS, LINGER_MS } from "../../sources/follow/open-files.js";
import { isNamedAfter } from "../sameness/evidence.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { DecodingReader } from "./decoding-reader.js";
import type { FileReader } from "./file-reader.js";
import type { FileTracker } from "./file-tracker.js";
import { ROTATION_MS } from "./stream-matcher.js";
import type { TrackedFile } from "./tracked-file.js";

/** A line is written a moment after its timestamp. */
const GAP_MARGIN_MS = 1_000;
/** A rotated file that has been idle this long gets no more lines. */
const SETTLED_MS = 2_000;
/** The longest that an idle, removed file occupies the disk for a writer that is only suspected. */
const SUSPECTED_WRITER_MS = DAY_MS;

export const decodingErrorOf = ({ reader }: TrackedFile): unknown =>
  reader instanceof DecodingReader && !reader.isShorter ? reader.error : undefined;

/**
 * Tests whether a file became `next` between its listing and the attempt to open it. When logrotate compresses a copy, the
 * archive gets the mtime of the original, so only its birth time shows that it is newer.
 */
const isRotationOf = (unopened: TrackedFile, next: TrackedFile): boolean =>
  next.log.startsWith(dirname(unopened.path).replace(/^\.$/, "")) &&
  isNamedAfter(unopened, next.log) &&
  Math.max(next.stat.mtimeMs, uncompressedPath(next.log) === unopened.path ? next.stat.birthtimeMs : 0) >=
    Math.floor(unopened.stat.mtimeMs);

export class FileEndings {
  readonly #context: CopierContext;
  readonly #tracker: FileTracker;
  readonly #isSkipped: (file: TrackedFile) => boolean;
  readonly #unopened = new Set<TrackedFile>();
  /** The size that each file had at some poll. */
  readonly #marks = new WeakMap<TrackedFile, { readonly size: number; readonly wallMs: number }>();
  /** The size at which each missing file's reader was last finished. */
  readonly #finished = new WeakMap<TrackedFile, number>();

  constructor(context: CopierContext, tracker: FileTracker, isSkipped: (file: TrackedFile) => boolean) {
    this.#context = context;
    this.#tracker = tracker;
    this.#isSkipped = isSkipped;
  }

  get likelyGaps(): readonly Gap[] {
    return [...this.#tracker.files].flatMap(({ loss }) => loss ?? []);
  }

  /** Whether no more text is expected, so that an unterminated last line is final. */
  hasEnded(file: TrackedFile): boolean {
    return (
      this.#idleMsOf(file) >= LINGER_MS && (file.role.kind === "omitted" || this.#tracker.writerOf(file) !== "open")
    );
  }

  /** How long a file has been both missing and unchanged. */
  #idleMsOf({ changedAtMs, missingSinceMs = Number.POSITIVE_INFINITY }: TrackedFile): number {
    return this.#context.clock.nowMs() - Math.max(changedAtMs, missingSinceMs);
  }

  /**
   * Whether a program that this process cannot see has probably not reopened its log: the new log is still empty, or there
   * is none and the program has written since the removal.
   */
  #hasSuspectedWriter(file: TrackedFile): boolean {
    if (file.role.kind === "omitted" || this.#idleMsOf(file) > SUSPECTED_WRITER_MS) return false;
    if (this.#tracker.writerOf(file) !== "unknown") return false;
    const log = unrotatedPath(file.log);
    const successor = [...this.#tracker.files].find(({ isListed, path }) => isListed && path === log);
    if (successor === undefined) return file.changedAtMs > (file.missingSinceMs ?? Number.POSITIVE_INFINITY);
    return successor.stat.size === 0;
  }

  /** Closes a file that can no longer be read. `path` is where it was truncated. */
  lose(file: TrackedFile, how: "truncated" | "removed", path = file.path): void {
    file.isSettled ||= this.#context.isOff((file.copy?.stream ?? file).log);
    const hadText = file.role.kind !== "omitted" && file.stat.size !== 0;
    // Lines that are written between the copy and the truncation are nowhere, whichever file turns up.
    if (how === "truncated" && !file.isSettled) {
      for (const name of new Set([file.path, path]))
        this.#context.table.gaps.push({ ...this.#gapOf(file, how), path: name });
    } else if (hadText && !file.isSettled)
      file.loss = this.#gapOf(file, decodingErrorOf(file) === undefined ? how : "unreadable");
    if (file.loss !== undefined && file.fingerprint.headBytes === 0) this.#unopened.add(file);
    file.isSettled = true;
    file.close();
  }

  /** `former` is what the file was bound to before it changed. With `isWhole`, it has all the text of its stream. */
  onBound(file: TrackedFile, former: FileReader | undefined, isWhole: boolean): void {
    if (former !== undefined && former.copy !== file.copy) {
      if (![...this.#tracker.files].some((other) => other.isListed && other.copy === former.copy))
        former.copy.update({ isGone: true });
      if (former.offset > 0 && !former.isShorter) this.#context.table.gaps.push(this.#gapOf(file, "truncated"));
    }
    for (const other of this.#unopened) {
      if (isRotationOf(other, file)) other.loss = undefined;
      if (other.loss === undefined) this.#unopened.delete(other);
    }
    for (const other of isWhole ? this.#tracker.files : []) {
      if (other.copy !== file.copy || other === file) continue;
      other.loss = undefined;
      file.readAtMs = Math.max(file.readAtMs, other.readAtMs);
    }
  }

  /** Call it after each poll, and with `hasRead` after each round. */
  async review(hasRead: boolean, isPaused = false): Promise<void> {
    const nowMs = this.#context.clock.nowMs();
    const paths = new Map<StreamCopy, string | undefined>();
    let pendingSinceMs = Number.POSITIVE_INFINITY;
    for (const file of this.#tracker.files) {
      const { copy, isListed, path } = file;
      if (file.isPending && file.text !== undefined) pendingSinceMs = Math.min(pendingSinceMs, file.seenAtMs);
      if (copy !== undefined) paths.set(copy, isListed ? path : paths.get(copy));
      if (isListed && file.loss !== undefined) [file.loss, file.isSettled] = [undefined, false];
      if (hasRead && !file.isPostponed && (isListed || file.text !== undefined)) this.#settle(file, nowMs);
      if (!isListed) await this.#end(file, isPaused);
    }
    for (const [copy, path] of paths) {
      if (path !== (copy.stream.isGone ? undefined : copy.stream.path))
        copy.update(path === undefined ? { isGone: true } : { isGone: false, path });
    }
    for (const file of hasRead && this.#tracker.isMounted ? this.#tracker.files : []) {
      const { missingSinceMs = nowMs, loss } = file;
      if (
        file.text !== undefined ||
        pendingSinceMs <= missingSinceMs + ROTATION_MS ||
        nowMs - missingSinceMs < GRACE_MS
      )
        continue;
      if (loss !== undefined) this.#context.table.gaps.push(loss);
      file.loss = undefined;
      if (nowMs - missingSinceMs > ROTATION_MS) this.#tracker.delete(file);
    }
  }

  #settle(file: TrackedFile, nowMs: number): void {
    const { reader } = file;
    const error = decodingErrorOf(file);
    if (error !== undefined) this.#tracker.reportProblem(`"${file.path}" cannot be decoded: ${messageOf(error)}`);
    const isSkipped = this.#isSkipped(file);
    const isRead = error === undefined && (reader === undefined ? file.stat.size === 0 : !reader.hasUnread);
    const wallMs = this.#tracker.polledWallMs ?? file.readAtMs;
    // A busy log always has a last record that may continue.
    const mark = this.#marks.get(file);
    if (isRead) file.readAtMs = wallMs;
    else if (mark === undefined || file.fingerprint.offset >= mark.size) {
      file.readAtMs = Math.max(file.readAtMs, mark?.wallMs ?? 0);
      this.#marks.set(file, { size: file.stat.size, wallMs });
    }
    const isArchive = reader instanceof DecodingReader && reader.coding.compression !== undefined;
    if (!isRead) file.isSettled = isSkipped;
    else file.isSettled ||= isArchive || (nowMs - file.changedAtMs > SETTLED_MS && file.isRotated);
    if (isArchive && (isSkipped || !reader.hasUnread)) file.close();
  }

  async #end(file: TrackedFile, isPaused: boolean): Promise<void> {
    const { reader } = file;
    const isRead = !file.isPending && !reader?.hasUnread;
    if (reader !== undefined && (isRead || file.text === undefined) && this.#finished.get(file) !== reader.offset) {
      await reader.finish();
      this.#finished.set(file, reader.offset);
    }
    const isFinished = (): boolean => isRead && this.hasEnded(file) && !this.#hasSuspectedWriter(file);
    // Removed files must not occupy a disk that is nearly full.
    if (file.text !== undefined && !isPaused && !isFinished()) return;
    file.isSettled ||= file.text !== undefined && isRead && decodingErrorOf(file) === undefined;
    this.lose(file, "removed");
  }

  #gapOf({ path, readAtMs }: TrackedFile, kind: Gap["kind"]): Gap {
    const wallMs = this.#context.clock.wallMs();
    // The clock may have been set back.
    return {
      kind,
      path,
      fromMs: Math.floor(Math.min(readAtMs, wallMs) - GAP_MARGIN_MS),
      toMs: Math.max(readAtMs, wallMs),
    };
  }
}
