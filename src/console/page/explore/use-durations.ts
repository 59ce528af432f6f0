/** The response times of the matches, for the third lane of the histogram. They are read after the counts. */

import { useState } from "preact/hooks";
import type { Incident } from "../../../analysis/series/why-model.js";
import type { DurationsEvent, Percentiles } from "../../explore/model.js";
import { rangeParams } from "../time-range.js";
import { useStream } from "../use-stream.js";
import { ROUTE_FIELD, valueIn } from "./columns.js";
import { routeOf } from "./incident-text.js";
import type { SearchResult } from "./use-search.js";
import { extentOf } from "./verdict.js";
import { view } from "./view.js";

/** A route has slowed if its percentile doubled, with this many buckets on each side of the change. */
const MIN_BUCKETS = 4;

export interface Durations {
  readonly field: string;
  /** Requests that failed are omitted unless most lines are errors, because their timeouts would hide the rest. */
  readonly withoutErrors: boolean;
  /** Undefined while it loads, and if the lane is turned off. */
  readonly event: DurationsEvent | undefined;
  readonly route: DurationsEvent["routes"][number] | undefined;
  readonly error: string | undefined;
}

/** Returns the evidence for the clearest lasting rise by a factor of two or more, or 0. */
function slowdownOf(percentiles: Percentiles): number {
  const doublings = percentiles.flatMap((ms) => (ms === null ? [] : Math.log2(Math.max(ms, 1))));
  const total = doublings.reduce((sum, value) => sum + value, 0);
  let [best, sumBefore] = [0, 0];
  for (const [index, value] of doublings.entries()) {
    sumBefore += value;
    const [before, after] = [index + 1, doublings.length - index - 1];
    const shift = (total - sumBefore) / after - sumBefore / before;
    if (Math.min(before, after) >= MIN_BUCKETS && shift >= 1) best = Math.max(best, shift * Math.sqrt(before * after));
  }
  return best;
}

/** Prefers the route of an incident, which may have begun before the range. */
function slowedRoute({ routes }: DurationsEvent, incidents: readonly Incident[]): Durations["route"] {
  const known = incidents.flatMap((incident) => (incident.kind === "slow" ? routeOf(incident) : []));
  const [slowed] = routes
    .map((route) => ({ route, evidence: slowdownOf(route.percentiles) }))
    .filter(({ evidence }) => evidence > 0)
    .sort((left, right) => right.evidence - left.evidence);
  return routes.find(({ value }) => known.some((route) => route.value === value)) ?? slowed?.route;
}

/** Returns undefined if the matches have no duration. */
export function useDurations(result: SearchResult, incidents: readonly Incident[]): Durations | undefined {
  const { search, start, isCounted, key, columns } = result;
  const { histogram, facets = [], levels = {}, lines: total = 0 } = result.counts?.counts ?? {};
  const lines = result.lines?.lines ?? [];
  const inLines = columns?.durations.find((name) => lines.some((line) => valueIn(line, name) !== undefined));
  const field = inLines ?? columns?.durations[0];
  const timed = lines.filter((line) => valueIn(line, field ?? "") !== undefined);
  const routeFacets = facets.filter(({ column }) => ROUTE_FIELD.test(column));
  const facet = routeFacets.find(({ column }) => timed.some((line) => valueIn(line, column))) ?? routeFacets[0];
  const withoutErrors = 2 * ((levels.error ?? 0) + (levels.fatal ?? 0)) < total;
  const routes = (facet?.values.length ?? 0) > 1 ? facet?.values.map(({ value }) => value) : undefined;
  const range = histogram && rangeParams(start?.range ?? extentOf(histogram));
  const isWanted = view.value.showsDurations && isCounted && total > 0 && field !== undefined && range;
  const body = isWanted ? { ...search, ...range, field, withoutErrors, routeField: facet?.column, routes } : undefined;
  // A live view keeps its lane while it is read again.
  const [last, setLast] = useState<{ readonly key: string | undefined; readonly event: DurationsEvent }>();
  const { error } = useStream<DurationsEvent>("explore/durations", body, (event) => setLast({ key, event }));
  const event = last !== undefined && last.key === key ? last.event : undefined;
  const hasAny = event === undefined ? inLines !== undefined : event.all.some((ms) => ms !== null);
  if (field === undefined || !histogram || !hasAny) return undefined;
  return { field, withoutErrors, event, error, route: event && slowedRoute(event, incidents) };
}
