/**
 * A file that replaces a log becomes that log, whatever its name was. What was copied under the former name is withdrawn, and the
 * file is admitted again, so that it gets the log's rule and skips its forgotten records.
 */

import { messageOf } from "../../base/message-of.js";
import { isRotatedPath, unrotatedPath } from "../../base/rotated-names.js";
import type { ByteRange } from "../../job/tree.js";
import { isNamedAfter } from "../sameness/evidence.js";
import { forgottenRanges } from "../sameness/forgotten-text.js";
import { type OldText, rewrittenRange } from "../sameness/rewritten-range.js";
import type { Repeat, Stream } from "../segments/segment-format.js";
import { lookupKey } from "../segments/stream-pack.js";
import { coverageOf, intersect, subtract, union } from "../segments/stream-ranges.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { comparedText } from "./edited-text.js";
import { examineFile } from "./examine-file.js";
import type { FileTracker } from "./file-tracker.js";
import { ROTATION_MS, type StreamMatcher } from "./stream-matcher.js";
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
  readonly old: TrackedFile | undefined;
  /** The streams of earlier attempts at the edit, which must be erased too. */
  readonly drafts: readonly StreamCopy[];
}

const logOf = (file: TrackedFile): string => (file.copy?.stream ?? file).log;

/** `app.log.1.4711` has a process ID after the name `app.log.1`. Rotation never removes such a suffix. */
const extendsName = (name: string, path: string): boolean =>
  name.startsWith(path) && /^[._-]\d+$/.test(name.slice(path.length));

const isWrittenAtOnce = ({ copy, stat }: TrackedFile): boolean =>
  (copy?.stream ?? stat).mtimeMs - stat.birthtimeMs < WRITING_MS;

/** Returns the forgotten ranges of a stream. What precedes its frames may merely have expired, or have been `off`. */
function provenForgotten(copy: StreamCopy): readonly ByteRange[] {
  const [{ forgotten }, frames] = [copy.stream, copy.sealedFrames()];
  if (forgotten === undefined) return [];
  const stored = frames.slice(0, 1).map(({ offset }) => ({ start: offset, end: Number.POSITIVE_INFINITY }));
  return union([forgotten.first, forgotten.last, ...intersect(forgottenRanges(copy.stream, frames), stored)]);
}

