/** Decides which ticks of a rule to evaluate, and applies their observations. Every tick is evaluated or reported. */

import { shortDuration } from "../../base/duration.js";
import { backfillRule } from "../../job/alert-backfill.js";
import { advanceRule, type Observation, type RuleStatus, type Transition } from "../../job/alert-status.js";
import type { Protocol } from "../protocol.js";
import type { LiveRule } from "./alert-table.js";
import type { Evaluation, Gap } from "./entries.js";

/** The number of values kept per rule: one hour at the default interval. */
const MAX_RECENT = 120;
/** A backfill is abandoned after this many failures, so that it cannot keep a rule unknown. */
const MAX_BACKFILL_FAILURES = 3;

/** A tick's observation, with those of the ticks that were backfilled before it. */
export interface Observed {
  readonly latest: Observation;
  readonly earlier: readonly Observation[];
}

/** A rule, and how far it has been evaluated. */
export class RuleProgress {
  readonly #entry: LiveRule;
  readonly #protocol: Protocol;
  readonly #last: Evaluation | undefined;
  readonly #everyMs: number;

  /** `last` is ignored if it belongs to another version of the rule. */
  constructor(entry: LiveRule, last: Evaluation | undefined, protocol: Protocol) {
    this.#entry = entry;
    this.#protocol = protocol;
    this.#last = last?.ruleVersion === entry.version ? last : undefined;
    this.#everyMs = entry.value.rule.everyMs;
  }

  /** The latest tick if it lacked logs, and so may be evaluated again. */
  get incompleteTickMs(): number | undefined {
    const status = this.#last?.status;
    return status?.unknown === undefined ? undefined : status.tickMs;
  }

  /** Returns the next tick to evaluate, or undefined if it is not due. */
  dueTick(wallMs: number): number | undefined {
    const latestMs = this.#tickAt(wallMs);
    const nextMs = this.#last === undefined ? Math.min(this.#nextMs, latestMs) : this.#nextMs;
    return nextMs > latestMs ? undefined : Math.max(nextMs, latestMs - this.#protocol.alertReplayTicks * this.#everyMs);
  }

  /** Returns the first tick to backfill if `tickMs` has all logs. It is `tickMs` if there is nothing to backfill. */
  backfillFrom(tickMs: number): number {
    const fromMs = this.#gapAt(tickMs)?.fromMs ?? tickMs;
    return Math.max(fromMs, tickMs - this.#protocol.alertBackfillTicks * this.#everyMs);
  }

  /** False if the tick has been evaluated in the meantime, or if a retry still lacks logs. */
  isAdvancedBy({ tickMs, unknown }: Observation): boolean {
    if (this.#last === undefined || tickMs > this.#last.status.tickMs) return true;
    return tickMs === this.incompleteTickMs && unknown === undefined;
  }

  /** Applies observations to `previous`, which may stem from an earlier version of the rule. */
  advance(
    previous: RuleStatus | undefined,
    { latest, earlier }: Observed,
  ): Transition & Pick<Evaluation, "recent" | "gap"> {
    const rule = { ...this.#entry.value.rule, epoch: this.#entry.epoch };
    const { tickMs } = latest;
    const gap = this.#gapAt(tickMs);
    const plain = (observation: Observation) => ({
      ...advanceRule(rule, previous, observation),
      recent: this.#recentValues([], observation),
    });
    if (latest.unknown !== undefined) return { ...plain(latest), gap: { fromMs: gap?.fromMs ?? tickMs, failures: 0 } };
    if (gap === undefined) return plain({ ...this.#overloadNote(tickMs), ...latest });
    const fromMs = this.backfillFrom(tickMs);
    const complete = earlier.filter((each) => each.tickMs >= fromMs && each.unknown === undefined);
    if (complete.length < (tickMs - fromMs) / this.#everyMs && gap.failures < MAX_BACKFILL_FAILURES) {
      const unknown =
        earlier.find((each) => each.unknown !== undefined)?.unknown ?? "earlier ticks are not evaluated yet";
      return { ...plain({ ...latest, unknown }), gap: { ...gap, failures: gap.failures + 1 } };
    }
    return {
      ...backfillRule(rule, previous, { fromMs: gap.fromMs, earlier: complete, latest }),
      recent: this.#recentValues(complete, latest),
    };
  }

  #tickAt(wallMs: number): number {
    return Math.floor((wallMs - this.#protocol.alertDelayMs) / this.#everyMs) * this.#everyMs;
  }

  get #firstMs(): number {
    return this.#tickAt(this.#entry.value.appliedMs);
  }

  get #nextMs(): number {
    return this.#last === undefined ? this.#firstMs : this.#last.status.tickMs + this.#everyMs;
  }

  /** Returns the ticks up to `tickMs` that lacked logs or were skipped. */
  #gapAt(tickMs: number): Gap | undefined {
    const { gap, status } = this.#last ?? {};
    if (status?.unknown !== undefined) {
      // Version 0.2 records no gap.
      const fromMs = Math.max(this.#firstMs, status.state === "unknown" ? status.sinceMs : status.tickMs);
      return gap ?? { fromMs: Math.min(fromMs, status.tickMs), failures: 0 };
    }
    // A wrong clock can place an evaluation before the rule was applied.
    const fromMs = Math.max(this.#nextMs, this.#firstMs);
    return fromMs < tickMs && !this.#isOverloaded ? { fromMs, failures: 0 } : undefined;
  }

  /** SQL can need one query per tick, so the backfill of a rule that is slower than its interval would never catch up. */
  get #isOverloaded(): boolean {
    return this.#entry.value.rule.condition.kind === "sql" && (this.#last?.elapsedMs ?? 0) > this.#everyMs;
  }

  #overloadNote(tickMs: number): Pick<Observation, "note"> {
    if (!this.#isOverloaded || this.#nextMs >= tickMs) return {};
    const elapsed = shortDuration(this.#last?.elapsedMs ?? 0);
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
