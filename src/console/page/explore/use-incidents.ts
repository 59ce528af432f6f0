/** The incidents of `logmr why` in the view's time range. A search has only the rise that its headline states. */

import { useRef } from "preact/hooks";
import { MIN_MATCHES } from "../../../analysis/series/episodes.js";
import type { Incident } from "../../../analysis/series/why-model.js";
import { HOUR_MS, MINUTE_MS } from "../../../base/time-units.js";
import type { WhyEvent } from "../../explore/analysis-routes.js";
import type { Interval } from "../../explore/model.js";
import { isoOf, zoneOption } from "../times.js";
import { useAnswer } from "../use-stream.js";
import type { SearchResult } from "./use-search.js";
import { view } from "./view.js";

/** An outage of a day keeps its onset, because there are hours before it to compare with. */
const LOOK_BACK_MS = 30 * HOUR_MS;

export interface Incidents {
  /** The most urgent first. */
  readonly list: readonly Incident[];
  /** The most urgent rise of the errors among the matches of a search, or else of the warnings. */
  readonly rise: (Incident & { readonly focus: "error" | "warn" }) | undefined;
  readonly check: "running" | "done" | "failed";
  /** Sentences on the checks that were skipped. */
  readonly unchecked: readonly string[];
}

export const incidentKey = ({ kind, onset, scope }: Incident): string =>
  [kind, onset.slice(0, "2026-03-02T14:02".length), ...scope.map(({ value }) => value)].join(" ");

/** Returns the start of the second in which an incident began. */
export const onsetMsOf = ({ onset }: Incident): number => Math.floor(Date.parse(onset) / 1000) * 1000;

/** Returns the part of the range that an incident covers. */
export const intervalIn = (range: Interval, incident: Incident): Interval => ({
  sinceMs: Math.max(range.sinceMs, onsetMsOf(incident)),
  untilMs: Math.min(range.untilMs, incident.end === null ? range.untilMs : Date.parse(incident.end)),
});

/** `haveWarningsRisen` is what the histogram suggests. Its bars are too wide to give the time and the rate of a rise. */
export function useIncidents(
  { search, start, counts, isCurrent, isCounted }: SearchResult,
  haveWarningsRisen: boolean,
): Incidents {
  const { isLive } = view.value;
  const isWanted = isCurrent && search?.text === "" && start?.hasTimes === true;
  const range = start?.range ?? undefined;
  // A live view is examined once per minute.
  const untilMs = range && (isLive ? range.untilMs - (range.untilMs % MINUTE_MS) : range.untilMs);
  const sinceMs = range && untilMs && Math.min(untilMs - LOOK_BACK_MS, range.sinceMs - (range.sinceMs % HOUR_MS));
  const times = sinceMs && untilMs ? { since: isoOf(sinceMs), until: isoOf(untilMs) } : {};
  const body = { inputs: search?.inputs, ...times, tz: zoneOption() };
  const { answer, phase } = useAnswer<WhyEvent>("explore/why", isWanted && isCounted ? body : undefined);
  // The list stays while a live view is examined again.
  const shown = useRef<readonly Incident[]>([]);
  if (answer !== undefined || !isLive || !isWanted) shown.current = answer?.value.incidents ?? [];
  const isInRange = ({ end }: Incident): boolean => end === null || Date.parse(end) > (range?.sinceMs ?? 0);
  const { error = 0, fatal = 0 } = counts?.counts.levels ?? {};
  const focus = search?.text && error + fatal >= MIN_MATCHES ? "error" : haveWarningsRisen ? "warn" : undefined;
  const text = `${search?.text ? `(${search.text}) ` : ""}${focus === "error" ? "level:>=error" : "level:warn"}`;
  const needsRise = isCurrent && isCounted && start?.hasTimes === true && focus !== undefined;
  const searched = useAnswer<WhyEvent>("explore/why", needsRise ? { ...body, text } : undefined).answer;
  const rise = searched?.value.incidents.find((one) => one.kind === "errors" && isInRange(one));
  return {
    list: shown.current.filter(isInRange),
    rise: rise && focus && { ...rise, focus },
    unchecked: answer?.value.unchecked ?? [],
    check: phase === "failed" ? "failed" : answer === undefined ? "running" : "done",
  };
}
