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

interface Lateness {
  readonly atMs: number;
  isOnTrial: boolean;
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

  record(late: readonly NodeId[], answered: readonly NodeId[]): void {
    for (const holder of answered) this.#late.delete(holder);
    for (const holder of late) this.#late.set(holder, { atMs: this.#clock.nowMs(), isOnTrial: false });
  }

  #forgetOld(): void {
    for (const [holder, { atMs, isOnTrial }] of this.#late)
      if (!isOnTrial && this.#clock.nowMs() - atMs > FORGET_MS) this.#late.delete(holder);
  }

  #startTrial(holder: NodeId, trial: Lifetime): boolean {
    const lateness = this.#late.get(holder);
    const member = memberIn(this.#view(), holder);
    const pauseMs = member?.state === "alive" && member.demoted !== true ? PAUSE_MS.healthy : PAUSE_MS.lagging;
    if (lateness === undefined || lateness.isOnTrial || this.#clock.nowMs() - lateness.atMs < pauseMs) return false;
    lateness.isOnTrial = true;
    trial.own(() => {
      lateness.isOnTrial = false;
    });
    return true;
  }
}
