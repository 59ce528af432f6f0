/**
 * Records the lines that a size limit deletes early, until they would have expired. There is one record for each existing file,
 * and a bounded number for all removed ones.
 */

import { unrotatedPath } from "../base/rotated-names.js";
import { commonScope, scopeName } from "../job/pods.js";
import type { KeeperOptions } from "./keeper-options.js";
import type { Limits } from "./retention.js";
import type { Eviction, KeeperState } from "./segments/segment-format.js";
import type { KeptFrame, SegmentSet } from "./segments/segment-set.js";
import type { SteadyTime } from "./steady-time.js";
import type { StreamPods } from "./streams/stream-pods.js";

const MAX_GROUPS = 128;

/** Each is tried if the previous one gives too many groups. */
const GROUP_KEYS: readonly ((eviction: Eviction) => string)[] = [
  ({ pods, prefix }) => (pods === undefined ? unrotatedPath(prefix) : scopeName(pods)),
  ({ pods, prefix }) => pods?.namespace ?? prefix.slice(0, prefix.indexOf("/") + 1),
  () => "",
];

function joined(earlier: Eviction | undefined, later: Eviction): Eviction {
  if (earlier === undefined) return later;
  let length = 0;
  while (length < later.prefix.length && earlier.prefix[length] === later.prefix[length]) length += 1;
  return {
    ...(earlier.evictedMs > later.evictedMs ? earlier : later),
    prefix: later.prefix.slice(0, length),
    pods: commonScope(earlier.pods, later.pods),
    fromMs: Math.min(earlier.fromMs, later.fromMs),
    toMs: Math.max(earlier.toMs, later.toMs),
    expiresMs: Math.max(earlier.expiresMs, later.expiresMs),
  };
}

function grouped(evictions: readonly Eviction[]): readonly Eviction[] {
  const groups = new Map<string, Eviction>();
  for (const keyOf of GROUP_KEYS) {
    groups.clear();
    for (const eviction of evictions) {
      const key = JSON.stringify([eviction.glob, keyOf(eviction)]);
      groups.set(key, joined(groups.get(key), eviction));
    }
    if (groups.size <= MAX_GROUPS) break;
  }
  return [...groups.values()];
}

export class Evictions {
  /** Whether there are records that no commit has stored. */
  hasChanges = false;
  /** The Unix time of the latest eviction, in milliseconds. */
  latestMs: number | undefined;
  readonly #set: SegmentSet;
  readonly #time: () => SteadyTime;
  readonly #hasFile: (stream: string) => boolean;
  readonly #pods: StreamPods;
  readonly #byStream = new Map<string, Eviction>();
  #groups: readonly Eviction[] = [];

  constructor(set: SegmentSet, time: () => SteadyTime, hasFile: (stream: string) => boolean, pods: StreamPods) {
    this.#set = set;
    this.#time = time;
    this.#hasFile = hasFile;
    this.#pods = pods;
  }

  /** The records that have not expired. Those with a `stream` are not missing from results yet. */
  get all(): readonly Eviction[] {
    if (this.#groups.length + this.#byStream.size === 0) return [];
    const nowMs = this.#time().nowMs();
    const ended: Eviction[] = [];
    for (const [id, eviction] of this.#byStream) {
      if (this.#hasFile(id) && eviction.expiresMs > nowMs) continue;
      this.#byStream.delete(id);
      ended.push({ ...eviction, stream: undefined });
    }
    const current = [...this.#groups, ...ended].filter(({ expiresMs }) => expiresMs > nowMs);
    this.#groups = ended.length === 0 ? current : grouped(current);
    return [...this.#groups, ...this.#byStream.values()];
  }

  get saved(): KeeperState["evicted"] {
    return { first: this.#set.segments[0]?.first ?? 1, lines: this.all };
  }

  /** Continues from the newest state, and from the latest records, which a thinned segment may have instead. */
  resume(
    { evicted, retention: { ageMs }, sinceMs }: KeeperState,
    { maxBytes, globs = [] }: Pick<KeeperOptions, "maxBytes" | "globs">,
  ): void {
    const [first, stored] = [evicted?.first ?? 1, this.#set.evictions];
    const { rules = [] } = this.#set.segments.at(-1) ?? {};
    const hasNewRule = globs.some(({ glob }) => !rules.some((rule) => rule.glob === glob));
    const lines = stored.map((one) => (hasNewRule && one.glob === undefined ? { ...one, predatesRule: true } : one));
    for (const one of lines) if (one.stream !== undefined) this.#byStream.set(one.stream, one);
    this.#groups = lines.filter(({ stream }) => stream === undefined);
    for (const { evictedMs } of lines) this.latestMs = Math.max(this.latestMs ?? 0, evictedMs);
    const { segments, storedBytes, lostStart } = this.#set;
    const [oldest] = segments;
    if (oldest === undefined || oldest.isProvisional || oldest.first <= first || lostStart !== undefined) return;
    if (storedBytes < maxBytes / 2 && lines.length === 0) return;
    // A crash or an older release has left no record of the segments before the oldest one.
    const toMs = oldest.startMs;
    const times = { fromMs: Math.min(sinceMs, toMs - ageMs), toMs, expiresMs: toMs + ageMs };
    const limit = { maxBytes: Math.min(maxBytes, 2 * storedBytes), evictedMs: segments.at(-1)?.endMs ?? toMs };
    this.#groups = grouped([...this.#groups, { prefix: "", ...times, ...limit }]);
  }

  /** Adds the records of the segments that have turned up since the start, as when a new machine reaches its bucket. */
  adoptStored(): void {
    const stored = this.#set.evictions;
    for (const one of stored) {
      const own = one.stream === undefined ? undefined : this.#byStream.get(one.stream);
      if (one.stream !== undefined) this.#byStream.set(one.stream, own === undefined ? one : joined(one, own));
      this.latestMs = Math.max(this.latestMs ?? 0, one.evictedMs);
    }
    this.#groups = grouped([...stored.filter(({ stream }) => stream === undefined), ...this.#groups]);
  }

  /** Call it before retention removes the frames. Those that have reached their age are ignored. */
  record(frames: readonly KeptFrame[], { glob, ageMs, maxBytes }: Limits & Pick<Eviction, "glob">): void {
    const time = this.#time();
    for (const { stream: id, segment, times } of frames) {
      const leftMs = ageMs - time.ageOf(segment);
      const stream = leftMs > 0 ? this.#set.streams.get(id)?.stream : undefined;
      if (stream === undefined || stream.withdrawn !== undefined) continue;
      const { path, log, units } = stream;
      const [[fromMs, toMs], evictedMs] = [times ?? [segment.startMs, segment.endMs], time.nowMs()];
      // The globs of a journal select units, not paths.
      const logs = units ? { prefix: "" } : { prefix: log, path, pods: this.#pods.scopeToStore(stream) };
      const eviction = { ...logs, stream: id, glob, maxBytes, fromMs, toMs, evictedMs, expiresMs: evictedMs + leftMs };
      this.#byStream.set(id, joined(this.#byStream.get(id), eviction));
      [this.hasChanges, this.latestMs] = [true, evictedMs];
    }
  }
}
