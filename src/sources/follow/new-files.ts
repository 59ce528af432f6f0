/** Decides what a newly listed file is: the continuation of a lost file, a copy of a followed one, or a new log. */

import { normalize } from "node:path";
import { messageOf } from "../../base/message-of.js";
import { isCompressedPath, isRotatedPath, rotationRankOf, unrotatedPath } from "../../base/rotated-names.js";
import type { EncodingStep } from "../../job/manifest.js";
import { batchFormIn } from "../decoding/json-form.js";
import { readPrefix } from "../decoding/parts.js";
import { isTar } from "../decoding/tar.js";
import { identityOf } from "../files/file-identity.js";
import { CHECKED_BYTES } from "../files/fingerprint.js";
import { InputError } from "../model/input-error.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { compressionOf } from "../reading/known-bytes.js";
import { kindOf } from "./file-kind.js";
import { type FileText, spoolText } from "./file-text.js";
import { type FileGap, FollowedFile } from "./followed-file.js";
import type { FollowedFiles } from "./followed-files.js";
import { lineBefore, lineEndOf, MAX_LINE_BYTES } from "./line-ends.js";
import type { ListedFile, LogPlace } from "./log-place.js";

/** The parts of a follower that admitting a file uses. */
export interface FollowerParts {
  readonly place: LogPlace;
  readonly files: FollowedFiles;
  /** When following began, in milliseconds since the epoch. Undefined during the poll with which it begins. */
  readonly startedAtMs: () => number | undefined;
  readonly temporaryDirectory: string;
  /** Returns undefined if the file cannot be opened or has been rotated since it was listed. */
  open(file: ListedFile): FileText | undefined;
  onGap(gap: FileGap): void;
  /** Called in every poll for as long as the problem lasts. */
  onProblem(problem: InputError): void;
}

/** Some tools preserve only the whole seconds of an mtime. */
const MTIME_PRECISION_MS = 1_000;
/** Delay before an unchanged archive is decompressed again after a failure. */
const RETRY_MS = 30_000;
/** How much is read of a file that has both old and new lines when its node is first followed. */
const LATE_START_BYTES = 256 * 1024;

export class NewFiles {
  readonly #follower: FollowerParts;
  /** Archives that could not be read, by identity and size. */
  #failures = new Map<string, { readonly atMs: number; readonly problem: InputError }>();

  constructor(follower: FollowerParts) {
    this.#follower = follower;
  }

