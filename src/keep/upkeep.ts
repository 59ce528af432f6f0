/** Merges, thins, uploads and deletes the segments of a keeper in the background. A destination that is down delays only uploads. */

import { messageOf } from "../base/message-of.js";
import { InputError } from "../sources/model/input-error.js";
import type { DiskReserve } from "./disk-reserve.js";
import type { Evictions } from "./evictions.js";
import { nextErasure, recentlyErased } from "./forgetting/withdrawn-text.js";
import {
  type AllLimits,
  type Expiry,
  evictionBytesOf,
  expiredSegments,
  expiryOf,
  limitsOf,
  mergedBytesOf,
  nextMerge,
  nextThinning,
  totalBytesOf,
} from "./retention.js";
import { mergeSegments } from "./segments/merge-segments.js";
import type { SegmentArchive } from "./segments/segment-archive.js";
import { SOURCE_RULE } from "./segments/segment-format.js";
import { isArchived, type Segment } from "./segments/segment-set.js";
import { footerOf } from "./segments/stored-segments.js";
import { thinSegments } from "./segments/thin-segments.js";
import type { WrittenSegment } from "./segments/write-segment.js";
import type { SteadyTime } from "./steady-time.js";
import type { SegmentStore } from "./stores/segment-store.js";
import type { KeeperClock } from "./streams/keeper-ports.js";

/** How often the stores are listed, to notice segments that something else has deleted. */
const LOCAL_CHECK_MS = 60_000;
const REMOTE_CHECK_MS = 3_600_000;
const RETRY_MS = { merge: 30_000, upload: 2_000 } as const;

type Task = keyof typeof RETRY_MS;

export interface UpkeepOptions {
  readonly archive: SegmentArchive;
  readonly clock: KeeperClock;
  readonly evictions: Pick<Evictions, "record" | "hasChanges" | "saved">;
  limits(): AllLimits;
  /** Commits the state of the keeper. Never rejects. */
  commit(): Promise<void>;
  time(): SteadyTime;
  /** See `Commits.defersUpload` and `Commits.extras`. */
  defersUpload(): boolean;
  isExtra(segment: Segment): boolean;
  readonly disk: Pick<DiskReserve, "hasRoom" | "isNearFloor">;
  /** Called after each run of a task, with undefined if it succeeded. */
  onOutcome(task: Task, problem: string | undefined): void;
}

export class Upkeep {
  readonly #options: UpkeepOptions;
  readonly #running = new Map<Task, Promise<void>>();
  readonly #retryAtMs = { merge: 0, upload: 0 };
  readonly #checkedAtMs = { local: 0, remote: Number.NEGATIVE_INFINITY };
  /** Segments that are damaged, or were to be merged with a damaged one. */
  readonly #unmergeable = new WeakSet<Segment>();
  #isStopped = false;
  #isJoining = false;
  /** Whether the destination may still have earlier revisions with forgotten records. */
  #hasErasedCopies = false;
  /** The last result of `recentlyErased`. */
  #erased: ReadonlySet<string> = new Set();

  constructor(options: UpkeepOptions) {
    this.#options = options;
    this.#checkedAtMs.local = options.clock.nowMs();
  }

