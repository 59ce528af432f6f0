/** Decides which segments to merge, which to thin and which to delete. Each rule has its own age and size. */

import { HOUR_MS } from "../base/time-units.js";
import { MAX_SEGMENT_FRAMES } from "./segments/footer-limits.js";
import {
  type Frame,
  type KeeperState,
  type RetainedSegment,
  type Retention,
  SOURCE_RULE,
  type StoredRule,
} from "./segments/segment-format.js";
import { type Segment, usageOf } from "./segments/segment-set.js";
import type { SteadyTime } from "./steady-time.js";

const MIB = 2 ** 20;
/** Time to notice a typing error, such as `3d` for `30d`. */
const SHORTER_AGE_DELAY_MS = 24 * HOUR_MS;
/** A merged segment ends at the first of these limits. */
const MERGED = { storedBytes: 32 * MIB, textBytes: 128 * MIB, frames: MAX_SEGMENT_FRAMES, spanMs: HOUR_MS };
/** A segment has at most this share of the size or the age, because retention deletes whole segments. */
const MAX_SHARE = 1 / 16;
/** Rewriting a segment of this size costs little more than its footer. */
const TINY_BYTES = 16 * 1024;

/** Returns the retention that is in effect at `nowMs`, given the previous one and the configured age. */
export function retentionAt(before: Retention | undefined, ageMs: number, nowMs: number): Retention {
  if (before === undefined || ageMs >= before.ageMs) return { ageMs };
  const fromMs = before.shorter?.ageMs === ageMs ? before.shorter.fromMs : nowMs + SHORTER_AGE_DELAY_MS;
  return nowMs >= fromMs ? { ageMs } : { ageMs: before.ageMs, shorter: { ageMs, fromMs } };
}

type Ages = Pick<SteadyTime, "ageOf">;

export interface Limits {
  readonly ageMs: number;
  readonly maxBytes: number;
}

/** The limits of a source, and those of its globs. */
export interface AllLimits extends Limits {
  readonly rules?: readonly StoredRule[] | undefined;
  /**
   * Set while the disk is short of space. Returns the lasting bytes within which a glob replaces its oldest frames. Unlike `maxBytes`,
   * it is reached from above: frames are evicted only once at least as many bytes have been added.
   */
  readonly diskQuotaOf?: ((glob: string) => number) | undefined;
}

/** A glob whose limits are not known has none. */
export function limitsOf(all: AllLimits, glob: string): Limits {
  if (glob === SOURCE_RULE) return all;
  const { ageMs = Infinity, maxBytes = Infinity } = all.rules?.find((rule) => rule.glob === glob) ?? {};
  return { ageMs, maxBytes };
}

/** Returns the size above which a glob's frames are evicted. */
export const evictionBytesOf = (all: AllLimits, glob: string): number =>
  Math.min(limitsOf(all, glob).maxBytes, all.diskQuotaOf?.(glob) ?? Infinity);

/** The sum of all sizes. */
export const totalBytesOf = ({ maxBytes, rules = [] }: Omit<AllLimits, "ageMs">): number =>
  rules.reduce((sum, rule) => sum + (rule.maxBytes ?? Infinity), maxBytes);

/** The globs whose frames in a segment exceed their limits. The segments are in order. */
export type Expiry = ReadonlyMap<Segment, ReadonlySet<string>>;

/** The stored size at which a merged segment ends. */
export const mergedBytesOf = ({ maxBytes }: Limits): number => Math.min(MERGED.storedBytes, maxBytes * MAX_SHARE);

/** The size to which segments are deleted. The rest is room for a commit and a merge. */
export const retainedBytesOf = (limits: Limits): number => limits.maxBytes - 3 * mergedBytesOf(limits);

/** Merging drops the footers of small segments. */
export function lastingBytesOf(segment: Segment, glob: string): number {
  if (segment.isMerged) return segment.shares.get(glob) ?? 0;
  return segment.frames.reduce(
    (sum, { rule = SOURCE_RULE, storedBytes }) => sum + (rule === glob ? storedBytes : 0),
    0,
  );
}

/** Returns the sums of {@link lastingBytesOf} by glob. */
export function lastingUsageOf(segments: readonly Segment[]): Map<string, number> {
  const usage = new Map<string, number>();
  for (const segment of segments) {
    for (const glob of segment.shares.keys()) usage.set(glob, (usage.get(glob) ?? 0) + lastingBytesOf(segment, glob));
  }
  return usage;
}