  /** A file that is not admitted yet, such as an empty one, is passed again by the next poll. */
  async admit(listed: Iterable<ListedFile>, isFirstPoll: boolean): Promise<void> {
    const missing = [...this.#follower.files].filter((file) => file.missing !== undefined);
    const entries = [...listed]
      .filter(({ stat, relation }) => stat.size > 0 && (relation !== "nearby" || missing.length > 0))
      .map((entry) => ({ entry, rank: rotationRankOf(entry.path) }))
      .sort((left, right) => left.rank - right.rank || left.entry.stat.mtimeMs - right.entry.stat.mtimeMs)
      // Exact continuations come first, because the rules for the other files are less certain.
      .flatMap(({ entry }) => (this.#continue(entry, missing) ? [] : [entry]));
    for (const entry of entries) {
      const text = this.#follower.open(entry);
      if (text === undefined) continue;
      const head = text.read(0, CHECKED_BYTES);
      const compression = compressionOf(head);
      let isKept = false;
      if (compression !== undefined) isKept = await this.#admitArchive(entry, text, compression, isFirstPoll);
      else if (head.length > 0) isKept = this.#admitPlain(entry, text, head, isFirstPoll);
      if (!isKept) text.close();
    }
    for (const [key, { atMs }] of this.#failures) if (performance.now() - atMs > RETRY_MS) this.#failures.delete(key);
  }

  /** Attaches the file to the missing file that it continues, if there is one. */
  #continue(entry: ListedFile, missing: readonly FollowedFile[]): boolean {
    // A file that is still open is continued only by its replacement, as rsync makes one.
    const isReplaced = ({ position }: FollowedFile): boolean => position.path === entry.path;
    const candidates = missing.filter((file) => (file.isLost || isReplaced(file)) && mayContinue(file, entry));
    const text = candidates.length === 0 ? undefined : this.#follower.open(entry);
    if (text === undefined) return false;
    const head = text.read(0, CHECKED_BYTES);
    const file = candidates.find(
      (one) => one.hasHead(head) && one.fitOf(text) === "continues" && !isRerun(one, entry, head),
    );
    if (file === undefined) {
      text.close();
      return false;
    }
    file.position = { ...file.position, identity: identityOf(entry.stat), birthtimeMs: entry.stat.birthtimeMs };
    file.copiedBytes = isCopyOf(file, entry) ? text.stat().size : undefined;
    file.wasTruncated = false;
    file.isFinal = false;
    file.missing = undefined;
    file.listAs(entry);
    file.attach(text);
    this.#follower.files.keepOpen(file);
    return true;
  }

  /** Returns whether it has taken over `text`. */
  #admitPlain(entry: ListedFile, text: FileText, head: Buffer, isFirstPoll: boolean): boolean {
    const { path, relation } = entry;
    const alike = isFirstPoll ? [] : [...this.#follower.files].filter((file) => file.hasHead(head));
    const longer = alike.find((file) => file.isLost && mayContinue(file, entry) && file.fitOf(text) === "shorter");
    if (longer !== undefined) {
      this.#replace(longer, entry, text, { offset: text.stat().size, isIgnored: longer.position.isIgnored });
      this.#noteShorter(longer);
      return true;
    }
    // Until `copytruncate` truncates the original, its lines are read there.
    const isCopy = ({ position }: FollowedFile): boolean =>
      isRotatedPath(path) && unrotatedPath(position.path) === unrotatedPath(path) && !isRotatedPath(position.log);
    if (relation === "nearby" || alike.some((file) => !file.isLost && isCopy(file) && file.fitOf(text) !== "different"))
      return false;
    const kind = kindOf(text);
    if (kind !== "text" && kind !== "recovered") {
      if (kind === "transcoded" && relation === "matched")
        this.#gap("unreadable", path, "cannot be followed because it is not UTF-8 text.");
      if (kind === "encrypted" && relation === "matched" && !this.#isOld(entry, isFirstPoll))
        this.#gap("unreadable", path, "cannot be followed because it is encrypted. Use logmr search to read it.");
      if (kind === "parquet" && relation === "matched")
        this.#gap("unreadable", path, "cannot be followed or kept because it is Parquet. Use logmr search to read it.");
      // If lines are appended to a binary file, it is followed from here.
      const offset = kind === "binary" && this.#isOld(entry, isFirstPoll) ? text.stat().size : 0;
      this.#add(entry, text, { offset, isIgnored: true });
    } else if (relation === "rotated" && this.#isOld(entry, false)) {
      this.#add(entry, text, { offset: 0, isIgnored: true }).isPrior = true;
    } else if (isFirstPoll && this.#isOld(entry, true)) {
      const hasNewLines = !this.#isOld(entry, false);
      const offset = hasNewLines ? startOfLastLines(text) : endOfLines(text);
      if (hasNewLines && offset > 0)
        this.#gap("joined", path, "is followed from its last lines. Earlier ones are not shown.");
      this.#add(entry, text, { offset, isIgnored: false }).hasBatches = batchFormIn(head) !== undefined;
    } else this.#add(entry, text, { offset: 0, isIgnored: false });
    return true;
  }

  /** Returns whether it has taken over `text`. */
  async #admitArchive(
    entry: ListedFile,
    text: FileText,
    compression: EncodingStep,
    isFirst: boolean,
  ): Promise<boolean> {
    const { path, stat, relation } = entry;
    const key = `${identityOf(stat)} ${stat.size}`;
    const isOld = this.#isOld(entry, isFirst);
    try {
      const failure = this.#failures.get(key);
      if (failure !== undefined) throw failure.problem;
      const head =
        isFirst && isOld ? undefined : (await readPrefix(text.decompressed(compression), CHECKED_BYTES)).bytes;
      const directory = this.#follower.temporaryDirectory;
      const spool = (offset: number) => spoolText(text.decompressed(compression), offset - MAX_LINE_BYTES, directory);
      const files = head === undefined || head.length === 0 ? [] : [...this.#follower.files];
      for (const file of files.filter((one) => head !== undefined && one.hasHead(head) && mayContinue(one, entry))) {
        const outcome = await this.#compareWithOriginal(file, spool);
        if (outcome === "different") continue;
        if (outcome === "read") this.#replace(file, entry, text, { offset: 0, isIgnored: true });
        else if (file.missing !== undefined) file.listAs(entry);
        return outcome === "read";
      }
      if (relation === "nearby") return false;
      if (isOld || head === undefined || head.length === 0 || isTar(head)) {
        this.#add(entry, text, { offset: 0, isIgnored: true }).isPrior = isOld;
        return true;
      }
      // The copy acts as the removed original. Once it has been read, the archive replaces it.
      const original = this.#add(entry, await spool(0), { offset: 0, isIgnored: false });
      original.missing = { sinceMs: performance.now(), wasWatched: true };
      original.isFinal = true;
    } catch (error) {
      const reason = messageOf(error);
      const problem = InputError.about("unreadable", path, `cannot be decompressed: ${reason}`);
      // An archive that is still being written is expected to be incomplete.
      if (relation === "nearby" || isBeingWritten(stat.mtimeMs, Date.now())) return false;
      const failure = this.#failures.get(key) ?? { atMs: performance.now(), problem };
      this.#failures.set(key, failure);
      this.#follower.onProblem(failure.problem);
    }
    return false;
  }

  /** Compares an archive with a file that starts alike. If the archive has unread lines of it, the file continues there. */
  async #compareWithOriginal(
    file: FollowedFile,
    spool: (offset: number) => Promise<FileText>,
  ): Promise<"read" | "reading" | "different"> {
    if (!file.isLost) return "reading";
    if (file.position.isIgnored || (file.isFinal && file.unreadBytes === 0)) return "read";
    const text = await spool(file.position.offset);
    const fit = file.fitOf(text);
    if (fit === "continues") {
      // Another file may get the inode of the removed original.
      file.position = { ...file.position, identity: "" };
      file.attach(text);
      file.isFinal = true;
      return "reading";
    }
    text.close();
    if (fit === "different") return fit;
    this.#noteShorter(file);
    return "read";
  }

  /**
   * Whether a file predates following. A node's first poll may come later than that, in which case it cannot tell the old
   * lines of a file from the new ones.
   */
  #isOld({ stat }: ListedFile, isFirstPoll: boolean): boolean {
    const startedAtMs = this.#follower.startedAtMs();
    if (startedAtMs === undefined) return true;
    return stat.mtimeMs < startedAtMs - MTIME_PRECISION_MS || (isFirstPoll && stat.birthtimeMs < startedAtMs);
  }

  #add(entry: ListedFile, text: FileText, { offset, isIgnored }: Start, log?: string): FollowedFile {
    const { files, place } = this.#follower;
    const { path, relation } = entry;
    const origin = log ?? (relation === "matched" ? normalize(place.rotatedAt(path)) : unrotatedPath(path));
    const file = FollowedFile.at(text, offset, { id: files.nextId(), path, log: origin, isIgnored });
    file.listAs(entry);
    files.add(file);
    return file;
  }

  #replace(file: FollowedFile, entry: ListedFile, text: FileText, start: Start): void {
    this.#follower.files.delete(file);
    const successor = this.#add(entry, text, start, file.position.log);
    successor.isPrior = file.isPrior;
    if (isCopyOf(file, entry)) successor.copiedBytes = successor.state?.size;
  }

