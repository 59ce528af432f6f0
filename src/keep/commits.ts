/** Decides when a keeper commits, and writes the text and the positions of each commit as one segment. */

import { shortDuration } from "../base/duration.js";
import type { DiskReserve } from "./disk-reserve.js";
import { Evictions } from "./evictions.js";
import { GlobRules } from "./glob-rules.js";
import type { KeeperOptions } from "./keeper-options.js";
import { type AllLimits, mergedBytesOf, retainedByGlob, retainedSegment, retentionAt } from "./retention.js";
import { withoutSamples } from "./sameness/forgotten-text.js";
import { MAX_SEGMENT_FRAMES } from "./segments/footer-limits.js";
import { summaryOf } from "./segments/node-summary.js";
import { FIRST_PROVISIONAL_COMMIT } from "./segments/provisional-segments.js";
import type { KeeperState, Retention } from "./segments/segment-format.js";
import type { Segment } from "./segments/segment-set.js";
import { type EncodedFrame, writeSegment } from "./segments/write-segment.js";
import { SteadyTime } from "./steady-time.js";
import type { Copier } from "./streams/copier.js";
import type { KeeperClock } from "./streams/keeper-ports.js";
import type { StreamPods } from "./streams/stream-pods.js";
import type { StreamTable } from "./streams/stream-table.js";

const MAX_PENDING_BYTES = 8 * 2 ** 20;
/** An idle keeper commits this often, which advances the watermark. */
const HEARTBEAT_MS = 60_000;
/** A node without a summary tries to compute one at its start, and after this many commits. */
const RESCAN_COMMITS = 8_640;

export class Commits {
  /** Everything that was written before this Unix time has been read. */
  watermarkMs = 0;
  /** The segments that were written for a query, between two regular commits. */
  readonly extras = new WeakSet<Segment>();
  readonly rules: GlobRules;
  readonly evictions: Evictions;
  /** See `KeeperState.isPaused`. */
  isPaused = false;
  /** Whether the node is shutting down gracefully. */
  isStopping = false;
  readonly #options: KeeperOptions;
  readonly #clock: KeeperClock;
  readonly #table: StreamTable;
  readonly #disk: DiskReserve;
  readonly #maxPendingBytes: number;
  #time: SteadyTime;
  #retention: Retention;
  #sinceMs: number;
  #lastCommit = 0;
  #committedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: KeeperOptions, table: StreamTable, pods: StreamPods, disk: DiskReserve) {
    this.#disk = disk;
    this.#options = options;
    this.#clock = options.clock;
    this.#table = table;
    this.rules = new GlobRules(options, options.archive.set);
    this.#time = new SteadyTime(options.clock);
    const quotas = [options, ...(options.globs ?? [])].filter(({ ageMs }) => ageMs > 0);
    this.#maxPendingBytes = Math.min(MAX_PENDING_BYTES, ...quotas.map(mergedBytesOf));
    this.#sinceMs = options.clock.wallMs();
    this.#retention = { ageMs: options.ageMs };
    const hasFile = (id: string): boolean => {
      const { isGone, units } = table.copies.get(id)?.stream ?? {};
      return isGone === false && units === undefined;
    };
    this.evictions = new Evictions(options.archive.set, () => this.#time, hasFile, pods);
  }

  get time(): SteadyTime {
    return this.#time;
  }

