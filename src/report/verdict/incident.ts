/** Adds to a verdict the log's incidents with their causes, and the anomalies of its traffic. */

import {
  expectedCount,
  findTrafficAnomalies,
  type LogSeries,
  latencyIn,
  type SeriesScope,
  seriesOf,
  seriesQuery,
  type TrafficAnomaly,
  trustedSpan,
} from "../../analysis/anomaly/log-anomalies.js";
import { LOOK_BACK_MS } from "../../analysis/causes/compare-window.js";
import { originSentence, storySentences } from "../../analysis/causes/story-text.js";
import { withScope } from "../../analysis/incidents/describe-incident.js";
import type { Outage } from "../../analysis/incidents/detector.js";
import {
  type FoundIncident,
  findIncidents,
  type IncidentOptions,
  MIN_SLOW_MS,
} from "../../analysis/incidents/find-incidents.js";
import type { Surge } from "../../analysis/incidents/surges.js";
import type { Answers } from "../../analysis/run-named.js";
import type { RunQuery } from "../../analysis/run-query.js";
import type { Spread } from "../../analysis/series/baseline.js";
import type { LogSpan } from "../../analysis/series/buckets.js";
import { columnsOf } from "../../analysis/series/fields.js";
import { excessMatches } from "../../analysis/series/find-onset.js";
import { silenceLimitSentences } from "../../analysis/series/origins-query.js";
import { countIn } from "../../analysis/series/time-windows.js";
import {
  type Measures,
  readTimeline,
  type Timeline,
  type TimelineQueries,
  timelineQueries,
} from "../../analysis/series/timeline.js";
import type { Explanation, Incident, TimeWindow, WhyRequest } from "../../analysis/series/why-model.js";
import { filesOf } from "../../analysis/why/explain-why.js";
import { DAY_MS, MINUTE_MS } from "../../base/time-units.js";
import { mayFeignDeviation } from "../../job/gaps.js";
import type { ReportOptions } from "../access-report.js";
import { formatCount, formatSeconds } from "../figures.js";
import { localTime } from "../local-time.js";
import type { ReportSummary } from "../report-model.js";
import type { SlotGrid } from "../time-slots.js";
import type { Finding } from "./findings.js";
import type { Periods } from "./periods.js";
import { clockText, dayText } from "./times.js";

export interface VerdictSpan extends LogSpan {
  /** The length of the period at the end of the log that the verdict compares, if there is one. */
  readonly periodMs: number | undefined;
}

export interface IncidentScope extends VerdictSpan, SeriesScope, Pick<Measures, "hasNodes" | "host"> {
  /** The SQL condition for an error. */
  readonly isError: string;
  /** An incident that is over is `bad` only if it added this many errors, and half as many as the period usually has. */
  readonly minBadExcess: number;
  /** How findings name each measure. They extend an existing finding with the same subject. */
  readonly labels: Readonly<Record<"records" | "errors" | "latency", Label>>;
}

type Label = Pick<Finding, "subject" | "panel">;

/** Traffic must differ from its typical level by this factor. */
const MIN_TRAFFIC_RATIO = 2;
/** Faster requests are never slow enough for a finding. */
const MIN_NOTABLE_MS = 90;
const MIN_SPAN_MICROS = 60e6;
const MAX_SILENT_ORIGINS = 3;
const MAX_VALUES = 5;
/** Two findings have the same cause if this many of their leading values agree. */
const SAME_VALUES = 3;
/** With more records in the last hours, single values are examined only if a total rose, because that takes two scans. */
const MAX_EXAMINED_RECORDS = 500_000;

/** Returns the span of a log and the period of its verdict. A log that is too short to compare two periods may still have an incident. */
export function spanOf(
  { firstTime, lastTime }: Pick<ReportSummary, "firstTime" | "lastTime">,
  grid: SlotGrid | undefined,
  periods: Periods | undefined,
): VerdictSpan | undefined {
  if (firstTime === null || lastTime === null || grid === undefined || lastTime - firstTime < MIN_SPAN_MICROS)
    return undefined;
  const periodMs = periods && (periods.now[1] - periods.now[0]) * grid.slotSeconds * 1000;
  return { firstMs: Number(firstTime / 1000n), lastMs: Number(lastTime / 1000n), periodMs };
}

