/**
 * Decides which ticks of a rule to evaluate, and applies their observations. The newest tick comes first, and the ticks that
 * were missed are backfilled after it. Every tick is evaluated or reported.
 */

import { definedOnly } from "../../base/defined-only.js";
import { shortDuration } from "../../base/duration.js";
import { backfillRule } from "../../job/alert-backfill.js";
import {
  advanceRule,
  alertKeyOf,
  isReportedUnknown,
  type Observation,
  type RuleStatus,
  type Timing,
  type Transition,
} from "../../job/alert-status.js";
import type { Protocol } from "../protocol.js";
import type { LiveRule } from "./alert-table.js";
import type { Evaluation, Gap } from "./entries.js";
import { type LateCheck, LateWatch } from "./late-watch.js";

/** The number of values kept per rule: one hour at the default interval. */
const MAX_RECENT = 120;
/** A backfill is abandoned after this many failures, so that it cannot keep a rule unknown. */
const MAX_BACKFILL_FAILURES = 3;

const CATCHING_UP = "earlier ticks are not evaluated yet";

/** A tick's observation, with those of the missed ticks that the backfill has reached. */
export interface Observed {
  readonly latest: Observation;
  readonly earlier: readonly Observation[];
  /** The ticks that were evaluated again, because records have arrived late. */
  readonly corrected?: readonly Observation[];
}

export interface Advance extends Transition, Pick<Evaluation, "recent" | "gap" | "isOverloaded" | "late"> {
  /** The complete observations within `gap`, which the next backfill need not repeat. */
  readonly backfilled?: readonly Observation[];
}

/** A rule, and how far it has been evaluated. */
export class RuleProgress {
  readonly #entry: LiveRule;
  readonly #protocol: Protocol;
  readonly #last: Evaluation | undefined;
  readonly #backfilled: readonly Observation[];
  readonly #everyMs: number;

  /** `last` and its {@link Advance.backfilled} are ignored if they belong to another version of the rule. */
  constructor(
    entry: LiveRule,
    last: Evaluation | undefined,
    backfilled: readonly Observation[] | undefined,
    protocol: Protocol,
  ) {
    this.#entry = entry;
    this.#protocol = protocol;
    this.#last = last?.ruleVersion === entry.version ? last : undefined;
    this.#backfilled = (this.#last && backfilled) ?? [];
    this.#everyMs = entry.value.rule.everyMs;
  }

  /** The latest tick if it lacked logs or earlier ticks, and so may be evaluated again. */
  get incompleteTickMs(): number | undefined {
    const status = this.#last?.status;
    return status?.unknown === undefined ? undefined : status.tickMs;
  }

  /** The tick after the latest one that was evaluated. */
  get nextMs(): number {
    return this.#last === undefined ? this.#firstMs : this.#last.status.tickMs + this.#everyMs;
  }

  /** Returns the newest tick, or undefined if it has been evaluated. */
  dueTick(wallMs: number): number | undefined {
    const newestMs = this.#tickAt(wallMs);
    return this.#last === undefined || this.nextMs <= newestMs ? newestMs : undefined;
  }

