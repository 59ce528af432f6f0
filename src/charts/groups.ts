/** Splits the rows of a result by their labels, and names and colors the groups. */

import { groupBy } from "../base/group-by.js";
import { sqlString, sqlTime } from "../base/sql-text.js";
import { fieldTerm } from "../engine/front/search.js";
import {
  allOf,
  type Cell,
  type ChartShape,
  type ChartTable,
  type LineFilter,
  type SeriesColor,
  UNKNOWN_FILTER,
} from "./chart-model.js";
import { fieldPrefix, isSearchable, mayHaveCaseTwins, toneOfLevel } from "./condition-search.js";

export type Row = readonly Cell[];

/** The rows that have the same labels. */
export interface Group {
  readonly labels: Row;
  readonly rows: Row[];
}

/** Returns the groups by a key that is the same in the result for another time range. */
export function groupsOf({ labels }: ChartShape, rows: readonly Row[]): ReadonlyMap<string, Group> {
  const cellsOf = (row: Row): Row => labels.map(({ index }) => row[index] ?? null);
  const groups = groupBy(rows, (row) => JSON.stringify(cellsOf(row)));
  return new Map(Array.from(groups, ([key, own]) => [key, { labels: cellsOf(own[0]), rows: own }]));
}

/** NULL and non-finite values cannot be drawn. */
export function numberIn(row: Row | undefined, index: number): number | null {
  const value = Number(row?.[index] ?? Number.NaN);
  return Number.isFinite(value) ? value : null;
}

/** Control characters become calls of `chr`, so that a copied command keeps them. */
function literalOf(cell: NonNullable<Cell>, type: ChartTable["columns"][number]["type"] | undefined): string {
  if (typeof cell === "number" && type === "timestamp") return sqlTime(cell);
  if (typeof cell !== "string" || type === "i64") return String(cell);
  const literal = sqlString(cell).replace(/\p{Cc}/gu, (found) => `' || chr(${found.codePointAt(0)}) || '`);
  return literal === sqlString(cell) ? literal : `(${literal})`;
}

export interface Labeler {
  nameOf(labels: Row): string;
  filterOf(labels: Row): LineFilter;
  toneOf(labels: Row): "error" | "warn" | undefined;
}

export function labelerOf(shape: ChartShape, { columns }: ChartTable, groups: readonly Group[]): Labeler {
  const textOf = (cell: Cell | undefined, place: number): string => {
    const isTime = typeof cell === "number" && columns[shape.labels[place]?.index ?? 0]?.type === "timestamp";
    return isTime ? new Date(cell).toISOString().replace(".000", "") : String(cell ?? "NULL");
  };
  // A search ignores case, which matters only if two values differ in nothing else.
  const hasCaseTwins = shape.labels.map((_, place) => {
    const texts = [...new Set(groups.map(({ labels }) => String(labels[place])))];
    return new Set(texts.map((text) => text.toLowerCase())).size < texts.length;
  });
  const conditionAt = (cell: Cell, place: number): readonly string[] => {
    const index = shape.labels[place]?.index ?? 0;
    const key = shape.rows.keys[index];
    if (!key) return [];
    if (cell === null) return [`(${key.sql}) IS NULL`];
    const value = literalOf(cell, columns[index]?.type);
    return [key.isList ? `list_contains(${key.sql}, ${value})` : `(${key.sql}) = ${value}`];
  };
  const filterAt = (cell: Cell, place: number): LineFilter => {
    const [field, conditions] = [shape.labels[place]?.field ?? null, conditionAt(cell, place)];
    if (!isSearchable(field)) return { ...UNKNOWN_FILTER, conditions };
    const text = textOf(cell, place);
    // The result does not show the spellings of the groups that it has dropped.
    const matchesCase = hasCaseTwins[place] || (shape.dropsRows && mayHaveCaseTwins(field, text));
    const term = cell === null ? `-${fieldPrefix(field)}*` : fieldTerm(field, text, matchesCase);
    return { terms: [term], isExact: true, conditions };
  };
  return {
    nameOf: (labels) => labels.map((cell, place) => textOf(cell, place) || '""').join(", "),
    filterOf: (labels) => allOf(...labels.map(filterAt)),
    toneOf: (labels) =>
      labels.length === 1 ? toneOfLevel(shape.labels[0]?.field ?? null, String(labels[0])) : undefined,
  };
}

/** Keeps the first of each tone, so that no two series look alike, and numbers the others. */
export function colorsOf(tones: readonly ("error" | "warn" | undefined)[]): readonly SeriesColor[] {
  let next = 0;
  return tones.map((tone, index) => (tone !== undefined && tones.indexOf(tone) === index ? tone : next++));
}
