/**
 * The data embedded in a message log's page: line counts per panel member, time and level. The page recomputes its
 * panels from them for each selection. It is plain JSON, built by logmr and read in the browser.
 */

import type { Trends } from "../plain-panels.js";
import { byHits, type Panel, type PanelRow } from "../report-model.js";
import type { LevelCounts } from "./level-classes.js";
import type { LogSummary } from "./log-model.js";

/** The {@link LevelClass} values, indexed as in the cells. */
export const LEVELS = ["other", "warning", "error"] as const;

/** A table row, independent of the selection. */
export interface CellMember extends Pick<PanelRow, "label" | "firstSeen" | "example"> {
  /** The values of {@link CellTable.sql} that it stands for, unless that is only its label. */
  readonly keys?: readonly (string | null)[];
}

/** Cells as parallel columns. */
export interface CellTable {
  /** The SQL whose values are the members. Absent if the page must not or cannot list their lines. */
  readonly sql?: string;
  readonly members: readonly CellMember[];
  /** Indexes into `members`. */
  readonly member: readonly number[];
  /** Indexes into {@link LogCells.times}, or -1 for lines without a timestamp. */
  readonly time: readonly number[];
  readonly level: readonly number[];
  readonly hits: readonly number[];
  /** Set if `members` are only the most frequent of this many. The panel is then hidden while anything is selected. */
  readonly distinct?: number;
}

/** `all` has one member. */
export type CellTableName = "all" | "messages" | "workloads" | "hosts" | "apps" | "files" | "clients" | "users";

export interface LogCells {
  readonly summary: Omit<LogSummary, "firstTime" | "lastTime">;
  /** Number of rows in a ranking. */
  readonly top: number;
  /** Labels of the timeline's intervals. Empty for a log without timestamps. */
  readonly times: readonly string[];
  /** The start of the first interval, as wall-clock seconds since 1970, and the length of each. */
  readonly start: number;
  readonly width: number;
  /** The arguments with which other commands read the same records. Absent if the report has a `--where` condition. */
  readonly command?: { readonly inputs: string; readonly arguments?: string; readonly range?: string };
  /** The nonempty panels, without their rows. */
  readonly panels: readonly Pick<Panel, "id" | "title" | "kind">[];
  /** Indexes of the templates that first appear in the comparison period. */
  readonly fresh: readonly number[];
  readonly tables: Readonly<Partial<Record<CellTableName, CellTable>>>;
}

export interface LogSelection {
  /** A half-open range of indexes into {@link LogCells.times}. */
  readonly from: number;
  readonly to: number;
  /** Selected level indexes. Empty means all. */
  readonly levels: ReadonlySet<number>;
  /** Lowercase text that row names must contain. */
  readonly find: string;
}

export const isWholeTime = ({ from, to }: LogSelection, { times }: LogCells): boolean =>
  from === 0 && to === times.length;

/** The place of a panel's row among the cells. */
export interface RowMember {
  readonly table: CellTableName;
  readonly member: number;
}

/** Computes the summary and panels for a selection. */
export function selectedReport(
  cells: LogCells,
  selection: LogSelection,
): {
  readonly summary: LogSummary;
  readonly panels: readonly Panel[];
  readonly trends: Trends;
  readonly members: ReadonlyMap<PanelRow, RowMember>;
} {
  const total = countedBy(cells, "all", selection).get(0);
  const kinds = countedBy(cells, "messages", selection);
  const records = total?.hits ?? 0;
  const summary = {
    ...cells.summary,
    records,
    errors: total?.errors ?? 0,
    warnings: total?.warnings ?? 0,
    messages: kinds.size,
    firstTime: null,
    lastTime: null,
  };
  const trends = new Map<PanelRow, readonly number[]>();
  const members = new Map<PanelRow, RowMember>();
  const distinctOf = (id: Panel["id"]): number | undefined => cells.tables[TABLES[id] ?? "all"]?.distinct;
  const isAll = isWholeTime(selection, cells) && selection.levels.size === 0 && selection.find === "";
  const known = cells.panels.filter(({ id }) => isAll || distinctOf(id) === undefined);
  const panels = known.map(({ id, title, kind }): Panel => {
    if (id === "levels") return { id, title, kind, ...timeRows(cells, selection, records) };
    const ranked = rankedRows(cells, selection, id, records);
    const shown = ranked.slice(0, cells.top);
    for (const { row, member } of shown) members.set(row, { table: TABLES[id] ?? "all", member });
    for (const { row, member } of selection.to - selection.from > 1 && distinctOf(id) === undefined ? shown : []) {
      const counts = countedBy(cells, TABLES[id] ?? "all", selection, "time", member);
      trends.set(
        row,
        selectedTimes(selection).map((time) => counts.get(time)?.hits ?? 0),
      );
    }
    return { id, title, kind, rows: shown.map(({ row }) => row), distinct: distinctOf(id) ?? ranked.length };
  });
  return { summary, panels, trends, members };
}