/** Finds the oldest frames of each rule that exceed its limits. The newest segment stays, because it has the keeper's state. */
export function expiryOf(segments: readonly Segment[], all: AllLimits, time: Ages): Expiry {
  const expiry = new Map<Segment, Set<string>>();
  // A rule leaves this map at its first segment that stays.
  const usage = usageOf(segments);
  const lasting = all.diskQuotaOf && lastingUsageOf(segments);
  for (const segment of segments.slice(0, -1)) {
    if (usage.size === 0) break;
    for (const [glob, bytes] of segment.shares) {
      const [usedBytes, limits] = [usage.get(glob), limitsOf(all, glob)];
      // A removed rule is forgotten with its last frame, but may still have gaps.
      const isForgotten = bytes === 0 && limits.ageMs === Infinity;
      lasting?.set(glob, (lasting.get(glob) ?? 0) - lastingBytesOf(segment, glob));
      const isReplaced = (lasting?.get(glob) ?? 0) > (all.diskQuotaOf?.(glob) ?? Infinity);
      if (
        usedBytes !== undefined &&
        (isForgotten || isReplaced || usedBytes > retainedBytesOf(limits) || time.ageOf(segment) > limits.ageMs)
      ) {
        usage.set(glob, usedBytes - bytes);
        expiry.set(segment, (expiry.get(segment) ?? new Set<string>()).add(glob));
      } else usage.delete(glob);
    }
  }
  return expiry;
}

/** Returns the oldest segments of which nothing stays. Later ones are thinned instead, because a missing number is a gap. */
export function expiredSegments(segments: readonly Segment[], expiry: Expiry): readonly Segment[] {
  const end = segments.findIndex((segment) => expiry.get(segment)?.size !== segment.shares.size);
  return end < 0 ? segments : segments.slice(0, end);
}

/** Lowers the disk quotas by the margin of `KeeperState.retained`. */
function tighterDiskQuotas(all: AllLimits, newBytesOf: (glob: string) => number): AllLimits["diskQuotaOf"] {
  const { diskQuotaOf } = all;
  return diskQuotaOf && ((glob) => diskQuotaOf(glob) - newBytesOf(glob) - 3 * mergedBytesOf(limitsOf(all, glob)));
}

/** Returns `KeeperState.retained`. It leaves a margin, because `newBytes` and a merge are added before the next commit. */
export function retainedSegment(
  segments: readonly Segment[],
  limits: AllLimits,
  newBytes: number,
  time: Ages,
): KeeperState["retained"] {
  const tighter = {
    ...limits,
    maxBytes: limits.maxBytes - newBytes - 3 * mergedBytesOf(limits),
    diskQuotaOf: tighterDiskQuotas(limits, () => newBytes),
  };
  const expired = [...expiryOf(segments, tighter, time).values()].filter((globs) => globs.has(SOURCE_RULE)).length;
  const segment = segments[expired];
  // The newest segment may have been spared only for being the newest.
  if (segment === undefined || (expired === segments.length - 1 && segment.storedBytes > retainedBytesOf(tighter)))
    return undefined;
  return retainedOf(segment);
}

/** Returns `KeeperState.retainedByGlob`, with the same margin. `newBytesOf` returns what the next commit adds to a glob. */
export function retainedByGlob(
  segments: readonly Segment[],
  all: AllLimits,
  newBytesOf: (glob: string) => number,
  time: Ages,
): NonNullable<KeeperState["retainedByGlob"]> {
  const rules = (all.rules ?? []).map((rule) => {
    const limits = limitsOf(all, rule.glob);
    return { ...rule, maxBytes: limits.maxBytes - newBytesOf(rule.glob) - 3 * mergedBytesOf(limits) };
  });
  const expiry = expiryOf(segments, { ...all, rules, diskQuotaOf: tighterDiskQuotas(all, newBytesOf) }, time);
  return rules.flatMap(({ glob, ...limits }) => {
    const segment = segments.find((one) => one.shares.get(glob) && !expiry.get(one)?.has(glob));
    const isSpared = segment === segments.at(-1) && (segment?.shares.get(glob) ?? 0) > retainedBytesOf(limits);
    return segment === undefined || isSpared ? [] : { ...retainedOf(segment), glob };
  });
}

