/** Assigns the columns of a result their roles in a chart. It needs the SQL parser, so a page receives its result. */

import { isNumeric } from "../engine/front/display.js";
import { parseStatement, type SyntaxQuery } from "../engine/front/sql.js";
import type { LazyResultTable, ResultColumn, Value } from "../job/result.js";
import {
  allOf,
  type Cell,
  type ChartShape,
  type ChartTable,
  type LineFilter,
  type Measurement,
  UNKNOWN_FILTER,
} from "./chart-model.js";
import { fieldIn, meaningOfColumn } from "./column-meaning.js";
import { type Expression, filterOf, selectsErrors } from "./condition-search.js";
import { rowSourceOf, sqlOf } from "./row-source.js";
import { unitOfAlias } from "./units.js";

const LOG_TIME = /^(?:[_@]?time|@?timestamp|ts)$/i;

interface Restriction {
  readonly filter: LineFilter;
  readonly selectsErrors: boolean;
  /** Whether a group that has records may be missing from the result. */
  readonly dropsRows: boolean;
}

function restrictionOf(query: SyntaxQuery, rows: number): Restriction {
  if (query.kind !== "select") return { filter: UNKNOWN_FILTER, selectsErrors: false, dropsRows: true };
  const { source, where, having, qualify, limit, offset } = query;
  const own = {
    filter: filterOf(where, fieldIn(query)),
    selectsErrors: selectsErrors(where, fieldIn(query)),
    dropsRows: having !== null || qualify !== null || offset > 0 || (limit !== null && rows >= limit),
  };
  if (source.kind === "logs") return source.readsUnparsed ? { ...own, filter: UNKNOWN_FILTER } : own;
  if (source.kind !== "query") return { ...own, filter: UNKNOWN_FILTER, dropsRows: true };
  const inner = restrictionOf(source.query, Number.POSITIVE_INFINITY);
  return {
    filter: allOf(inner.filter, own.filter),
    selectsErrors: inner.selectsErrors || own.selectsErrors,
    dropsRows: inner.dropsRows || own.dropsRows || !own.filter.isExact,
  };
}

/**
 * Aggregates and a column named `value` are measurements, as in an alert rule. The first other timestamp is the time, and the
 * remaining columns are labels. `table` is the result of `sql`. Throws a QueryError for a syntax error.
 */
export function chartShape(
  sql: string,
  table: { readonly columns: readonly ResultColumn[]; readonly rows: { readonly length: number } },
): ChartShape {
  const { query, logs } = parseStatement(sql);
  const restriction = restrictionOf(query, table.rows.length);
  const columns = table.columns.map(({ name, type }, index) => {
    const meaning = meaningOfColumn(query, index, name);
    return { name, type, index, ...meaning, isMeasured: meaning.isMeasured === true || name.toLowerCase() === "value" };
  });
  const keys = columns.filter(({ isMeasured }) => !isMeasured);
  const time = keys.find(({ type }) => type === "timestamp");
  const { call, of = "", width = null } = time?.bucket ?? {};
  const rows = rowSourceOf(
    sql,
    query,
    columns.map(({ name }) => name),
  );
  // The aggregates of a subquery have already applied their conditions to its rows.
  const list = query.kind === "select" && query.stars.length === 0 ? query.places?.list : undefined;
  const own = (expressions: readonly Expression[] = []): readonly string[] =>
    expressions.flatMap((one) => (list && one.start >= list.start && one.end <= list.end ? sqlOf(sql, one) : []));
  const measurements = columns
    .filter(({ isMeasured, type }) => isMeasured && isNumeric(type))
    .map((column): Measurement => {
      const { name, title = name, unit } = column;
      // `p95(duration_ms) AS p95` says less than its description does.
      const isNamed = !name.includes("(") && !title.startsWith(`${name} of `);
      return {
        index: column.index,
        title: isNamed ? name : title,
        unit: unit === "count" ? unit : (unitOfAlias(name) ?? unit ?? "number"),
        isAdditive: column.isAdditive === true,
        isZeroIfMissing: column.isZeroIfEmpty === true && !restriction.dropsRows,
        filter: {
          ...(column.filter ?? allOf()),
          conditions: [
            ...own(column.counted?.conditions).map((condition) => `(${condition})`),
            ...own(column.counted?.present).map((value) => `(${value}) IS NOT NULL`),
          ],
        },
        selectsErrors: column.selectsErrors === true || restriction.selectsErrors,
      };
    });
  const bucketSql = call !== undefined && LOG_TIME.test(of) ? sql.slice(call.start, call.end) : null;
  return {
    time: time === undefined ? null : { index: time.index, width, bucketSql },
    labels: keys.filter((key) => key !== time).map(({ index, field = null }) => ({ index, field })),
    measurements,
    filter: restriction.filter,
    rows,
    dropsRows: restriction.dropsRows,
    sources: [...new Set(logs.flatMap(({ from }) => from ?? []))],
    isOrdered: query.orderBy.length > 0,
  };
}

function cellOf(value: Value, type: ResultColumn["type"] | undefined): Cell {
  if (typeof value !== "bigint") return typeof value === "number" && !Number.isFinite(value) ? String(value) : value;
  if (type === "timestamp") return Number(value) / 1000;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

/** Copies all rows of a result. */
export const chartTable = ({ columns, rows }: Pick<LazyResultTable, "columns" | "rows">): ChartTable => ({
  columns,
  rows: Array.from(rows, (row) => row.map((value, index) => cellOf(value, columns[index]?.type))),
});
