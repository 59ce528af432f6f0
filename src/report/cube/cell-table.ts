/** Builds a cube table from the cells returned by a query. */

import type { SlotGrid } from "../time-slots.js";
import { kindOf, sectionOf } from "./cell-key.js";
import type { CellRows } from "./cell-rows.js";
import type { CubeTable } from "./cube.js";

export type Grid = Pick<SlotGrid, "start" | "slotSeconds">;

export interface TableRule {
  /** The members to name, if they were ranked earlier. Otherwise the `limit` largest are named. */
  readonly known: readonly string[] | undefined;
  readonly distinct: number | undefined;
  readonly maxMembers: number;
  readonly nameOf: ((cell: string) => string) | undefined;
}

export const slotOf = (startSeconds: number, { start, slotSeconds }: Grid): number =>
  Math.round((startSeconds - start) / slotSeconds);

/** Returns a table with sorted, unique cells. All unnamed members are merged into one. */
export function tableOf(rows: CellRows, grid: Grid, rule: TableRule): Omit<CubeTable, "sql"> {
  const { known, distinct, maxMembers, nameOf } = rule;
  const labels = rows.labels.map((label) => (label === "" ? "" : (nameOf?.(label) ?? label)));
  const ranked = known ?? rankedNames(labels, rows);
  const names = ranked.slice(0, known === undefined ? maxMembers : ranked.length);
  const places = new Map(names.map((name, position) => [name, position]));
  const placeOfLabel = labels.map((label) => places.get(label) ?? names.length);
  const members = rows.members.map((label) => placeOfLabel[label] ?? 0);
  const slots = new Uint32Array(rows.starts.map((start) => slotOf(start, grid)));
  return { names, distinct: Math.max(names.length, distinct ?? ranked.length), ...summedCells(rows, members, slots) };
}

/** Sorts the rows, and sums those with equal keys. `members` holds each row's index into the names. */
export function summedCells(
  rows: Pick<CellRows, "places" | "buckets" | "hits" | "bytes">,
  members: Uint32Array,
  slots: Uint32Array,
): Omit<CubeTable, "sql" | "names" | "distinct"> {
  const keys = [members, slots, rows.places, ...(rows.buckets === undefined ? [] : [rows.buckets])];
  /** One representative row per cell, and the cell's totals. */
  const [firsts, hits, bytes]: [number[], number[], number[]] = [[], [], []];
  orderBy(keys).forEach((row) => {
    const last = firsts.length - 1;
    if (last >= 0 && areEqual(keys, row, firsts[last] ?? 0)) {
      hits[last] = (hits[last] ?? 0) + (rows.hits[row] ?? 0);
      bytes[last] = (bytes[last] ?? 0) + (rows.bytes[row] ?? 0);
      return;
    }
    firsts.push(row);
    hits.push(rows.hits[row] ?? 0);
    bytes.push(rows.bytes[row] ?? 0);
  });
  const column = (values: Uint32Array): readonly number[] => firsts.map((row) => values[row] ?? 0);
  const places = column(rows.places);
  return {
    members: column(members).map((member, index, all) => (index === 0 ? member : member - (all[index - 1] ?? 0))),
    slots: column(slots),
    kinds: places.map(kindOf),
    sections: places.map(sectionOf),
    hits,
    ...(bytes.some((count) => count > 0) ? { bytes: bytes.map(roundedBytes) } : {}),
    ...(rows.buckets === undefined || firsts.length === 0 ? {} : { buckets: column(rows.buckets) }),
  };
}

function areEqual(keys: readonly Uint32Array[], row: number, other: number): boolean {
  for (const key of keys) if (key[row] !== key[other]) return false;
  return true;
}

/** Returns the row indexes sorted by columns of small integers, using an LSD radix sort. */
function orderBy(keys: readonly Uint32Array[]): Uint32Array {
  const unordered: Uint32Array = new Uint32Array(keys[0]?.length ?? 0).map((_, row) => row);
  return keys.reduceRight(countingSort, unordered);
}

/** Stable. */
function countingSort(rows: Uint32Array, key: Uint32Array): Uint32Array {
  const starts = new Uint32Array(2 + key.reduce((maxMembers, value) => Math.max(maxMembers, value), 0));
  key.forEach((value) => {
    starts[value + 1] = (starts[value + 1] ?? 0) + 1;
  });
  for (let value = 1; value < starts.length; value += 1)
    starts[value] = (starts[value] ?? 0) + (starts[value - 1] ?? 0);
  const sorted = new Uint32Array(rows.length);
  rows.forEach((row) => {
    const value = key[row] ?? 0;
    const position = starts[value] ?? 0;
    sorted[position] = row;
    starts[value] = position + 1;
  });
  return sorted;
}

function rankedNames(labels: readonly string[], { members, hits }: CellRows): readonly string[] {
  const totals = new Map<string, number>();
  members.forEach((member, row) => {
    const label = labels[member] ?? "";
    totals.set(label, (totals.get(label) ?? 0) + (hits[row] ?? 0));
  });
  totals.delete("");
  return [...totals].sort(([, one], [, other]) => other - one).map(([name]) => name);
}

/** Rounds to three significant digits. */
function roundedBytes(bytes: number): number {
  let unit = 1;
  while (bytes >= 1000 * unit && Number.isFinite(unit)) unit *= 10;
  return Math.round(bytes / unit) * unit;
}
