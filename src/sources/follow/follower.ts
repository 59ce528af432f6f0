/**
 * Follows a set of logs through rotation, so that each byte is read once. `logmr tail` reads the files that it yields, and
 * `logmr report --live` uses their paths.
 *
 * Each poll finds the followed files again by inode. A file that has been truncated or removed is *lost*, until a file with
 * the same text continues it. Any other new file is read from its start. Resuming from saved positions needs no other logic:
 * it is a poll after a long pause. See docs/internals/decisions/0095-tail-resumes-by-content.md.
 */

import { classifyFiles } from "../files/classify-files.js";
import { identityOf } from "../files/file-identity.js";
import { InputError } from "../model/input-error.js";
import { kindOf } from "./file-kind.js";
import { FileText } from "./file-text.js";
import type { FileGap, FilePosition, FollowedFile } from "./followed-file.js";
import { FollowedFiles, type PositionChanges } from "./followed-files.js";
import { LastingProblems } from "./lasting-problems.js";
import { type ListedFile, type LogPlace, listLogs, parentOfRemovedDirectory } from "./log-place.js";
import { NewFiles } from "./new-files.js";
import { GRACE_MS, LINGER_MS } from "./open-files.js";
import { writerOf } from "./open-writers.js";

export interface FollowerStart {
  /** Positions to resume from. Without them, existing files are followed from their end. */
  readonly positions?: readonly FilePosition[] | undefined;
  /** How long ago following began, if it did not begin now. */
  readonly ageMs?: number | undefined;
  /** Where the unread part of a compressed file is stored while it is read. */
  readonly temporaryDirectory: string;
}

/** After a longer pause between polls, a file may have come and gone unseen. */
const MAX_PAUSE_MS = 3_000;

export class Follower {
  readonly #place: LogPlace;
  readonly #newFiles: NewFiles;
  readonly #files: FollowedFiles;
  readonly #gaps: FileGap[] = [];
  /** The problems found since the previous poll ended. */
  readonly #found: InputError[] = [];
  #isFirstPoll: boolean;
  #polledAtMs = Number.NEGATIVE_INFINITY;
  readonly #problems = new LastingProblems();

