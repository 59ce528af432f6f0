/** Follows the files of a source by inode. It reports what happens to them, and never guesses whether two have the same text. */

import { messageOf } from "../../base/message-of.js";
import { isRotatedPath } from "../../base/rotated-names.js";
import { classifyFiles, type Sighting } from "../../sources/files/classify-files.js";
import { identityOf } from "../../sources/files/file-identity.js";
import { fingerprintAt } from "../../sources/files/fingerprint.js";
import type { OpenText } from "../../sources/follow/file-text.js";
import { LastingProblems } from "../../sources/follow/lasting-problems.js";
import { keepOpen } from "../../sources/follow/open-files.js";
import type { Writer } from "../../sources/follow/open-writers.js";
import type { CopierContext } from "../streams/copier.js";
import type { ListedLog, SourceFiles } from "../streams/keeper-ports.js";
import { QuickPolls } from "./quick-polls.js";
import { exactIdentities } from "./rounded-inodes.js";
import { ROTATION_MS } from "./stream-matcher.js";
import { TrackedFile } from "./tracked-file.js";

const MAX_OPEN_FILES = 2048;

export interface FileEvents {
  onFound(file: TrackedFile): void;
  /** The file's inode now has another text, at `path`. */
  onReplaced(file: TrackedFile, how: "truncated" | "removed", path: string | undefined): void;
  /** The file has a new path. All other files have their new state. */
  onRenamed(file: TrackedFile): void;
}

export class FileTracker {
  readonly files = new Set<TrackedFile>();
  /** When the last poll began, in Unix milliseconds. */
  polledWallMs: number | undefined;
  /** An empty listing with a problem is probably an unmounted file system, whose files will return. */
  isMounted = true;
  readonly #source: SourceFiles;
  readonly #context: CopierContext;
  readonly #events: FileEvents;
  readonly #byIdentity = new Map<string, TrackedFile>();
  /** The resumed files whose exact inode number is not known yet. */
  readonly #rounded = new Set<TrackedFile>();
  /** Least recently opened first. */
  readonly #open = new Set<TrackedFile>();
  readonly #problems = new LastingProblems();
  readonly #found = new Set<string>();
  readonly #quick: QuickPolls | undefined;
  #listing: Awaited<ReturnType<SourceFiles["list"]>> | undefined;

  constructor(source: SourceFiles, context: CopierContext, events: FileEvents) {
    this.#source = source;
    this.#context = context;
    this.#events = events;
    this.#quick = source.changes && new QuickPolls(source.changes);
  }

  withIdentity(identity: string): TrackedFile | undefined {
    return this.#byIdentity.get(identity);
  }

  add(file: TrackedFile): void {
    this.files.add(file);
    if (file.largeInode === "rounded") this.#rounded.add(file);
    if (file.isListed) this.#byIdentity.set(file.identity, file);
  }

