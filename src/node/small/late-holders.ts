/**
 * Remembers the holders that were late, so that the following searches do not each wait for them and add to their load. After a pause,
 * one search at a time tries such a holder again.
 */

import type { NodeId } from "../../base/ids.js";
import type { Lifetime } from "../../base/lifetime.js";
import { memberIn, type View } from "../../cluster/member.js";
import type { Clock } from "../../ports/clock.js";

/** The pause is longer while the holder reports lag or is suspect, because a trial would only delay its rules. */
const PAUSE_MS = { healthy: 3_000, lagging: 20_000 };
/** Without another trial, lateness that is this old says nothing about the present. */
const FORGET_MS = 30_000;
/** Slow answers keep a holder late for at most this long. One with far more logs than the others is always slow. */
const MAX_SLOW_MS = 120_000;

interface Lateness {
  readonly atMs: number;
  /** When its latest pause began. */
  pausedAtMs: number;
  isOnTrial: boolean;
  /** Whether it has answered since it was late, although slowly. */
  hasAnswered: boolean;
}

export class LateHolders {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #view: () => View;
  readonly #late = new Map<NodeId, Lateness>();

  constructor(clock: Pick<Clock, "nowMs">, view: () => View) {
    this.#view = view;
    this.#clock = clock;
  }

  has(holder: NodeId): boolean {
    this.#forgetOld();
    return this.#late.has(holder);
  }

  /** Whether a holder is still late only because its answers are slow. */
  isMerelySlow(holder: NodeId): boolean {
    return this.#late.get(holder)?.hasAnswered === true;
  }

  /**
   * Returns those of a request's holders that it should omit, which are never more than half. If the request is given a `trial`, it
   * tries the holders whose pause is over, and no other request does until that lifetime ends.
   */
  skippedOf(holders: readonly NodeId[], trial?: Lifetime): readonly NodeId[] {
    this.#forgetOld();
    const late = holders.filter((holder) => this.#late.has(holder));
    if (2 * late.length > holders.length) return [];
    return late.filter((holder) => trial === undefined || !this.#startTrial(holder, trial));
  }

  /** `slow` has the holders that took far longer than the others. One that was late has not recovered then, even if it has answered. */
  record(late: readonly NodeId[], answered: readonly NodeId[], slow: readonly NodeId[] = []): void {
    const nowMs = this.#clock.nowMs();
    for (const holder of answered) {
      const lateness = this.#late.get(holder);
      if (lateness !== undefined && slow.includes(holder)) {
        lateness.pausedAtMs = nowMs;
        lateness.hasAnswered = true;
      } else this.#late.delete(holder);
    }
    for (const holder of late)
      this.#late.set(holder, { atMs: nowMs, pausedAtMs: nowMs, isOnTrial: false, hasAnswered: false });
  }

  #forgetOld(): void {
    const nowMs = this.#clock.nowMs();
    for (const [holder, { atMs, pausedAtMs, isOnTrial }] of this.#late)
      if (!isOnTrial && (nowMs - pausedAtMs > FORGET_MS || nowMs - atMs > MAX_SLOW_MS)) this.#late.delete(holder);
  }

  #startTrial(holder: NodeId, trial: Lifetime): boolean {
    const lateness = this.#late.get(holder);
    const member = memberIn(this.#view(), holder);
    const pauseMs = member?.state === "alive" && member.demoted !== true ? PAUSE_MS.healthy : PAUSE_MS.lagging;
    if (lateness === undefined || lateness.isOnTrial || this.#clock.nowMs() - lateness.pausedAtMs < pauseMs)
      return false;
    lateness.isOnTrial = true;
    trial.own(() => {
      lateness.isOnTrial = false;
    });
    return true;
  }
}