export type IncidentQueries = Readonly<{ series: string; timeline: TimelineQueries | undefined }>;

/** Returns the queries whose results {@link withIncidents} needs. */
export const incidentQueries = (
  scope: IncidentScope,
  { analysis }: Pick<ReportOptions, "analysis">,
): IncidentQueries => ({
  series: seriesSql(scope),
  timeline: analysis?.incidents ? undefined : timelineQueries(measuresOf(scope)),
});

function measuresOf({ where, isError, duration, hasNodes, host }: IncidentScope): Measures {
  // A request that failed after a timeout belongs to the errors, not to the slow requests.
  const durationSql = duration && `CASE WHEN (${isError}) IS NOT TRUE THEN ${duration} END`;
  return { where, condition: `(${isError})`, durationSql, hasNodes, host, matchesErrors: true };
}

const seriesSql = (scope: IncidentScope): string => seriesQuery({ ...scope, duration: measuresOf(scope).durationSql });

/** What findings are worded with. */
interface Context extends Pick<IncidentScope, "labels" | "minBadExcess"> {
  readonly period: TimeWindow;
  readonly series: LogSeries;
  readonly timeline: Timeline;
  readonly clock: ReportClock;
  /** Whether the total of the errors is still elevated. */
  readonly isFailing: boolean;
}

/** Returns the findings with incidents first. Rethrows errors of the runner. */
export async function withIncidents(
  findings: readonly Finding[],
  run: RunQuery,
  options: ReportOptions,
  whole: IncidentScope,
  answers: Answers<IncidentQueries>,
): Promise<readonly Finding[]> {
  const scope = { ...whole, ...trustedSpan(answers.series.table) };
  const { table } = seriesSql(scope) === seriesSql(whole) ? answers.series : await run({ sql: seriesSql(scope) });
  const listed = await incidentsOf(run, options, scope, answers.timeline);
  if (listed === undefined) return findings;
  const { timeline, found: incidents } = listed;
  // The verdict's period was chosen for the whole time range.
  const periodMs = Math.min(
    whole.periodMs ?? DAY_MS,
    (scope.lastMs - scope.firstMs) / (scope.lastMs === whole.lastMs ? 2 : 4),
  );
  const sinceMs = scope.lastMs - periodMs;
  const context = {
    ...scope,
    period: { fromMs: sinceMs, untilMs: scope.lastMs },
    series: seriesOf(table, scope),
    timeline,
    clock: new ReportClock(options.timeZone, scope.lastMs),
    isFailing: incidents.some(
      ({ incident, surge }) =>
        incident.kind === "errors" && incident.end === null && surge?.group.some(({ value }) => value === undefined),
    ),
  };
  const outages = incidents.flatMap(({ outage }) => outage ?? []).slice(0, MAX_SILENT_ORIGINS);
  const found = outages.map((outage) => silenceFinding(outage, options, context));
  const add = (anomaly: Anomaly, cause: Explanation | undefined): void => {
    const isFirst = !found.some(({ subject }) => subject === anomaly.label.subject);
    const known = isFirst ? findings.find(({ subject }) => subject === anomaly.label.subject) : undefined;
    const finding = anomalyFinding(anomaly, known, context.clock);
    found.push(cause === undefined ? finding : withCause(finding, cause, found));
  };
  for (const { surge, incident } of incidents) {
    const anomaly = surge && surgeAnomaly(surge, Date.parse(incident.onset), context);
    if (anomaly !== undefined) add(anomaly, withStory(incident));
  }
  for (const traffic of whole.periodMs ? findTrafficAnomalies(context.series, sinceMs).filter(isNotable) : []) {
    const isUp = traffic.direction === "up";
    if ((!isUp && outages.length > 0) || mayFeignDeviation(timeline.gaps ?? [], traffic, context.series.stepMs))
      continue;
    const cause = isUp ? await options.analysis?.explain(whyRequestOf(traffic, scope, options)) : undefined;
    add({ ...traffic, label: scope.labels.records, tone: "warn", isLatency: false }, cause);
  }
  // The cause of a spike may already quote a new error.
  const isRepeated = ({ subject }: Finding): boolean =>
    found.some((other) => other.subject === subject || other.text.includes(`"${subject}"`));
  const others = findings.filter((finding) => !isRepeated(finding));
  for (const text of silenceLimitSentences(timeline.origins))
    others.push({ tone: "warn", subject: "Incomplete check:", text, panel: scope.labels.records.panel });
  return [...found, ...others].toSorted((one, other) => Number(other.tone === "bad") - Number(one.tone === "bad"));
}