  /** Returns the incomplete tick, unless an attempt as slow as the last one would delay the next tick. */
  retryTick(wallMs: number): number | undefined {
    return this.dueTick(wallMs + (this.#last?.elapsedMs ?? 0)) === undefined ? this.incompleteTickMs : undefined;
  }

  /** Returns the ticks to backfill if `tickMs` has all logs, oldest first. */
  missedTicks(tickMs: number): readonly number[] {
    const fromMs = this.#backfillFrom(tickMs);
    const known = new Set(this.#backfilled.map((each) => each.tickMs));
    const ticks = Array.from({ length: (tickMs - fromMs) / this.#everyMs }, (_, at) => fromMs + at * this.#everyMs);
    return ticks.filter((each) => !known.has(each));
  }

  /** Returns what an evaluation of `tickMs` needs to find late records. */
  lateCheck(tickMs: number): LateCheck {
    return this.#lateWatch.checkAt(tickMs, this.#mayCorrect(tickMs));
  }

  /** False if the tick has been evaluated in the meantime, or if a retry still lacks logs. */
  isAdvancedBy({ tickMs, unknown }: Observation): boolean {
    if (this.#last === undefined || tickMs > this.#last.status.tickMs) return true;
    return tickMs === this.incompleteTickMs && unknown === undefined;
  }

  /**
   * Applies observations to `previous`, which may stem from an earlier version of the rule. `latestMs` is how long the latest
   * tick took without the backfill.
   */
  advance(previous: RuleStatus | undefined, observed: Observed, latestMs: number): Advance {
    const { latest, corrected = [] } = observed;
    if (previous !== undefined && latest.unknown === undefined && this.#mayCorrect(latest.tickMs)) {
      const { observations, ...advance } = this.#lateWatch.advance(previous, latest, corrected);
      return { ...advance, recent: this.#recentValues(observations, latest) };
    }
    const advance = this.#advanceAfterGap(previous, observed, latestMs);
    return { ...advance, late: this.#lateWatch.after(latest, advance) };
  }

  /** Whether the tick directly follows a complete one. Otherwise, late records wait for the next tick. */
  #mayCorrect(tickMs: number): boolean {
    const last = this.#last;
    return (
      last !== undefined && last.isOverloaded !== true && tickMs === this.nextMs && this.#gapAt(tickMs) === undefined
    );
  }

  get #lateWatch(): LateWatch {
    return new LateWatch({ ...this.#entry.value.rule, ...this.#timing }, this.#last?.late, this.#firstMs);
  }

  /** Also applies the first tick of a rule, and those of an overloaded one. */
  #advanceAfterGap(previous: RuleStatus | undefined, { latest, earlier }: Observed, latestMs: number): Advance {
    const { tickMs } = latest;
    const gap = this.#gapAt(tickMs);
    if (latest.unknown !== undefined) return this.#withGap(previous, latest, { fromMs: tickMs, ...gap, failures: 0 });
    const isSlow = this.#entry.value.rule.condition.kind === "sql" && latestMs > this.#everyMs;
    if (gap === undefined) {
      return {
        ...advanceRule(this.#timing, previous, { ...this.#overloadNote(tickMs), ...latest }),
        recent: this.#recentValues([], latest),
        ...(isSlow && this.#last?.isOverloaded && { isOverloaded: true }),
      };
    }
    const fromMs = this.#backfillFrom(tickMs);
    const byTick = new Map([...this.#backfilled, ...earlier].map((each) => [each.tickMs, each]));
    const complete = [...byTick.values()]
      .filter((each) => each.tickMs >= fromMs && each.tickMs < tickMs && each.unknown === undefined)
      .sort((left, right) => left.tickMs - right.tickMs);
    const isUnfinished = complete.length < (tickMs - fromMs) / this.#everyMs;
    const unknown = earlier.find((each) => each.unknown !== undefined)?.unknown;
    // Ticks become due faster than a slow rule evaluates them.
    const failures = isSlow || unknown !== undefined ? gap.failures + 1 : 0;
    if (isUnfinished && failures <= MAX_BACKFILL_FAILURES) {
      const advance =
        unknown === undefined
          ? this.#catchingUp(previous, latest, { ...gap, failures })
          : this.#withGap(previous, { ...latest, unknown }, { ...gap, failures });
      return { ...advance, backfilled: [...complete, latest] };
    }
    return {
      ...backfillRule(this.#timing, previous, { fromMs: gap.fromMs, earlier: complete, latest }),
      recent: this.#recentValues(complete, latest),
      ...(isUnfinished && isSlow && { isOverloaded: true }),
    };
  }

  /** Applies a complete tick whose backfill is still running. Returns undefined unless an alert fires. */
  fireEarly(previous: RuleStatus | undefined, latest: Observation): Advance | undefined {
    const gap = latest.unknown === undefined ? this.#gapAt(latest.tickMs) : undefined;
    const advance = gap && this.#catchingUp(previous, latest, gap);
    if (advance === undefined || advance.events.length === 0) return undefined;
    return { ...advance, late: this.#lateWatch.after(latest, advance) };
  }

  /** Fires only the alerts that do not depend on earlier ticks, and resolves none. No logs are missing, so no event says so. */
  #catchingUp(previous: RuleStatus | undefined, latest: Observation, gap: Gap): Advance {
    const timing = { ...this.#timing, notifiesUnknown: false };
    // An alert that fired before it became unknown may have ended since, and the breach be a new episode.
    const interrupted = previous?.alerts.filter((alert) => alert.firingMs !== undefined && isReportedUnknown(alert));
    const held = new Set(interrupted?.map(alertKeyOf));
    const breaches = latest.breaches.filter((breach) => !held.has(alertKeyOf(breach)));
    const observation = { ...latest, breaches, unknown: CATCHING_UP };
    const advance = this.#withGap(previous, observation, { ...gap, resumedMs: latest.tickMs }, timing);
    return { ...advance, events: advance.events.map(({ unknown: _, ...event }) => event) };
  }

  /**
   * Applies an incomplete observation. A pending alert cannot count on the ticks that lateness has hidden, so it waits for the
   * backfill, or until `for` has passed again.
   */
  #withGap(previous: RuleStatus | undefined, latest: Observation, open: Gap, timing: Timing = this.#timing): Advance {
    const { tickMs } = latest;
    const pending = (previous?.alerts ?? [])
      .filter(({ activeMs, firingMs }) => activeMs !== undefined && firingMs === undefined)
      .map(alertKeyOf);
    const breached = new Set(latest.breaches.map(alertKeyOf));
    const isHidden = (latest.isLate || latest.value === null) && pending.some((key) => !breached.has(key));
    const resumedMs = isHidden ? tickMs + this.#everyMs : tickMs > this.nextMs ? tickMs : open.resumedMs;
    const gap = { ...open, ...definedOnly({ resumedMs }) };
    const held = new Set(resumedMs !== undefined && tickMs - resumedMs < timing.forMs ? pending : []);
    const breaches = latest.breaches.filter((breach) => !held.has(alertKeyOf(breach)));
    return {
      ...advanceRule(timing, previous, { ...latest, breaches }),
      recent: this.#recentValues([], latest),
      gap,
      backfilled: this.#backfilled,
    };
  }

  get #timing(): Timing {
    return { ...this.#entry.value.rule, epoch: this.#entry.epoch };
  }

  #tickAt(wallMs: number): number {
    return Math.floor((wallMs - this.#protocol.alertDelayMs) / this.#everyMs) * this.#everyMs;
  }

  get #firstMs(): number {
    return this.#tickAt(this.#entry.value.appliedMs);
  }

  #backfillFrom(tickMs: number): number {
    const fromMs = this.#gapAt(tickMs)?.fromMs ?? tickMs;
    return Math.max(fromMs, tickMs - this.#protocol.alertBackfillTicks * this.#everyMs);
  }

  /** Returns the ticks up to `tickMs` that lacked logs or were skipped. */
  #gapAt(tickMs: number): Gap | undefined {
    const { gap, status, isOverloaded } = this.#last ?? {};
    if (status?.unknown !== undefined) {
      // Version 0.2 records no gap.
      const fromMs = Math.max(this.#firstMs, status.state === "unknown" ? status.sinceMs : status.tickMs);
      return gap ?? { fromMs: Math.min(fromMs, status.tickMs), failures: 0 };
    }
    // A wrong clock can place an evaluation before the rule was applied.
    const fromMs = Math.max(this.nextMs, this.#firstMs);
    return fromMs < tickMs && isOverloaded !== true ? { fromMs, failures: 0 } : undefined;
  }

  #overloadNote(tickMs: number): Pick<Observation, "note"> {
    if (this.#last?.isOverloaded !== true || this.nextMs >= tickMs) return {};
    const elapsed = shortDuration(this.#last.elapsedMs);
    return { note: `ticks were skipped because an evaluation took ${elapsed}; increase "every"` };
  }

  /** Returns the values of consecutive ticks up to `latest`, with nulls for the ticks that were skipped. */
  #recentValues(earlier: readonly Observation[], latest: Observation): Evaluation["recent"] {
    const { recent = [], status } = this.#last ?? {};
    const lastMs = status?.tickMs ?? 0;
    const values = new Map(recent.map((value, index) => [lastMs - (recent.length - 1 - index) * this.#everyMs, value]));
    for (const { tickMs, value } of [...earlier, latest]) values.set(tickMs, value);
    const ticks = Array.from({ length: MAX_RECENT }, (_, age) => latest.tickMs - age * this.#everyMs).reverse();
    return ticks.slice(ticks.findIndex((tickMs) => values.has(tickMs))).map((tickMs) => values.get(tickMs) ?? null);
  }
}
