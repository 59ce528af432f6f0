/** Adds time buckets to the groups of a query, or removes them. Every function throws a QueryError for a syntax error. */

import { readableSqlName } from "../../../base/sql-text.js";
import { parseStatement } from "../parsing/parse-query.js";
import { edited, replacing } from "./edit-query.js";
import { aggregatesIn, functionOf, isAggregated, textOf } from "./expression-facts.js";
import { usesCurrentTime } from "./query-facts.js";
import { keyItemsOf } from "./result-roles.js";
import { isWrittenSelect, selectsOf, type WrittenSelect } from "./walk.js";

/** Returns the query's only SELECT if it aggregates logs and does not read the clock, so that it can share a scan. */
export function sharableSelect(sql: string): WrittenSelect | undefined {
  const { query } = parseStatement(sql);
  if (!isWrittenSelect(query) || selectsOf(query).length > 1 || usesCurrentTime(sql)) return undefined;
  if (query.source.kind !== "logs" || query.source.readsUnparsed || query.groupingSets !== undefined) return undefined;
  const aggregates = aggregatesIn(query.items.map(({ expression }) => expression));
  const hasKeys = query.groupBy === "all" ? !query.items.some(isAggregated) : query.groupBy.length > 0;
  return aggregates.length > 0 || hasKeys ? query : undefined;
}

/** A query that computes the results of many windows at once. */
export interface WindowedSql {
  /** Returns the query with `key` as one more group key and column, then `aggregates`, and without its LIMIT. */
  readonly keyedBy: (key: string, ...aggregates: readonly string[]) => string;
  /** Returns a query that counts the records that this one may read, by `key`, in that order. */
  readonly countedBy: (key: string) => string;
  readonly limit: number | null;
  /** False if the query has no GROUP BY, and so may return a row for a window without records. */
  readonly isGrouped: boolean;
}

/** Returns undefined unless the query is a single aggregation that does not read the clock. */
export function windowedSql(sql: string): WindowedSql | undefined {
  const select = sharableSelect(sql);
  if (select === undefined || parseStatement(sql).hasStages) return undefined;
  const { items, stars, groupBy, source, distinct, limit, offset, places, tailPlaces } = select;
  if (distinct || offset > 0 || stars.length > 0 || (source.kind === "logs" && source.readsAll === true))
    return undefined;
  const grouping = groupBy === "all" ? "" : `${groupBy.length > 0 ? "," : " GROUP BY"} ${items.length + 1}`;
  return {
    keyedBy: (...columns) =>
      edited(sql, [
        [places.list.end, places.list.end, `, ${columns.join(", ")}`],
        [places.groupBy.end, places.groupBy.end, grouping],
        ...replacing(tailPlaces?.limit, ""),
      ]),
    countedBy(key) {
      const [from, where] = [textOf(sql, places.from), textOf(sql, places.where)];
      const words = new Set(where.toLowerCase().match(/\w+/g));
      const usesAlias = items.some(({ alias }) => alias !== null && words.has(alias.toLowerCase()));
      const filter = where === "" || usesAlias ? "" : `WHERE ${where}\n`;
      return `SELECT ${key}, count(*) FROM ${from || "logs"}\n${filter}GROUP BY 1 ORDER BY 1`;
    },
    limit,
    isGrouped: keyItemsOf(select).length > 0,
  };
}

/** Turns the query of a chart into one with a row per series, by removing its time buckets, ORDER BY and LIMIT. */
export function withoutTimeBuckets(sql: string): string {
  const { query } = parseStatement(sql);
  if (!isWrittenSelect(query) || query.stars.length > 0 || query.distinctOn !== undefined) return sql;
  if (query.groupingSets !== undefined) return sql;
  const { items, distinct, places, tailPlaces } = query;
  const kept = items.filter(({ expression }) => !["time_bucket", "date_trunc"].includes(functionOf(expression)));
  if (kept.length === items.length || kept.length === 0) return sql;
  const list = kept.map(
    (item) => textOf(sql, item) + (item.alias === null ? "" : ` AS ${readableSqlName(item.alias)}`),
  );
  const clauses = [
    [distinct ? "SELECT DISTINCT " : "SELECT ", list.join(", ")],
    ["FROM ", textOf(sql, places.from)],
    ["WHERE ", textOf(sql, places.where)],
    ["GROUP BY ", keyItemsOf({ ...query, items: kept }).length > 0 ? "ALL" : ""],
    ["HAVING ", textOf(sql, places.having)],
    ["", textOf(sql, places.rest).trim()],
  ];
  const text = clauses.flatMap(([keyword, body]) => (body === "" ? [] : `${keyword}${body}`)).join("\n");
  const tail = [tailPlaces?.orderBy, tailPlaces?.limit].flatMap((range) => replacing(range, ""));
  return edited(sql.slice(0, parseStatement(sql).end), [[query.start, places.rest.end, text], ...tail]);
}
