/** Copies the files of a source into streams. Each file ends as kept, as omitted for a documented reason, or as a gap. */

import { messageOf } from "../../base/message-of.js";
import { isCompressedPath, rotationRankOf, uncompressedPath } from "../../base/rotated-names.js";
import type { Gap } from "../../job/gaps.js";
import { isUnfinished } from "../sameness/evidence.js";
import { lookupKey } from "../segments/stream-pack.js";
import type { Copier, CopierContext, Round } from "../streams/copier.js";
import type { SourceFiles } from "../streams/keeper-ports.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { type AdmissionParts, admit, type Delay } from "./admission.js";
import { DecodingReader } from "./decoding-reader.js";
import { takeOwnForgotten } from "./edited-text.js";
import { FileEndings } from "./file-endings.js";
import { FileTracker } from "./file-tracker.js";
import { HeldLines } from "./held-lines.js";
import { PlainReader } from "./plain-reader.js";
import { type Review, Reviews } from "./reviews.js";
import { resumedFile, savedFiles, unkeptFiles } from "./saved-files.js";
import { HEAD_BYTES, isRotationOf, StreamMatcher } from "./stream-matcher.js";
import { type Takeover, Takeovers } from "./takeovers.js";
import type { TrackedFile } from "./tracked-file.js";

/** Each may hold a decompressor. */
const MAX_COMPARISONS = 4;
const THROTTLE_BYTES_PER_MS = 10_000;
const MAX_THROTTLE_MS = 10_000;

const rankOf = ({ path }: TrackedFile): number => rotationRankOf(path);

const isArchive = ({ reader }: TrackedFile): boolean =>
  reader instanceof DecodingReader && reader.coding.compression !== undefined;

export class SourceCopier implements Copier {
  readonly tracker: FileTracker;
  readonly context: CopierContext;
  /** The number of the change with which a file was found, was bound to an existing stream, lost its inode, or replaced a log. */
  readonly changes = {
    found: new WeakMap<TrackedFile, number>(),
    continued: new WeakMap<TrackedFile, number>(),
    replaced: new WeakMap<TrackedFile, number>(),
    tookOver: new WeakMap<TrackedFile, number>(),
  };
  /** The archives whose text a query awaits. */
  readonly wanted = new WeakSet<TrackedFile>();
  readonly #matcher: StreamMatcher;
  readonly #reviews: Reviews;
  readonly #takeovers: Takeovers;
  readonly #heldLines = new HeldLines();
  readonly #endings: FileEndings;
  readonly #admission: AdmissionParts;
  readonly #nextChange: () => number;
  /** The comparisons that are under way. */
  readonly #tasks = new Map<
    TrackedFile | StreamCopy,
    { readonly steps: AsyncGenerator<void, Delay | undefined>; readonly text: TrackedFile["text"] }
  >();
  /** The files for which nothing more can be done until the next poll. */
  readonly #stalled = new Map<TrackedFile, Delay>();
  #import: TrackedFile | undefined;
  #isPaused = false;
  /** Whether the last poll has postponed every file. */
  #hasNoWork = false;

