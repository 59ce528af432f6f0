/** Chooses the records and the periods with which an incident is compared. */

import { MINUTE_MS } from "../../base/time-units.js";
import { LOOK_BACK_MS } from "../causes/compare-window.js";
import { firstRecordsOf, firstRecordsSql, type JustBefore } from "../causes/just-before.js";
import type { Target } from "../causes/target.js";
import { countIn } from "../series/time-windows.js";
import { type Grid, indexAt } from "../series/timeline.js";
import type { Outage, Survey } from "./detector.js";
import { outbreakOf } from "./outbreaks.js";
import { comparedWindow, conditionOf, filesOfSurge, type Surge } from "./surges.js";

/** A prefetched window serves an incident if each has this share of the other's matches. */
const SAME_SHARE = 0.9;
/** A new kind of error moves a prefetched onset by at most this many buckets, if it has this share of the matches. */
const MAX_LEAD_BUCKETS = 3;
const MIN_LEADING_SHARE = 0.1;

const baselineOf = (timeMs: number, { startMs }: Grid): number => Math.max(startMs, timeMs - LOOK_BACK_MS);

/** `all` are the surges of the same kind. */
export function targetOf(surge: Surge, all: readonly Surge[], survey: Survey): Target {
  const [{ measures, timeline, baseline, healthy }, window] = [survey, comparedWindow(surge.rise)];
  return {
    condition: conditionOf(surge, measures),
    window,
    baselineMs: baselineOf(window.fromMs, timeline),
    matches: countIn(surge.matches, timeline, window),
    records: countIn(timeline.records, timeline, window),
    onsetMs: surge.onsetMs,
    startMs: timeline.startMs,
    baseline,
    candidates: survey.examinesValues === "never" ? [] : undefined,
    files: filesOfSurge(surge, survey),
    narrowedTo: surge.values.map(({ value }) => value),
    outbreak: outbreakOf(surge, all, survey),
    healthy,
  };
}

/** Takes the surges that the totals show. A new kind of error often begins just before its total rises, and then marks the onset. */
export function targetsToPrefetch(surges: readonly Surge[], survey: Survey): readonly Target[] {
  const { kinds, timeline } = survey;
  const earlier = surges.map(({ rise, ...surge }) => {
    const leading = kinds.find(
      ({ firstMs, count }) =>
        firstMs >= rise.fromMs - MAX_LEAD_BUCKETS * timeline.stepMs && count >= MIN_LEADING_SHARE * rise.matches,
    );
    const fromMs = leading && timeline.startMs + indexAt(timeline, leading.firstMs) * timeline.stepMs;
    return { ...surge, rise: { ...rise, fromMs: Math.min(rise.fromMs, fromMs ?? rise.fromMs) } };
  });
  return earlier.map((surge) => targetOf(surge, earlier, survey));
}

/** Returns the prefetched target with about the same window, if there is one. A slightly different edge is not worth another scan. */
export function preferPrefetched(target: Target, { prefetched = [], timeline }: Survey): Target {
  const known = prefetched.find(
    ({ condition, window, matches, outbreak }) =>
      condition === target.condition &&
      outbreak?.where === target.outbreak?.where &&
      [0, timeline.stepMs].includes(target.window.fromMs - window.fromMs) &&
      Math.min(matches, target.matches) >= SAME_SHARE * Math.max(matches, target.matches),
  );
  if (known === undefined) return target;
  const outbreak = known.outbreak && { ...known.outbreak, lost: target.outbreak?.lost };
  return { ...known, onsetMs: target.onsetMs, outbreak };
}

/** Returns what was first logged just before a machine fell silent. */
export async function beforeOutage({ fromMs, field, value }: Outage, survey: Survey): Promise<JustBefore> {
  const baselineMs = baselineOf(fromMs, survey.timeline);
  const lookBack = { fromMs: baselineMs, untilMs: fromMs + MINUTE_MS };
  const { table } = await survey.ask(firstRecordsSql(survey.files, fromMs), lookBack);
  return firstRecordsOf(table, { timeMs: fromMs, baselineMs, node: field === "node" ? value : undefined });
}