/** `counts` has the results of the timeline's queries, if the report's own scan has run them. */
async function incidentsOf(
  own: RunQuery,
  { analysis, timeZone }: ReportOptions,
  scope: IncidentScope,
  counts: Answers<TimelineQueries> | undefined,
): Promise<{ readonly timeline: Timeline; readonly found: readonly FoundIncident[] } | undefined> {
  const optionsOf = (timeline: Timeline): IncidentOptions => {
    const recent = countIn(timeline.records, timeline, {
      fromMs: timeline.lastMs - LOOK_BACK_MS,
      untilMs: timeline.lastMs,
    });
    return {
      noun: "errors",
      search: null,
      timeZone,
      endsAfterMs: scope.lastMs - Math.max(DAY_MS, scope.periodMs ?? 0),
      minSlowMs: MIN_SLOW_MS,
      examinesValues: analysis === undefined ? "never" : recent <= MAX_EXAMINED_RECORDS ? "always" : "after-rise",
      omitsCauses: analysis === undefined,
    };
  };
  if (analysis?.incidents) return await analysis.incidents(optionsOf);
  const [run, timeline] = [analysis?.run ?? own, await readTimeline(own, measuresOf(scope), counts)];
  if (timeline === undefined) return undefined;
  const logs = { run, columns: analysis ? await columnsOf(run) : [], files: await filesOf(timeline.origins, own) };
  return { timeline, ...(await findIncidents(logs, measuresOf(scope), timeline, optionsOf(timeline))) };
}

/** A measure that left its normal range. */
interface Anomaly extends TrafficAnomaly {
  readonly label: Label;
  readonly tone: Finding["tone"];
  /** Whether the figures are milliseconds instead of counts per minute. */
  readonly isLatency: boolean;
}

/** Returns undefined for slow requests that are still too fast to matter. */
function surgeAnomaly(
  surge: Surge,
  onsetMs: number,
  { labels, minBadExcess, period, series, timeline, isFailing }: Context,
): Anomaly | undefined {
  const { rise, matches, thresholdMs } = surge;
  const { untilMs, isOngoing: ongoing, perMinute: observed, usualPerMinute: typical } = rise;
  const range = expectedCount({ ...timeline, matches }, rise);
  // Earlier incidents can widen the range beyond this one.
  const expected = range.high < observed ? range : { low: typical, typical, high: typical };
  const counted = { direction: "up", fromMs: onsetMs, untilMs, ongoing, observed, expected, isLatency: false } as const;
  const limited = (label: Label): Label => ({ ...label, subject: withScope(label.subject, surge.values) });
  if (thresholdMs === undefined) {
    const usual = (typical * (period.untilMs - period.fromMs)) / MINUTE_MS;
    const isLarge = untilMs > period.fromMs && excessMatches(rise) >= Math.max(minBadExcess, usual / 2);
    const isBad = ongoing ? isFailing || typical === 0 : isLarge;
    return { ...counted, label: limited(labels.errors), tone: isBad ? "bad" : "warn" };
  }
  const latency = surge.values.length === 0 ? latencyIn(series, rise) : undefined;
  if (latency !== undefined && latency.observed > Math.max(MIN_NOTABLE_MS, latency.expected.high)) {
    return { ...counted, ...latency, label: labels.latency, tone: "warn", isLatency: true };
  }
  const label = limited({ ...labels.latency, subject: `Requests of at least ${formatSeconds(thresholdMs / 1000)}` });
  return thresholdMs < MIN_NOTABLE_MS ? undefined : { ...counted, label, tone: "warn" };
}

const whyRequestOf = (
  { fromMs, untilMs }: TimeWindow,
  { where }: IncidentScope,
  { timeZone }: ReportOptions,
): WhyRequest => ({
  condition: where === undefined ? "true" : `(\n${where}\n)`,
  window: { fromMs, untilMs },
  sinceMs: fromMs - LOOK_BACK_MS,
  untilMs,
  baseline: "before",
  timeZone,
});

