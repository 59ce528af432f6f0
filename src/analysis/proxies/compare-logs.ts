/**
 * Samples access logs at the same times, and finds those that repeat each other. The ends of live logs are such a sample. A log that
 * is compressed or has ended earlier, as that of a replaced backend has, needs a scan for a window of time that it shares with the rest.
 */

import { groupsOf } from "../../base/group-by.js";
import { sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { Seek } from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import type { LogSpan } from "../series/buckets.js";
import { sum } from "../series/statistics.js";
import { findRepetition, type Repetition } from "./repeated-requests.js";
import { accessLogOf, logKey, type SampledLog, sampledBytes, sampledLogsOf, sampleSql } from "./sampled-requests.js";

export interface ComparedLogs {
  /** Throws what a query throws. */
  readonly query: (request: { readonly sql: string; readonly seek?: Seek }) => Promise<{ readonly table: ResultTable }>;
  readonly fields: ReadonlySet<string>;
  /** The number of logs. Unless `isExact`, it also counts their rotated files. */
  readonly count: number;
  readonly isExact: boolean;
  /** Whether the logs may be scanned twice more, and from where. */
  readonly scans: { readonly seek?: Seek } | undefined;
}

interface Span extends LogSpan {
  readonly requests: number;
}

/** The windows are sized to have about this many requests in total. */
const WINDOW_REQUESTS = 30_000;
const MIN_WINDOW_MS = 10_000;
const MAX_WINDOWS = 32;

const SPANS_SQL = `SELECT _node, _file, count(*), min(_time), max(_time)
  FROM logs WHERE url IS NOT NULL AND _time IS NOT NULL GROUP BY 1, 2`;

const joined = (spans: readonly Span[]): Span => ({
  requests: sum(spans.map(({ requests }) => requests)),
  firstMs: spans.reduce((first, { firstMs }) => Math.min(first, firstMs), Number.POSITIVE_INFINITY),
  lastMs: spans.reduce((last, { lastMs }) => Math.max(last, lastMs), Number.NEGATIVE_INFINITY),
});

const spanOfSample = ({ requests }: SampledLog): Span =>
  joined(requests.map(({ timeMs }) => ({ requests: 1, firstMs: timeMs, lastMs: timeMs })));

/** Takes the result of {@link SPANS_SQL}. */
function spansOfLogs({ rows }: ResultTable): readonly Span[] {
  return groupsOf(rows, ([node, file]) => logKey(accessLogOf(node, file))).map((files) =>
    joined(
      files.map(([, , count, first, last]) => ({ requests: Number(count), firstMs: msOf(first), lastMs: msOf(last) })),
    ),
  );
}

/** Returns few windows such that each of the `wanted` logs has one. The rates of `all` logs determine their length. */
function windowsFor(wanted: readonly Span[], all: readonly Span[]): readonly LogSpan[] {
  const perMs = sum(all.map(({ requests, firstMs, lastMs }) => requests / Math.max(1000, lastMs - firstMs)));
  const lengthMs = Math.max(MIN_WINDOW_MS, Math.floor(WINDOW_REQUESTS / Math.min(wanted.length, MAX_WINDOWS) / perMs));
  const windows: LogSpan[] = [];
  for (const { firstMs, lastMs } of wanted.toSorted((left, right) => left.lastMs - right.lastMs)) {
    const previous = windows.at(-1);
    const sharedMs = previous === undefined ? -1 : previous.lastMs - Math.max(previous.firstMs, firstMs);
    if (2 * sharedMs < Math.min(lengthMs, lastMs - firstMs)) windows.push({ firstMs: lastMs - lengthMs, lastMs });
  }
  return windows.slice(-MAX_WINDOWS);
}

/** Returns the logs of each window. A URL that is rare in one need not be rare in all, so they are compared separately. */
async function samplesIn(logs: ComparedLogs, windows: readonly LogSpan[]): Promise<readonly (readonly SampledLog[])[]> {
  if (windows.length === 0) return [];
  const between = ({ firstMs, lastMs }: LogSpan): string => `_time BETWEEN ${sqlTime(firstMs)} AND ${sqlTime(lastMs)}`;
  const whole = joined(windows.map((window) => ({ ...window, requests: 0 })));
  const sql = sampleSql(logs.fields, `${between(whole)} AND (${windows.map(between).join(" OR ")})`);
  const sampled = sampledLogsOf((await logs.query({ sql, seek: { sinceMs: whole.firstMs } })).table);
  return windows.map(({ firstMs, lastMs }) =>
    sampled.flatMap((log) => {
      const requests = log.requests.filter(({ timeMs }) => firstMs <= timeMs && timeMs <= lastMs);
      return requests.length === 0 ? [] : { ...log, requests };
    }),
  );
}

function merged(found: readonly Repetition[]): Repetition | undefined {
  if (found.length <= 1) return found[0];
  const distinct = (logs: readonly SampledLog[]): readonly SampledLog[] => [
    ...new Map(logs.map((log) => [logKey(log), log])).values(),
  ];
  const backends = distinct(found.flatMap((one) => one.backends));
  const isProxy = (log: SampledLog): boolean => backends.every((backend) => logKey(backend) !== logKey(log));
  const proxies = distinct(found.flatMap((one) => one.proxies)).filter(isProxy);
  if (proxies.length === 0) return found[0] && { ...found[0], isDirected: false };
  return { backends, proxies, isDirected: found.every(({ isDirected }) => isDirected) };
}

/** Returns undefined if no log repeats the requests of another. Throws what a query throws. */
export async function compareLogs(logs: ComparedLogs): Promise<Repetition | undefined> {
  const { query, fields, count, isExact, scans } = logs;
  const { table } = await query({ sql: sampleSql(fields), seek: { newestBytes: sampledBytes(count) } });
  const ends = sampledLogsOf(table);
  const windowsToScan = async (): Promise<readonly LogSpan[]> => {
    if (ends.length < (isExact ? count : 2)) {
      const spans = spansOfLogs((await query({ sql: SPANS_SQL, ...scans })).table);
      return spans.length < 2 ? [] : windowsFor(spans, spans);
    }
    const spans = ends.map(spanOfSample);
    const latestStartMs = Math.max(...spans.map(({ firstMs }) => firstMs));
    const sinceMs = scans?.seek?.sinceMs ?? Number.NEGATIVE_INFINITY;
    const ended = spans.filter(({ lastMs }) => sinceMs <= lastMs && lastMs < latestStartMs);
    return windowsFor(ended, spans);
  };
  const others = scans === undefined ? [] : await samplesIn(logs, await windowsToScan());
  return merged([ends, ...others].flatMap((sample) => findRepetition(sample) ?? []));
}
