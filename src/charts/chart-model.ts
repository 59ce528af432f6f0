/**
 * The types of a chart. `chart-shape.ts` finds the role of each column in the SQL, and `build-charts.ts` turns the rows into
 * charts, which the console and the terminal draw. Times are in milliseconds since 1970 UTC.
 */

import type { ResultColumn } from "../job/result.js";

/** A larger result is not drawn, because a chart of some of its rows would mislead. */
export const MAX_CHART_ROWS = 50_000;

/** `line` and `bars` have a time axis, and `bar` has one bar per label. */
export type ChartKind = "line" | "bars" | "bar" | "stat" | "table";

export type Unit = "count" | "number" | "ns" | "us" | "ms" | "s" | "bytes" | "percent";

export type Cell = number | string | boolean | null;

/** A whole result as JSON. A timestamp is a number. Integers beyond 2^53 and non-finite numbers are text. */
export interface ChartTable {
  readonly columns: readonly ResultColumn[];
  readonly rows: readonly (readonly Cell[])[];
}

export interface Span {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Selects the lines behind a value, both as a search and in SQL. */
export interface LineFilter {
  readonly terms: readonly string[];
  /** False if a condition has no equivalent term, so that the search may find more lines. */
  readonly isExact: boolean;
  /** What the lines satisfy, in addition to the WHERE clause of {@link RowSource}. */
  readonly conditions?: readonly string[];
}

/** The parts of a query for the rows from which a result was computed. */
export interface RowSource {
  /** Everything before the WHERE clause. */
  readonly head: string;
  /** Empty if there is no condition. */
  readonly where: string;
  /** The ORDER BY clause, or empty. */
  readonly tail: string;
  /** The expression of each column that is a key. For a list, each element is a key. */
  readonly keys: readonly ({ readonly sql: string; readonly isList: boolean } | null)[];
}

export type BucketWidth = { readonly ms: number } | { readonly months: number };

export interface TimeColumn {
  readonly index: number;
  /** Null unless the SQL states it. */
  readonly width: BucketWidth | null;
  /** The SQL of the bucket, if it is a bucket of the log's own time, to which a time range applies. */
  readonly bucketSql: string | null;
}

export interface LabelColumn {
  readonly index: number;
  /** The field of the log, if the column is nothing else. */
  readonly field: string | null;
}

export interface Measurement {
  readonly index: number;
  /** For example, `p95 of duration_ms`. */
  readonly title: string;
  readonly unit: Unit;
  /** Whether the values of several groups add up to the value of their union, unlike percentiles or distinct counts. */
  readonly isAdditive: boolean;
  /** Whether a missing row means 0. It does not after LIMIT or HAVING. */
  readonly isZeroIfMissing: boolean;
  /** The condition of `count_if` or FILTER. */
  readonly filter: LineFilter;
  readonly selectsErrors: boolean;
}

export interface ChartShape {
  readonly time: TimeColumn | null;
  readonly labels: readonly LabelColumn[];
  readonly measurements: readonly Measurement[];
  /** The WHERE clause. */
  readonly filter: LineFilter;
  readonly rows: RowSource;
  /** Whether a group that has records may be missing from the result. */
  readonly dropsRows: boolean;
  /** The inputs that FROM names. */
  readonly sources: readonly string[];
  /** Whether the query has ORDER BY. */
  readonly isOrdered: boolean;
}

export interface ChartInput {
  readonly shape: ChartShape;
  readonly table: ChartTable;
  /** The time range that was read. Intervals that extend beyond it are incomplete. */
  readonly range?: Partial<Span> | undefined;
  /** The result of the same query for a range that is `shiftMs` earlier, with its own times. */
  readonly earlier?: { readonly shiftMs: number; readonly table: ChartTable } | undefined;
}

/** A number is an index into a palette that has neither red nor amber. */
export type SeriesColor = "error" | "warn" | "rest" | number;

interface Named {
  readonly name: string;
  readonly color: SeriesColor;
  readonly filter: LineFilter;
}

export interface Series extends Named {
  /** One per interval. Null is a gap. */
  readonly values: readonly (number | null)[];
  readonly earlier: readonly (number | null)[] | null;
}

export interface TimeChart {
  readonly kind: "line" | "bars";
  readonly title: string;
  readonly unit: Unit;
  /** The names of the label columns, such as `route`. */
  readonly labelNames: string;
  readonly width: BucketWidth;
  /** Ascending. The first and the last are cut to the range that was read. */
  readonly intervals: readonly (Span & { readonly isComplete: boolean })[];
  readonly series: readonly Series[];
  /** Values that are marked with a horizontal line. */
  readonly thresholds?: readonly number[] | undefined;
  /** The interval to which the thresholds refer, such as `1m`. The default is one bucket. */
  readonly per?: string | undefined;
  /** Applies only to lines, because a bar starts at 0. */
  readonly isLogarithmic?: boolean;
  /** The series after the top ones. The last series is their sum if `isSummed`, and otherwise they are not drawn. */
  readonly rest: { readonly names: readonly string[]; readonly peak: number; readonly isSummed: boolean };
}

export interface Figure extends Named {
  readonly value: number | null;
  readonly earlier: number | null;
  /** The value over time. Empty for a result without a time. */
  readonly history: readonly (number | null)[];
}

/** One bar, or one large number, per figure. */
export interface FigureChart {
  readonly kind: "bar" | "stat";
  readonly title: string;
  readonly unit: Unit;
  readonly figures: readonly Figure[];
  /** Including those after the top ones. */
  readonly totalFigures: number;
  /** The interval of a stat over time. Otherwise, the figures cover the whole range. */
  readonly span: Span | null;
}

export type Chart = TimeChart | FigureChart;

export interface Charts {
  readonly kind: ChartKind;
  /** The kinds that suit the result. */
  readonly kinds: readonly ChartKind[];
  /** Empty for a table. */
  readonly charts: readonly Chart[];
  /** Why the result has no chart, and what to change. */
  readonly problem?: string;
}

export const isTimeChart = (chart: Chart): chart is TimeChart => chart.kind === "line" || chart.kind === "bars";

export const allOf = (...filters: readonly LineFilter[]): LineFilter => ({
  terms: [...new Set(filters.flatMap(({ terms }) => terms))],
  isExact: filters.every(({ isExact }) => isExact),
  conditions: filters.flatMap(({ conditions = [] }) => conditions),
});

/** Stands for a condition that no search can express. */
export const UNKNOWN_FILTER: LineFilter = { terms: [], isExact: false };
