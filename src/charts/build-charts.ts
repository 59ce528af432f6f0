/** Turns a result into charts. It is pure, and runs in the page as well as in a command. See docs/console.md#charts. */

import { groupBy } from "../base/group-by.js";
import {
  allOf,
  type Chart,
  type ChartInput,
  type ChartKind,
  type ChartShape,
  type Charts,
  type Figure,
  type FigureChart,
  MAX_CHART_ROWS,
  type Measurement,
  type Unit,
} from "./chart-model.js";
import { type Group, groupsOf, type Labeler, labelerOf, numberIn } from "./groups.js";
import { extremesOf, type TimedResult, timeChart } from "./time-chart.js";
import { lastComplete, timeGrid, type ZoneOffset } from "./time-intervals.js";

export const TOP_SERIES = 5;
/** Lines have no sum of the rest, so a page draws more of them. */
export const TOP_LINES = 10;

export interface ChartOptions {
  /** A kind that the result cannot have is ignored. */
  readonly kind?: ChartKind | undefined;
  /** The number of series or stats. The default is {@link TOP_SERIES}. */
  readonly top?: number | undefined;
  /** The number of bars. The default is `top`. */
  readonly topBars?: number | undefined;
  /** The number of lines, unless `top` is set. If there are more series, those that changed most are drawn. */
  readonly topLines?: number | undefined;
  readonly unit?: Unit | undefined;
  /** The zone of the query, whose clock the buckets follow. The default is UTC. */
  readonly offsetMs?: ZoneOffset | undefined;
}

type Measurements = readonly [Measurement, ...Measurement[]];

const WIDER = "use a wider interval, a shorter time range or fewer labels";

const onlyTable = (problem: string): Charts => ({ kind: "table", kinds: ["table"], charts: [], problem });

/** Returns why a result of this shape and size has no chart, or undefined. It needs no rows. */
export function chartProblem({ measurements }: ChartShape, rows: number): string | undefined {
  if (measurements.length === 0) return "a chart needs a numeric aggregate, such as count(*), or a column named value";
  if (rows <= MAX_CHART_ROWS) return undefined;
  const [actual, limit] = [rows, MAX_CHART_ROWS].map((count) => count.toLocaleString("en-US"));
  return `the result has ${actual} rows, and a chart takes at most ${limit}; ${WIDER}`;
}

/** With labels, each measurement gets its own chart. Without them, the measurements of one unit share a chart. */
function measurementsByChart({ labels, measurements }: ChartShape): readonly Measurements[] {
  const charts = groupBy(measurements, (measurement) => (labels.length > 0 ? measurement : measurement.unit));
  return [...charts.values()];
}

/** Chooses the charts of a result. Every value in them is a value of the result, or a sum of counts or sums. */
export function buildCharts(input: ChartInput, options: ChartOptions = {}): Charts {
  const { shape, table } = input;
  const { time } = shape;
  const problem = chartProblem(shape, table.rows.length);
  if (problem !== undefined) return onlyTable(problem);
  // A row without a time has no place on the axis.
  const rows = time === null ? table.rows : table.rows.filter((row) => typeof row[time.index] === "number");
  const groups = groupsOf(shape, rows);
  const isUnique = (group: Group): boolean =>
    new Set(group.rows.map((row) => time && row[time.index])).size === group.rows.length;
  if (![...groups.values()].every(isUnique)) {
    return onlyTable("several rows belong to one point of the chart; select every column of GROUP BY");
  }
  const labeler = labelerOf(shape, table, [...groups.values()]);
  const labelNames = shape.labels.map(({ index }) => table.columns[index]?.name).join(", ");
  const sets = measurementsByChart(shape);
  const described = (measurements: Measurements, prefix = "") => ({
    title: `${prefix}${measurements.map(({ title }) => title).join(", ")}${labelNames && ` by ${labelNames}`}`,
    unit: options.unit ?? measurements[0].unit,
  });
  const chosen = (kinds: readonly ChartKind[], usual: ChartKind, build: (kind: ChartKind) => readonly Chart[]) => {
    const kind = options.kind !== undefined && kinds.includes(options.kind) ? options.kind : usual;
    return { kind, kinds, charts: kind === "table" ? [] : build(kind) };
  };
  const topOf = (kind: ChartKind): number =>
    (kind === "bar" ? options.topBars : undefined) ?? options.top ?? TOP_SERIES;
  if (time === null) {
    const kinds = shape.labels.length > 0 ? (["bar", "stat", "table"] as const) : (["stat", "bar", "table"] as const);
    // A table is better if a chart would omit a column, or would separate the measurements of a row.
    const drawn = shape.labels.length > 0 ? shape.labels.length + 1 : shape.measurements.length;
    return chosen(kinds, drawn === table.columns.length ? kinds[0] : "table", (kind) =>
      sets.map((set) => ({
        ...described(set),
        ...figuresOfRows({ ...input, groups, labeler }, set, topOf(kind)),
        kind: kind === "bar" ? kind : "stat",
      })),
    );
  }
  const times = [...new Set(rows.map((row) => Number(row[time.index])))].sort((left, right) => left - right);
  const grid = timeGrid(times, time, input.range ?? {}, options.offsetMs);
  if (grid === undefined) return onlyTable(`the result spans too many intervals for a chart; ${WIDER}`);
  const result = { ...input, time, grid, groups, labeler };
  // Two counts may overlap, as lines and errors do, so they are stacked only on request.
  const usualOf = (set: Measurements) => (set.length === 1 && set[0].isAdditive ? "bars" : "line");
  const usual = sets.every((set) => usualOf(set) === "bars") ? "bars" : "line";
  return chosen(["line", "bars", "bar", "stat", "table"], usual, (kind) =>
    sets.map((set): Chart => {
      const [top, ranksByTotal] = [topOf(kind), set.every(({ isAdditive }) => isAdditive)];
      if (kind === "line" || kind === "bars") {
        const own = options.kind === undefined ? usualOf(set) : kind;
        const lines = own === "line" && options.top === undefined ? options.topLines : undefined;
        const choice = { top: lines ?? top, ranksByTotal, prefersChanges: lines !== undefined };
        return { ...described(set), labelNames, ...timeChart(result, set, { kind: own, ...choice }) };
      }
      const prefix = kind === "bar" && !ranksByTotal ? "highest " : "";
      return { ...described(set, prefix), ...figuresOverTime(result, set, kind === "bar" ? kind : "stat", top) };
    }),
  );
}

