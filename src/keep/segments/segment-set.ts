/** The segments of one source on one node, and the streams in them. It holds their footers in memory, and does no I/O. */

import { assert } from "../../base/assert.js";
import { countBefore } from "../../base/binary-search.js";
import { earliestTimestampMs } from "../../job/extent.js";
import type { Gap } from "../../job/gaps.js";
import type { Clock } from "../../ports/clock.js";
import { damagedSegment, textOfFrame } from "../../sources/kept/frame-reader.js";
import { laterRecords } from "./eviction-records.js";
import { ALL_TIMES, type KeptFrame, type Segment, type SegmentCopy } from "./kept-stream.js";
import { KeptStreams } from "./kept-streams.js";
import type { Eviction } from "./segment-format.js";
import {
  type Footer,
  type FooterProblem,
  type KeeperState,
  type RetainedSegment,
  type Retention,
  type SegmentNumbers,
  type StoredRule,
  supersedes,
  type TimeBounds,
} from "./segment-format.js";

export {
  ALL_TIMES,
  type KeptFrame,
  KeptStream,
  type Segment,
  type SegmentCopy,
  summarize,
} from "./kept-stream.js";

export interface UnreadableSegment extends SegmentNumbers {
  readonly location: string;
  readonly problem: FooterProblem;
  readonly copy: SegmentCopy;
}

export function copyOf({ local, remote }: Segment): SegmentCopy {
  const copy = local ?? remote;
  assert(copy !== undefined, "a segment has a copy");
  return copy;
}

export const isArchived = (segment: Segment): boolean => copyOf(segment).object.archived !== undefined;

/** Returns the compressed bytes of a frame, unverified. */
export function readStored({ segment, at, storedBytes }: KeptFrame): Promise<Buffer> {
  const { store, object } = copyOf(segment);
  return store.read(object, at, at + storedBytes);
}

/** Throws an InputError if the frame is damaged. */
export function verifiedText(frame: KeptFrame, stored: Buffer): Buffer {
  const text = textOfFrame(frame, stored);
  if (text === undefined) throw damagedSegment(`${copyOf(frame.segment).store.location}/${frame.segment.name}`);
  return text;
}

export class SegmentSet {
  /** Files that have the name of a segment, but no footer that this version can read. Only archived ones expire. */
  readonly unreadable = new Map<string, UnreadableSegment>();
  /** In order, without superseded ones. */
  #segments: Segment[] = [];
  readonly streams: KeptStreams;
  #state: KeeperState | undefined;
  #evicted: KeeperState["evicted"];
  /** Cached, because every poll of the keeper reports them. */
  #oldestMs: number | undefined;
  #usage: ReadonlyMap<string, number> | undefined;
  /** The commits that this process has expired. A missing segment separates two ranges. */
  readonly #expired: { first: number; last: number }[] = [];

  readonly #clock: Pick<Clock, "wallMs">;

  constructor(clock: Pick<Clock, "wallMs">) {
    this.#clock = clock;
    this.streams = new KeptStreams(clock);
  }

  get segments(): readonly Segment[] {
    return this.#segments;
  }

  /** The state in the newest segment. */
  get state(): KeeperState | undefined {
    return this.#state;
  }

  /** The latest records of any segment. A thinned one may have later records than the newest one. */
  get evictions(): readonly Eviction[] {
    return this.#evicted?.lines ?? [];
  }

  /** The number of the newest commit, or 0. */
  get lastCommit(): number {
    return Math.max(this.#segments.at(-1)?.last ?? 0, ...[...this.unreadable.values()].map(({ last }) => last));
  }

  /** The earliest time in any stream, or infinity. A stream without times counts with its last write. */
  get oldestMs(): number {
    this.#oldestMs ??= [...this.streams.unpacked].reduce(
      (min, { times, stream, frames }) =>
        frames.length === 0 ? min : Math.min(min, Number.isFinite(times[0]) ? times[0] : stream.mtimeMs),
      this.streams.packs.reduce((min, { times }) => Math.min(min, times[0]), Number.POSITIVE_INFINITY),
    );
    return this.#oldestMs;
  }

  /** The stored bytes of each rule, by its glob. */
  get usage(): ReadonlyMap<string, number> {
    this.#usage ??= usageOf(this.#segments);
    return this.#usage;
  }

  get storedBytes(): number {
    return this.#segments.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
  }

  isSuperseded(numbers: SegmentNumbers): boolean {
    const before = this.#segments[countBefore(this.#segments, ({ first }) => first <= numbers.first) - 1];
    return before !== undefined && supersedes(before, numbers);
  }