  get limits(): AllLimits {
    const { maxBytes } = this.#options;
    return { ageMs: this.#retention.ageMs, maxBytes, rules: this.rules.stored, diskQuotaOf: this.#disk.quotaOf };
  }

  get #heartbeatMs(): number {
    const ages = [this.#retention, ...(this.rules.stored ?? [])].map(({ ageMs }) => ageMs);
    return Math.max(this.#options.delayMs, Math.min(HEARTBEAT_MS, Math.min(...ages) / 2));
  }

  /** Whether the next commit follows the last one by `--keep-delay`. */
  get hasNews(): boolean {
    // One more commit after the last lines moves the watermark past them.
    const hadFrames = (this.#options.archive.set.segments.at(-1)?.textBytes ?? 0) > 0;
    return hadFrames || this.#table.hasChanges || this.evictions.hasChanges;
  }

  /** Whether all unsent segments are extra ones, which are uploaded together with the next regular commit. */
  get defersUpload(): boolean {
    const { archive, delayMs } = this.#options;
    const isOverdue = this.#clock.nowMs() - this.#committedAtMs > 2 * delayMs;
    return !isOverdue && archive.unsent.every((segment) => this.extras.has(segment));
  }

  get isFull(): boolean {
    const maxBytes = Math.min(this.#maxPendingBytes, this.#disk.maxCommitBytes);
    return this.#table.pendingBytes >= maxBytes || this.#table.pendingFrames >= MAX_SEGMENT_FRAMES;
  }

  get isDue(): boolean {
    return this.isFull || this.dueInMs(false) <= 0 || this.#table.hasUncommittedEdit;
  }

  /** Returns the time until the next regular commit. */
  dueInMs(isPaused: boolean): number {
    return (
      this.#committedAtMs +
      (this.hasNews && !isPaused ? this.#options.delayMs : this.#heartbeatMs) -
      this.#clock.nowMs()
    );
  }

  /** Continues after the newest segment, whose `state` is given if it can be trusted. Returns the state to copy from. */
  resume(state: KeeperState | undefined): KeeperState {
    const { archive, ageMs, log, source } = this.#options;
    const { segments } = archive.set;
    this.#time = new SteadyTime(this.#clock, segments.at(-1));
    this.#sinceMs = state?.sinceMs ?? this.#sinceMs;
    if (state !== undefined) this.evictions.resume(state, this.#options);
    this.watermarkMs = segments.at(-1)?.watermarkMs ?? 0;
    this.#retention = retentionAt(state?.retention, ageMs, this.#time.nowMs());
    if (this.#retention.shorter !== undefined) {
      const [from, age] = [
        new Date(this.#retention.shorter.fromMs).toISOString(),
        shortDuration(this.#retention.ageMs),
      ];
      log.warn(
        { source, from },
        `The shorter age in --keep takes effect at ${from}; until then, "${source}" is kept for ${age}`,
      );
    }
    this.rules.update(this.#time.nowMs());
    this.rules.announce();
    return { files: [], ...state, sinceMs: this.#sinceMs, retention: this.#retention };
  }

  /** Call it after provisional segments have been renumbered. */
  resetNumber(): void {
    this.#lastCommit = 0;
  }

  #savedOf({ saved }: Copier): Copier["saved"] {
    // The node's own log is removed with its pod, and has nothing but the shutdown after this commit.
    const isOwnLog = this.isStopping && !this.isPaused ? this.#options.isOwnLog : undefined;
    const files =
      isOwnLog && saved.files.map((file) => (isOwnLog(file.position.path) ? { ...file, isSettled: true } : file));
    this.evictions.hasChanges = false;
    return { ...saved, ...(files && { files }), evicted: this.evictions.saved, isPaused: this.isPaused || undefined };
  }

  #withRule(frame: EncodedFrame): EncodedFrame {
    const rule = this.rules.ruleOf(this.#table.copies.get(frame.stream)?.stream.log ?? "");
    return rule === undefined ? frame : { ...frame, rule: rule.glob };
  }

  /** A segment that is lost stays named, so that its gap lasts as long as its lines would have. */
  #retainedWith(frames: readonly EncodedFrame[]): Pick<KeeperState, "retained" | "retainedByGlob"> {
    const { segments, lost } = this.#options.archive.set;
    const bytesOf = (glob?: string): number =>
      frames.reduce((sum, { rule, storedBytes }) => sum + ((glob ?? rule) === rule ? storedBytes : 0), 0);
    const found = this.rules.stored && retainedByGlob(segments, this.limits, bytesOf, this.#time);
    const byGlob = new Map([...(found ?? []), ...(lost.retainedByGlob ?? [])].map((one) => [one.glob, one]));
    return {
      retained: lost.retained ?? retainedSegment(segments, this.limits, bytesOf(), this.#time),
      retainedByGlob: byGlob.size === 0 ? undefined : [...byGlob.values()],
    };
  }

  /** Unless the destination `isConnected`, the segment may be provisional. A commit that `isExtra` does not delay the next. Throws if the store fails. */
  async write(copier: Copier, isConnected: boolean, isExtra = false): Promise<void> {
    const { source, node, zone, archive, local, ageMs, owner } = this.#options;
    await copier.prepareCommit?.();
    const nowMs = this.#clock.wallMs();
    // A number is not reused even if its segment has been deleted, so that the gap shows.
    const isProvisional = !isConnected && (archive.provisional.length > 0 || !archive.set.segments.at(-1)?.local);
    this.rules.update(this.#time.nowMs());
    const number = Math.max(
      archive.set.lastCommit + 1,
      this.#lastCommit + 1,
      isProvisional ? FIRST_PROVISIONAL_COMMIT : 0,
    );
    this.#retention = retentionAt(this.#retention, ageMs, this.#time.nowMs());
    await this.#table.commit(async ({ frames, index, streams, gaps }) => {
      const withRules = frames.map((frame) => this.#withRule(frame));
      const next = { frames, streams, gaps, startMs: nowMs, endMs: nowMs, watermarkMs: this.watermarkMs };
      const summary =
        isConnected && archive.stores.remote !== undefined
          ? summaryOf(archive.set, next, owner?.logZone, this.#lastCommit % RESCAN_COMMITS === 0)
          : undefined;
      const header = {
        source,
        node,
        zone,
        first: number,
        last: number,
        revision: 0,
        isMerged: false,
        rules: this.rules.stored,
        startMs: nowMs,
        endMs: nowMs,
        afterMicros: archive.set.state?.journal?.timeMicros ?? copier.startMicros,
        steady: this.#time.read(),
        ...(isProvisional && { isProvisional }),
        watermarkMs: this.watermarkMs,
        streams,
        gaps,
        state: {
          sinceMs: this.#sinceMs,
          retention: this.#retention,
          ...this.#savedOf(copier),
          ...(!isProvisional && this.#retainedWith(withRules)),
          owner,
          summary,
        },
      };
      archive.addOwn(
        await writeSegment(
          local,
          withoutSamples(header, (id) => this.#table.erasedRanges(id)),
          withRules,
          () => index,
        ),
      );
    }, copier.streamsInUse);
    this.#lastCommit = number;
    this.rules.warnOfUnmatched();
    const written = archive.set.segments.at(-1);
    if (isExtra && written !== undefined) this.extras.add(written);
    else this.#committedAtMs = this.#clock.nowMs();
  }
}
