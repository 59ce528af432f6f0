/** Adds to a verdict what the anomaly detector finds in a log's own past, and the cause that `why` suggests. */

import type { Spread } from "../../analysis/anomaly/baseline.js";
import type { LogSpan } from "../../analysis/anomaly/buckets.js";
import {
  findLogAnomalies,
  type LogAnomaly,
  type SeriesScope,
  seriesOf,
  seriesQuery,
  trustedSpan,
} from "../../analysis/anomaly/log-anomalies.js";
import { findSilence, originsQuery, type SilenceScope, type SilentOrigin } from "../../analysis/anomaly/silence.js";
import type { Answers } from "../../analysis/run-named.js";
import type { RunQuery } from "../../analysis/run-query.js";
import type { WhyRequest, WhyResult } from "../../analysis/why/why-model.js";
import type { ReportOptions } from "../access-report.js";
import type { SlotGrid } from "../cube/time-slots.js";
import { formatCount, formatSeconds } from "../figures.js";
import { localTime } from "../local-time.js";
import type { ReportSummary } from "../report-model.js";
import type { Finding } from "./findings.js";
import type { Periods } from "./periods.js";
import { clockText, dayText } from "./times.js";

export interface VerdictSpan extends LogSpan {
  /** Anomalies that ended before the last `periodMs` of the log are not findings. */
  readonly periodMs: number;
}

export interface IncidentScope extends VerdictSpan, SeriesScope, SilenceScope {
  /** How findings name each measure. They extend an existing finding with the same subject. */
  readonly labels: Readonly<Record<LogAnomaly["measure"], Pick<Finding, "subject" | "panel">>>;
}

/** Traffic must differ from its typical level by this factor. */
const MIN_TRAFFIC_RATIO = 2;
/** Faster requests are never slow enough for a finding. */
const MIN_SLOW_MS = 100;
const MAX_SILENT_ORIGINS = 3;
const MAX_VALUES = 5;
/** Two findings have the same cause if this many of their leading values agree. */
const SAME_VALUES = 3;
/** `why` reads this much of the log before an anomaly. */
const BASELINE_MS = 6 * 3_600_000;

/** Returns the span of a log and the period of its verdict, or undefined if it is too short to have a past. */
export function spanOf(
  { firstTime, lastTime }: Pick<ReportSummary, "firstTime" | "lastTime">,
  grid: SlotGrid | undefined,
  periods: Periods | undefined,
): VerdictSpan | undefined {
  if (firstTime === null || lastTime === null || grid === undefined || periods === undefined) return undefined;
  const periodMs = (periods.now[1] - periods.now[0]) * grid.slotSeconds * 1000;
  return { firstMs: Number(firstTime / 1000n), lastMs: Number(lastTime / 1000n), periodMs };
}

export type IncidentQueries = Readonly<Record<"series" | "origins", string>>;

/** Returns the queries whose results {@link withIncidents} needs. */
export const incidentQueries = (scope: IncidentScope): IncidentQueries => ({
  series: seriesQuery(scope),
  origins: originsQuery(scope),
});

/** Returns the findings with anomalies first. Scans again only to explain an anomaly. Rethrows errors of the runner. */
export async function withIncidents(
  findings: readonly Finding[],
  run: RunQuery,
  options: ReportOptions,
  whole: IncidentScope,
  { series: first, origins }: Answers<IncidentQueries>,
): Promise<readonly Finding[]> {
  const scope = { ...whole, ...trustedSpan(first.table) };
  const series = seriesQuery(scope) === seriesQuery(whole) ? first : await run({ sql: seriesQuery(scope) });
  // The verdict's period was chosen for the whole time range.
  const periodMs = Math.min(whole.periodMs, (scope.lastMs - scope.firstMs) / (scope.lastMs === whole.lastMs ? 2 : 4));
  const silent = await findSilence(run, scope, origins.table);
  const anomalies = findLogAnomalies(seriesOf(series.table, scope), scope.lastMs - periodMs).filter(
    (anomaly) => isNotable(anomaly) && (anomaly.direction === "up" || silent.length === 0),
  );
  const clock = new ReportClock(options.timeZone, scope.lastMs);
  const found = silent.slice(0, MAX_SILENT_ORIGINS).map((origin) => silenceFinding(origin, scope, options, clock));
  for (const anomaly of anomalies) {
    const known = findings.find(({ subject }) => subject === scope.labels[anomaly.measure].subject);
    const finding = anomalyFinding(anomaly, known, scope, clock);
    const request = whyRequestOf(anomaly, scope);
    const why = request && (await options.explain?.({ ...request, timeZone: options.timeZone }));
    found.push(why === undefined ? finding : withCause(finding, why, found));
  }
  // The cause of a spike may already quote a new error.
  const isRepeated = ({ subject }: Finding): boolean =>
    found.some((other) => other.subject === subject || other.text.includes(`"${subject}"`));
  const others = findings.filter((finding) => !isRepeated(finding));
  return [...found, ...others].toSorted((one, other) => Number(other.tone === "bad") - Number(one.tone === "bad"));
}

