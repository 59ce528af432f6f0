/**
 * The one rule by which a console, the node that a client calls, and a holder bound their work. A slot is held until its work ends.
 * A burst waits in order of arrival. Under a standing queue, the newest work goes first and the rest is refused early, as with adaptive
 * LIFO and CoDel in Ben Maurer's "Fail at Scale" (ACM Queue, 2015). See docs/internals/protocol.md#overload.
 */

import type { Cancel, Clock } from "../../ports/clock.js";
import { QueueTrend } from "./queue-trend.js";
import { UserDemand } from "./user-demand.js";

export interface AdmissionLimits {
  readonly slots: number;
  /** By default, one user may have all slots. */
  readonly slotsPerUser?: number;
  /** New work is refused at once if this much waits, and other work if twice as much does. */
  readonly maxWaiting: number;
  /** How long new work waits during a burst. */
  readonly maxWaitMs: number;
}

/**
 * - `rule`: the query of an alert rule. It goes first.
 * - `follow-up`: a further step of work that was admitted. It goes before new work, and waits as long as its caller does.
 * - `new`: anything else.
 */
export type Priority = "rule" | "follow-up" | "new";

export interface Applicant {
  readonly priority: Priority;
  readonly user: string;
  /** The time over which a burst of such work arrives. */
  readonly burstMs: number;
  /** Whether the work comes from a standing queue. The slots of that queue keep this one from growing. */
  readonly isInSurge?: boolean | undefined;
  onAdmitted(): void;
  onRefused(): void;
}

interface Waiter extends Applicant {
  readonly arrivedMs: number;
}

/** The work that has slots. */
export interface RunningWork {
  readonly count: number;
  /** The time since the oldest of it was admitted, or 0 if there is none. */
  readonly longestMs: number;
}

/** Further limits that change with the load. They are polled while new work waits. */
interface Conditions {
  /** Whether new work may take a free slot. */
  readonly hasRoom?: (running: RunningWork) => boolean;
  /** Whether there will be room in a moment. The newest work then keeps the longer wait under a standing queue. */
  readonly expectsRoom?: () => boolean;
  /** Replaces that of the limits. */
  readonly maxWaitMs?: () => number;
}

const NOTHING_RUNNING: RunningWork = { count: 0, longestMs: 0 };

/** How long new work waits under a standing queue. */
const STANDING_WAIT_MS = 2_000;
const REVIEW_MS = 250;
/** After this many turns, a backlog of rules alternates with other work. Rules that catch up after an outage would starve it. */
const MAX_RULE_TURNS = 8;

