/** Builds the commands that reproduce the page's panels with the current filters. */

import { safeText } from "../../base/safe-text.js";
import { sqlString } from "../../base/sql-text.js";
import type { Cube, CubeTable } from "../cube/cube.js";
import { IS_BOT, clock as localClock } from "../report-queries.js";
import { wallTimeText } from "../verdict/times.js";
import { isWhole, type Selection } from "./selection.js";

/**
 * Returns a SQL string literal. Nonprinting characters become `chr()` calls, because the page would show them as
 * escapes.
 */
export function quoted(text: string): string {
  const literal = sqlString(text);
  const isPrinted = (part: string): boolean => safeText(part) === part;
  if (isPrinted(text)) return literal;
  return `(${[...literal].map((one) => (isPrinted(one) ? one : `' || chr(${one.codePointAt(0)}) || '`)).join("")})`;
}

/** Names the zone even if it is UTC, because a command runs in the zone of the reader's machine. */
export const clock = ({ timeZone = "UTC" }: Pick<Cube, "timeZone">): string => localClock({ timeZone });

/** Collapses SQL to one line, removing comments, which would hide the rest of the line. */
const oneLine = (sql: string): string =>
  sql.replace(/('[^']*'|"[^"]*")|--.*|\/\*[\s\S]*?\*\/|\s+/g, (_, text?: string) => text ?? " ").trim();

/** Returns the WHERE clause for the report's condition, the filters and `own`. May be empty. */
function where(cube: Cube, selection: Selection, own: readonly (string | undefined)[]): string {
  const { from, to, classes, who, section } = selection;
  const timeOf = (slot: number): string => quoted(wallTimeText(cube.start + slot * cube.slotSeconds));
  const statuses = [...classes].sort().map((digit) => quoted(`${digit}xx`));
  const conditions = [
    cube.where === undefined ? undefined : `(${oneLine(cube.where)})`,
    isWhole(selection, cube) ? undefined : `${clock(cube)} >= ${timeOf(from)} AND ${clock(cube)} < ${timeOf(to)}`,
    statuses.length === 0 ? undefined : `status_class(status) IN (${statuses.join(", ")})`,
    who === "" ? undefined : who === "bots" ? IS_BOT : `NOT ${IS_BOT}`,
    section === "" ? undefined : `starts_with(url, ${quoted(section)})`,
    ...own,
  ].filter((condition) => condition !== undefined);
  return conditions.length === 0 ? "" : ` WHERE ${conditions.join(" AND ")}`;
}

export interface Listing {
  readonly label: string;
  /** SQL expression for the member. */
  readonly sql: string;
  readonly where: string | undefined;
  /** Additional columns. */
  readonly columns: readonly string[];
  /** Members whose note matches the search text, such as `DE` for `germ`. */
  readonly alsoFound: readonly string[];
  readonly having?: string | undefined;
  readonly orderBy: string;
  readonly limit: number;
}

export function listingSql(cube: Cube, selection: Selection, listing: Listing): string {
  const { label, sql, columns, having, orderBy, limit } = listing;
  const head = `SELECT ${[`${sql} AS ${label}`, ...columns].join(", ")}`;
  // The page does not list members with an empty name.
  const find = selection.find === "" ? `${sql} <> ''` : foundSql(listing, selection.find);
  const rest = `GROUP BY 1${having === undefined ? "" : ` HAVING ${having}`} ORDER BY ${orderBy} LIMIT ${limit}`;
  return `${head}${where(cube, selection, [listing.where, find])} ${rest}`;
}

function foundSql({ sql, alsoFound }: Listing, find: string): string {
  const inName = `contains(lower(${sql}), ${quoted(find)})`;
  return alsoFound.length === 0 ? inName : `(${inName} OR ${sql} IN (${alsoFound.map(quoted).join(", ")}))`;
}

/** Returns a query for all lines of one member. `condition` is what its panel counts. */
export const linesSql = (
  cube: Cube,
  selection: Selection,
  table: Pick<CubeTable, "sql" | "where">,
  name: string,
  condition?: string,
): string => `SELECT _raw${where(cube, selection, [table.where, `${table.sql} = ${quoted(name)}`, condition])}`;

export const UNPARSED_SQL = "SELECT _raw FROM unparsed() LIMIT 20";

/** Returns a query for requests by weekday and hour. */
export const hoursSql = (cube: Cube, selection: Selection): string =>
  `SELECT date_part('dow', ${clock(cube)}) AS weekday, date_part('hour', ${clock(cube)}) AS hour, count(*) AS requests${where(cube, selection, [])} GROUP BY ALL`;

/** Returns a shell command. `!` is quoted separately, because it triggers history expansion inside double quotes. */
export const commandOf = ({ arguments: files, range = "" }: Pick<Cube, "arguments" | "range">, sql: string): string =>
  `logmr query "${sql.replace(/[\\"$`]/g, "\\$&").replaceAll("!", `"'!'"`)}" ${files}${range}`;

/** A visitor is counted once per day. */
export const visitorsSql = (cube: Cube): string => {
  const agent = cube.fields.includes("user_agent") ? ", user_agent, ' '" : "";
  return `count(DISTINCT concat(client_addr, ' '${agent}, CAST(date_trunc('day', ${clock(cube)}) AS text))) AS visitors`;
};
