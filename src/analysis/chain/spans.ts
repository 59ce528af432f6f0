/** Reads the records of some traces. Their number is limited, so memory does not depend on the size of a trace. */

import { sqlName, sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultColumn, ResultTable } from "../../job/result.js";
import { isExpressible } from "../failures/error-kinds.js";
import type { Services, Writer } from "../failures/services.js";
import { durationsOf, type IdKind, idFieldsOf } from "../series/fields.js";
import { windowSql } from "../series/time-windows.js";
import { textOf } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";

export const MAX_SPANS = 30_000;
const MAX_SPANS_PER_TRACE = 3000;
const MAX_ID_LENGTH = 200;
const OPERATION = /^(?:operation(?:_?name)?|(?:span[._]?)?name|route|endpoint)$/i;

/** SQL for the parts of a span, as far as the logs have them. The duration is in milliseconds. */
export type SpanColumns = Readonly<Record<"trace" | "span" | "parent" | "duration" | "operation", string | undefined>>;

/** A record of a trace. */
export interface Span extends Writer {
  readonly trace: string;
  readonly id: string | null;
  readonly parent: string | null;
  readonly operation: string | null;
  readonly durationMs: number | undefined;
  readonly timeMs: number;
  readonly offset: number;
}

export function spanColumnsOf(columns: readonly ResultColumn[]): SpanColumns {
  const first = (all: readonly string[]): string | undefined =>
    all.length > 1 ? `coalesce(${all.join(", ")})` : all[0];
  const text = (name: string): string =>
    columns.some((one) => one.name === name && one.type === "string")
      ? sqlName(name)
      : `CAST(${sqlName(name)} AS VARCHAR)`;
  const ids = (...kinds: readonly IdKind[]): string | undefined =>
    first(kinds.flatMap((kind) => idFieldsOf(columns, kind)).map(text));
  return {
    trace: ids("trace", "request"),
    span: ids("span"),
    parent: ids("parent"),
    duration: first(
      durationsOf(columns)
        .slice(0, 3)
        .map(({ sql }) => sql),
    ),
    operation: first(columns.flatMap(({ name }) => (OPERATION.test(name) ? text(name) : []))),
  };
}

/** Whether the records are spans with parents and durations. */
export const hasSpans = ({ trace, span, parent, duration }: SpanColumns): boolean =>
  ![trace, span, parent, duration].includes(undefined);

/** Returns a query for a random sample of the traces whose aggregates pass `test`. It skips huge traces. */
export const traceSampleSql = ({ trace }: SpanColumns, window: TimeWindow, test: string, size: number): string =>
  `SELECT ${trace}, count(*) FROM logs WHERE ${windowSql(window)} AND ${trace} IS NOT NULL GROUP BY 1
    HAVING count(*) <= ${MAX_SPANS_PER_TRACE} AND ${test} ORDER BY hash(${trace}) LIMIT ${size}`;

/** Returns as many traces from the result of {@link traceSampleSql} as can be read whole. */
export function tracesIn({ rows }: ResultTable, maxSpans: number): readonly string[] {
  let spans = 0;
  return rows.flatMap(([trace, count]) => {
    spans += Number(count);
    return spans <= maxSpans ? String(trace) : [];
  });
}

/** The query is an aggregate, so that it can share a scan. Returns undefined if there is nothing to read. */
export function spansSql(
  { trace, span = "''", parent = "''", operation = "''", duration = "-1" }: SpanColumns,
  services: Services,
  traces: readonly string[],
  window: TimeWindow,
): string | undefined {
  if (trace === undefined || traces.length === 0) return undefined;
  return `SELECT ${services.sql}, ${trace}, ${span}, ${parent}, ${operation}, _offset, min(_time), max(${duration}) FROM logs
    WHERE ${windowSql(window)} AND ${trace} IN (${traces.map((id) => sqlString(isExpressible(id) && id.length <= MAX_ID_LENGTH ? id : "?")).join(", ")})
    GROUP BY 1, 2, 3, 4, 5, 6, 7, 8 ORDER BY 9, 8, 1 LIMIT ${MAX_SPANS}`;
}

/** Reads the result of {@link spansSql}, oldest first. */
export const spansOf = (table: ResultTable | undefined, services: Services): readonly Span[] =>
  (table?.rows ?? []).map((row) => {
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

/** Returns a function that finds the parent of a span, unless that is missing. */
export function parentFinder(spans: readonly Span[]): (span: Span) => Span | undefined {
  const byId = new Map(spans.map((span) => [`${span.trace} ${span.id}`, span]));
  return ({ trace, id, parent }) => (parent === null || parent === id ? undefined : byId.get(`${trace} ${parent}`));
}

/** Deeper spans are taken for a cycle. */
const MAX_DEPTH = 200;

/** Returns the ancestors of a span, nearest first. A span in or below a cycle has none. */
export function ancestorsOf(span: Span, parentOf: ReturnType<typeof parentFinder>): readonly Span[] {
  const found: Span[] = [];
  for (let next = parentOf(span); next !== undefined; next = parentOf(next))
    if (found.push(next) > MAX_DEPTH) return [];
  return found;
}
