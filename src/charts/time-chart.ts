/** Builds the series of a result that has a time column. */

import { DAY_MS } from "../base/time-units.js";
import { parseInterval } from "../engine/front/time.js";
import {
  allOf,
  type ChartInput,
  type LineFilter,
  type Measurement,
  type Series,
  type TimeChart,
  type TimeColumn,
  UNKNOWN_FILTER,
} from "./chart-model.js";
import { colorsOf, type Group, groupsOf, type Labeler, numberIn, type Row } from "./groups.js";
import { type TimeGrid, toleranceOf } from "./time-intervals.js";
import { valueText } from "./units.js";

/** A result, with what all of its charts share. */
export interface TimedResult extends ChartInput {
  readonly time: TimeColumn;
  readonly grid: TimeGrid;
  readonly groups: ReadonlyMap<string, Group>;
  readonly labeler: Labeler;
}

/** A series before its values are laid out. A result can have too many to lay out all. */
interface Candidate {
  readonly key: string;
  readonly name: string;
  readonly group: Group;
  readonly measurement: Measurement;
  readonly total: number;
  readonly peak: number;
}

type Values = Series["values"];

/** Returns the function that adds up a measurement of some rows for each interval. */
function layout(
  { time, grid }: TimedResult,
  places: ReadonlyMap<unknown, number>,
): (rows: readonly Row[], measurement: Measurement) => Values {
  return (rows, { index, isZeroIfMissing }) => {
    const sums = new Map<number | undefined, number | null>();
    for (const row of rows) {
      const [place, value] = [places.get(row[time.index]), numberIn(row, index)];
      sums.set(place, value === null ? (sums.get(place) ?? null) : value + (sums.get(place) ?? 0));
    }
    return grid.starts.map((_, place) => sums.get(place) ?? (isZeroIfMissing && !sums.has(place) ? 0 : null));
  };
}

/** Maps the times of the earlier result to intervals. Undefined if it is empty, or if its buckets are not those of the grid. */
function earlierPlaces({ time, grid, earlier }: TimedResult): ReadonlyMap<unknown, number> | undefined {
  if (earlier === undefined) return undefined;
  const tolerance = toleranceOf(grid.width);
  const byStart = new Map(grid.starts.map((ms, place) => [ms, place]));
  const places = new Map<unknown, number>();
  for (const { [time.index]: ms } of earlier.table.rows) {
    if (typeof ms !== "number") continue;
    const at = ms + earlier.shiftMs;
    const place = byStart.get(at) ?? byStart.get(at + tolerance) ?? byStart.get(at - tolerance);
    if (place !== undefined) places.set(ms, place);
    else if (at > (grid.starts[0] ?? at) && at < (grid.starts.at(-1) ?? at)) return undefined;
  }
  return places.size === 0 ? undefined : places;
}

function candidatesOf({ shape, groups, labeler }: TimedResult, measurements: readonly Measurement[]): Candidate[] {
  const all = shape.labels.length === 0 && groups.size === 0 ? new Map([["[]", { labels: [], rows: [] }]]) : groups;
  return [...all].flatMap(([key, group]) =>
    measurements.flatMap((measurement) => {
      const values = group.rows.flatMap((row: Row) => numberIn(row, measurement.index) ?? []);
      if (values.length === 0 && shape.labels.length > 0) return [];
      const name = shape.labels.length === 0 ? measurement.title : labeler.nameOf(group.labels);
      const total = values.reduce((sum, value) => sum + value, 0);
      const peak = values.reduce((max, value) => Math.max(max, value), Number.NEGATIVE_INFINITY);
      return { key, name, group, measurement, total, peak };
    }),
  );
}

const byName = (left: Candidate, right: Candidate): number =>
  left.name.localeCompare(right.name, "en-US", { numeric: true });

/** Sorts by how far a series gets from its own median, farthest first. */
function byChange(candidates: readonly Candidate[], intervals: number): readonly Candidate[] {
  const changes = candidates.map((candidate) => {
    const { group, measurement } = candidate;
    const values = group.rows.flatMap((row) => numberIn(row, measurement.index) ?? []);
    if (measurement.isZeroIfMissing && values.length < intervals) values.push(0);
    values.sort((left, right) => left - right);
    const [low = 0, median = 0, high = 0] = [values[0], values[values.length >> 1], values.at(-1)];
    return { candidate, change: Math.max(high - median, median - low) };
  });
  return changes.sort((left, right) => right.change - left.change).map(({ candidate }) => candidate);
}

/** Selects the lines of all groups but `shown`. */
function restFilter(shown: readonly LineFilter[]): LineFilter {
  const conditions = shown.map((filter) => `(${filter.conditions?.join(" AND ") || "true"}) IS NOT TRUE`);
  if (!shown.every(({ isExact }) => isExact)) return { ...UNKNOWN_FILTER, conditions };
  const excluded = shown
    .map(({ terms }) => terms.join(" "))
    .map((text) => (/^-| /.test(text) ? `-(${text})` : `-${text}`));
  return { terms: excluded, isExact: true, conditions };
}

