/** The view of the Explore page. The URL holds all of it, so links and the Back button work. */

import { computed } from "@preact/signals";
import type { ChainStep } from "../../../analysis/series/why-model.js";
import { HOUR_MS } from "../../../base/time-units.js";
import type { SearchSelection } from "../../../charts/line-selection.js";
import { parseSearch, type Search, withTerm, withValue } from "../../../engine/front/search.js";
import type { ListedMember } from "../../../wire/wire-cluster.js";
import type { Interval, Line, LinePosition } from "../../explore/model.js";
import { traceSearch } from "../../explore/trace-search.js";
import { params, setParams } from "../location.js";
import { status } from "../status.js";
import { rangeParams, timeRange } from "../time-range.js";
import { isoOf } from "../times.js";

export const TABS = { lines: "Lines", patterns: "Patterns", chart: "Chart", why: "What’s different" } as const;
export const FOCUSES = { error: "Errors", warn: "Warnings", all: "All lines" } as const;
export const BASELINES = { before: "Time before", "same-time": "Same time" } as const;
const SCOPES = { node: true, file: true, all: true } as const;

export type Tab = keyof typeof TABS;
export type Focus = keyof typeof FOCUSES;
export type ContextScope = keyof typeof SCOPES;
export type Anchor = LinePosition & Pick<Line, "timeMs">;

export const DEFAULT_SINCE = "1h";

function oneOf<Key extends string>(known: Readonly<Record<Key, unknown>>, given: string | null): Key | undefined {
  return Object.keys(known).find((key): key is Key => key === given);
}

/** Parses `SINCE/UNTIL`, the ISO 8601 form of an interval. */
function intervalOf(text: string | null): Interval | undefined {
  const [sinceMs = Number.NaN, untilMs = Number.NaN] = (text ?? "").split("/").map(Date.parse);
  return sinceMs < untilMs ? { sinceMs, untilMs } : undefined;
}

const NO_COLUMNS = "-";

/** Returns the `cols` parameter for a choice of columns. */
export const columnsParam = (names: readonly string[] | undefined): readonly string[] | undefined =>
  names?.length === 0 ? [NO_COLUMNS] : names;

export const intervalText = ({ sinceMs, untilMs }: Interval): string => `${isoOf(sinceMs)}/${isoOf(untilMs)}`;

export const view = computed(() => {
  const url = params.value;
  const [file, offset] = [url.get("file"), Number(url.get("offset"))];
  const timeMs = Date.parse(url.get("at") ?? "") || null;
  return {
    // Control characters could act on the terminal into which a command is pasted.
    text: (url.get("q") ?? "").replace(/\p{Cc}/gu, " ").trim(),
    inputs: url.has("in") ? url.getAll("in") : status.value.inputs,
    ...timeRange(DEFAULT_SINCE),
    /** The range before the first zoom, as `SINCE` or `SINCE/UNTIL`. */
    unzoomed: url.get("out") ?? undefined,
    tab: oneOf(TABS, url.get("tab")) ?? "lines",
    isLive: url.has("live"),
    isRaw: url.has("raw"),
    wraps: url.has("wrap"),
    /** The fields of the table, or undefined for the suggested ones. `cols=-` selects none. */
    columns: url.has("cols") ? url.getAll("cols").filter((name) => name !== NO_COLUMNS) : undefined,
    /** A column, after `-` for descending order. */
    sort: url.get("sort") ?? undefined,
    showsDurations: url.get("durations") !== "0",
    selection: intervalOf(url.get("select")),
    /** The key of the selected incident. */
    incident: url.get("incident") ?? undefined,
    focus: oneOf(FOCUSES, url.get("focus")),
    baseline: oneOf(BASELINES, url.get("baseline")),
    /** The record whose context or trace is open. */
    anchor: file === null ? undefined : { node: url.get("node"), file, offset, timeMs },
    scope: oneOf(SCOPES, url.get("scope")) ?? "node",
    trace: url.get("trace")?.split(/\p{Cc}/u)[0],
    traceField: url.get("idfield") ?? undefined,
    traceRange: intervalOf(url.get("during")),
  };
});