  /** Applies retention to the local store, and starts whichever tasks are not running. Throws if a file cannot be deleted. */
  async run(): Promise<void> {
    const { archive, disk, evictions } = this.#options;
    const limits = this.#options.limits();
    this.#expire();
    // After a crash, no size limit would show that these segments were deleted early.
    if (limits.diskQuotaOf !== undefined && evictions.hasChanges) await this.#options.commit();
    // After a crash, the destination may still have expired segments. The break that follows them would look like a loss.
    archive.onOlderSegment = () => this.#expire();
    const ages = [limits, ...(limits.rules ?? [])].map(({ ageMs }) => ageMs);
    archive.expireArchived(this.#options.time().nowMs() - Math.max(...ages));
    const usedBytes = archive.set.storedBytes + archive.discardedBytes;
    // Forgotten records must not stay for the sake of running jobs.
    const erased = recentlyErased(archive.set, this.#options.clock.wallMs());
    const hasErased = erased.some((key) => !this.#erased.has(key));
    this.#hasErasedCopies ||= hasErased;
    const isOverLimit = usedBytes + 2 * mergedBytesOf(limits) > totalBytesOf(limits);
    await archive.deleteDiscarded("local", hasErased || isOverLimit || disk.isNearFloor);
    this.#erased = new Set(erased);
    if (!this.#isJoining) this.#start("merge", () => this.#merge());
    if (archive.stores.remote !== undefined) this.#start("upload", () => this.#upload());
  }

  /** Ends merging, and uploads what remains. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#running.values());
    await this.#joinExtras();
    while (await this.#options.archive.uploadNext());
  }

  #expire(): void {
    const { archive, limits, time } = this.#options;
    const expiry = expiryOf(archive.set.segments, limits(), time());
    const expired = expiredSegments(archive.set.segments, expiry);
    this.#recordEvictions(expired, expiry);
    archive.expire(expired);
  }

  #start(task: Task, work: () => Promise<void>): void {
    if (this.#running.has(task) || this.#isStopped || this.#options.clock.nowMs() < this.#retryAtMs[task]) return;
    const end = (problem: string | undefined): void => {
      this.#running.delete(task);
      if (problem !== undefined) this.#retryAtMs[task] = this.#options.clock.nowMs() + RETRY_MS[task];
      this.#options.onOutcome(task, problem);
    };
    this.#running.set(
      task,
      work().then(
        () => end(undefined),
        (error: unknown) => end(messageOf(error)),
      ),
    );
  }

  async #merge(): Promise<void> {
    const { archive, limits, disk } = this.#options;
    const { local } = archive.stores;
    if (this.#options.clock.nowMs() - this.#checkedAtMs.local > LOCAL_CHECK_MS) {
      this.#checkedAtMs.local = this.#options.clock.nowMs();
      await archive.checkLocal();
    }
    // A destination that is down must not hold up the local segments.
    const failures: unknown[] = [];
    // A merged segment would supersede those of a second writer.
    while (local !== undefined && !this.#isStopped && !archive.hasSecondWriter) {
      const isOffline = failures.length > 0;
      const hasRewritten = await this.#eraseNext(local, isOffline)
        .then((hasErased) => hasErased || this.#thinNext(local, isOffline))
        .catch((error: unknown) => failures.push(error) === 1);
      const candidates = archive.set.segments.filter((segment) => !this.#unmergeable.has(segment));
      const segments = nextMerge(candidates, limits(), this.#options.clock.wallMs());
      const mergedBytes = segments.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
      if (segments.length > 0 && (await disk.hasRoom("local", mergedBytes)))
        await this.#replace(segments, () => mergeSegments(local, segments, footerOf, this.#options.clock.pause));
      else if (!hasRewritten) break;
      await this.run();
    }
    if (failures.length > 0) throw failures[0];
  }

  #isUsable(segment: Segment, isOffline: boolean): boolean {
    return !this.#unmergeable.has(segment) && !isArchived(segment) && !(isOffline && segment.local === undefined);
  }

  /** Returns false if no segment has withdrawn text. */
  async #eraseNext(store: SegmentStore, isOffline: boolean): Promise<boolean> {
    const { archive } = this.#options;
    const erasure = nextErasure(archive.set, (segment) => this.#isUsable(segment, isOffline));
    if (erasure === undefined) return false;
    await this.#replace([erasure.segment], () => erasure.write(store));
    return true;
  }

  /** Returns false if no frame has expired. It does not wait for room on the disk, because it frees some. */
  async #thinNext(store: SegmentStore, isOffline: boolean): Promise<boolean> {
    const { archive, limits, time, clock, evictions, commit } = this.#options;
    const { set } = archive;
    if (limits().rules === undefined) return false;
    const expiry = expiryOf(set.segments, limits(), time());
    const isUsable = (segment: Segment): boolean => this.#isUsable(segment, isOffline);
    const rest = set.segments.slice(expiredSegments(set.segments, expiry).length);
    const segments = nextThinning(rest.filter(isUsable), limits(), expiry);
    if (segments.length === 0) return false;
    this.#recordEvictions(segments, expiry);
    // Otherwise, a crash would leave no trace of the evicted lines.
    if (evictions.hasChanges) await commit();
    const thinning = { set, expiry, store, evicted: evictions.saved, pause: clock.pause };
    await this.#replace(segments, () => thinSegments(segments, thinning));
    return true;
  }

  #recordEvictions(segments: readonly Segment[], expiry: Expiry): void {
    const { evictions, limits } = this.#options;
    for (const segment of segments) {
      for (const glob of expiry.get(segment) ?? []) {
        const frames = segment.frames.filter(({ rule = SOURCE_RULE }) => rule === glob);
        const [{ ageMs }, maxBytes] = [limitsOf(limits(), glob), evictionBytesOf(limits(), glob)];
        evictions.record(frames, { ageMs, maxBytes, ...(glob !== SOURCE_RULE && { glob }) });
      }
    }
  }

  /** Replaces segments with the one that `write` stores locally, unless retention or `forget` replaces any of them first. */
  async #replace(segments: readonly Segment[], write: () => Promise<WrittenSegment>): Promise<void> {
    const { archive } = this.#options;
    const areRetained = (): boolean => segments.every((segment) => archive.set.segments.includes(segment));
    try {
      const written = await write();
      if (!areRetained()) return await archive.stores.local?.delete(written.object.name);
      if (written.footer.isThinned) archive.discarded.hold(segments);
      archive.addOwn(written);
    } catch (error) {
      if (!areRetained()) return;
      if (error instanceof InputError && error.code === "corrupt")
        for (const one of segments) this.#unmergeable.add(one);
      throw error;
    }
  }

  /** Joins the first unsent segments, if queries have caused them, with the next regular one. If that fails, each is uploaded. */
  async #joinExtras(): Promise<void> {
    const { archive, isExtra, clock } = this.#options;
    this.#isJoining = true;
    try {
      await this.#running.get("merge");
      const [{ local }, { unsent }] = [archive.stores, archive];
      const segments = unsent.slice(0, unsent.findIndex((segment) => !isExtra(segment)) + 1 || unsent.length);
      const isRun = segments.every(({ isMerged, first }, at) => !isMerged && first === (segments[0]?.first ?? 0) + at);
      if (local === undefined || segments.length < 2 || !isRun || archive.hasSecondWriter) return;
      const joined = await mergeSegments(local, segments, footerOf, clock.pause, false).catch(() => undefined);
      if (joined === undefined) return;
      if (segments.every((segment) => archive.unsent.includes(segment))) archive.addOwn(joined);
      else await local.delete(joined.object.name);
    } finally {
      this.#isJoining = false;
    }
  }

  async #upload(): Promise<void> {
    const { archive, disk } = this.#options;
    const hasRoom = (): Promise<boolean> => disk.hasRoom("remote", archive.unsent[0]?.storedBytes);
    if (this.#options.clock.nowMs() - this.#checkedAtMs.remote > REMOTE_CHECK_MS) {
      await archive.sync(true);
      this.#checkedAtMs.remote = this.#options.clock.nowMs();
    }
    while (archive.spoolBytes > 0 && !this.#options.defersUpload() && (await hasRoom())) {
      if (archive.unsent.some(this.#options.isExtra)) await this.#joinExtras();
      if (!(await archive.uploadNext())) break;
    }
    await archive.dropUploaded();
    const isUrgent = this.#hasErasedCopies && archive.spoolBytes === 0;
    await archive.deleteDiscarded("remote", isUrgent);
    if (isUrgent && archive.spoolBytes === 0) this.#hasErasedCopies = false;
    if (archive.spoolBytes > 0 && !(await hasRoom()))
      throw new Error(`the disk of ${archive.stores.remote?.location} has too little free space; see --keep-min-free`);
  }
}