export interface TimeChartOptions {
  readonly kind: TimeChart["kind"];
  readonly top: number;
  readonly ranksByTotal: boolean;
  /** Whether to draw the series that changed most, instead of the highest. */
  readonly prefersChanges?: boolean;
}

/** Builds one chart. If the result has labels, `measurements` has one element. */
export function timeChart(
  result: TimedResult,
  measurements: readonly [Measurement, ...Measurement[]],
  { kind, top, ranksByTotal, prefersChanges }: TimeChartOptions,
): Pick<TimeChart, "kind" | "width" | "intervals" | "series" | "rest"> {
  const { shape, grid, labeler } = result;
  const [first] = measurements;
  const candidates = candidatesOf(result, measurements);
  const rank = ranksByTotal ? "total" : "peak";
  if (shape.labels.length > 0) candidates.sort((left, right) => right[rank] - left[rank] || byName(left, right));
  const isSummed = kind === "bars" && first.isAdditive;
  // The sum of one series would only hide its name.
  const count = shape.labels.length === 0 || (isSummed && candidates.length === top + 1) ? candidates.length : top;
  const chosen = new Set((prefersChanges ? byChange(candidates, grid.starts.length) : candidates).slice(0, count));
  const [shown, rest] = [candidates.filter((one) => chosen.has(one)), candidates.filter((one) => !chosen.has(one))];
  const toneOf = (one: Candidate): "error" | "warn" | undefined =>
    labeler.toneOf(one.group.labels) ??
    (one.measurement.selectsErrors && (one === candidates[0] || shape.labels.length === 0) ? "error" : undefined);
  if (isSummed && rest.length === 0 && shape.labels.length > 0 && !first.selectsErrors) {
    // Errors lie on the axis, where their height can be read. The others keep their places and colors when ranks change.
    const order = (one: Candidate): number => ["error", "warn", undefined].indexOf(toneOf(one));
    shown.sort((left, right) => order(left) - order(right) || byName(left, right));
  }
  const current = layout(result, new Map(grid.starts.map((ms, place) => [ms, place])));
  const places = earlierPlaces(result);
  const before = places && layout(result, places);
  const earlierGroups = groupsOf(shape, result.earlier?.table.rows ?? []);
  const colors = colorsOf(shown.map(toneOf));
  const series = shown.map(
    ({ key, name, group, measurement }, index): Series => ({
      name,
      color: colors[index] ?? index,
      filter: allOf(shape.filter, measurement.filter, labeler.filterOf(group.labels)),
      values: current(group.rows, measurement),
      earlier: before?.(earlierGroups.get(key)?.rows ?? [], measurement) ?? null,
    }),
  );
  if (isSummed && rest.length > 0) {
    const keys = new Set(shown.map(({ key }) => key));
    const rowsOf = (groups: TimedResult["groups"]): readonly Row[] =>
      [...groups].flatMap(([key, { rows }]) => (keys.has(key) ? [] : rows));
    series.push({
      name: `${rest.length.toLocaleString("en-US")} others`,
      color: "rest",
      filter: allOf(shape.filter, first.filter, restFilter(shown.map(({ group }) => labeler.filterOf(group.labels)))),
      values: current(rowsOf(result.groups), first),
      earlier: before?.(rowsOf(earlierGroups), first) ?? null,
    });
  }
  const peak = rest.reduce((max, one) => Math.max(max, one.peak), 0);
  const names = rest.map(({ name }) => name);
  return { kind, width: grid.width, intervals: grid.intervals, series, rest: { names, peak, isSummed } };
}

/** Returns the lower and upper edges of each series in a stack. Negative values stack downward. */
export function stacked(series: readonly Values[]): readonly Readonly<Record<"from" | "to", readonly number[]>>[] {
  const edges = { above: [] as number[], below: [] as number[] };
  return series.map((values) => {
    const sides = values.map((value) => ((value ?? 0) < 0 ? edges.below : edges.above));
    const from = sides.map((side, place) => side[place] ?? 0);
    const to = from.map((edge, place) => edge + (values[place] ?? 0));
    for (const [place, side] of sides.entries()) side[place] = to[place] ?? 0;
    return { from, to };
  });
}

/** Returns the lowest and the highest value, or nulls if there is none. */
export function extremesOf(values: Values): Readonly<Record<"min" | "max", number | null>> {
  const numbers = values.filter((value) => value !== null);
  if (numbers.length === 0) return { min: null, max: null };
  return { min: numbers.reduce((a, b) => Math.min(a, b)), max: numbers.reduce((a, b) => Math.max(a, b)) };
}

/** Returns the height and the label of each threshold. One with an interval is scaled to the width of the buckets. */
export function thresholdLines({
  thresholds = [],
  per,
  width,
  unit,
}: Pick<TimeChart, "thresholds" | "per" | "width" | "unit">) {
  const widthMs = "ms" in width ? width.ms : (width.months * 365.25 * DAY_MS) / 12;
  const factor = per === undefined ? 1 : (1000 * widthMs) / Number(parseInterval(per));
  return thresholds.map((given) => ({
    value: given * factor,
    text: valueText(given, unit) + (per ? ` per ${per}` : ""),
  }));
}