/** Returns the members that offer any of the view's sources. */
export function membersOfView(): readonly ListedMember[] {
  const { inputs } = view.value;
  const isRead = (source: string): boolean => inputs.some((one) => one.startsWith(`${source}:`));
  return status.value.cluster?.members.filter(({ sources }) => sources.some(({ name }) => isRead(name))) ?? [];
}

export type Changes = Readonly<Record<string, string | undefined>>;

const cleared = (...names: readonly string[]): Changes => Object.fromEntries(names.map((name) => [name, undefined]));
const NO_OVERLAY = cleared("node", "file", "offset", "at", "scope", "trace", "idfield", "during");
const NO_SELECTION = cleared("select", "focus", "baseline", "incident");

/** Changes the view, and closes the context or trace. */
export const go = (changes: Changes): void => setParams({ ...NO_OVERLAY, ...changes });

export const setRange = (since: string, until?: string): void =>
  go({ ...NO_SELECTION, since, until, out: undefined, ...(until !== undefined && { live: undefined }) });

export function zoom(interval: Interval, changes: Changes = {}): void {
  const { since, until, unzoomed } = view.value;
  const out = unzoomed ?? (until === undefined ? since : `${since}/${until}`);
  go({ ...NO_SELECTION, ...rangeParams(interval), out, live: undefined, ...changes });
}

export function unzoom(): void {
  const [since, until] = view.value.unzoomed?.split("/") ?? [];
  go({ since, until, out: undefined });
}

export const openTab = (tab: Tab): void =>
  go({ tab: tab === "lines" ? undefined : tab, ...(tab !== "lines" && { live: undefined }) });

/** Returns the time that What's different is asked about: the selection in the histogram, or else the zoom. */
export function askedInterval(): Interval | undefined {
  const { selection, since, until, unzoomed } = view.value;
  return selection ?? (unzoomed === undefined ? undefined : intervalOf(`${since}/${until}`));
}

/** Each incident has its own default order. */
export const selectIncident = (key: string | undefined): void =>
  go({ ...NO_SELECTION, incident: key, sort: undefined, live: undefined });

export function toggleLive(): void {
  const { isLive, until } = view.value;
  const range = until === undefined ? {} : cleared("since", "until", "out");
  go(isLive ? { live: undefined } : { ...NO_SELECTION, ...range, live: "1", tab: undefined });
}

export const openAround = ({ node, file, offset, timeMs }: Anchor, changes: Changes = {}): void =>
  go({ node: node ?? undefined, file, offset: String(offset), at: timeMs ? isoOf(timeMs) : undefined, ...changes });

/** Opens the trace of a record, as a waterfall if it has spans. */
export function openTrace(anchor: Anchor, trace: string, field?: string): void {
  const { timeMs } = anchor;
  const during = timeMs === null ? undefined : intervalText({ sinceMs: timeMs - HOUR_MS, untilMs: timeMs + HOUR_MS });
  openAround(anchor, { trace, during, idfield: field });
}

/** Returns the lines of the open trace, whatever the search and the selected inputs. */
export function traceSelection(): SearchSelection | undefined {
  const { trace, traceField, traceRange } = view.value;
  if (trace === undefined) return undefined;
  return {
    inputs: status.value.inputs,
    text: traceSearch(trace, traceField),
    ...(traceRange && rangeParams(traceRange)),
  };
}

/** Opens a record that `why` found: in its trace if it has one, and otherwise among the lines around it. */
export function openStep({ time, trace, ...position }: LinePosition & Pick<ChainStep, "time" | "trace">): void {
  const anchor = { ...position, timeMs: Date.parse(time) };
  if (trace === undefined) openAround(anchor);
  else openTrace(anchor, trace);
}

/** Returns the search of the view, or an empty one if its text has a mistake. */
export function currentSearch(): Search {
  try {
    return parseSearch(view.value.text);
  } catch {
    return parseSearch("");
  }
}

/** Returns the text of the view's search with more terms. */
export const narrowed = (...terms: readonly string[]): string =>
  terms.reduce((text, term) => withTerm(parseSearch(text), term), currentSearch().text);

export const toggleValue = (term: string, isExcluded: boolean): void =>
  go({ q: withValue(currentSearch(), term, isExcluded) || undefined });
