/** A selected incident narrows the tabs to its own lines. It changes neither the search nor the facets. */

import type { JSX } from "preact";
import type { Incident } from "../../../analysis/series/why-model.js";
import { HOUR_MS, MINUTE_MS } from "../../../base/time-units.js";
import type { SearchSelection } from "../../../charts/line-selection.js";
import { parseSearch, withTerm } from "../../../engine/front/search.js";
import type { Interval } from "../../explore/model.js";
import { LinkButton } from "../controls.js";
import { counted, visible } from "../format.js";
import { rangeParams } from "../time-range.js";
import { spanOf, timeIn } from "../times.js";
import { routeOf } from "./incident-text.js";
import { intervalIn } from "./use-incidents.js";
import { type Changes, go, narrowed, selectIncident, zoom } from "./view.js";

export interface Narrowing {
  readonly incident: Incident;
  readonly search: SearchSelection;
  readonly interval: Interval;
}

/** Returns undefined if no search selects the incident's lines. Those of a silent machine are its last ones. */
export function narrowingOf(incident: Incident, { inputs }: SearchSelection, range: Interval): Narrowing | undefined {
  const { kind, search, onset } = incident;
  if (search === null) return undefined;
  const routes = kind === "slow" ? routeOf(incident).filter((route) => !search.includes(route.search)) : [];
  const route = routes.map((one) => one.search).join(" OR ");
  // A request that failed counts as an error, not as slow.
  const terms = [routes.length > 1 ? `(${route})` : route, search, kind === "slow" ? "-level:>=error" : ""];
  const onsetMs = Date.parse(onset);
  const interval =
    kind === "silent"
      ? { sinceMs: Math.min(range.sinceMs, onsetMs - HOUR_MS), untilMs: onsetMs + 1000 }
      : intervalIn(range, incident);
  return { incident, interval, search: { text: terms.filter(Boolean).join(" "), inputs, ...rangeParams(interval) } };
}

/** Adds a term to the search. A view with a search has no incidents, so the selected one becomes the search and the range. */
export function addTerm(term: string, narrowing: Narrowing | undefined, changes: Changes = {}): void {
  if (narrowing === undefined) go({ q: narrowed(term), ...changes });
  else zoom(narrowing.interval, { q: withTerm(parseSearch(narrowing.search.text), term), ...changes });
}

function titleOf({ incident: { kind, end, scope }, interval }: Narrowing, total: number | undefined): string {
  if (kind === "silent") return `The last lines of ${scope[0]?.value}`;
  const [noun, plural] = kind === "slow" ? ["slow request", "Slow requests"] : ["error", "Errors"];
  const minute = (ms: number): number => ms - (ms % MINUTE_MS);
  const span = { sinceMs: minute(interval.sinceMs), untilMs: minute(interval.untilMs) };
  const when = end === null ? `since ${timeIn(span, span.sinceMs)}` : `from ${spanOf(span)}`;
  return `${total === undefined ? plural : counted(total, noun)} ${when}`;
}

export const NarrowingBar = ({
  narrowing,
  total,
}: {
  readonly narrowing: Narrowing;
  readonly total: number | undefined;
}): JSX.Element => (
  <div class="subhead actions narrowing">
    <b>{visible(titleOf(narrowing, total))}</b>
    <code class="clip grow wide-only" title={visible(narrowing.search.text)}>
      {visible(narrowing.search.text)}
    </code>
    <button type="button" class="link wide-only" onClick={() => zoom(narrowing.interval, { q: narrowing.search.text })}>
      Use as search
    </button>
    <LinkButton onClick={() => selectIncident(undefined)}>Show all lines</LinkButton>
  </div>
);
