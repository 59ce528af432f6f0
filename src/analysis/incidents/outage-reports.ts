/** Reads the records that report a callee as down, or as up again. */

import { HOUR_MS, msOf } from "../../base/time-units.js";
import type { ResultTable, Value } from "../../job/result.js";
import { calledAddress } from "../calls/addresses.js";
import { mayReportOutageSql } from "../calls/failed-calls.js";
import { datedLines } from "../calls/undated-lines.js";
import type { Failure } from "../chain/chain-model.js";
import { eventOf, firstLine } from "../chain/failure-events.js";
import { isExpressible } from "../failures/error-kinds.js";
import { MAX_MESSAGE_LENGTH } from "../failures/fold-lines.js";
import type { Services } from "../failures/services.js";
import { whereClause } from "../series/buckets.js";
import { windowSql } from "../series/time-windows.js";
import { bucketSql, endOf, type Measures, type Timeline } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";
import type { Survey } from "./detector.js";

/** A callee that has been down for longer has caused enough errors for the other detectors. */
const RECENT_MS = HOUR_MS;
const MAX_ROWS = 1000;
const UP = /\bis UP\b|\bhost is up|\b(?:Went|Back) healthy/;
/** What precedes a state change in a line that did not parse. */
const HEADER = /^.*?(?=\bServer \S+ is )/;

/** The records of one pattern in one bucket. */
export interface Report extends Failure {
  readonly isUp: boolean;
  /** An address, or else the name of a kind of server. */
  readonly callee: string;
}

export const reportedWindow = (timeline: Timeline): TimeWindow => ({
  fromMs: Math.max(timeline.startMs, timeline.lastMs - RECENT_MS),
  untilMs: endOf(timeline),
});

/** Returns a query for a scan of the last hours. `filter` must keep every report. */
export const reportsSql = (services: Services, { where }: Measures, timeline: Timeline, filter?: string): string =>
  `SELECT ${services.sql}, _pattern, min(_offset), left(min_by(_message, _offset), ${MAX_MESSAGE_LENGTH}),
    left(min_by(_raw, _offset), 4000), count(*), min(_time), max(_time), ${bucketSql(timeline.stepMs)}
    FROM records() ${whereClause(where, filter, windowSql(reportedWindow(timeline)), mayReportOutageSql(reportedWindow(timeline)))}
    GROUP BY 1, 2, 3, 4, 11 ORDER BY 9 DESC, 5, 1 LIMIT ${MAX_ROWS}`;

/** Takes the result of {@link reportsSql}. Returns the oldest first, and the time from which they are complete. */
export async function readReports({ rows }: ResultTable, survey: Survey) {
  const [{ services }, window] = [survey, reportedWindow(survey.timeline)];
  const reports = [...rows, ...(await undatedStateChanges(survey))]
    .flatMap((row) => reportOf(row, services) ?? [])
    .filter(({ timeMs }) => timeMs >= window.fromMs)
    .sort((left, right) => left.timeMs - right.timeMs || left.offset - right.offset);
  return { reports, sinceMs: rows.length < MAX_ROWS ? window.fromMs : msOf(rows.at(-1)?.[8]) };
}

/** A line of a health check may lack a time. It gets that of the record before it. */
async function undatedStateChanges({
  ask,
  columns,
  timeline,
  undatedLines,
}: Survey): Promise<readonly (readonly Value[])[]> {
  if (timeline.undatedLines === undefined && !columns.some(({ name }) => name === "termination")) return [];
  const lines = await datedLines(
    ask,
    (await undatedLines()).filter(({ raw }) => HEADER.test(raw)),
  );
  return lines.flatMap(({ path, node, pattern, offset, raw, afterMs }) => {
    const [message, time] = [raw.replace(HEADER, ""), 1000 * afterMs];
    return Number.isFinite(time) ? [[path, node, "", pattern, offset, message, message, 1, time, time]] : [];
  });
}

function reportOf(row: readonly Value[], services: Services): Report | undefined {
  const [pattern, offset, message, raw, count, first, last] = row.slice(3);
  const text = { pattern: String(pattern), message: firstLine(String(message)), raw: String(raw) };
  const event = eventOf([{ ...services.writerOf(row), ...text, timeMs: msOf(first), offset: Number(offset) }]);
  const [isUp, { call }] = [UP.test(text.raw), event];
  const isDown = call?.outcome === "unreachable" || (call?.isUpstream && call.outcome === "timeout");
  const address = isUp ? calledAddress(text.raw) : call?.address;
  const callee = address ?? call?.server?.name;
  if (callee === undefined || !(isUp || isDown) || event.isRequest || !isExpressible(text.pattern)) return undefined;
  const counts = { count: Number(count), lastMs: msOf(last), isNew: true, hasBackground: false };
  return { ...event, ...counts, isUp, callee, addresses: address === undefined ? [] : [address] };
}