  #noteShorter({ position: { path, isIgnored }, wasTruncated }: FollowedFile): void {
    if (!wasTruncated && !isIgnored)
      this.#gap("truncated", path, "was replaced by a shorter file. Lines may be missing.");
  }

  #gap(kind: FileGap["kind"], path: string, event: string): void {
    this.#follower.onGap({ kind, path, message: `"${path}" ${event}` });
  }
}

interface Start {
  readonly offset: number;
  readonly isIgnored: boolean;
}

/** Unrelated logs can start with the same few lines, so a short text is recognized only under a related name. */
function mayContinue({ position, wasTruncated }: FollowedFile, { path, relation }: ListedFile): boolean {
  if (path === position.path) return !wasTruncated || isCompressedPath(path);
  const isRelated = relation === "nearby" || unrotatedPath(path) === unrotatedPath(position.path);
  return isRelated || position.headBytes === CHECKED_BYTES;
}

/** A job that has just run again leaves the same short text without a time of day, and with a later mtime. */
const isRerun = ({ isLost, state, position }: FollowedFile, { stat }: ListedFile, head: Buffer): boolean =>
  !isLost &&
  position.headBytes < CHECKED_BYTES &&
  stat.size === state?.size &&
  stat.mtimeMs > state.mtimeMs &&
  !/\d\d:\d\d|\d{10}/.test(head.toString("latin1"));

/** A copy does not receive the lines of the log's writer. After resuming, another inode may also be the same file. */
const isCopyOf = ({ state }: FollowedFile, { relation }: ListedFile): boolean =>
  relation === "nearby" && state !== undefined;

function startOfLastLines(text: FileText): number {
  const from = text.stat().size - LATE_START_BYTES;
  return from <= 0 ? 0 : from + text.read(from, LATE_START_BYTES).indexOf(lineEndOf(text, true)) + 1;
}

/** Returns the size of the text, without an incomplete last line that is probably still being written. */
function endOfLines(text: FileText): number {
  const { size, mtimeMs } = text.stat();
  return isBeingWritten(mtimeMs, Date.now()) ? size - lineBefore(text, size, lineEndOf(text, true)).length : size;
}
