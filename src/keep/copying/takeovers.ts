/**
 * A file that replaces a log becomes that log, whatever its name was. What was copied under the former name is withdrawn, and the
 * file is admitted again, so that it gets the log's rule and skips its forgotten records.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { messageOf } from "../../base/message-of.js";
import { isRotatedPath, unrotatedPath } from "../../base/rotated-names.js";
import { intersect, subtract, union } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { isNamedAfter } from "../sameness/evidence.js";
import { forgottenRanges } from "../sameness/forgotten-text.js";
import { type OldText, rewrittenRange } from "../sameness/rewritten-range.js";
import type { Repeat, Stream } from "../segments/segment-format.js";
import { lookupKey } from "../segments/stream-pack.js";
import { coverageOf } from "../segments/stream-ranges.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { comparedText } from "./edited-text.js";
import { examineFile } from "./examine-file.js";
import type { FileTracker } from "./file-tracker.js";
import { NewVersion, timesOf } from "./new-version.js";
import { hasProcessId, isRotationOf, ROTATION_MS, type StreamMatcher } from "./stream-matcher.js";
import type { TrackedFile } from "./tracked-file.js";

/** A temporary file is written within this time of its creation, whereas a log grows until it is rotated. */
const WRITING_MS = 60_000;
/** Files that are created this close together may be found in either order. */
const BIRTH_MARGIN_MS = 1_000;

export interface Takeover {
  readonly file: TrackedFile;
  /** Whether the file awaits a new stream. Otherwise, its log is `off`, and its stream has what was already stored. */
  readonly startsOver: boolean;
  /** The stream that it had under its former name. */
  readonly former: StreamCopy | undefined;
}

interface Replacement {
  readonly log: string;
  /** The path at which the file has replaced `old`. */
  readonly place: string;
  readonly old: StreamCopy | undefined;
  /** The streams of earlier attempts at the edit, which must be erased too. */
  readonly drafts: readonly StreamCopy[];
}

/** A file, or the stream of one that is no longer tracked. */
type Version = Pick<TrackedFile, "copy"> & Partial<Pick<TrackedFile, "text" | "stat">>;

const logOf = (file: TrackedFile): string => (file.copy?.stream ?? file).log;

/** `app.log.1.4711` has a process ID after the name `app.log.1`. Rotation never removes such a suffix. */
const extendsName = (name: string, path: string): boolean =>
  name.startsWith(path) && /^[._-]\d+$/.test(name.slice(path.length));

const isTemporaryAt = (name: string, { log, path, withdrawn }: Stream): boolean =>
  log === name && path === name && withdrawn === undefined;

const isWrittenAtOnce = ({ copy, stat }: TrackedFile): boolean =>
  (copy?.stream ?? stat).mtimeMs - stat.birthtimeMs < WRITING_MS;

/** Returns the forgotten ranges of a stream. What precedes its frames may merely have expired, or have been `off`. */
function provenForgotten(copy: StreamCopy): readonly ByteRange[] {
  const [{ forgotten }, frames] = [copy.stream, copy.sealedFrames()];
  if (forgotten === undefined) return [];
  const stored = frames.slice(0, 1).map(({ offset }) => ({ start: offset, end: Number.POSITIVE_INFINITY }));
  return union([forgotten.first, forgotten.last, ...intersect(forgottenRanges(copy.stream, frames), stored)]);
}

/** Whether both have the same ranges, apart from the forgotten records of `copy`. `copy` starts with the text of `draft`. */
function addsOnlyForgotten(draft: StreamCopy, copy: StreamCopy): boolean {
  const [own, forgotten] = [coverageOf(draft.sealedFrames()), provenForgotten(copy)];
  const kept = intersect(coverageOf(copy.sealedFrames()), [{ start: 0, end: draft.keptBytes }]);
  return subtract(subtract(own, forgotten), kept).length === 0 && subtract(kept, own).length === 0;
}

