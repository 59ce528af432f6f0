/**
 * Observes a `new-pattern` rule. Like the query of `observe-counts.ts`, its query stays the same for many ticks, here for
 * a day. A pattern is new if it did not occur between the start of the previous day and the window.
 */

import { DAY_MS, msOf } from "../../base/time-units.js";
import type { AlertRule, NewPatternCondition } from "../../job/alert-rule.js";
import { mergePatterns } from "../patterns/merge-patterns.js";
import {
  caveatsOf,
  floorTo,
  labelValue,
  type Observer,
  type RunRuleQuery,
  runSearches,
  type TickSpan,
  testsLevel,
  UNLEVELED,
  withLevelNote,
} from "./rule-query.js";

/** Of patterns and days. */
const MAX_GROUPS = 50_000;

/** The first occurrence of a pattern on one day. The pattern is null for the records that do not match the search. */
interface Sighting {
  readonly pattern: string | null;
  readonly timeMs: number;
}

export async function observePatterns(
  { sources, windowMs }: AlertRule,
  { search }: NewPatternCondition,
  span: TickSpan,
  run: RunRuleQuery,
): Promise<Observer> {
  const baselineMs = (tickMs: number): number => floorTo(tickMs - windowMs, DAY_MS) - DAY_MS;
  const levels = testsLevel(search) ? `, ${UNLEVELED}, count(*)` : "";
  const result = await runSearches(run, [search], ([predicate]) => ({
    sql: `SELECT CASE WHEN ${predicate} THEN _pattern END, min(_time)${levels} FROM records() GROUP BY 1, date_trunc('day', _time) ORDER BY 2, 1 LIMIT ${MAX_GROUPS + 1}`,
    inputs: sources,
    sinceMs: baselineMs(span.firstMs),
  }));
  const { rows } = result.table;
  if (rows.length > MAX_GROUPS) throw new Error(`the logs have more than ${MAX_GROUPS} patterns; narrow the search`);
  const sum = (column: number): number => rows.reduce((total, row) => total + Number(row[column] ?? 0), 0);
  const common = withLevelNote({ ...caveatsOf(result, search), ...result.warnings[0] }, sum(2), sum(3));
  const all = rows.map(([pattern, time]) => ({ pattern: pattern === null ? null : `${pattern}`, timeMs: msOf(time) }));
  const templates = mergePatterns(all.flatMap(({ pattern }) => pattern ?? []));
  let known: { readonly fromMs: number; readonly sightings: readonly Sighting[] } | undefined;
  return (tickMs) => {
    const fromMs = baselineMs(tickMs);
    if (known?.fromMs !== fromMs) known = { fromMs, sightings: firstSightings(all, fromMs, templates) };
    const { sightings } = known;
    const startMs = tickMs - windowMs;
    if ((sightings[0]?.timeMs ?? tickMs) >= startMs) {
      return { tickMs, value: 0, breaches: [], note: "there are no earlier records to compare with", ...common };
    }
    // A pattern may have occurred earlier in the logs that are missing.
    const recent =
      common.unknown === undefined ? sightings.filter(({ timeMs }) => timeMs >= startMs && timeMs < tickMs) : [];
    const breaches = recent.flatMap(({ pattern }) =>
      pattern === null ? [] : { labels: { pattern: labelValue(pattern) }, value: null },
    );
    return { tickMs, value: breaches.length, breaches, ...common };
  };
}

/** Returns the first sighting of each template from `fromMs` on. Its pattern names the alert, because a template may change. */
function firstSightings(
  all: readonly Sighting[],
  fromMs: number,
  templates: ReadonlyMap<string, string>,
): readonly Sighting[] {
  const seen = new Set<string | null>();
  return all.filter(({ pattern, timeMs }) => {
    const template = pattern === null ? null : (templates.get(pattern) ?? pattern);
    return timeMs >= fromMs && !seen.has(template) && seen.add(template);
  });
}