  /** `nextChange` returns the next value of a counter, by which queries date their listings. */
  constructor(context: CopierContext, source: SourceFiles, nextChange: () => number) {
    this.context = context;
    this.#nextChange = nextChange;
    this.tracker = new FileTracker(source, context, {
      onFound: (file) => {
        this.changes.found.set(file, nextChange());
        this.#takeovers.arrivals.add(file);
      },
      onReplaced: (file, how, path) => {
        this.changes.replaced.set(file, nextChange());
        if (how === "truncated") this.#matcher.truncated.add(file);
        // The forgotten ranges of a temporary file do not apply to the next text of its inode.
        if (how === "truncated" && file.replaced !== undefined) takeOwnForgotten(undefined, file, context.table);
        this.#endings.lose(file, how, path);
      },
      onRenamed: (file) => this.#takeovers.arrivals.add(file),
    });
    this.#matcher = new StreamMatcher(context.table, this.tracker.files);
    this.#reviews = new Reviews(context, this.#matcher);
    this.#takeovers = new Takeovers(context, this.tracker, this.#matcher);
    this.#endings = new FileEndings(context, this.tracker, (file) => this.#isSkipped(file));
    this.#admission = {
      context,
      matcher: this.#matcher,
      hasBacklog: (file) => this.hasBacklog(file),
      rotatedAfter: (file) =>
        [...this.tracker.files].filter((one) => one.isPending && this.isUndecided(one) && rankOf(one) > rankOf(file)),
      onBound: (...given) => this.#onBound(...given),
    };
    for (const saved of context.state.files) {
      const file = resumedFile(saved, context);
      if (file !== undefined) this.tracker.add(file);
      if (file?.copy === undefined || !saved.isUnderReview) continue;
      const earlier = file.isListed ? this.#matcher.endedAt(file.log) : [];
      const predecessors = earlier.flatMap((copy) =>
        copy.stream.mtimeMs < (file.copy?.stream.mtimeMs ?? 0) ? { copy, needsLines: true } : [],
      );
      this.#reviews.add(file.copy, { file, predecessors, comparedBytes: 0, isLate: true });
    }
    // The last process may have ended before it recognized an edit.
    const ended = new Set([...this.tracker.files].flatMap(({ isListed, path }) => (isListed ? [] : path)));
    for (const file of [...this.tracker.files].filter(({ isListed }) => isListed)) {
      if (file.path !== file.log && ended.has(file.path)) this.#takeovers.arrivals.add(file);
      if (!ended.has(file.log)) continue;
      const predecessors = this.#matcher.predecessorsOf(file).filter(({ copy }) => copy !== file.copy);
      if (file.copy !== undefined) this.#reviews.add(file.copy, { file, predecessors, comparedBytes: 0, isLate: true });
    }
    this.reconcile();
  }

  get saved(): Copier["saved"] {
    const unkept = unkeptFiles(this.tracker.files, this.context.horizonMs, (file) => this.#isSkipped(file));
    return { files: savedFiles(this.tracker.files, (copy) => this.#reviews.mayFindRepeat(copy)), unkept };
  }

  get uncopied(): Copier["uncopied"] {
    const isBehind = (file: TrackedFile): boolean =>
      this.#isPaused
        ? file.isPending || (file.reader?.hasUnread === true && !this.#isSkipped(file))
        : this.hasBacklog(file);
    return [...this.tracker.files].filter(isBehind).map(({ path, reader }) => ({ path, offset: reader?.offset ?? 0 }));
  }

  get streamsInUse(): ReadonlySet<StreamCopy> {
    return new Set([
      ...[...this.tracker.files].flatMap(({ copy }) => copy ?? []),
      ...this.#reviews.open.keys(),
      ...this.postponed,
    ]);
  }

  get likelyGaps(): readonly Gap[] {
    return this.#endings.likelyGaps;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether a bound file has records that are about to be copied. */
  hasBacklog(file: TrackedFile): boolean {
    if (file.isPostponed) return false;
    const isReadable = !this.#isPaused && !this.#stalled.has(file) && (file.isListed || file.text !== undefined);
    return file.reader?.hasUnread === true && isReadable && !this.#isSkipped(file);
  }

  /** Whether the file's text may turn out to be that of a stream without a file. */
  isUndecided(file: TrackedFile): boolean {
    if (file.isPending) return this.#stalled.get(file) !== "waiting";
    const review = file.copy && this.#reviews.open.get(file.copy);
    if (file.copy === undefined || review === undefined) return false;
    return (
      (review.predecessors.length > 0 && file.reader?.isDecoded === true && this.hasBacklog(file)) ||
      this.#isReviewDue(file.copy, true)
    );
  }

  /** The streams whose comparison awaits a segment that cannot be read. */
  get postponed(): readonly StreamCopy[] {
    return [...this.#reviews.postponed.waiting.keys()];
  }

  reconcile(): void {
    const { table } = this.context;
    const files = new Map([...this.tracker.files].map((file) => [file.copy?.stream.id, file]));
    const orphans = table.filter(({ id, isGone }) => !isGone && !files.has(id));
    const starts = new Set(orphans.flatMap<number | string>(({ startHash, log, path }) => startHash ?? [log, path]));
    const keys = [...starts].map((start) => lookupKey(typeof start === "number" ? "startHash" : "log", start));
    for (const { id } of orphans) this.#matcher.orphaned.add(id);
    for (const stream of table.filter(({ startHash = "", log }) => starts.has(startHash) || starts.has(log), keys)) {
      if (!this.#matcher.orphaned.has(stream.id))
        this.#reviews.add(table.open(stream), { file: files.get(stream.id), predecessors: [], comparedBytes: 0 });
    }
  }

  async poll(isQuick = false): Promise<boolean> {
    const startMs = this.context.clock.nowMs();
    this.#reviews.postponed.probe();
    await this.tracker.poll(isQuick);
    for await (const takeover of this.#takeovers.decide()) this.#onTakeover(takeover);
    this.#withdrawRemovedDrafts();
    this.#hasNoWork =
      isQuick && this.#tasks.size === 0 && [...this.tracker.files].every(({ isPostponed }) => isPostponed);
    if (this.#hasNoWork) return false;
    this.#stalled.clear();
    await this.#endings.review(false);
    return [...this.tracker.files].some(
      (file) => file.changedAtMs >= startMs || !file.isListed || this.hasBacklog(file),
    );
  }

  async copy(round: Round): Promise<number | undefined> {
    this.#isPaused = round.isPaused;
    if (this.#hasNoWork) return undefined;
    if (round.isUrgent) this.#stalled.clear();
    this.#reviews.resume((copy) => this.#abandon(copy));
    for (let hasWorked = true; hasWorked && round.hasRoom(); ) {
      hasWorked = false;
      for (const step of this.#steps(round)) {
        hasWorked = (await step()) || hasWorked;
        if (!round.hasRoom()) break;
      }
      if (hasWorked) await this.context.clock.pause();
    }
    // An edit is committed at once and hides the old version, so the last record of the new one must not wait.
    if (!round.isUrgent && this.context.table.hasUncommittedEdit) return await this.copy({ ...round, isUrgent: true });
    await this.#endings.review(true, round.isPaused);
    this.#withdrawRemovedDrafts();
    const files = [...this.tracker.files];
    if (this.#reviews.open.size === 0 && !files.some(({ isPending }) => isPending)) {
      for (const id of this.#matcher.orphaned) this.context.table.find(id)?.update({ isGone: true });
      this.#matcher.orphaned.clear();
    }
    // The watermark must not pass a gap that is not recorded yet.
    const isBehind = (file: TrackedFile): boolean =>
      file.loss !== undefined ||
      file.isPostponed ||
      ((file.stat.mtimeMs >= this.context.state.sinceMs || !isArchive(file)) &&
        (this.hasBacklog(file) || (file.isPending && file.text !== undefined)));
    if (round.isPaused || files.some(isBehind)) return undefined;
    return this.#heldLines.copiedUntilMs(files, this.tracker.polledWallMs ?? 0);
  }

  async prepareCommit(): Promise<void> {
    for (const { reader } of this.tracker.files) {
      // The next read reports a file that fails.
      if (reader instanceof PlainReader && reader.hasStaleFormat()) await reader.updateFormat().catch(() => undefined);
    }
  }

  close(): void {
    for (const key of this.#tasks.keys()) this.#abandon(key);
    for (const file of this.tracker.files) file.close();
  }

  /** Yields one step of each piece of work. Each returns whether it has made progress. */
  *#steps({ isUrgent }: Round): Generator<() => Promise<boolean>> {
    for (const [key, { text }] of this.#tasks) if ("text" in key && key.text !== text) this.#abandon(key);
    const files = [...this.tracker.files];
    const pending = files.filter(
      (file) => file.isPending && !this.#stalled.has(file) && (isUrgent || !this.#isThrottled(file)),
    );
    // A changed file holds its former stream until it is compared, and a new file may have that text.
    pending.sort(
      (left, right) =>
        rankOf(left) - rankOf(right) ||
        Number(!left.copy) - Number(!right.copy) ||
        left.stat.mtimeMs - right.stat.mtimeMs,
    );
    for (const file of pending) yield () => this.#guarded(file, () => this.#admitSome(file));
    const unread = files.filter((file) => this.hasBacklog(file));
    // The file that has waited longest comes first, so that a round that ends early starves none.
    for (const file of unread
      .filter((one) => !isArchive(one))
      .sort((left, right) => left.servedAtMs - right.servedAtMs))
      yield () => this.#guarded(file, () => this.#readSome(file, isUrgent));
    const archives = unread.filter(isArchive).sort((left, right) => right.stat.mtimeMs - left.stat.mtimeMs);
    if (this.#import === undefined || !archives.includes(this.#import)) this.#import = archives[0];
    const isNeeded = (file: TrackedFile): boolean => !file.isListed || this.wanted.has(file) || this.isUndecided(file);
    const archive =
      archives.find(isNeeded) ?? (isUrgent && !pending.some(({ isPending }) => isPending) ? undefined : this.#import);
    if (archive !== undefined) yield () => this.#guarded(archive, () => this.#readSome(archive, isUrgent));
    // A predecessor may still turn out to have been rotated.
    if ([...pending, ...this.#stalled.keys()].some((file) => file.isPending && this.isUndecided(file))) return;
    for (const copy of this.#reviews.open.keys()) {
      if (this.#isReviewDue(copy, isUrgent))
        yield () => this.#advance(copy, () => this.#reviews.run(copy)).then(() => true);
    }
  }

  /** A JSON array or an archive is decoded from its start whenever it grows. */
  #isThrottled({ copy, isListed, servedAtMs, stat }: TrackedFile): boolean {
    const pauseMs = Math.min(MAX_THROTTLE_MS, stat.size / THROTTLE_BYTES_PER_MS);
    return copy !== undefined && isListed && servedAtMs > 0 && this.context.clock.nowMs() - servedAtMs < pauseMs;
  }

  #isReviewDue(copy: StreamCopy, isUrgent: boolean): boolean {
    const file = this.#reviews.open.get(copy)?.file;
    return (
      this.#tasks.has(copy) ||
      (!(file?.reader?.isDecoded && this.hasBacklog(file)) && this.#reviews.isDue(copy, isUrgent))
    );
  }

  /** One file's failure must not stop the others. */
  async #guarded(file: TrackedFile, step: () => Promise<boolean>): Promise<boolean> {
    try {
      if (this.tracker.open(file)) return await step();
    } catch (error) {
      this.#abandon(file);
      this.tracker.reportProblem(`"${file.path}" cannot be read: ${messageOf(error)}`);
    }
    this.#stalled.set(file, "waiting");
    return false;
  }

  async #admitSome(file: TrackedFile): Promise<boolean> {
    const isNew = !this.#tasks.has(file);
    if (isNew && ((isCompressedPath(file.path) && this.#mustWait(file)) || this.#followsEdit(file))) return false;
    const delay = await this.#advance(file, () => admit(file, this.#admission));
    if (delay === "waiting" || delay === "outdated") this.#stalled.set(file, delay);
    return delay === undefined;
  }

  /** An archive must not take the stream that the file from which it is being made is about to get. */
  #mustWait({ path }: TrackedFile): boolean {
    const original = uncompressedPath(path);
    return (
      this.#tasks.size >= MAX_COMPARISONS ||
      [...this.#tasks.keys(), ...this.#stalled.keys()].some(
        (key) => "text" in key && key.path === original && key.isPending && this.isUndecided(key),
      )
    );
  }

  /** Likewise for the rotated copy of a new version that is still being compared with its log, or has no text to compare yet. */
  #followsEdit(file: TrackedFile): boolean {
    const isOriginal = (key: TrackedFile | StreamCopy): boolean =>
      "text" in key && key !== file && key.isPending && isRotationOf(key.log, file.log);
    const isUnread = ([{ keptBytes }, { file: next, predecessors }]: [StreamCopy, Review]): boolean =>
      keptBytes === 0 && predecessors.length > 0 && !!next && isRotationOf(next.log, file.log) && this.hasBacklog(next);
    return file.isRotated && ([...this.#tasks.keys()].some(isOriginal) || [...this.#reviews.open].some(isUnread));
  }

  async #advance(
    key: TrackedFile | StreamCopy,
    start: () => AsyncGenerator<void, Delay | undefined>,
  ): Promise<Delay | undefined> {
    const task = this.#tasks.get(key) ?? { steps: start(), text: "text" in key ? key.text : undefined };
    this.#tasks.delete(key);
    const step = await task.steps.next();
    if (step.done) return step.value;
    this.#tasks.set(key, task);
    return undefined;
  }

  #abandon(key: TrackedFile | StreamCopy): void {
    void this.#tasks.get(key)?.steps.return(undefined);
    this.#tasks.delete(key);
  }

  async #readSome(file: TrackedFile, isUrgent: boolean): Promise<boolean> {
    file.servedAtMs = this.context.clock.nowMs();
    if (!this.hasBacklog(file)) return false;
    // A query counts the last record although it may continue.
    const hasRead = await file.reader?.read(this.#endings.hasEnded(file) ? "ended" : isUrgent ? "idle" : "more");
    if (!hasRead && file.role.kind === "bound") this.#stalled.set(file, "waiting");
    return true;
  }

  /** Whether the file is an archive that is too old, or that predates keeping and has no room. */
  #isSkipped(file: TrackedFile): boolean {
    const { horizonMs, importsOldText, state } = this.context;
    if (!isArchive(file) || !file.reader?.hasUnread) return false;
    const { log } = file.copy?.stream ?? file;
    return file.stat.mtimeMs < horizonMs(log) || (file.stat.mtimeMs < state.sinceMs && !importsOldText(log));
  }

  #withdrawRemovedDrafts(): void {
    for (const draft of this.#takeovers.withdrawRemovedDrafts((copy) => this.#reviews.mayBeEdit(copy)))
      this.#endComparisons(draft);
  }

  /** Any comparison may involve a stream that has been withdrawn. */
  #endComparisons(withdrawn: StreamCopy | undefined): void {
    for (const key of this.#tasks.keys()) this.#abandon(key);
    if (withdrawn !== undefined) this.#reviews.delete(withdrawn);
  }

  #onTakeover({ file, startsOver, former }: Takeover): void {
    this.#endComparisons(former);
    if (startsOver)
      for (const change of [this.changes.found, this.changes.tookOver]) change.set(file, this.#nextChange());
    else if (former !== undefined) {
      const predecessors = this.#matcher.predecessorsOf(file).filter(({ copy }) => copy !== former);
      this.#reviews.add(former, { file, predecessors, comparedBytes: 0 });
    }
  }

  #onBound(
    ...[file, { continues, predecessors, former, compared, comparedBytes }]: Parameters<AdmissionParts["onBound"]>
  ): void {
    const { copy } = file;
    if (copy === undefined) return;
    this.#matcher.orphaned.delete(copy.stream.id);
    this.#endings.onBound(file, former, continues?.outcome === "whole");
    if (continues !== undefined) this.changes.continued.set(file, this.#nextChange());
    const mayGrowIntoRepeat =
      !file.reader?.isDecoded &&
      (compared.some(isUnfinished) || (continues === undefined && file.stat.size < HEAD_BYTES));
    if (mayGrowIntoRepeat || predecessors.length > 0)
      this.#reviews.add(copy, {
        file,
        predecessors,
        comparedBytes: mayGrowIntoRepeat ? comparedBytes : Number.POSITIVE_INFINITY,
      });
    this.#reviews.postponed.add(copy, { file, predecessors }, compared);
  }
}
