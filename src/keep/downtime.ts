/** Finds the pauses between a keeper's polls in which files may have come and gone unseen. */

import type { Gap } from "../job/gaps.js";
import type { Clock } from "../ports/clock.js";
import type { Segment } from "./segments/segment-set.js";
import type { SourceFiles } from "./streams/keeper-ports.js";

/** A longer pause is a gap if a directory has changed. */
const DOWNTIME_MS = { active: 3_500, watched: 20_000 };
/** File times come from a coarser clock than the wall clock. */
const CLOCK_MARGIN_MS = 1_000;

/** Returns when the previous process last polled. Its clock may have been ahead. */
function lastPollOf({ watermarkMs, endMs, steady }: Segment, nowMs: number): number {
  const polledMs = watermarkMs || endMs;
  return polledMs <= nowMs ? polledMs : Math.min(nowMs, Math.floor(polledMs - endMs + (steady?.timeMs ?? endMs)));
}

export class Downtime {
  readonly #files: Pick<SourceFiles, "lastChangeMs">;
  readonly #clock: Clock;
  /** When the last poll began, or undefined before the first one. */
  #polledAtMs: number | undefined;
  #polledWallMs = 0;
  #minPollMs = Number.POSITIVE_INFINITY;
  /** Whether the directories were watched when the last poll began. */
  #wasWatched = false;
  /** The change that ended the last watch. The poll that it caused has seen it. */
  #seenChangeMs: number | undefined;

  constructor(files: Pick<SourceFiles, "lastChangeMs">, clock: Clock) {
    this.#files = files;
    this.#clock = clock;
  }

  /** Returns the gap since the last poll, if any. `newest` is the last segment. */
  beginPoll(isWatched: boolean, newest: Segment | undefined): Gap | undefined {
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
    return isGap ? { kind: "downtime", fromMs: seenMs - CLOCK_MARGIN_MS, toMs: nowMs } : undefined;
  }

  endPoll(): void {
    this.#minPollMs = Math.min(this.#minPollMs, this.#clock.nowMs() - (this.#polledAtMs ?? 0));
  }
}
