/** Counts the matches of a search by time and level, and by the values of some columns, in one scan. */

import { IS_ERROR, isErrorLevel } from "../../analysis/error-conditions.js";
import { allOf, hasRange, orTimeless, rangeCondition } from "../../analysis/search/matches.js";
import { definedOnly } from "../../base/defined-only.js";
import { sqlBucket, sqlName } from "../../base/sql-text.js";
import { DAY_MS, msOf } from "../../base/time-units.js";
import { placeTimeless, type TimelessRow } from "../../client/search/histogram.js";
import type { MatchQuery } from "../../client/search/match-query.js";
import { fieldFilterOf, fieldTerm, parseSearch, type Search } from "../../engine/front/search.js";
import { elementTexts } from "../../engine/front/sql.js";
import type { ResultTable } from "../../job/result.js";
import { facetName } from "./embedded-facets.js";
import type { FacetColumn } from "./facet-columns.js";
import { orderedFacets } from "./facet-order.js";
import type { Counts, Facet, Histogram, Interval } from "./model.js";
import { gridOf } from "./time-grid.js";

const MAX_VALUES = 30;
/** Longer values are not offered as filters. */
const MAX_VALUE_CHARACTERS = 300;

const asText = (column: string): string => `CAST(${sqlName(column)} AS VARCHAR)`;

/** Returns the search without its filters on a column, so that a facet keeps showing its unselected values. */
function withoutFilters({ terms }: Search, column: string): Search {
  const others = terms.filter(({ node }) => {
    const name = fieldFilterOf(node)?.name;
    return name === undefined || fieldTerm(name, "") !== fieldTerm(facetName(column), "");
  });
  return parseSearch(others.map(({ text }) => text).join(" "));
}

/** `span` is the time that the histogram shows. It includes the time range of the query. */
export async function countLines(
  query: MatchQuery,
  span: Interval | null,
  columns: readonly FacetColumn[],
  onArrived?: (counts: Counts) => void,
): Promise<Counts> {
  const { request } = query;
  const grid = span === null ? undefined : gridOf(span);
  const range = rangeCondition(request);
  const measures = `count(*), count_if(${IS_ERROR}), min(_time)`;
  const selection = {
    columns: `${sqlBucket(Math.min(grid?.stepMs ?? DAY_MS, DAY_MS) / 1000)}, _level, count(*)`,
    condition: orTimeless(range),
    clauses: "GROUP BY 1, 2",
    onPreview:
      onArrived &&
      (({ rows }: ResultTable) =>
        onArrived({
          ...totalsOf(
            rows.filter(([time]) => time !== null),
            grid,
          ),
          facets: [],
          partialSinceMs: grid?.startMs ?? 0,
        })),
    seek: definedOnly({ sinceMs: request.sinceMs }),
    also: columns.map(({ name: column, isList }) => ({
      search: withoutFilters(request.search, column),
      columns: `${isList ? `unnest(list_distinct(${asText(column)}::VARCHAR[]))` : asText(column)}, ${measures}`,
      condition: allOf(range, `${sqlName(column)} IS NOT NULL`),
      clauses: `GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT ${MAX_VALUES}`,
    })),
  };
  const { rows, also } = await query.stream(selection, async ({ table, also }) => ({ rows: [...table.rows], also }));
  const isPlaced = ([time]: (typeof rows)[number]): boolean => time !== null || !hasRange(request);
  const timeless = rows.reduce((sum, row) => sum + (isPlaced(row) ? 0 : Number(row[2])), 0);
  const placed = await placeTimeless(query, timeless, ["_level", ...columns.map(({ name }) => asText(name))]);
  const cells = [...rows.filter(isPlaced), ...placed.map(({ time, values: [level = null] }) => [time, level, 1n])];
  const totals = totalsOf(cells, grid);
  const facets = also.map((result, index) => facetOf(columns[index] ?? { name: "" }, result, placed, index + 1));
  return { ...totals, facets: orderedFacets(facets, totals.lines), ...(timeless > 0 && { hasUndated: true }) };
}

/** Each cell has the start of a bucket, a level and a count. */
function totalsOf(cells: ResultTable["rows"], grid: ReturnType<typeof gridOf> | undefined): Omit<Counts, "facets"> {
  const levels: Record<string, number> = {};
  const series: Record<string, number[]> = {};
  for (const [time, level, count] of cells) {
    const key = String(level ?? "none");
    levels[key] = (levels[key] ?? 0) + Number(count);
    if (grid === undefined || typeof time !== "bigint") continue;
    const bucket = Math.floor((msOf(time) - grid.startMs) / grid.stepMs);
    const counts = series[key] ?? new Array<number>(grid.buckets).fill(0);
    series[key] = counts.with(bucket, (counts[bucket] ?? 0) + Number(count));
  }
  const histogram: Histogram | null = grid === undefined ? null : { ...grid, levels: series };
  return { lines: Object.values(levels).reduce((sum, count) => sum + count, 0), levels, histogram };
}

/** `placed` are the matches without a timestamp. They have their level first, and the column's value at `index`. */
function facetOf(
  { name, isList }: FacetColumn,
  { table, groups }: { readonly table: ResultTable; readonly groups: number },
  placed: readonly TimelessRow[],
  index: number,
): Facet {
  const column = facetName(name);
  const counted = new Map(
    table.rows.map(([value, lines, errors, first]) => {
      const firstMs = typeof first === "bigint" ? msOf(first) : null;
      return [String(value), { lines: Number(lines), errors: Number(errors), firstMs }];
    }),
  );
  const pairs = placed.flatMap(({ values: { 0: level, [index]: value } }) =>
    (isList && typeof value === "string" ? [...new Set(elementTexts(value))] : [value]).map((each) => [level, each]),
  );
  for (const [level, value] of pairs) {
    if (typeof value !== "string" || (groups > MAX_VALUES && !counted.has(value))) continue;
    const { lines, errors, firstMs } = counted.get(value) ?? { lines: 0, errors: 0, firstMs: null };
    counted.set(value, { lines: lines + 1, errors: errors + Number(isErrorLevel(level)), firstMs });
  }
  const all = [...counted.keys()];
  const values = [...counted]
    .filter(([value]) => value.length <= MAX_VALUE_CHARACTERS)
    .map(([value, counts]) => {
      // A term without a capital would also match the other spellings.
      const hasVariants = all.some((other) => other !== value && other.toLowerCase() === value);
      return { value, term: fieldTerm(column, value, hasVariants), ...counts };
    });
  return { column, distinct: Math.max(groups, counted.size), values: values.sort((a, b) => b.lines - a.lines) };
}