/** Returns undefined for a drop, which has no records to explain. */
function whyRequestOf(anomaly: LogAnomaly, { where, isError, duration }: IncidentScope): WhyRequest | undefined {
  const { measure, direction, fromMs, untilMs, expected } = anomaly;
  if (direction === "down") return undefined;
  const own = { errors: isError, latency: `${duration} > ${expected.high}`, records: "true" }[measure];
  return {
    condition: where === undefined ? own : `(\n${where}\n) AND (${own})`,
    window: { fromMs, untilMs },
    sinceMs: fromMs - BASELINE_MS,
    untilMs,
    baseline: measure === "records" ? "before" : undefined,
  };
}

function withCause(finding: Finding, { cause, findings }: WhyResult, earlier: readonly Finding[]): Finding {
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

function isNotable({ measure, observed, expected: { typical } }: LogAnomaly): boolean {
  if (measure === "latency") return observed > MIN_SLOW_MS;
  return measure === "errors" || observed >= typical * MIN_TRAFFIC_RATIO || observed <= typical / MIN_TRAFFIC_RATIO;
}

function anomalyFinding(
  anomaly: LogAnomaly,
  known: Finding | undefined,
  { labels }: IncidentScope,
  clock: ReportClock,
): Finding {
  const { measure, direction, fromMs, untilMs, observed, expected, ongoing } = anomaly;
  const isLatency = measure === "latency";
  const format = isLatency ? (ms: number): string => formatSeconds(ms / 1000) : formatRate;
  const when = ongoing ? `since ${clock.text(fromMs)}` : `from ${clock.text(fromMs)} to ${clock.text(untilMs)}`;
  const figures = `${format(observed)}${isLatency ? "" : " per minute"} ${when} (${rangeText(expected, format)})`;
  const verb = direction === "up" ? "rose to" : "fell to";
  return {
    tone: known?.tone === "bad" || (measure === "errors" && ongoing) ? "bad" : "warn",
    ...labels[measure],
    text: known === undefined ? `${verb} ${figures}` : `${known.text}, at ${figures}`,
    time: [clock.seconds(fromMs), clock.seconds(untilMs)],
    observed,
    expected,
  };
}

function silenceFinding(
  { field, value, lastMs, expected }: SilentOrigin,
  scope: IncidentScope,
  { nameOfFile = (path: string) => path }: ReportOptions,
  clock: ReportClock,
): Finding {
  return {
    tone: field === "file" ? "warn" : "bad",
    subject: field === "file" || field === "directory" ? nameOfFile(value) : value,
    text: `has logged nothing since ${clock.text(lastMs)} (${rangeText(expected, formatRate)} lines per minute)`,
    panel: scope.labels.records.panel,
    time: [clock.seconds(lastMs), clock.seconds(scope.lastMs)],
    observed: 0,
    expected,
  };
}

const formatRate = (rate: number): string => (rate < 10 ? String(+rate.toFixed(1)) : formatCount(Math.round(rate)));
const rangeText = ({ low, high }: Spread, format: (value: number) => string): string =>
  `expected ${format(low)} to ${format(high)}`;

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