  constructor(place: LogPlace, { positions, ageMs, temporaryDirectory }: FollowerStart) {
    const startedAtMs = Date.now() - (ageMs ?? 0);
    this.#place = place;
    this.#files = new FollowedFiles(positions ?? []);
    this.#isFirstPoll = positions === undefined;
    this.#newFiles = new NewFiles({
      place,
      files: this.#files,
      temporaryDirectory,
      startedAtMs: () => (this.#isFirstPoll && ageMs === undefined ? undefined : startedAtMs),
      open: ({ path, stat, relation }) => this.#open(path, identityOf(stat), relation === "nearby"),
      onGap: (gap) => this.#gaps.push(gap),
      onProblem: (problem) => this.#found.push(problem),
    });
  }

  /** The followed files, including ignored ones. */
  get files(): readonly FollowedFile[] {
    return [...this.#files];
  }

  /** Looks for appended, rotated, new and removed files. */
  async poll(): Promise<void> {
    const nowMs = performance.now();
    const missing = { sinceMs: nowMs, wasWatched: nowMs - this.#polledAtMs < MAX_PAUSE_MS };
    // This precedes the listing, which therefore has the copy of a truncated file.
    for (const file of this.#files) if (!file.verify()) this.#loseTruncated(file);
    const { files: listed, problems } = await listLogs(
      this.#place,
      this.files.map(({ position }) => position.log),
    );
    // An empty listing with a problem is probably an unmounted file system, whose files will return.
    const isListed = listed.size > 0 || problems.length === 0;
    await this.#newFiles.admit(this.#locate(listed, missing), this.#isFirstPoll);
    const paths = new Map([...problems, ...this.#found.splice(0)].map(({ message, path }) => [message, path]));
    for (const message of this.#problems.due([...paths.keys()], performance.now(), this.#isFirstPoll))
      this.#gaps.push({ kind: "unreadable", path: paths.get(message) ?? "", message });
    const gone = this.files.filter(
      (file) => isListed && file.isLost && nowMs - (file.missing?.sinceMs ?? 0) >= GRACE_MS,
    );
    for (const file of gone) this.#forget(file);
    this.#reportUnseen(gone);
    this.#isFirstPoll = false;
    this.#polledAtMs = nowMs;
  }

  /** Yields the files that have unread bytes, open, and oldest first so that a rotated file precedes its successor. */
  *unread(): Generator<FollowedFile> {
    const files = this.files.filter((file) => file.unreadBytes > 0 && !file.isLost);
    for (const file of files.sort((left, right) => (left.state?.mtimeMs ?? 0) - (right.state?.mtimeMs ?? 0))) {
      if (file.text !== undefined || this.#reopen(file)) yield file;
    }
  }

  /** Returns what has changed since the previous call. */
  takeChanges(): PositionChanges & { readonly gaps: readonly FileGap[] } {
    return { ...this.#files.takeChanges(), gaps: this.#gaps.splice(0) };
  }

  /** Closes all files, which frees the disk space of removed ones. The next poll opens them again. */
  close(): void {
    for (const file of this.#files) file.close();
  }

  /** Finds the followed files in a listing, and returns the other entries. */
  #locate(listed: ReadonlyMap<string, ListedFile>, missing: FollowedFile["missing"]): readonly ListedFile[] {
    const added: ListedFile[] = [];
    const hasText = (file: FollowedFile, entry: ListedFile | undefined): boolean => {
      if (entry !== undefined && file.text === undefined && !file.isUnchanged(entry.stat)) this.#reopen(file, entry);
      // A file that could not be opened keeps its position.
      return entry === undefined || file.position.identity !== "";
    };
    for (const change of classifyFiles(this.#files, listed, { sightingOf: (file) => file.position, hasText })) {
      if (change.kind === "added") added.push(change.entry);
      else if ("entry" in change) {
        // Its last lines may have been written since this poll began. The next poll handles a truncation.
        if (change.kind === "renamed") change.file.verify();
        change.file.missing = undefined;
        change.file.listAs(change.entry);
      } else {
        change.file.relation = undefined;
        change.file.missing ??= missing;
        if (change.kind === "truncated") this.#loseTruncated(change.file);
        if (change.file.text !== undefined) this.#linger(change.file);
      }
    }
    return added;
  }

  /** Returns whether the file is open. If its inode has another text, the position no longer refers to that inode. */
  #reopen(file: FollowedFile, entry?: ListedFile): boolean {
    const text = this.#open(entry?.path ?? file.position.path, file.position.identity);
    if (text === undefined) return false;
    if (file.fitOf(text) === "continues") {
      if (file.position.isIgnored && entry?.relation === "matched" && kindOf(text) === "recovered")
        file.position = { ...file.position, isIgnored: false };
      file.attach(text);
      this.#files.keepOpen(file);
      return true;
    }
    text.close();
    file.position = { ...file.position, identity: "" };
    return false;
  }

  /** Returns undefined if the file cannot be opened or has been rotated since it was listed. */
  #open(path: string, identity: string, isOptional = false): FileText | undefined {
    let descriptor: number | undefined;
    try {
      descriptor = this.#place.open(path);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      if (!isOptional) this.#found.push(error);
    }
    const text = descriptor === undefined ? undefined : new FileText(descriptor);
    if (text === undefined || identityOf(text.stat()) === identity) return text;
    text.close();
    return undefined;
  }

  #loseTruncated(file: FollowedFile): void {
    file.close();
    file.position = { ...file.position, identity: "" };
    file.wasTruncated = true;
    this.#gap(file, "truncated", "was truncated. Lines that were written just before may be missing.");
  }

  /** Closes a removed file once it has been read to its end. */
  #linger(file: FollowedFile): void {
    file.isFinal ||= file.idleMs >= LINGER_MS && writerOf(file.position.identity, file.missing?.sinceMs) !== "open";
    if (!file.position.isIgnored && !(file.isFinal && file.unreadBytes === 0)) return;
    file.close();
    file.missing &&= { ...file.missing, sinceMs: performance.now() };
  }

  #forget(file: FollowedFile): void {
    this.#files.delete(file);
    if (file.wasTruncated || (file.unreadBytes === 0 && file.missing?.wasWatched === true)) return;
    this.#gap(file, "removed", "was removed before it could be read to its end. Lines may be missing.");
  }

  /** Where whole directories were removed during a pause, as those of pods are, their successors may be gone too. */
  #reportUnseen(gone: readonly FollowedFile[]): void {
    const unwatched = gone.filter(({ missing, position }) => missing?.wasWatched === false && !position.isIgnored);
    const parents = unwatched.flatMap(({ position }) => parentOfRemovedDirectory(this.#place, position.path) ?? []);
    for (const path of new Set(parents)) {
      const event = `Directories${path === "" ? "" : ` in "${path}"`} were removed while the tail was interrupted.`;
      this.#gaps.push({
        kind: "removed",
        path,
        message: `${event} Any log that existed only in that time is missing.`,
      });
    }
  }

  #gap({ position: { path, isIgnored } }: FollowedFile, kind: FileGap["kind"], event: string): void {
    if (!isIgnored) this.#gaps.push({ kind, path, message: `"${path}" ${event}` });
  }
}