export class Admission {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly #limits: AdmissionLimits;
  readonly #conditions: Conditions;
  readonly #trend = new QueueTrend();
  readonly #demand = new UserDemand();
  /** In order of arrival. */
  readonly #waiting = new Set<Waiter>();
  /** With the times of their admission, in that order. */
  readonly #running = new Map<Waiter, number>();
  /** The number of turns since no rule was waiting. */
  #ruleTurns = 0;
  #isAdmitting = false;
  #stopReview: Cancel | undefined;

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">, limits: AdmissionLimits, conditions: Conditions = {}) {
    this.#clock = clock;
    this.#limits = limits;
    this.#conditions = conditions;
  }

  /** The number of waiting applicants, without rules. */
  get waiting(): number {
    return [...this.#waiting].filter(({ priority }) => priority !== "rule").length;
  }

  get isStanding(): boolean {
    return this.#trend.isStanding(this.#clock.nowMs());
  }

  /** Calls one of the callbacks, possibly at once. `onEntered` first receives the function that frees the slot or leaves the queue. */
  enter(applicant: Applicant, onEntered: (leave: Cancel) => void): void {
    const waiter = { ...applicant, arrivedMs: this.#clock.nowMs() };
    const { priority, user, burstMs, arrivedMs } = waiter;
    if (priority === "new") this.#demand.add(user, arrivedMs);
    const isPreferred = priority !== "new" || this.#demand.isLight(user);
    if (priority !== "rule" && this.waiting >= this.#limits.maxWaiting * (isPreferred ? 2 : 1)) {
      this.#trend.rejected(arrivedMs, burstMs);
      waiter.onRefused();
      return;
    }
    this.#waiting.add(waiter);
    onEntered(() => {
      if (this.#waiting.delete(waiter) || this.#running.delete(waiter)) this.#admit();
    });
    this.#admit();
    if (priority !== "new" || !this.#waiting.has(waiter)) return;
    // The other queue stands long after its surge. Only a refusal makes this one do so too, or the two periods would add up.
    if (waiter.isInSurge) this.#trend.standUntil(arrivedMs + STANDING_WAIT_MS + 2 * REVIEW_MS);
    this.#trend.queued(arrivedMs, this.#running.size + this.#waiting.size, burstMs);
  }

  /** Records new work that another limit has refused. That limit keeps the queue from growing, which would hide a flood. */
  countRejection({ user, burstMs }: Pick<Applicant, "user" | "burstMs">): void {
    this.#demand.add(user, this.#clock.nowMs());
    this.#trend.rejected(this.#clock.nowMs(), burstMs);
  }

  /** Work that ends at once frees its slot from within this loop. */
  #admit(): void {
    if (this.#isAdmitting) return;
    this.#isAdmitting = true;
    try {
      for (let next = this.#next(); next !== undefined; next = this.#next()) {
        this.#waiting.delete(next);
        this.#running.set(next, this.#clock.nowMs());
        next.onAdmitted();
      }
    } finally {
      this.#isAdmitting = false;
      this.#scheduleReview();
    }
  }

  #next(): Waiter | undefined {
    const { slots, slotsPerUser = slots } = this.#limits;
    if (this.#running.size >= slots || this.#waiting.size === 0) return undefined;
    const running = [...this.#running.keys()];
    const eligible = [...this.#waiting].filter(
      ({ user }) => running.filter((other) => other.user === user).length < slotsPerUser,
    );
    const rule = eligible.find(({ priority }) => priority === "rule");
    const other = this.#nextOf(eligible);
    this.#ruleTurns = rule === undefined ? 0 : this.#ruleTurns + 1;
    const yields = this.#ruleTurns > MAX_RULE_TURNS && this.#ruleTurns % 2 === 1;
    return yields ? (other ?? rule) : (rule ?? other);
  }

  /** Returns the next waiter that is not a rule. */
  #nextOf(waiters: readonly Waiter[]): Waiter | undefined {
    const others = waiters.filter(({ priority }) => priority !== "rule");
    const light = others.filter(({ user }) => this.#demand.isLight(user));
    const candidates = light.length > 0 ? light : others;
    const followUp = candidates.find(({ priority }) => priority === "follow-up");
    if (followUp !== undefined) return followUp;
    const nowMs = this.#clock.nowMs();
    const [admittedMs = nowMs] = this.#running.values();
    const running = { count: this.#running.size, longestMs: nowMs - admittedMs };
    // The work of a user who floods the queue does not count against the others.
    if (this.#conditions.hasRoom?.(light.length > 0 ? NOTHING_RUNNING : running) ?? true)
      return candidates.at(this.#trend.isStanding(nowMs) ? -1 : 0);
    return this.#overdueOf(light, nowMs) ?? others.find(({ priority }) => priority === "follow-up");
  }

  /** A flood through other nodes can leave this one no room at all. The other users then get one slot regardless. */
  #overdueOf(light: readonly Waiter[], nowMs: number): Waiter | undefined {
    if ([...this.#running.keys()].some(({ user }) => this.#demand.isLight(user))) return undefined;
    return light.findLast(({ arrivedMs }) => nowMs - arrivedMs >= STANDING_WAIT_MS);
  }

  #scheduleReview(): void {
    if (this.#waiting.size === 0) this.#trend.emptied();
    if ([...this.#waiting].some(({ priority }) => priority === "new")) {
      this.#stopReview ??= this.#clock.setTimer(REVIEW_MS, () => this.#review());
      return;
    }
    this.#stopReview?.();
    this.#stopReview = undefined;
  }

  /** Refuses the new work that has waited too long. The flood of another user does not shorten the wait of the next few in line. */
  #review(): void {
    this.#stopReview = undefined;
    const nowMs = this.#clock.nowMs();
    const { slots } = this.#limits;
    const maxWaitMs = this.#conditions.maxWaitMs?.() ?? this.#limits.maxWaitMs;
    const limitMs = this.#trend.isStanding(nowMs) ? STANDING_WAIT_MS : maxWaitMs;
    const fresh = [...this.#waiting].filter(({ priority }) => priority === "new");
    const spared = fresh.filter(({ user }) => this.#demand.isLight(user)).slice(-slots);
    if (this.#conditions.expectsRoom?.() === true) spared.push(...fresh.slice(-1));
    const refused = fresh.filter((one) => nowMs - one.arrivedMs >= (spared.includes(one) ? maxWaitMs : limitMs));
    if (refused.length > 0) this.#trend.overflowed(nowMs);
    for (const waiter of refused) this.#waiting.delete(waiter);
    for (const waiter of refused) waiter.onRefused();
    this.#admit();
  }
}