const selectedTimes = ({ from, to }: LogSelection): readonly number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

/** Sums the selected cells by member or by interval, optionally for one member only. */
function countedBy(
  cells: LogCells,
  name: CellTableName,
  selection: LogSelection,
  key: "member" | "time" = "member",
  only?: number,
): ReadonlyMap<number, Readonly<LevelCounts>> {
  const table = cells.tables[name];
  const found = new Map<number, LevelCounts>();
  if (table === undefined) return found;
  const isWhole = isWholeTime(selection, cells);
  for (const [cell, hits] of table.hits.entries()) {
    if (only !== undefined && table.member[cell] !== only) continue;
    const [time = -1, level = 0] = [table.time[cell], table.level[cell]];
    const isSelected = isWhole || (time >= selection.from && time < selection.to);
    if (!isSelected || (selection.levels.size > 0 && !selection.levels.has(level))) continue;
    const position = table[key][cell] ?? 0;
    const counted = found.get(position) ?? { hits: 0, errors: 0, warnings: 0 };
    found.set(position, counted);
    counted.hits += hits;
    if (LEVELS[level] === "error") counted.errors += hits;
    if (LEVELS[level] === "warning") counted.warnings += hits;
  }
  return found;
}

function timeRows(cells: LogCells, selection: LogSelection, records: number): Pick<Panel, "rows" | "distinct"> {
  const found = countedBy(cells, "all", selection, "time");
  const rows = cells.times.slice(selection.from, selection.to).map((label, index): PanelRow => {
    const counted = found.get(selection.from + index) ?? { hits: 0, errors: 0, warnings: 0 };
    return { label, share: counted.hits / Math.max(1, records), ...counted };
  });
  return { rows, distinct: rows.length };
}

/** The table that each panel ranks. */
const TABLES: Readonly<Partial<Record<Panel["id"], CellTableName>>> = {
  "error-messages": "messages",
  "new-messages": "messages",
  messages: "messages",
  workloads: "workloads",
  hosts: "hosts",
  apps: "apps",
  files: "files",
  clients: "clients",
  users: "users",
};

interface RankedRow {
  readonly row: PanelRow;
  /** An index into {@link CellTable.members}. */
  readonly member: number;
}

function rankedRows(cells: LogCells, selection: LogSelection, id: Panel["id"], records: number): readonly RankedRow[] {
  const name = TABLES[id];
  const members = (name && cells.tables[name]?.members) ?? [];
  const isFresh = id === "new-messages" ? freshIn(cells, selection) : () => true;
  const found = [...countedBy(cells, name ?? "all", selection)].flatMap(([position, counted]): readonly RankedRow[] => {
    const member = members[position];
    if (member === undefined || !isFresh(position) || !hasText(member, selection.find)) return [];
    if (id === "error-messages" && counted.errors === 0) return [];
    const share = counted.hits / Math.max(1, records);
    if (name !== "messages") return [{ row: { ...member, share, ...counted }, member: position }];
    const level = counted.errors > 0 ? "error" : counted.warnings > 0 ? "warning" : "other";
    return [{ row: { ...member, share, hits: counted.hits, level }, member: position }];
  });
  return found.sort((one, other) => byHits(one.row, other.row));
}

const hasText = ({ label, example }: CellMember, find: string): boolean =>
  find === "" || `${label ?? ""}\n${example?.line ?? ""}`.toLowerCase().includes(find);

/** Returns a predicate for templates that are new in the selected time, or by default in the comparison period. */
function freshIn(cells: LogCells, selection: LogSelection): (position: number) => boolean {
  if (isWholeTime(selection, cells)) return (position) => cells.fresh.includes(position);
  const before = countedBy(cells, "messages", { ...selection, from: 0, to: selection.from });
  return (position) => selection.from > 0 && !before.has(position);
}