export class Takeovers {
  /** The files that have appeared at their path since the last call of {@link decide}. */
  readonly arrivals = new Set<TrackedFile>();
  readonly #context: CopierContext;
  readonly #tracker: FileTracker;
  readonly #matcher: StreamMatcher;
  /** The removed files' streams that were examined. Doing that at each poll would cut their log into tiny frames. */
  readonly #examined = new WeakSet<StreamCopy>();
  /** Until the first poll, the paths of the files that the last process saw but did not keep. */
  #unkeptPaths: ReadonlySet<string>;

  constructor(context: CopierContext, tracker: FileTracker, matcher: StreamMatcher) {
    this.#context = context;
    this.#tracker = tracker;
    this.#matcher = matcher;
    this.#unkeptPaths = new Set(context.state.unkept?.map(({ path }) => path));
  }

  /** Call it after each poll, before any text is read. */
  async *decide(): AsyncGenerator<Takeover> {
    const byName = this.arrivals.size === 0 ? undefined : this.#filesByName();
    const missing = byName === undefined ? [] : [...this.#tracker.files].filter(({ isListed }) => !isListed);
    for (const file of this.arrivals) {
      this.arrivals.delete(file);
      const others = (name: string): readonly TrackedFile[] => byName?.get(name)?.filter((one) => one !== file) ?? [];
      const takeover = await this.#decideOn(file, others, missing).catch((error: unknown) =>
        this.#tracker.reportProblem(`"${file.path}" cannot be read: ${messageOf(error)}`),
      );
      if (takeover !== undefined) yield takeover;
      // The file has continued the stream of this log under another name.
      else if (file.copy?.stream.log === file.path) file.log = file.path;
    }
    if (this.#tracker.isMounted) this.#unkeptPaths = new Set();
  }

  /**
   * After `cat tmp > app.log; rm tmp`, the stream of `tmp` has the records that were forgotten in the log. This withdraws such
   * streams once the log has all their other text, and yields them. It does the same for a temporary file that has replaced a log,
   * and was rotated and compressed before the next poll. Call it after each poll.
   */
  *withdrawRemovedDrafts(isUnderReview: (copy: StreamCopy) => boolean): Generator<StreamCopy> {
    const { table, clock } = this.#context;
    for (const { copy, log } of this.#tracker.files) {
      // Only the new version of a log with forgotten records has the key `omitted`.
      if (copy?.stream.repeats === undefined || (copy.stream.omitted === undefined && !isRotatedPath(log))) continue;
      for (const { stream, bytes, isDoubtful } of copy.stream.repeats) {
        const draft = isDoubtful || copy.keptBytes < bytes ? undefined : table.find(stream);
        if (!draft?.stream.isGone || draft.keptBytes > bytes || draft.stream.log === copy.stream.log) continue;
        const files = [...this.#tracker.files].filter((file) => file.copy === draft);
        if (this.#examined.has(draft) || files.some(({ isListed, reader }) => isListed || reader?.hasUnread)) continue;
        if (isUnderReview(copy)) continue;
        this.#examined.add(draft);
        const hasForgotten = intersect(coverageOf(draft.sealedFrames()), provenForgotten(copy)).length > 0;
        if (!addsOnlyForgotten(draft, copy) || !(hasForgotten || this.#wasRotatedTo(draft, log))) continue;
        for (const file of files) this.#tracker.delete(file);
        const withdrawn = hasForgotten ? "forgotten" : "replaced";
        for (const one of this.#withEarlierCopies([draft], draft.stream.log)) {
          one.discardUncommitted();
          this.#withdraw(one, { origin: undefined, omitted: undefined, withdrawn });
        }
        const temporary = draft.stream.log;
        if (hasForgotten && draft.sealedFrames().length > 0) {
          copy.update({ erasedCopy: { path: temporary, atMs: clock.wallMs() } });
          this.#context.onTemporaryCopy({ log: copy.stream.log, temporary, hasForgotten: true });
        }
        yield draft;
      }
    }
  }

  /** Whether a draft of a log has ended as the rotated file at `path`. */
  #wasRotatedTo(draft: StreamCopy, path: string): boolean {
    const [{ table }, { log, mtimeMs }, own] = [this.#context, draft.stream, timesOf(draft)];
    const isEdited = ({ isGone, rewritten }: Stream): boolean => isGone && rewritten !== undefined;
    return table
      .filter((old) => isEdited(old) && old.log !== log && old.mtimeMs <= mtimeMs && isRotationOf(old.path, path))
      .map((old) => timesOf(table.open(old)))
      .some((times) =>
        own === undefined ? times === undefined : times !== undefined && own[0] < times[1] && times[1] <= own[1],
      );
  }

  /** Groups the files by their log, and those that are gone also by their last path. */
  #filesByName(): ReadonlyMap<string, readonly TrackedFile[]> {
    const groups = new Map<string, TrackedFile[]>();
    for (const file of this.#tracker.files) {
      for (const name of new Set([file.log, file.isListed ? file.log : file.path]))
        getOrCreate(groups, name, () => []).push(file);
    }
    return groups;
  }

  async #decideOn(
    file: TrackedFile,
    others: (name: string) => readonly TrackedFile[],
    missing: readonly TrackedFile[],
  ): Promise<Takeover | undefined> {
    const { path, log: first, isRotated } = file;
    const [isRenamed, family] = [first !== path, unrotatedPath(path)];
    if (isRenamed && isRotated && family === unrotatedPath(first) && !extendsName(first, path) && !hasProcessId(first))
      return undefined;
    const replaced = others(path).toReversed();
    // The log may have been rotated before the keeper saw that it was replaced.
    const isOriginal = (old: TrackedFile): boolean => isRotationOf(old.path, path) || (isRotated && old.log === family);
    const rotated = isRenamed ? missing.filter(isOriginal) : [];
    // A rotated file also has the name of its log, but is the likely original only if no removed file is.
    let fallback: Omit<Replacement, "drafts"> | undefined;
    for (const old of [...replaced, ...rotated]) {
      const place = replaced.includes(old) ? path : isRotationOf(old.path, path) ? old.path : family;
      // A renamed log has the rule of its first name.
      const log = this.#context.globOf(logOf(old)) === this.#context.globOf(place) ? place : logOf(old);
      if (log === first || old.log === first) continue;
      const isTemporary = isRenamed && old.log === path && this.#looksTemporary(file, old, others(first));
      if (isTemporary && old.isRotated) fallback ??= { log, place, old: old.copy };
      else if (isTemporary || (await this.#isNewVersion(file, old, place, others(first).length === 0)))
        return this.#takeOver(file, { log, place, old: old.copy, drafts: await this.#earlierDrafts(file, old.copy) });
    }
    // The log may have been removed long before.
    for (const old of isRenamed ? this.#matcher.endedAt(path).toReversed() : []) {
      const place = old.stream.path;
      const log = this.#context.globOf(old.stream.log) === this.#context.globOf(place) ? place : old.stream.log;
      if (
        log === first ||
        old.stream.log === first ||
        !(await this.#isNewVersion(file, { copy: old }, place, others(first).length === 0))
      )
        continue;
      return this.#takeOver(file, { log, place, old, drafts: await this.#earlierDrafts(file, old) });
    }
    if (fallback !== undefined)
      return this.#takeOver(file, { ...fallback, drafts: await this.#earlierDrafts(file, fallback.old) });
    const wasUnkept = isRenamed && replaced.length === 0 && this.#unkeptPaths.has(path);
    return wasUnkept && this.#looksTemporary(file, undefined, others(first))
      ? this.#takeOver(file, { log: path, place: path, old: undefined, drafts: [] })
      : undefined;
  }

  /** Tells a temporary file from a log that is rotated, as from `current` to `previous`. `namesakes` have had its first name too. */
  #looksTemporary(file: TrackedFile, old: TrackedFile | undefined, namesakes: readonly TrackedFile[]): boolean {
    const { log, path, foundAtMs, stat } = file;
    const isRotatedName = isRotatedPath(path) && old?.path !== path;
    if (isRotatedName || namesakes.length > 0 || isNamedAfter({ log, path: log }, path)) return false;
    const bornAfterMs = Math.max(this.#context.state.sinceMs, (old?.stat.birthtimeMs ?? 0) + BIRTH_MARGIN_MS);
    const isLater = (old !== undefined && foundAtMs > old.foundAtMs + 1) || stat.birthtimeMs >= bornAfterMs;
    return isLater && isWrittenAtOnce(file);
  }

  /** The file `isAlone` if no other has had its first name. */
  async #isNewVersion(file: TrackedFile, old: Version, place: string, isAlone: boolean): Promise<boolean> {
    let isUnreadable = false;
    const oldText = await this.#textOf(old, () => {
      isUnreadable = true;
    });
    const text = oldText && this.#tracker.open(file) ? await this.#textOf(file) : undefined;
    if (oldText === undefined || text === undefined) return false;
    const range = await this.#replacedRange(old.copy ?? file.copy, oldText, text, old.copy !== undefined);
    if (range !== undefined && range.cause === undefined) return true;
    // The runs of a job are alike too, so only its times tell a temporary file from them.
    const isYoung = this.#context.clock.wallMs() - file.stat.birthtimeMs < ROTATION_MS;
    return (
      (range !== undefined || isUnreadable) && !isRotatedPath(place) && (isYoung || (isAlone && isWrittenAtOnce(file)))
    );
  }

  /** `copy` has the format of both texts. If it `isOld`, it also has the times of the old one, so lines are found in any order. */
  async #replacedRange(
    copy: StreamCopy | undefined,
    old: OldText,
    text: OldText,
    isOld: boolean,
  ): Promise<Stream["rewritten"]> {
    const edited = await rewrittenRange(old, text, copy?.recordFormat ?? "plain");
    if (edited !== undefined || copy === undefined || !isOld) return edited;
    const steps = new NewVersion(text).rangeOf(copy, old);
    for (let step = await steps.next(); ; step = await steps.next()) {
      if (step.done) return step.value;
      await this.#context.clock.pause();
    }
  }

  /** With `onUnreadable`, the segments stand in for a file that is gone. */
  async #textOf({ text, stat, copy }: Version, onUnreadable?: () => void): Promise<OldText | undefined> {
    if (onUnreadable !== undefined && copy !== undefined) return this.#matcher.textOf(copy, onUnreadable);
    if (text === undefined || stat === undefined) return undefined;
    const examined = await examineFile(text, stat.size, { isFresh: false, isKeptVerbatim: () => false });
    return typeof examined === "object" ? await comparedText(text, stat.size, examined.coding) : undefined;
  }

  #hasForgotten(copy: StreamCopy | undefined): boolean {
    return copy !== undefined && (copy.stream.forgotten ?? this.#matcher.forgottenInOriginalsOf(copy)[0]) !== undefined;
  }

  /** Returns the other versions of a log with forgotten records that were written to the same temporary name, and are gone. */
  async #earlierDrafts(file: TrackedFile, old: StreamCopy | undefined): Promise<readonly StreamCopy[]> {
    if (old === undefined || !this.#hasForgotten(old)) return [];
    const { table } = this.#context;
    const inUse = new Set([...this.#tracker.files].flatMap(({ isListed, copy }) => (isListed && copy) || []));
    const isDraft = (stream: Stream): boolean => isTemporaryAt(file.log, stream);
    const drafts: StreamCopy[] = [];
    for (const copy of table.filter(isDraft, [lookupKey("log", file.log)]).map((stream) => table.open(stream))) {
      if (inUse.has(copy) || copy === old) continue;
      const [oldText, text] = [this.#matcher.textOf(old), this.#matcher.textOf(copy)];
      const range = await rewrittenRange(oldText, text, old.recordFormat);
      // Without timestamps, it may be a job's run. It is erased only if queries hide it already.
      if (range !== undefined && (range.cause === undefined || copy.stream.rewritten !== undefined)) drafts.push(copy);
    }
    return drafts;
  }

  #takeOver(file: TrackedFile, { log, place, old, drafts }: Replacement): Takeover {
    const { clock } = this.#context;
    const { copy: former, log: temporary } = file;
    const hasForgotten = this.#hasForgotten(old);
    const copies = this.#copiesOf(file);
    const forgotten = new Map(copies.map((copy) => [copy, provenForgotten(copy)]));
    const all = [...new Set([...copies, ...drafts])];
    for (const copy of all) copy.discardUncommitted();
    const isStored = all.some((copy) => copy.sealedFrames().length > 0);
    const isOff = this.#context.isOff(log);
    const erasedCopy = isStored && hasForgotten ? { path: temporary, atMs: clock.wallMs() } : undefined;
    [file.log, file.replaced] = [log, { place, copy: old, erasedCopy }];
    if (isStored && (isOff || hasForgotten)) this.#context.onTemporaryCopy({ log, temporary, hasForgotten });
    if (isStored && isOff && !hasForgotten) {
      for (const copy of copies) copy.update({ log, path: file.path, copiedAs: temporary });
      return { file, startsOver: false, former };
    }
    const withdrawn = hasForgotten ? "forgotten" : "replaced";
    for (const copy of drafts) this.#withdraw(copy, { origin: undefined, omitted: undefined, withdrawn });
    for (const [copy, omitted] of forgotten) this.#withdraw(copy, { origin: file.origin, omitted, withdrawn });
    this.#tracker.open(file);
    file.release();
    file.role = { kind: "new" };
    [file.seenAtMs, file.changedAtMs, file.readAtMs] = [clock.nowMs(), clock.nowMs(), this.#context.horizonMs(log)];
    return { file, startsOver: true, former };
  }

  /** Returns the streams that a file had under its first name. A node that has lost its positions copies a file again. */
  #copiesOf({ copy, log, origin, stat }: TrackedFile): readonly StreamCopy[] {
    const { table } = this.#context;
    const unchanged = table.filter(
      (one) => one.origin === origin && one.mtimeMs === stat.mtimeMs && isTemporaryAt(log, one),
    );
    return this.#withEarlierCopies(
      [...(copy === undefined ? [] : [copy]), ...unchanged.map((stream) => table.open(stream))],
      log,
    );
  }

  /** Adds the streams of the temporary name `log` that the given ones repeat in full. */
  #withEarlierCopies(given: readonly StreamCopy[], log: string): readonly StreamCopy[] {
    const [{ table }, copies] = [this.#context, new Set(given)];
    for (const { stream: later } of copies) {
      for (const { stream, bytes, isDoubtful } of later.repeats ?? []) {
        const earlier = isDoubtful ? undefined : table.find(stream);
        if (earlier !== undefined && isTemporaryAt(log, earlier.stream) && bytes >= earlier.keptBytes)
          copies.add(earlier);
      }
    }
    return [...copies];
  }

  #withdraw(copy: StreamCopy, fields: Pick<Stream, "origin" | "omitted" | "withdrawn">): void {
    const { table } = this.#context;
    const { stream, keptBytes: end } = copy;
    copy.update({
      ...{ end, isGone: true, repeats: undefined, fingerprint: undefined, startHash: undefined },
      ...fields,
      rewritten: { start: 0, end },
    });
    const isLink = (repeat: Repeat): boolean => repeat.stream === stream.id;
    for (const other of table.filter(({ repeats = [] }) => repeats.some(isLink)))
      table.open(other).update({ repeats: other.repeats?.filter((repeat) => !isLink(repeat)) });
  }
}