function retainedOf(segment: Segment): RetainedSegment {
  const timed: readonly Pick<Frame, "times">[] =
    segment.times[0] > Number.NEGATIVE_INFINITY ? [segment] : segment.frames;
  const fromMs = timed.reduce((min, { times }) => Math.min(min, times?.[0] ?? min), segment.startMs);
  return { first: segment.first, fromMs, endMs: segment.endMs };
}

/** Consecutive segments that are to become one, without their expired frames. */
class Run {
  readonly segments: Segment[] = [];
  /** The longest time that it may cover. */
  spanMs = MERGED.spanMs;
  isFull = false;
  readonly sizes = { storedBytes: 0, textBytes: 0, frames: 0 };
  readonly #usage = new Map<string, number>();
  readonly #limits: AllLimits;
  readonly #expiry: Expiry | undefined;

  constructor(limits: AllLimits, expiry?: Expiry) {
    this.#limits = limits;
    this.#expiry = expiry;
  }

  /** Adds a segment at either end. Returns false if it is not adjacent, or if the run is full or would cover too long a time. */
  add(segment: Segment): boolean {
    const [first = segment, last = segment] = [this.segments[0], this.segments.at(-1)];
    const isBefore = segment.last + 1 === first.first;
    const stays = (glob = SOURCE_RULE): boolean => !this.#expiry?.get(segment)?.has(glob);
    const shares = [...segment.shares].filter(([glob, bytes]) => bytes > 0 && stays(glob));
    const spanMs = Math.min(this.spanMs, ...shares.map(([glob]) => limitsOf(this.#limits, glob).ageMs * MAX_SHARE));
    const coveredMs = Math.abs(isBefore ? last.endMs - segment.startMs : segment.endMs - first.startMs);
    const fits = (isBefore || segment.first === last.last + 1) && coveredMs <= spanMs && !this.isFull;
    if (this.segments.length > 0 && !fits) return false;
    this.segments.splice(isBefore ? 0 : this.segments.length, 0, segment);
    this.spanMs = spanMs;
    const { sizes } = this;
    for (const [glob, bytes] of shares) {
      const usedBytes = (this.#usage.get(glob) ?? 0) + bytes;
      this.#usage.set(glob, usedBytes);
      this.isFull ||= usedBytes >= mergedBytesOf(limitsOf(this.#limits, glob));
      sizes.storedBytes += bytes;
    }
    const frames = this.#expiry?.has(segment) ? segment.frames.filter(({ rule }) => stays(rule)) : undefined;
    sizes.frames += (frames ?? segment.frames).length;
    sizes.textBytes += frames?.reduce((sum, { bytes }) => sum + bytes, 0) ?? segment.textBytes;
    this.isFull ||=
      sizes.storedBytes >= MERGED.storedBytes || sizes.textBytes >= MERGED.textBytes || sizes.frames >= MERGED.frames;
    return true;
  }
}

/** Returns the oldest small segments that are ready to be merged, or none. */
export function nextMerge(segments: readonly Segment[], limits: AllLimits, nowMs: number): readonly Segment[] {
  const run = new Run(limits);
  for (const segment of segments) {
    if (run.segments.length === 0 && segment.isMerged) continue;
    if (segment.isMerged || !run.add(segment) || run.isFull) return run.segments;
  }
  return Math.abs(nowMs - (run.segments[0]?.startMs ?? nowMs)) > run.spanMs ? run.segments : [];
}

export const needsThinning = (segment: Segment, expiry: Expiry): boolean =>
  [...(expiry.get(segment) ?? [])].some((glob) => segment.shares.get(glob) !== 0);

/**
 * Returns the oldest segments with expired frames, which are to become one. A noisy log would leave many tiny segments, so they
 * also absorb their predecessors. Those must be of a similar size, which limits how often a line is rewritten.
 */
export function nextThinning(segments: readonly Segment[], limits: AllLimits, expiry: Expiry): readonly Segment[] {
  const start = segments.findIndex((segment) => needsThinning(segment, expiry));
  if (start < 0) return [];
  const run = new Run(limits, expiry);
  for (const segment of segments.slice(start)) if (!needsThinning(segment, expiry) || !run.add(segment)) break;
  for (const segment of segments.slice(0, start).reverse()) {
    const isSmall = segment.storedBytes <= Math.max(TINY_BYTES, 2 * run.sizes.storedBytes);
    // The empty segment that precedes the first rule must stay. See `Commits`.
    const isFree = segment.isThinned || (segment.rules !== undefined && segment.textBytes > 0);
    if (!isSmall || !isFree || !run.add(segment)) break;
  }
  return run.segments;
}