type Figures = Pick<FigureChart, "figures" | "totalFigures" | "span">;

function figuresOfRows(
  { shape, earlier, groups, labeler }: ChartInput & { groups: ReadonlyMap<string, Group>; labeler: Labeler },
  measurements: Measurements,
  top: number,
): Figures {
  const before = groupsOf(shape, earlier?.table.rows ?? []);
  const all = [...groups].flatMap(([key, { labels, rows }]) =>
    measurements.map((measurement) => ({ key, labels, measurement, value: numberIn(rows[0], measurement.index) })),
  );
  const hasLabels = shape.labels.length > 0;
  const lowest = -Number.MAX_VALUE;
  if (hasLabels && !shape.isOrdered) all.sort((left, right) => (right.value ?? lowest) - (left.value ?? lowest));
  const figures = (hasLabels ? all.slice(0, top) : all).map(({ key, labels, measurement, value }): Figure => {
    const isZero = before.size > 0 && !before.has(key) && measurement.isZeroIfMissing;
    return {
      name: hasLabels ? labeler.nameOf(labels) : measurement.title,
      color: labeler.toneOf(labels) ?? (measurement.selectsErrors ? "error" : 0),
      filter: allOf(shape.filter, measurement.filter, labeler.filterOf(labels)),
      value,
      earlier: isZero ? 0 : numberIn(before.get(key)?.rows[0], measurement.index),
      history: [],
    };
  });
  return { figures, totalFigures: all.length, span: null };
}

/** A stat is the last complete interval. A bar is the total of a count or sum, and otherwise the highest value. */
function figuresOverTime(
  result: TimedResult,
  measurements: Measurements,
  kind: FigureChart["kind"],
  top: number,
): Figures & Pick<FigureChart, "kind"> {
  const ranksByTotal = measurements.every(({ isAdditive }) => isAdditive);
  const { series, rest, intervals } = timeChart(result, measurements, { kind: "line", top, ranksByTotal });
  const last = lastComplete(intervals);
  const reduced = (values: readonly (number | null)[]): number | null => {
    if (kind === "stat") return values[last] ?? null;
    return ranksByTotal ? values.reduce<number>((sum, value) => sum + (value ?? 0), 0) : extremesOf(values).max;
  };
  const barColor = measurements[0].selectsErrors ? "error" : 0;
  const figures = series.map(({ values, earlier, color, ...named }) => ({
    ...named,
    color: kind === "bar" && typeof color === "number" ? barColor : color,
    value: reduced(values),
    earlier: earlier && reduced(earlier),
    history: values.filter((_, place) => intervals[place]?.isComplete),
  })) satisfies readonly Figure[];
  const span = kind === "stat" ? (intervals[last] ?? null) : null;
  return { kind, figures, totalFigures: series.length + rest.names.length, span };
}
