/** Reads the records of some traces. Their number is limited, so memory does not depend on the size of a trace. */

import { sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultColumn } from "../../job/result.js";
import { isExpressible } from "../failures/error-kinds.js";
import { Services, type Writer } from "../failures/services.js";
import { type Ask, sharedScans } from "../run-named.js";
import type { QueryAnswer } from "../run-query.js";
import { textSql } from "../series/dimensions.js";
import { durationsOf, namesWithRole, type Role, serviceFieldOf } from "../series/fields.js";
import type { Logs } from "../series/sample-values.js";
import { windowSql } from "../series/time-windows.js";
import { textOf } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";
import type { spanTree, TreeSpan } from "./span-tree.js";

export const MAX_SPANS = 30_000;
const MAX_SPANS_PER_TRACE = 3000;
const MAX_ID_LENGTH = 200;

/** SQL for the parts of a span, as far as the logs have them. The duration is in milliseconds. */
export type SpanColumns = Readonly<Record<"trace" | "span" | "parent" | "duration" | "operation", string | undefined>>;

/** Runs queries in shared scans, and identifies the service and the span of each record. */
export interface Reader extends Logs {
  readonly ask: Ask;
  readonly services: Services;
  readonly spans: SpanColumns;
}

export const readerOf = (logs: Logs): Reader => ({
  ...logs,
  ask: sharedScans(logs.run),
  services: new Services(logs.files, serviceFieldOf(logs.columns.map(({ name }) => name))),
  spans: spanColumnsOf(logs.columns),
});

/** A record of a trace. */
export interface Span extends Writer, TreeSpan {
  readonly operation: string | null;
  readonly offset: number;
}

export type Charge = ReturnType<ReturnType<typeof spanTree<Span>>["chargeOf"]>;

function spanColumnsOf(columns: readonly ResultColumn[]): SpanColumns {
  const [names, durations] = [columns.map(({ name }) => name), durationsOf(columns).map(({ sql }) => sql)];
  const first = (all: readonly string[]) => (all.length > 1 ? `coalesce(${all.join(", ")})` : all[0]);
  const text = (...roles: Role[]) => first(namesWithRole(names, ...roles).map((name) => textSql(name, columns)));
  const ids = { trace: text("trace", "request"), span: text("span"), parent: text("parent") };
  return { ...ids, duration: first(durations.slice(0, 3)), operation: text("operation", "route") };
}

/** Whether the records are spans with parents and durations. */
export const hasSpans = ({ trace, span, parent, duration }: SpanColumns): boolean =>
  ![trace, span, parent, duration].includes(undefined);

/** Returns a query for a random sample of the traces whose aggregates pass `test`. It skips huge traces. */
export const traceSampleSql = ({ trace }: SpanColumns, window: TimeWindow, test: string, size: number): string =>
  `SELECT ${trace}, count(*) FROM records() WHERE ${windowSql(window)} AND ${trace} IS NOT NULL GROUP BY 1
    HAVING count(*) <= ${MAX_SPANS_PER_TRACE} AND ${test} ORDER BY hash(${trace}) LIMIT ${size}`;

/** Returns as many traces from the result of {@link traceSampleSql} as can be read whole. */
export function tracesIn({ table: { rows } }: QueryAnswer, maxSpans: number): readonly string[] {
  let spans = 0;
  return rows.flatMap(([trace, count]) => {
    spans += Number(count);
    return spans <= maxSpans ? String(trace) : [];
  });
}

/** Returns the records of the traces, oldest first. */
export async function readSpans(
  { ask, services, spans }: Reader,
  traces: readonly string[],
  window: TimeWindow,
): Promise<readonly Span[]> {
  const { trace, span = "''", parent = "''", operation = "''", duration = "-1" } = spans;
  if (trace === undefined || traces.length === 0) return [];
  const sql = `SELECT ${services.sql}, ${trace}, ${span}, ${parent}, ${operation}, _offset, min(_time), max(${duration}) FROM records()
    WHERE ${windowSql(window)} AND ${trace} IN (${traces.map((id) => sqlString(isExpressible(id) && id.length <= MAX_ID_LENGTH ? id : "?")).join(", ")})
    GROUP BY 1, 2, 3, 4, 5, 6, 7, 8 ORDER BY 9, 8, 1 LIMIT ${MAX_SPANS}`;
  return (await ask(sql, window)).table.rows.map((row) => {
    const [trace, id, parent, operation, offset, time, duration] = row.slice(3);
    return {
      ...services.writerOf(row),
      trace: String(trace),
      id: textOf(id) || null,
      parent: textOf(parent) || null,
      operation: textOf(operation) || null,
      durationMs: Number(duration ?? -1) >= 0 ? Number(duration) : undefined,
      timeMs: msOf(time),
      offset: Number(offset),
    };
  });
}
