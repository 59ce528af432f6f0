/** Computes which logs take the space of a keeper, and how fast it fills. It reads only the footers in memory. */

import { unrotatedPath } from "../base/rotated-names.js";
import { DAY_MS, MINUTE_MS } from "../base/time-units.js";
import type { SpaceUse } from "../generated/logmr/v1/cluster.js";
import { scopeName, scopeOfPath } from "../job/pods.js";
import { compilePermitted } from "../job/source-rights.js";
import { lastingBytesOf } from "./retention.js";
import type { Frame, Stream } from "./segments/segment-format.js";
import { SOURCE_RULE } from "./segments/segment-format.js";
import type { SegmentSet } from "./segments/segment-set.js";
import type { KeeperClock } from "./streams/keeper-ports.js";

const MAX_LISTED = 20;
/** A rate over less time says nothing. */
const MIN_RATE_WINDOW_MS = 5_000;
/** Reading packs is costly, and a console polls. */
const PACKED_CACHE_MS = 5 * MINUTE_MS;

interface UsedSpace {
  /** The compressed text, without indexes and footers. */
  readonly storedBytes: number;
  readonly oldestMs: number | undefined;
  readonly largest: readonly SpaceUse[];
  /** Omits the lines that count toward the quota of a glob. */
  readonly largestWithoutQuota: readonly SpaceUse[];
}

const cache = new WeakMap<SegmentSet, { readonly key: string; readonly atMs: number; readonly used: UsedSpace }>();

const largestOf = (sizes: ReadonlyMap<string, number>): readonly SpaceUse[] =>
  Array.from(sizes, ([name, storedBytes]) => ({ name, storedBytes }))
    .sort((left, right) => right.storedBytes - left.storedBytes)
    .slice(0, MAX_LISTED);

/** Sums up the logs that match the `permitted` globs, or all logs, by workload, unit or log. */
export async function usedSpaceOf(
  set: SegmentSet,
  permitted: readonly string[] | undefined,
  clock: KeeperClock,
): Promise<UsedSpace> {
  const [key, cached] = [JSON.stringify(permitted ?? null), cache.get(set)];
  if (cached?.key === key && clock.nowMs() - cached.atMs < PACKED_CACHE_MS) return cached.used;
  const { matches } = compilePermitted(permitted);
  const sizes = new Map<string, number>();
  const sizesWithoutQuota = new Map<string, number>();
  let [storedBytes, oldestMs] = [0, Number.POSITIVE_INFINITY];
  const add = ({ path, log, pod, units, mtimeMs }: Stream, frames: Iterable<Frame>): void => {
    const readable = (units?.length ? units : [path]).find(matches);
    if (readable === undefined) return;
    const pods = scopeOfPath(path, pod?.workload);
    const name = pods
      ? scopeName(pods)
      : units?.length
        ? readable
        : pod?.container?.name || unrotatedPath(matches(log) ? log : path);
    for (const frame of frames) {
      sizes.set(name, (sizes.get(name) ?? 0) + frame.storedBytes);
      if ((frame.rule ?? SOURCE_RULE) === SOURCE_RULE)
        sizesWithoutQuota.set(name, (sizesWithoutQuota.get(name) ?? 0) + frame.storedBytes);
      storedBytes += frame.storedBytes;
      oldestMs = Math.min(oldestMs, frame.times?.[0] ?? mtimeMs);
    }
  };
  const { unpacked, packs } = set.streams;
  for (const { stream, allFrames } of unpacked) add(stream, allFrames);
  for (const pack of packs) {
    for (const { stream, frames } of pack.read())
      add(
        stream,
        frames.map(([frame]) => frame),
      );
    await clock.pause();
  }
  const used = {
    storedBytes,
    oldestMs: Number.isFinite(oldestMs) ? oldestMs : undefined,
    largest: largestOf(sizes),
    largestWithoutQuota: largestOf(sizesWithoutQuota),
  };
  if (packs.length > 0) cache.set(set, { key, atMs: clock.nowMs(), used });
  return used;
}

/** Returns a rule's stored bytes per day over the last day, without the first copy of existing files. Undefined if it is too early. */
export function dailyBytesOf({ segments }: SegmentSet, nowMs: number, glob: string): number | undefined {
  // Earlier segments may have lost the rule's lines, or may predate it.
  const start = Math.max(
    0,
    segments.findIndex(({ shares }) => shares.get(glob)),
  );
  const [first, ...later] = segments
    .slice(start)
    .filter(({ watermarkMs, endMs }) => watermarkMs > 0 && endMs >= nowMs - DAY_MS);
  const windowMs = (later.at(-1)?.endMs ?? 0) - (first?.endMs ?? 0);
  if (windowMs < MIN_RATE_WINDOW_MS) return undefined;
  return (later.reduce((sum, segment) => sum + lastingBytesOf(segment, glob), 0) * DAY_MS) / windowMs;
}
