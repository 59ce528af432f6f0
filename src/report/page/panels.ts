/** The page's panels: the table and columns of each, and the equivalent SQL. */

import { countryName, NO_COUNTRY } from "../country-names.js";
import type { TableName } from "../cube/cube.js";
import { formatBytes, formatCount, formatSeconds, formatShare } from "../figures.js";
import { statusName } from "../status-names.js";
import type { Periods } from "../verdict/periods.js";
import { visitorsSql } from "./commands.js";
import { hasFilters, isWhole } from "./selection.js";
import { averageTime, type CubeSums, longestTime, quantile, type Sums } from "./sums.js";

/** One row, with every metric that a panel can show. */
export interface Row {
  readonly place: number;
  /** Undefined for the row that combines the remaining `others` members. */
  readonly name: string | undefined;
  readonly others: number;
  /** Whether the visitor count comes from the report rather than from the cube's sample. */
  readonly isCounted: boolean;
  readonly figures: Readonly<Record<FigureName, number>>;
}

export type FigureName =
  | "hits"
  | "visitors"
  | "bytes"
  | "clientErrors"
  | "serverErrors"
  | "errors"
  | "errorShare"
  | "now"
  | "before"
  | "change"
  | "average"
  | "p95"
  | "longest";

export interface Column {
  readonly figure: FigureName;
  readonly title: string;
  readonly text: (value: number, row: Row, sums: CubeSums) => string;
  readonly tone?: "warn" | "bad";
  /** The column in SQL, with its alias. Absent if one query cannot compute it. */
  readonly sql?: (sums: CubeSums) => string;
}

const count = (value: number): string => formatCount(Math.round(value));
const countOrDot = (value: number): string => (value === 0 ? "\u00b7" : count(value));

/** Returns a column whose SQL is the same for every log. */
const column = (figure: FigureName, title: string, text: Column["text"], sql: string): Column => ({
  figure,
  title,
  text,
  sql: () => sql,
});

const HITS = column("hits", "Requests", count, "count(*) AS requests");
const SENT = column("bytes", "Sent", (value) => formatBytes(Math.round(value)), "sum(bytes) AS sent");
const ERRORS = column("errors", "Errors", countOrDot, "count_if(status >= 400) AS errors");
const VISITORS: Column = {
  figure: "visitors",
  title: "Visitors",
  text: (value, { isCounted }, sums) =>
    (isCounted ? sums.cube.areVisitorsEstimated : sums.areVisitorsEstimated) ? estimateText(value, sums) : count(value),
  sql: ({ cube }) => visitorsSql(cube),
};
const CHANGE: Column = {
  figure: "change",
  title: "Change",
  text: (_, { figures }) => changeText(figures.now, figures.before),
};

/** Rounds an estimate to two significant digits. */
const rounded = (value: number): string => count(Number(value.toPrecision(2)));

function estimateText(value: number, { cube }: CubeSums): string {
  if (value === 0 && cube.who.share < 1) return `<${rounded(1 / cube.who.share)}`;
  return `\u2248\u2009${rounded(value)}`;
}

/** With fewer requests in both periods combined, no change is shown. */
const MIN_COMPARED = 8;

/** For example, `+12%`, `×3.5` or `new`. */
export function changeText(now: number, before: number): string {
  if (now + before < MIN_COMPARED) return "";
  if (before === 0) return "new";
  if (now === 0) return "gone";
  const ratio = now / before;
  if (ratio >= 3) return `\u00d7${ratio < 10 ? ratio.toFixed(1) : Math.round(ratio)}`;
  const percent = Math.round((ratio - 1) * 100);
  return percent === 0 ? "\u00b10%" : `${percent > 0 ? "+" : "\u2212"}${Math.abs(percent)}%`;
}

interface Tab {
  readonly title: string;
  readonly table: TableName;
}

export interface Panel {
  readonly id: string;
  readonly title: string;
  /** More than one if the panel can list different tables. */
  readonly tabs: readonly [Tab, ...Tab[]];
  /** Name of the first column, which must be a valid SQL identifier. */
  readonly label: string;
  readonly rows: number;
  readonly columns: readonly Column[];
  readonly sortBy: FigureName;
  /** Filters the rows. */
  readonly keeps?: (row: Row) => boolean;
  readonly having?: string;
  /** The SQL for the requests that a row counts, unless it counts all. */
  readonly counts?: string;
  readonly remark?: string;
  readonly empty: string;
  /** In grid columns, out of 12. */
  readonly width: number;
}

const NOTHING = "No requests in this selection.";
const NO_PEOPLE = "No human visitors in this selection.";
const MIN_TIMED = 5;

function listing(id: string, title: string, table: TableName, label: string, rest: Partial<Panel> = {}): Panel {
  return {
    id,
    title,
    tabs: [{ title, table }],
    label,
    rows: 8,
    columns: [HITS, VISITORS],
    sortBy: "hits",
    empty: NOTHING,
    width: 4,
    ...rest,
  };
}

