/** Measures what each log did around an onset, apart from its errors: how much it logged, for whom, and how long that took. */

import { sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS, msOf } from "../../base/time-units.js";
import type { ResultTable, Value } from "../../job/result.js";
import { MAX_MESSAGE_LENGTH } from "../failures/fold-lines.js";
import type { Services, Writer } from "../failures/services.js";
import { whereClause } from "../series/buckets.js";
import { CLIENT, columnDimensions, type Dimension } from "../series/dimensions.js";
import { windowSql } from "../series/time-windows.js";
import { bucketSql, CLASSES_PER_DOUBLING, sizeClassSql } from "../series/timeline.js";
import { AFTER_BYTES, IN_MESSAGE } from "../series/timing.js";
import type { TimeWindow } from "../series/why-model.js";
import type { Outbreak, Step } from "./chain-model.js";
import { talliedWindow } from "./risen-kinds.js";
import type { Reader } from "./spans.js";

const STEP_MS = 5000;
const MAX_ROWS = 50_000;
const MAX_BUSY_VALUES = 100;

/** The records of one file in a few seconds. The time and the offset are those of the last. */
export interface Pulse extends Writer {
  readonly count: number;
  readonly firstMs: number;
  readonly timeMs: number;
  readonly offset: number;
}

/** The records of one file with about the same duration, either before the onset or after it. The record is the first. */
export interface Timed extends Step {
  readonly isLater: boolean;
  readonly ms: number;
  readonly count: number;
}

/** The records of one file with one client or route. The time and the offset are those of the first since the baseline. */
export interface Traffic extends Omit<Step, "message"> {
  readonly dimension: Dimension;
  readonly isClient: boolean;
  readonly value: string;
  readonly before: number;
  readonly during: number;
}

export interface Activity {
  readonly services: Services;
  readonly outbreak: Outbreak;
  /** The calm period before the incident. */
  readonly baseline: TimeWindow;
  /** The period in which traffic is compared with the baseline. */
  readonly onset: TimeWindow;
  /** Oldest first. Empty if there are too many files. */
  readonly pulses: readonly Pulse[];
  readonly durations: readonly Timed[];
  readonly traffic: readonly Traffic[];
}

export async function readActivity({ ask, services, columns }: Reader, outbreak: Outbreak): Promise<Activity> {
  const { fromMs, untilMs, stepMs, where, durationSql } = outbreak;
  const window = talliedWindow(outbreak);
  const baseline = { fromMs: window.fromMs, untilMs: fromMs - Math.min(MINUTE_MS, (fromMs - window.fromMs) / 3) };
  const onset = {
    fromMs: Math.max(baseline.untilMs, fromMs - MINUTE_MS / 6),
    untilMs: Math.min(untilMs, fromMs + stepMs + MINUTE_MS / 2),
  };
  const from = (condition?: string): string => `FROM records() ${whereClause(where, windowSql(window), condition)}`;
  const duration = `coalesce(${[durationSql, IN_MESSAGE, AFTER_BYTES].filter(Boolean).join(", ")})`;
  const dimensions = columnDimensions(columns, []);
  const client = dimensions.find(({ field }) => CLIENT.test(field));
  const route = dimensions.findLast(({ field }) => field === "path" || field === "url");
  const isRecent = `FILTER (WHERE _time >= ${sqlTime(baseline.untilMs)})`;
  const trafficSql = ({ sql }: Dimension): string =>
    `SELECT ${services.sql}, ${sql}, count_if(${windowSql(baseline)}), count_if(${windowSql(onset)}), min(_time) ${isRecent}, min(_offset) ${isRecent}
    ${from(`${sql} IS NOT NULL`)} GROUP BY 1, 2, 3, 4 HAVING count_if(${windowSql(onset)}) > 0 ORDER BY 6 DESC, 1, 4 LIMIT ${MAX_BUSY_VALUES}`;
  const queries = {
    pulses: `SELECT ${services.sql}, ${bucketSql(STEP_MS)}, count(*), min(_time), max(_time), max(_offset) ${from()}
      GROUP BY 1, 2, 3, 4 ORDER BY 7, 1 LIMIT ${MAX_ROWS + 1}`,
    durations: `SELECT ${services.sql}, _time >= ${sqlTime(fromMs)}, ${sizeClassSql(duration)}, count(*), min(_time), min(_offset),
      left(min_by(_message, _offset), ${MAX_MESSAGE_LENGTH}) ${from(`${duration} IS NOT NULL`)} GROUP BY 1, 2, 3, 4, 5 ORDER BY 7, 1 LIMIT ${MAX_ROWS}`,
    traffic: new Map([client, route].flatMap((one) => (one === undefined ? [] : [[one, trafficSql(one)] as const]))),
  };
  const answers = await ask(queries, window);
  const { rows } = answers.pulses.table;
  return {
    services,
    outbreak,
    baseline,
    onset,
    pulses: rows.length > MAX_ROWS ? [] : rows.map((row) => pulseOf(row, services)),
    durations: answers.durations.table.rows.map((row) => timedOf(row, services)),
    traffic: [...answers.traffic].flatMap(([one, { table }]) => trafficOf(table, one, one === client, services)),
  };
}

function pulseOf(row: readonly Value[], services: Services): Pulse {
  const [count, first, last, offset] = row.slice(4);
  return {
    ...services.writerOf(row),
    count: Number(count),
    firstMs: msOf(first),
    timeMs: msOf(last),
    offset: Number(offset),
  };
}

function timedOf(row: readonly Value[], services: Services): Timed {
  const [isLater, size, count, time, offset, message] = row.slice(3);
  const record = { timeMs: msOf(time), offset: Number(offset), message: String(message).replace(/\s+/g, " ").trim() };
  const ms = 2 ** ((Number(size) + 0.5) / CLASSES_PER_DOUBLING);
  return { ...services.writerOf(row), ...record, isLater: isLater === true, ms, count: Number(count) };
}

const trafficOf = (
  { rows }: ResultTable,
  dimension: Dimension,
  isClient: boolean,
  services: Services,
): readonly Traffic[] =>
  rows.map((row) => {
    const [value, before, during, time, offset] = row.slice(3);
    const counts = { before: Number(before), during: Number(during), timeMs: msOf(time), offset: Number(offset) };
    return { ...services.writerOf(row), dimension, isClient, value: String(value), ...counts };
  });