/** Whether `draft` has forgotten records of `copy`, and both have the same ranges otherwise. `copy` starts with the text of `draft`. */
function addsOnlyForgotten(draft: StreamCopy, copy: StreamCopy): boolean {
  const [own, forgotten] = [coverageOf(draft.sealedFrames()), provenForgotten(copy)];
  if (intersect(own, forgotten).length === 0) return false;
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
    for (const file of this.arrivals) {
      this.arrivals.delete(file);
      const others = (name: string): readonly TrackedFile[] => byName?.get(name)?.filter((one) => one !== file) ?? [];
      const takeover = await this.#decideOn(file, others).catch((error: unknown) =>
        this.#tracker.reportProblem(`"${file.path}" cannot be read: ${messageOf(error)}`),
      );
      if (takeover !== undefined) yield takeover;
    }
    if (this.#tracker.isMounted) this.#unkeptPaths = new Set();
  }

  /**
   * After `cat tmp > app.log; rm tmp`, the stream of `tmp` has the records that were forgotten in the log. This withdraws such
   * streams once the log has all their other text, and yields them. Call it after each poll.
   */
  *withdrawRemovedDrafts(): Generator<StreamCopy> {
    const { table, clock } = this.#context;
    for (const { copy } of this.#tracker.files) {
      // Only the new version of a log with forgotten records has this key.
      if (copy?.stream.omitted === undefined) continue;
      for (const { stream, bytes, isDoubtful } of copy.stream.repeats ?? []) {
        const draft = isDoubtful || copy.keptBytes < bytes ? undefined : table.find(stream);
        if (!draft?.stream.isGone || draft.keptBytes > bytes || draft.stream.log === copy.stream.log) continue;
        const files = [...this.#tracker.files].filter((file) => file.copy === draft);
        if (this.#examined.has(draft) || files.some(({ isListed, reader }) => isListed || reader?.hasUnread)) continue;
        this.#examined.add(draft);
        if (!addsOnlyForgotten(draft, copy)) continue;
        for (const file of files) this.#tracker.delete(file);
        draft.discardUncommitted();
        this.#withdraw(draft, { origin: undefined, omitted: undefined, withdrawn: "forgotten" });
        const temporary = draft.stream.log;
        if (draft.sealedFrames().length > 0) {
          copy.update({ erasedCopy: { path: temporary, atMs: clock.wallMs() } });
          this.#context.onTemporaryCopy({ log: copy.stream.log, temporary, hasForgotten: true });
        }
        yield draft;
      }
    }
  }

  /** Groups the files by their log, and those that are gone also by their last path. */
  #filesByName(): ReadonlyMap<string, readonly TrackedFile[]> {
    const groups = new Map<string, TrackedFile[]>();
    for (const file of this.#tracker.files) {
      for (const name of new Set([file.log, file.isListed ? file.log : file.path]))
        if (groups.get(name)?.push(file) === undefined) groups.set(name, [file]);
    }
    return groups;
  }

  async #decideOn(file: TrackedFile, others: (name: string) => readonly TrackedFile[]): Promise<Takeover | undefined> {
    const { path, log: first, isRotated } = file;
    const [isRenamed, family] = [first !== path, unrotatedPath(path)];
    if (isRenamed && isRotated && family === unrotatedPath(first) && !extendsName(first, path)) return undefined;
    const replaced = others(path).toReversed();
    // The log may have been rotated before the keeper saw that it was replaced.
    const rotated = isRenamed && isRotated ? others(family).filter(({ isListed }) => !isListed) : [];
    for (const old of [...replaced, ...rotated]) {
      const place = replaced.includes(old) ? path : family;
      // A renamed log has the rule of its first name.
      const log = this.#context.globOf(logOf(old)) === this.#context.globOf(place) ? place : logOf(old);
      if (log === first || old.log === first) continue;
      const isTemporary = isRenamed && old.log === path && this.#looksTemporary(file, old, others(first));
      if (isTemporary || (await this.#isNewVersion(file, old, others(first).length === 0)))
        return this.#takeOver(file, { log, place, old, drafts: await this.#earlierDrafts(file, old) });
    }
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
  async #isNewVersion(file: TrackedFile, old: TrackedFile, isAlone: boolean): Promise<boolean> {
    let isUnreadable = false;
    const oldText = await this.#textOf(old, () => {
      isUnreadable = true;
    });
    const text = oldText && this.#tracker.open(file) ? await this.#textOf(file) : undefined;
    if (oldText === undefined || text === undefined) return false;
    const range = await rewrittenRange(oldText, text, (old.copy ?? file.copy)?.recordFormat ?? "plain");
    if (range !== undefined && range.cause === undefined) return true;
    // The runs of a job are alike too, so only its times tell a temporary file from them.
    const isYoung = this.#context.clock.wallMs() - file.stat.birthtimeMs < ROTATION_MS;
    return (range !== undefined || isUnreadable) && !file.isRotated && (isYoung || (isAlone && isWrittenAtOnce(file)));
  }

  /** With `onUnreadable`, the segments stand in for a file that is gone. */
  async #textOf({ text, stat, copy }: TrackedFile, onUnreadable?: () => void): Promise<OldText | undefined> {
    if (onUnreadable !== undefined && copy !== undefined) return this.#matcher.textOf(copy, onUnreadable);
    const examined = text && (await examineFile(text, stat.size, { isFresh: false, isKeptVerbatim: () => false }));
    return text && typeof examined === "object" ? await comparedText(text, stat.size, examined.coding) : undefined;
  }

  #hasForgotten(old: TrackedFile | undefined): boolean {
    const copy = old?.copy;
    return copy !== undefined && (copy.stream.forgotten ?? this.#matcher.forgottenInOriginalsOf(copy)[0]) !== undefined;
  }

  /** Returns the other versions of a log with forgotten records that were written to the same temporary name, and are gone. */
  async #earlierDrafts(file: TrackedFile, old: TrackedFile): Promise<readonly StreamCopy[]> {
    if (old.copy === undefined || !this.#hasForgotten(old)) return [];
    const { table } = this.#context;
    const inUse = new Set([...this.#tracker.files].flatMap(({ isListed, copy }) => (isListed && copy) || []));
    const isDraft = ({ log, path, withdrawn }: Stream): boolean =>
      log === file.log && path === log && withdrawn === undefined;
    const drafts: StreamCopy[] = [];
    for (const copy of table.filter(isDraft, [lookupKey("log", file.log)]).map((stream) => table.open(stream))) {
      if (inUse.has(copy) || copy === old.copy) continue;
      const [oldText, text] = [this.#matcher.textOf(old.copy), this.#matcher.textOf(copy)];
      const range = await rewrittenRange(oldText, text, old.copy.recordFormat);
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
    [file.log, file.replaced] = [log, { place, copy: old?.copy, erasedCopy }];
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
    const isTemporary = (stream: Stream): boolean =>
      stream.log === log && stream.path === log && stream.withdrawn === undefined;
    const unchanged = table.filter((one) => one.origin === origin && one.mtimeMs === stat.mtimeMs && isTemporary(one));
    const copies = new Set([...(copy === undefined ? [] : [copy]), ...unchanged.map((stream) => table.open(stream))]);
    for (const { stream: later } of copies) {
      for (const { stream, bytes, isDoubtful } of later.repeats ?? []) {
        const earlier = isDoubtful ? undefined : table.find(stream);
        if (earlier !== undefined && isTemporary(earlier.stream) && bytes >= earlier.keptBytes) copies.add(earlier);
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
