/** Finds the pauses between a keeper's polls in which files may have come and gone unseen. */

import { basename, dirname } from "node:path";
import type { Gap, GapDirectory } from "../job/gaps.js";
import { isPodDirectory } from "../job/pods.js";
import type { Clock } from "../ports/clock.js";
import type { ChangedDirectory } from "../sources/follow/source-watch.js";
import type { KeptFile } from "./segments/segment-format.js";
import type { Segment, SegmentSet } from "./segments/segment-set.js";
import type { SourceFiles } from "./streams/keeper-ports.js";

/** A longer pause is a gap if a directory has changed. */
const DOWNTIME_MS = { active: 3_500, watched: 20_000 };
/** File times come from a coarser clock than the wall clock. */
const CLOCK_MARGIN_MS = 1_000;
/** No pod can be created, run, be deleted and lose its directory in less time. */
const MIN_POD_LIFE_MS = 4_000;
/** A gap with more directories applies to the whole source. */
const MAX_DIRECTORIES = 256;

/** Returns when the previous process last polled. Its clock may have been ahead. */
function lastPollOf({ watermarkMs, endMs, steady }: Segment, nowMs: number): number {
  const polledMs = watermarkMs || endMs;
  return polledMs <= nowMs ? polledMs : Math.min(nowMs, Math.floor(polledMs - endMs + (steady?.timeMs ?? endMs)));
}

/**
 * Omits the directories in which the kubelet cannot have deleted an unseen file. It deletes a container's oldest file first, and
 * the loss of a file that was followed is a gap of its own.
 */
function directoriesAtRisk(
  changed: readonly ChangedDirectory[],
  files: readonly KeptFile[],
  lastPollMs: number,
): readonly GapDirectory[] {
  const followed = new Set(
    files.flatMap(({ position: { path }, isSettled }) => (isSettled ? [] : `${dirname(path)}/`)),
  );
  // Only the node's own log is settled while it exists under its current name.
  const own = files.find(
    ({ position: { path, identity }, isSettled }) => isSettled && identity !== "" && /\/logmr\/\d+\.log$/.test(path),
  );
  const ownPod = own && dirname(dirname(own.position.path));
  const uncollected = ownPod !== undefined && wasDeletedAt(ownPod, changed, lastPollMs) ? basename(ownPod) : undefined;
  return changed.flatMap(({ path, names }): GapDirectory | [] => {
    if (ownPod !== undefined && isPodDirectory(ownPod) && path.startsWith(ownPod)) return [];
    if (isPodDirectory(dirname(path))) return followed.has(path) || names.join() === "0.log" ? [] : { path };
    if (names.length === 0) return { path };
    // The directory of a container is removed only with that of its pod.
    if (isPodDirectory(path.slice(0, -1))) return [];
    if (!names.every(isPodDirectory)) return { path };
    // The kubelet removes the directories of all deleted pods in one pass per minute. If that of this node's predecessor is
    // still there, none has been removed since its deletion, and a pod that came and went has left its own changed directory.
    return uncollected !== undefined && names.includes(uncollected) ? [] : { path, hasPods: true };
  });
}

/** Whether the log of this node's pod was removed right after a time. The kubelet does that once the container of a deleted pod has ended. */
const wasDeletedAt = (pod: string, changed: readonly ChangedDirectory[], timeMs: number): boolean =>
  changed.some(
    ({ path, names, changedMs }) =>
      path === `${pod}/logmr/` && names.length === 0 && changedMs - timeMs < MIN_POD_LIFE_MS,
  );

export class Downtime {
  readonly #files: Pick<SourceFiles, "lastChangeMs" | "changedDirectories">;
  readonly #clock: Clock;
  /** When the last poll began, or undefined before the first one. */
  #polledAtMs: number | undefined;
  #polledWallMs = 0;
  #minPollMs = Number.POSITIVE_INFINITY;
  /** Whether the directories were watched when the last poll began. */
  #wasWatched = false;
  /** The change that ended the last watch. The poll that it caused has seen it. */
  #seenChangeMs: number | undefined;

  constructor(files: Pick<SourceFiles, "lastChangeMs" | "changedDirectories">, clock: Clock) {
    this.#files = files;
    this.#clock = clock;
  }

  /** Returns the gap since the last poll, if any. */
  beginPoll(isWatched: boolean, { segments, state }: SegmentSet): Gap | undefined {
    const newest = segments.at(-1);
    const [nowMs, startMs] = [this.#clock.wallMs(), this.#clock.nowMs()];
    const seenMs =
      this.#polledAtMs === undefined
        ? newest && lastPollOf(newest, nowMs)
        : Math.min(this.#polledWallMs, nowMs - Math.floor(startMs - this.#polledAtMs));
    const maxPauseMs = (this.#wasWatched ? DOWNTIME_MS.watched : DOWNTIME_MS.active) + this.#minPollMs;
    const wasDown = this.#polledAtMs === undefined || startMs - this.#polledAtMs > maxPauseMs;
    const hasWoken = this.#wasWatched && !isWatched;
    const changeMs = wasDown || hasWoken ? this.#files.lastChangeMs() : 0;
    const isGap =
      seenMs !== undefined && wasDown && changeMs >= seenMs - CLOCK_MARGIN_MS && changeMs !== this.#seenChangeMs;
    if (hasWoken && Number.isFinite(changeMs)) this.#seenChangeMs = changeMs;
    [this.#polledAtMs, this.#polledWallMs, this.#wasWatched] = [startMs, nowMs, isWatched];
    if (!isGap) return undefined;
    const gap = { kind: "downtime", fromMs: seenMs - CLOCK_MARGIN_MS, toMs: nowMs } as const;
    const changed = this.#files.changedDirectories?.(gap.fromMs);
    const directories = changed && directoriesAtRisk(changed, state?.files ?? [], seenMs);
    if (directories === undefined || directories.length > MAX_DIRECTORIES) return gap;
    return directories.length === 0 ? undefined : { ...gap, directories };
  }

  endPoll(): void {
    this.#minPollMs = Math.min(this.#minPollMs, this.#clock.nowMs() - (this.#polledAtMs ?? 0));
  }
}
