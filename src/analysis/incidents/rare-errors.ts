/** Adds the incidents that rates cannot show: new kinds of errors, a first failure, and errors that healthy logs lack. */

import type { Counted } from "../failures/count-failures.js";
import { type ErrorKind, isExpressible } from "../failures/error-kinds.js";
import type { HealthyLogs } from "../failures/healthy-logs.js";
import type { Services } from "../failures/services.js";
import type { Answers } from "../run-named.js";
import { PATTERN, valueSql } from "../series/dimensions.js";
import { sum } from "../series/statistics.js";
import { overlaps } from "../series/time-windows.js";
import { bucketQuery, countsOf, indexAt, rowsByBucket, type Timeline } from "../series/timeline.js";
import { firstFailureCheck, signalOfAll } from "./first-failure.js";
import { findNewErrors, isSustained, signalFromZero } from "./new-errors.js";
import { groupSignals, haveSameOnset, type SignalGroup } from "./signals.js";

interface Errors extends Counted {
  readonly kinds: readonly ErrorKind[];
  readonly services: Services;
  readonly healthy: HealthyLogs | undefined;
}

type RareQueries = Readonly<Record<"series" | "first", string | undefined>>;

export interface RareErrorCheck {
  /** Aggregates over the whole timeline. */
  readonly queries: RareQueries;
  groupsWith(answers: Answers<RareQueries>): readonly SignalGroup[];
}

/** `groups` are the incidents that rates show. */
export function rareErrorCheck(errors: Errors, groups: readonly SignalGroup[]): RareErrorCheck {
  const { measures, timeline, kinds, services, healthy } = errors;
  if (healthy !== undefined) {
    const signal = signalOfAll(timeline);
    return { queries: { series: undefined, first: undefined }, groupsWith: () => (signal ? [[signal]] : []) };
  }
  const isCovered = (kind: ErrorKind, known: readonly SignalGroup[]): boolean => {
    const own = signalFromZero(kind, [], timeline).rise;
    return known.flat().some(({ rise, value }) => {
      const isDuring = rise.fromMs <= kind.firstMs && (rise.isOngoing || kind.lastMs <= rise.untilMs);
      return overlaps(rise, own) && (isDuring || value?.value === kind.pattern || haveSameOnset(rise, own, timeline));
    });
  };
  const fresh = findNewErrors(kinds, timeline, services).filter((kind) => !isCovered(kind, groups));
  const counts = fresh.map(({ value }) => `count_if(${valueSql(value)})`);
  const series =
    fresh.length === 0 ? undefined : bucketQuery(timeline.stepMs, counts, measures.where, measures.condition);
  const first = firstFailureCheck(measures, timeline, groups);
  return {
    queries: { series, first: first?.sql },
    groupsWith(answers) {
      const known = (answers.first && first?.groupsWith(answers.first.table)) ?? groups;
      const rows = rowsByBucket(answers.series?.table.rows ?? [], timeline);
      const signals = fresh.flatMap((kind, index) => {
        const matches = countsOf(rows, 1 + index);
        return isSustained(kind, matches, timeline) && !isCovered(kind, known)
          ? signalFromZero(kind, matches, timeline)
          : [];
      });
      return [...known.map((group) => withMessage(group, kinds, timeline)), ...groupSignals(signals, timeline)];
    },
  };
}

/** If a common value selects exactly the errors of one new kind, the message describes them better. */
function withMessage(group: SignalGroup, kinds: readonly ErrorKind[], timeline: Timeline): SignalGroup {
  if (group.some(({ value }) => value === undefined)) return group;
  const [{ rise, matches }] = group;
  const own = kinds.find(
    ({ count, firstMs, lastMs }) => count === rise.matches && firstMs >= rise.fromMs && lastMs < rise.untilMs,
  );
  if (own === undefined || own.count === sum(matches) || !isExpressible(own.pattern)) return group;
  const [from, until] = [indexAt(timeline, rise.fromMs), indexAt(timeline, rise.untilMs)];
  const during = matches.map((count, index) => (index >= from && index < until ? count : 0));
  return [{ ...group[0], value: { dimension: PATTERN, value: own.pattern }, matches: during }];
}
