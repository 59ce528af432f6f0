/** The lines behind anything on the screen. Links, tabs, downloads, commands and new rules all derive from one selection. */

import { sqlTime } from "../base/sql-text.js";
import { fieldTestsOf, NODE, parseSearch, withTerm } from "../engine/front/search.js";
import type { ChartShape, LineFilter, Span } from "./chart-model.js";

interface Scope {
  /** Empty for all logs, and if the SQL names them. */
  readonly inputs: readonly string[];
  /** In ISO 8601. An absent bound is open. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
}

/** The matches of a search, which Explore shows. The routes of Explore take it as their body. */
export interface SearchSelection extends Scope {
  readonly text: string;
}

/** The rows of a query, for a condition that no search can express. */
interface RowSelection extends Scope {
  readonly sql: string;
}

export type LineSelection = SearchSelection | RowSelection;

/** How a chart's result was computed. */
export interface ChartOrigin {
  readonly shape: Pick<ChartShape, "rows" | "time" | "sources">;
  /** The logs that the request named. */
  readonly inputs: readonly string[];
  /** A search that applies in addition to the filter of a series. `shape.rows` includes it. */
  readonly search: string;
  /** The time range that was read. Undefined for all time. */
  readonly range: Span | undefined;
  /** Whether the query skipped lines that do not parse, which a search finds. */
  readonly skipsLines?: boolean | undefined;
  /** Whether values that do not fit their column's type became NULL. For a search, such a field is present. */
  readonly dropsValues?: boolean | undefined;
}

/** A line that does not parse has only the fields of its file. */
function needsOwnField(term: string): boolean {
  const { root } = parseSearch(term);
  return root.kind === "field" && !root.name.startsWith("_") && root.name !== NODE && root.name !== "level";
}

const testsPresence = (term: string): boolean =>
  fieldTestsOf(parseSearch(term).root).some(({ value }) => value.kind === "word" && value.text === "*");

/** Returns undefined if no search selects exactly the lines of the filter. */
function searchOf(
  { search, skipsLines, dropsValues }: ChartOrigin,
  { terms, isExact }: LineFilter,
): string | undefined {
  try {
    if (!isExact || (skipsLines && !terms.some(needsOwnField))) return undefined;
    if (dropsValues && terms.some(testsPresence)) return undefined;
    return parseSearch(terms.reduce((text, term) => withTerm(parseSearch(text), term), search)).text;
  } catch {
    // The search exceeds a limit of its syntax.
    return undefined;
  }
}

const isoOf = (ms: number): string => new Date(ms).toISOString().replace(".000", "");

/** Selects the lines that match `filter` within the interval `span` of a chart, or within its whole range. */
export function selectionOf(origin: ChartOrigin, filter: LineFilter, span?: Span | null): LineSelection {
  const { time, rows, sources } = origin.shape;
  // A time range applies only to the log's own time.
  const timeKey = span && time?.bucketSql === null ? rows.keys[time.index]?.sql : undefined;
  const range = (timeKey === undefined && span) || origin.range;
  const times = range && { since: isoOf(range.sinceMs), until: isoOf(range.untilMs) };
  const text = timeKey === undefined ? searchOf(origin, filter) : undefined;
  if (text !== undefined) return { inputs: [...origin.inputs, ...sources], ...times, text };
  const during =
    span && timeKey && `(${timeKey}) >= ${sqlTime(span.sinceMs)} AND (${timeKey}) < ${sqlTime(span.untilMs)}`;
  const where = [rows.where && `(${rows.where})`, ...(filter.conditions ?? []), during]
    .filter(Boolean)
    .join("\n  AND ");
  return {
    inputs: origin.inputs,
    ...times,
    sql: [rows.head, where && `WHERE ${where}`, rows.tail].filter(Boolean).join("\n"),
  };
}