  delete(file: TrackedFile): void {
    file.close();
    this.files.delete(file);
    this.#open.delete(file);
    if (this.#byIdentity.get(file.identity) === file) this.#byIdentity.delete(file.identity);
  }

  /** A quick poll lists the source only if a directory has changed, and postpones the files whose text is not at risk. */
  async poll(isQuick = false): Promise<void> {
    const { clock, onProblem } = this.#context;
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    const reused = isQuick && this.#source.changes?.hasSameFiles() ? this.#listing : undefined;
    this.#listing = reused ?? (await this.#source.list());
    const { files: listed, problems } = this.#listing;
    // A new file may be compared with any other.
    const isSteady = reused !== undefined && ![...this.files].some((file) => file.text !== undefined && file.isPending);
    const postpones = isSteady ? this.#quick?.postponesAt(nowMs) : undefined;
    this.isMounted = listed.size > 0 || problems.length === 0;
    if (this.#rounded.size > 0 && this.isMounted) this.#resolveRounded(listed);
    const hasText = (file: TrackedFile, entry: ListedLog | undefined): boolean => {
      file.isPostponed = entry?.path === file.path && file.isListed && postpones?.(file) === true;
      file.missingSinceMs = entry === undefined ? (file.missingSinceMs ?? nowMs) : undefined;
      return file.isPostponed || this.#examine(file, reused && !file.text ? this.#refreshed(entry) : entry, nowMs);
    };
    const renamed: TrackedFile[] = [];
    for (const change of classifyFiles(this.#byIdentity.values(), listed, { sightingOf, hasText })) {
      if (change.kind === "added") this.#track(reused ? this.#refreshed(change.entry) : change.entry, nowMs);
      if (change.kind === "renamed") {
        change.file.path = change.entry.path;
        // A file with a rotated name may become the current log.
        change.file.isSettled &&= change.file.isRotated;
        renamed.push(change.file);
      }
      if (change.kind !== "truncated" && change.kind !== "replaced") continue;
      if (change.kind === "truncated") this.#quick?.noteTruncated(change.file);
      change.file.missingSinceMs ??= nowMs;
      this.#byIdentity.delete(change.file.identity);
      this.#events.onReplaced(
        change.file,
        change.kind === "truncated" ? "truncated" : "removed",
        listed.get(change.file.identity)?.path,
      );
    }
    for (const file of renamed) this.#events.onRenamed(file);
    this.polledWallMs = wallMs;
    for (const message of this.#problems.due([...problems, ...this.#found], nowMs)) onProblem(message);
    this.#found.clear();
  }

  #track(entry: ListedLog | undefined, nowMs: number): void {
    if (entry === undefined) return;
    // The lines of a file that was not just written may have any age.
    const { polledWallMs = Number.POSITIVE_INFINITY } = this;
    const isNew = entry.stat.mtimeMs >= polledWallMs && !isRotatedPath(entry.path);
    const horizonMs = this.#context.horizonMs(entry.path);
    const file = new TrackedFile(entry, nowMs, isNew ? polledWallMs : horizonMs);
    this.add(file);
    this.#examine(file, entry, nowMs);
    this.#events.onFound(file);
  }

  /** Returns false if the file cannot be opened, or has been rotated since it was listed. */
  open(file: TrackedFile, path = file.path): boolean {
    if (file.text !== undefined || !file.isListed) return file.text !== undefined;
    file.text = this.#openAs(path, file.identity);
    if (file.text !== undefined) keepOpen(this.#open, file, MAX_OPEN_FILES);
    return file.text !== undefined;
  }

  /** Whether a program can still write to a removed file. */
  writerOf({ identity, text }: TrackedFile): Writer {
    return text === undefined ? "none" : (this.#source.writerOf?.(identity) ?? "none");
  }

  /** Logs a problem once, if it recurs after each poll. */
  reportProblem(message: string): void {
    this.#found.add(message);
  }

  /** Whether a path refers to this device and inode now. */
  exists(path: string, identity: string): boolean {
    const text = this.#openAs(path, identity);
    text?.close();
    return text !== undefined;
  }

  /** Updates an entry of an earlier listing. Returns undefined if its path no longer has that file. */
  #refreshed(entry: ListedLog | undefined): ListedLog | undefined {
    const stat = entry && this.#source.changes?.stat(entry.path);
    return stat && identityOf(stat) === identityOf(entry.stat) ? { ...entry, stat } : undefined;
  }

  #resolveRounded(listed: ReadonlyMap<string, ListedLog>): void {
    for (const [file, identity] of exactIdentities(this.#rounded, listed)) {
      this.#byIdentity.delete(file.identity);
      [file.identity, file.largeInode] = [identity, "exact"];
      this.#byIdentity.set(identity, file);
      file.copy?.update({ origin: file.origin });
    }
    this.#rounded.clear();
  }

  #openAs(path: string, identity: string): OpenText | undefined {
    try {
      const text = this.#source.open(path);
      if (text === undefined || identityOf(text.stat()) === identity) return text;
      text.close();
    } catch (error) {
      this.#found.add(messageOf(error));
    }
    return undefined;
  }

  /** Updates a file's size and times. Returns false if its inode has another text now. */
  #examine(file: TrackedFile, entry: ListedLog | undefined, nowMs: number): boolean {
    const wasOpen = file.text !== undefined;
    if (!wasOpen && entry !== undefined) {
      // Where the change time stands in for the birth time, this errs, and a comparison finds the stream again.
      if (file.stat.birthtimeMs !== entry.stat.birthtimeMs) return false;
      const isKnown = file.hasStat(entry.stat) && file.stat.ctimeMs > 0 && file.fingerprint.headBytes > 0;
      if (!isKnown && (entry.stat.size > 0 || file.stat.size > 0 || this.#open.size < MAX_OPEN_FILES))
        this.open(file, entry.path);
    }
    if (file.text === undefined) return true;
    const [before, stat] = [file.stat, file.text.stat()];
    const isChanged = !file.hasStat(stat);
    if (file.role.kind === "new" && file.fingerprint.headBytes === 0) {
      if (stat.size > 0) file.fingerprint = fingerprintAt(file.text, 0);
    } else if (isChanged || !wasOpen) {
      const isIntact = stat.size >= before.size && file.isIntact;
      const reader = file.role.kind === "new" ? file.role.former : file.reader;
      // Writing to a document or an archive changes its end, so only a comparison of its text can show a loss.
      const isReplaceable = file.role.kind === "omitted" || (reader?.isDecoded === true && stat.size > 0);
      if (!isIntact && !isReplaceable) return false;
      // Release 0.3 has not saved the size.
      const isModified = isChanged && before.size >= 0;
      // A log that is off is compared again only while it may be a copy in progress.
      const isOff = this.#context.isOff(file.log) && nowMs - file.seenAtMs > ROTATION_MS;
      if (!isIntact || (isModified && ((file.role.kind === "omitted" && !isOff) || file.reader?.canGrow === false)))
        file.release();
      else if (isModified && (stat.size === before.size || before.ctimeMs === 0))
        file.reader?.requireProof(stat.size === before.size);
    }
    if (isChanged && before.size >= 0) [file.changedAtMs, file.isSettled] = [nowMs, false];
    if (before.size === 0) file.seenAtMs = nowMs;
    file.stat = stat;
    return true;
  }
}

const sightingOf = ({ path, identity, text, stat }: TrackedFile): Sighting => ({
  path,
  identity,
  birthtimeMs: text === undefined ? stat.birthtimeMs : undefined,
});