export const PANELS: readonly Panel[] = [
  listing("pages", "Pages", "page", "path", {
    tabs: [
      { title: "Pages", table: "page" },
      { title: "Static files", table: "file" },
    ],
    rows: 10,
    columns: [HITS, VISITORS, SENT, CHANGE],
    width: 7,
  }),
  listing("errors", "Errors", "page", "path", {
    tabs: [
      { title: "Pages", table: "page" },
      { title: "Endpoints", table: "route" },
      { title: "Files", table: "file" },
    ],
    rows: 10,
    columns: [
      { ...column("clientErrors", "4xx", countOrDot, "count_if(status BETWEEN 400 AND 499) AS refused"), tone: "warn" },
      { ...column("serverErrors", "5xx", countOrDot, "count_if(status >= 500) AS failed"), tone: "bad" },
      column("errorShare", "Rate", formatShare, "count_if(status >= 400) / count(*) AS rate"),
    ],
    sortBy: "errors",
    keeps: ({ name, figures }) => name !== undefined && figures.errors > 0,
    having: "count_if(status >= 400) > 0",
    counts: "status >= 400",
    empty: "No errors in this selection.",
    width: 5,
  }),
  listing("slowest", "Slowest endpoints", "route", "endpoint", {
    rows: 10,
    columns: [
      HITS,
      column("average", "Average", formatSeconds, "avg(request_time) AS average"),
      column("p95", "p95", formatSeconds, "p95(request_time) AS p95"),
      column("longest", "Longest", formatSeconds, "max(request_time) AS longest"),
    ],
    sortBy: "p95",
    keeps: ({ name, figures }) => name !== undefined && figures.hits >= MIN_TIMED,
    having: `count(*) >= ${MIN_TIMED}`,
    remark: `with at least ${MIN_TIMED} requests`,
    width: 12,
  }),
  listing("nodes", "Nodes", "node", "node", { columns: [HITS, VISITORS, ERRORS, SENT, CHANGE], width: 12 }),
  listing("status", "Status codes", "status", "status"),
  listing("sites", "Referring sites", "site", "site", { empty: "No external referrers in this selection." }),
  listing("countries", "Countries", "country", "country", { empty: "No visitors in this selection." }),
  listing("hosts", "Virtual hosts", "host", "host", { columns: [HITS, VISITORS, SENT] }),
  listing("browsers", "Browsers", "browser", "browser", { remark: "excluding bots", empty: NO_PEOPLE }),
  listing("systems", "Operating systems", "system", "system", { remark: "excluding bots", empty: NO_PEOPLE }),
  listing("bots", "Bots", "bot", "bot", { empty: "No bots in this selection." }),
  listing("clients", "Addresses", "client", "address", {
    columns: [HITS, ERRORS, SENT],
  }),
];

/** Returns the index of the first tab with data, or -1. A table has no names if the log lacks its field. */
export const firstTabOf = ({ tabs }: Panel, sums: CubeSums): number =>
  tabs.findIndex(({ table }) => sums.cells(table).names.some((name) => name !== NO_COUNTRY));

/** Returns the panels that have data. */
export const panelsOf = (sums: CubeSums): readonly Panel[] =>
  PANELS.filter((panel) => {
    if (panel.id === "slowest") return sums.cells("route").buckets !== undefined;
    return panel.id === "sites" ? sums.has("site") : firstTabOf(panel, sums) >= 0;
  });

/** Returns the table's members within the selection, unsorted. */
export function rowsOf(sums: CubeSums, table: TableName, periods: Periods | undefined): readonly Row[] {
  const { selection } = sums;
  const range = [selection.from, selection.to] as const;
  const { names, distinct, visitors: ofLog } = sums.cells(table);
  const counted = new Map(isWhole(selection, sums.cube) && !hasFilters(selection) ? ofLog : []);
  const found = sums.byMember(table, range);
  const visitors = sums.visitorsByMember(table, range);
  const now = periods === undefined ? undefined : sums.byMember(table, periods.now);
  const before = periods === undefined ? undefined : sums.byMember(table, periods.before);
  return found.flatMap((sum, index): readonly Row[] => {
    const name = names[index];
    const others = name === undefined ? distinct - names.length : 0;
    if (sum.hits === 0 || (name === undefined && others <= 0)) return [];
    const compared = { now: now?.[index]?.hits ?? 0, before: before?.[index]?.hits ?? 0 };
    const known = name === undefined ? undefined : counted.get(name);
    const figures = figuresOf(sum, Math.min(sum.hits, known ?? visitors?.[index] ?? 0), compared);
    return [{ place: index, name, others, isCounted: known !== undefined, figures }];
  });
}

function figuresOf(
  sum: Sums,
  visitors: number,
  { now, before }: { readonly now: number; readonly before: number },
): Readonly<Record<FigureName, number>> {
  const errors = sum.clientErrors + sum.serverErrors;
  return {
    hits: sum.hits,
    visitors,
    bytes: sum.bytes,
    clientErrors: sum.clientErrors,
    serverErrors: sum.serverErrors,
    errors,
    errorShare: errors / sum.hits,
    now,
    before,
    change: before === 0 ? (now === 0 ? 0 : Number.MAX_VALUE) : now / before - 1,
    average: averageTime(sum.times),
    p95: quantile(sum.times, 0.95),
    longest: longestTime(sum.times),
  };
}

/** Returns the note shown after a member's name. */
export const noteOf = (table: TableName, name: string): string =>
  table === "status" ? statusName(name) : table === "country" ? countryName(name) : "";