/** Puts the origin and the change before the values that stand out. */
function withStory(incident: Incident): Explanation {
  const { kind, onset, evidence, cause } = incident;
  if (evidence === null) return incident;
  const story = [...originSentence(incident, kind), ...storySentences(incident, kind, Date.parse(onset))];
  return { ...incident, cause: [...story, cause].filter(Boolean).join(" ") };
}

function withCause(finding: Finding, { cause, findings }: Explanation, earlier: readonly Finding[]): Finding {
  const values = findings
    .slice(0, MAX_VALUES)
    .map(({ field, value, share, baselineShare }) => ({ field, value, share, baselineShare }));
  const namesOf = (all: Finding["values"] = []): string =>
    JSON.stringify(
      all
        .slice(0, SAME_VALUES)
        .map(({ value }) => value)
        .sort(),
    );
  const isKnown = values.length > 0 && earlier.some((other) => namesOf(other.values) === namesOf(values));
  const text = `${finding.text}. ${isKnown ? "The same values stand out." : cause}`;
  return cause === null ? finding : { ...finding, text, values };
}

const isNotable = ({ observed, expected: { typical } }: TrafficAnomaly): boolean =>
  observed >= typical * MIN_TRAFFIC_RATIO || observed <= typical / MIN_TRAFFIC_RATIO;

/** `known` is the finding about the same measure in the whole period. */
function anomalyFinding(anomaly: Anomaly, known: Finding | undefined, clock: ReportClock): Finding {
  const { label, direction, fromMs, untilMs, observed, expected, ongoing, isLatency } = anomaly;
  const format = isLatency ? (ms: number): string => formatSeconds(ms / 1000) : formatRate;
  const when = ongoing ? `since ${clock.text(fromMs)}` : `from ${clock.text(fromMs)} to ${clock.text(untilMs)}`;
  const figures = `${format(observed)}${isLatency ? "" : " per minute"} ${when} (${rangeText(expected, format)})`;
  const verb = direction === "up" ? "rose to" : "fell to";
  return {
    tone: known?.tone === "bad" ? "bad" : anomaly.tone,
    ...label,
    text: `${verb} ${figures}${known === undefined ? "" : `, and ${known.text}`}`,
    time: [clock.seconds(fromMs), clock.seconds(untilMs)],
    observed,
    expected,
  };
}

function silenceFinding(
  { origin, isOngoing, fromMs, untilMs, expected, ...outage }: Outage,
  { nameOfFile = (path: string) => path }: ReportOptions,
  { labels, timeline, clock }: Context,
): Finding {
  const { field, value } = origin ?? outage;
  const when = isOngoing
    ? `has logged nothing since ${clock.text(fromMs)}`
    : `logged nothing from ${clock.text(fromMs)} to ${clock.text(untilMs)}`;
  return {
    tone: field === "file" || !isOngoing ? "warn" : "bad",
    subject: field === "file" || field === "directory" ? nameOfFile(value) : value,
    text: `${when} (${rangeText(expected, formatRate)} lines per minute)`,
    panel: labels.records.panel,
    time: [clock.seconds(fromMs), clock.seconds(Math.min(untilMs, timeline.lastMs))],
    observed: 0,
    expected,
  };
}

const formatRate = (rate: number): string => (rate < 10 ? String(+rate.toFixed(1)) : formatCount(Math.round(rate)));
const rangeText = ({ low, high }: Spread, format: (value: number) => string): string =>
  low === high ? `expected ${format(low)}` : `expected ${format(low)} to ${format(high)}`;

/** Converts instants to the report's time zone. */
class ReportClock {
  readonly #timeZone: string | undefined;
  readonly #lastMs: number;

  constructor(timeZone: string | undefined, lastMs: number) {
    this.#timeZone = timeZone;
    this.#lastMs = lastMs;
  }

  /** Returns wall-clock seconds since 1970. */
  seconds(timeMs: number): number {
    return Number(localTime(BigInt(Math.floor(timeMs)) * 1000n, this.#timeZone) / 1_000_000n);
  }

  /** Includes the day unless it is the last day of the log. */
  text(timeMs: number): string {
    const seconds = this.seconds(timeMs);
    const isLastDay = dayText(seconds) === dayText(this.seconds(this.#lastMs));
    return isLastDay ? clockText(seconds) : `${dayText(seconds)} ${clockText(seconds)}`;
  }
}