  /** Adds a segment that is not superseded. Returns those that it supersedes, which are removed. */
  add(footer: Footer, copies: Pick<Segment, "local" | "remote">): readonly Segment[] {
    const segment = this.streams.addSegment(footer, copies);
    this.#oldestMs = undefined;
    this.#usage = undefined;
    if (footer.last >= (this.#segments.at(-1)?.last ?? 0)) this.#state = footer.state;
    this.#evicted = laterRecords(this.#evicted, footer.state.evicted);
    const from = countBefore(this.#segments, ({ first }) => first < segment.first);
    const within = this.#segments.slice(
      from,
      countBefore(this.#segments, ({ first }) => first <= segment.last),
    );
    const superseded = within.filter((other) => supersedes(segment, other));
    this.#segments.splice(from, 0, segment);
    this.remove(superseded);
    this.streams.packOld();
    return superseded;
  }

  remove(segments: readonly Segment[]): void {
    if (segments.length === 0) return;
    this.#oldestMs = undefined;
    this.#usage = undefined;
    const removed = new Set(segments);
    for (const segment of this.#segments) if (removed.has(segment)) this.streams.removeSegment(segment);
    this.#segments = this.#segments.filter((segment) => !removed.has(segment));
  }

  /** Call it for the segments that retention removes. A burst can exceed the margin of `KeeperState.retained`. */
  noteExpired(segments: readonly Segment[]): void {
    // A provisional segment is removed once it has its final number.
    for (const { first, last } of segments.filter(({ isProvisional }) => !isProvisional)) {
      const before = this.#expired.at(-1);
      if (before?.last === first - 1) before.last = last;
      else this.#expired.push({ first, last });
    }
  }

  /** The entries of the newest state whose segment is missing, although it has not expired under their rule. */
  get lost(): Pick<KeeperState, "retained" | "retainedByGlob"> {
    const { retained, retainedByGlob, retention = { ageMs: 0 } } = this.#state ?? {};
    const isLost = ({ first, endMs }: RetainedSegment, limit: Retention | undefined): boolean =>
      !this.#expired.some((range) => range.first <= first && first <= range.last) &&
      this.#clock.wallMs() - endMs <= (limit?.shorter?.ageMs ?? limit?.ageMs ?? 0) &&
      (this.#segments[countBefore(this.#segments, (one) => one.first <= first) - 1]?.last ?? 0) < first;
    const rules = this.#segments.at(-1)?.rules;
    const ruleOf = (glob: string): StoredRule | undefined => rules?.find((rule) => rule.glob === glob);
    return {
      retained: retained !== undefined && isLost(retained, retention) ? retained : undefined,
      retainedByGlob: retainedByGlob?.filter((one) => isLost(one, ruleOf(one.glob))),
    };
  }

  /** Set if the oldest segments are missing although they have not expired, as when a directory is not mounted. */
  get lostStart(): RetainedSegment | undefined {
    const { retained = [], retainedByGlob = [] } = this.lost;
    const oldest = this.#segments[0]?.first ?? Number.POSITIVE_INFINITY;
    const lost = [retained, retainedByGlob].flat().filter(({ first }) => first < oldest);
    return lost.sort((one, other) => one.fromMs - other.fromMs)[0];
  }

  /**
   * Whether a break in the numbers follows a segment that has expired too, and nothing is known to be lost. After a crash, such a
   * segment may have outlived later ones, until retention runs again.
   */
  isLeftByRetention({ fromMs, toMs }: Gap): boolean {
    const before = this.#segments.find(
      ({ watermarkMs }, index) =>
        earliestTimestampMs(watermarkMs) === fromMs && this.#segments[index + 1]?.startMs === toMs,
    );
    if (before === undefined) return false;
    const { retained, retainedByGlob = [] } = this.lost;
    const limits = [this.#state?.retention, ...(this.#segments.at(-1)?.rules ?? [])];
    const ageMs = this.#clock.wallMs() - before.endMs;
    const hasExpired = limits.every((limit) => ageMs > (limit?.ageMs ?? Number.POSITIVE_INFINITY));
    return hasExpired && retained === undefined && retainedByGlob.length === 0;
  }

  /** The recorded gaps, and one for each break in the numbers of the segments. */
  get gaps(): readonly Gap[] {
    const archivedEnds = new Set(
      [...this.unreadable.values()].flatMap(({ problem, last }) => (problem === "archived" ? last : [])),
    );
    return this.#segments.flatMap((segment, index): readonly Gap[] => {
      const before = this.#segments[index - 1];
      if (segment.isProvisional || archivedEnds.has(segment.first - 1)) return segment.gaps;
      const lost = before === undefined ? this.lostStart : undefined;
      if (lost !== undefined)
        return [{ kind: "segment-missing", fromMs: lost.fromMs, toMs: segment.startMs }, ...segment.gaps];
      if (before === undefined || before.last + 1 >= segment.first) return segment.gaps;
      const fromMs = earliestTimestampMs(before.watermarkMs);
      return [{ kind: "segment-missing", fromMs, toMs: segment.startMs }, ...segment.gaps];
    });
  }

  /** Returns the times that the lines of a segment without a footer may have. */
  timesAround({ first, last }: SegmentNumbers): TimeBounds {
    const before = this.#segments.findLast((segment) => segment.last < first);
    const after = this.#segments.find((segment) => segment.first > last);
    return [earliestTimestampMs(before?.watermarkMs ?? ALL_TIMES[0]), after?.startMs ?? ALL_TIMES[1]];
  }
}

/** Returns the last known limits of each glob. */
export function latestRules(segments: readonly Segment[]): ReadonlyMap<string, StoredRule> {
  const latest = new Map<string, StoredRule>();
  for (const { rules = [] } of segments) for (const rule of rules) latest.set(rule.glob, rule);
  return latest;
}

/** Returns the stored bytes of each rule, by its glob. */
export function usageOf(segments: readonly Segment[]): Map<string, number> {
  const usage = new Map<string, number>();
  for (const { shares } of segments)
    for (const [glob, bytes] of shares) usage.set(glob, (usage.get(glob) ?? 0) + bytes);
  return usage;
}

/** Returns the last segments that end at the Unix time `sinceMs` or later, with a stored size of at most `maxBytes` in all. */
export function newestSegments(segments: readonly Segment[], sinceMs: number, maxBytes: number): ReadonlySet<Segment> {
  let bytes = 0;
  const before = segments.findLastIndex(({ endMs, storedBytes }) => {
    bytes += storedBytes;
    return endMs < sinceMs || bytes > maxBytes;
  });
  return new Set(segments.slice(before + 1));
}
