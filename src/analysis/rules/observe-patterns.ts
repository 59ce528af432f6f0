/**
 * Observes a `new-pattern` rule. Like the query of `observe-counts.ts`, its query stays the same for many ticks, here for
 * a day. A pattern or an exception is new if it did not occur between the start of the previous day and the window.
 */

import { DAY_MS, msOf } from "../../base/time-units.js";
import type { AlertRule, NewPatternCondition } from "../../job/alert-rule.js";
import { EXCEPTION_COLUMNS, typeOfSignature } from "../../job/exception-columns.js";
import { mergePatterns } from "../patterns/merge-patterns.js";
import { partsOfKey, type ThrownError, thrownErrorsOf } from "../patterns/thrown-messages.js";
import { THROWN_KEY_SQL } from "../series/thrown-key.js";
import {
  caveatsOf,
  floorTo,
  labelValue,
  type Observer,
  type RunRuleQuery,
  runSearches,
  type SearchResult,
  type TickSpan,
  testsLevel,
  UNLEVELED,
  withLevelNote,
} from "./rule-query.js";

/** Of patterns, exceptions and days. */
const MAX_GROUPS = 50_000;
/** SQL for the key of an exception. If one gives too many groups, the next is tried. */
const THROWN_KEYS = [THROWN_KEY_SQL, EXCEPTION_COLUMNS.signature, "CAST(NULL AS VARCHAR)"];

/** The first occurrence of a pattern and an exception on one day. The pattern is null for the records that do not match the search. */
interface Sighting {
  readonly pattern: string | null;
  readonly thrownKey: string | null;
  readonly timeMs: number;
}

/** The first occurrence of something. It has no labels if its record does not match the search. */
interface Novelty {
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly timeMs: number;
}

/** One query reads the baseline and the window, so both have the same revision of the signatures. */
async function readSightings(
  run: RunRuleQuery,
  search: string,
  inputs: readonly string[],
  sinceMs: number,
): Promise<SearchResult> {
  const levels = testsLevel(search) ? `, ${UNLEVELED}, count(*)` : "";
  for (const thrownKey of THROWN_KEYS) {
    const result = await runSearches(run, [search], ([predicate]) => ({
      sql: `SELECT CASE WHEN ${predicate} THEN _pattern END, CASE WHEN ${predicate} THEN ${thrownKey} END, min(_time)${levels} FROM records() GROUP BY 1, 2, date_trunc('day', _time) ORDER BY 3, 1, 2 LIMIT ${MAX_GROUPS + 1}`,
      inputs,
      sinceMs,
    }));
    const { rows } = result.table;
    if (rows.length <= MAX_GROUPS) return result;
    if (rows.every(([, key]) => key === null)) break;
  }
  throw new Error(`the logs have more than ${MAX_GROUPS} patterns; narrow the search`);
}

export async function observePatterns(
  { sources, windowMs }: AlertRule,
  { search }: NewPatternCondition,
  span: TickSpan,
  run: RunRuleQuery,
): Promise<Observer> {
  const baselineMs = (tickMs: number): number => floorTo(tickMs - windowMs, DAY_MS) - DAY_MS;
  const result = await readSightings(run, search, sources, baselineMs(span.firstMs));
  const { rows } = result.table;
  const sum = (column: number): number => rows.reduce((total, row) => total + Number(row[column] ?? 0), 0);
  const common = withLevelNote({ ...caveatsOf(result, search), ...result.warnings[0] }, sum(3), sum(4));
  const all = rows.map(([pattern, thrownKey, time]) => ({
    pattern: pattern === null ? null : `${pattern}`,
    thrownKey: thrownKey === null ? null : `${thrownKey}`,
    timeMs: msOf(time),
  }));
  const templates = mergePatterns(all.flatMap(({ pattern }) => pattern ?? []));
  const errors = thrownErrorsOf(all.flatMap(({ thrownKey }) => thrownKey ?? []));
  let known: { readonly fromMs: number; readonly sightings: readonly Novelty[] } | undefined;
  return (tickMs) => {
    const fromMs = baselineMs(tickMs);
    if (known?.fromMs !== fromMs) known = { fromMs, sightings: noveltiesOf(all, fromMs, templates, errors) };
    const { sightings } = known;
    const startMs = tickMs - windowMs;
    if ((sightings[0]?.timeMs ?? tickMs) >= startMs) {
      return { tickMs, value: 0, breaches: [], note: "there are no earlier records to compare with", ...common };
    }
    // A pattern may have occurred earlier in the logs that are missing.
    const recent =
      common.unknown === undefined ? sightings.filter(({ timeMs }) => timeMs >= startMs && timeMs < tickMs) : [];
    const breaches = recent.flatMap(({ labels }) => (labels === undefined ? [] : { labels, value: null }));
    return { tickMs, value: breaches.length, breaches, ...common };
  };
}

/**
 * Returns the first sighting of each template and of each exception from `fromMs` on. The labels have the values of that record,
 * because a template may change. They name the exception only if the template is older, and its message only if the signature is.
 */
function noveltiesOf(
  all: readonly Sighting[],
  fromMs: number,
  templates: ReadonlyMap<string, string>,
  errors: ReadonlyMap<string, ThrownError>,
): readonly Novelty[] {
  const [seenTemplates, seenSignatures, seenErrors] = [new Set(), new Set(), new Set()];
  const seenThrows = new Set<string>();
  const isFirst = (seen: Set<unknown>, value: unknown): boolean => !seen.has(value) && seen.add(value).size > 0;
  return all.flatMap(({ pattern, thrownKey, timeMs }): Novelty | [] => {
    if (timeMs < fromMs) return [];
    const isNewTemplate = isFirst(seenTemplates, pattern === null ? null : (templates.get(pattern) ?? pattern));
    if (pattern === null) return isNewTemplate ? { labels: undefined, timeMs } : [];
    const { signature, template } = partsOfKey(thrownKey ?? "");
    const isNewSignature = isFirst(seenSignatures, signature);
    const isNewError = thrownKey !== null && isFirst(seenErrors, errors.get(thrownKey));
    const type = typeOfSignature(signature);
    // The JVM soon omits the frames of a frequent exception, and often its message, which Logback then prints as `null`.
    const [isBare, own] = [template === "" || template === "null", `${type}: ${template}`];
    const isRepeated = !signature.startsWith(`${type} in `) && seenThrows.has(isBare ? type : own);
    seenThrows.add(type).add(own);
    const labels = { pattern: labelValue(pattern) };
    if (isNewTemplate) return { labels, timeMs };
    if (!isNewError || isRepeated) return [];
    const message = isNewSignature ? {} : { exception_message: labelValue(template) };
    return { labels: { ...labels, exception: labelValue(signature), ...message }, timeMs };
  });
}
