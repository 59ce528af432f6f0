/** The cube's queries: first the members of each table, then their cells. */

import { sqlString } from "../../base/sql-text.js";
import { NO_COUNTRY } from "../country-names.js";
import {
  addressOf,
  BOT,
  clock,
  dayOf,
  groupByKeys,
  IS_BOT,
  PAGE_ASSETS,
  type QueryParameters,
  ranking,
  select,
  sent,
} from "../report-queries.js";
import { botNameOf } from "../visitor-panels.js";
import { cellKey } from "./cell-key.js";
import { BUCKET_COUNT, BUCKET_GROWTH, FILE_PATTERN, NO_BUCKET, SHORTEST_SECONDS, type TableName } from "./cube.js";

interface ScanParameters extends QueryParameters {
  /** Overrides the SQL expression for a request's path. */
  readonly path?: string;
}

const pathIn = ({ fields, path }: ScanParameters): string => path ?? (fields.has("path") ? "path" : "url_path(url)");
const isFile = (scanParameters: ScanParameters): string => `${pathIn(scanParameters)} ~ '${FILE_PATTERN}'`;

/** Derives the path from `url`, so that the scan computes it once per distinct URL. */
export const asScanned = (parameters: QueryParameters): ScanParameters =>
  parameters.fields.has("path") ? { ...parameters, path: "split_part(url, '?', 1)" } : parameters;

const NO_AGENT = "-";

interface MemberRule {
  /** SQL expression for the member. */
  readonly sql: (scanParameters: ScanParameters) => string;
  /** A cheaper expression to group by. `nameOf` converts its values to members after the scan. */
  readonly cell?: string;
  readonly nameOf?: (cell: string) => string;
  /** A field that the table requires. */
  readonly needs?: string;
  /** The condition for counting a request. */
  readonly where?: (scanParameters: ScanParameters, ownSites: readonly string[]) => string;
  /** Maximum number of named members. */
  readonly maxMembers: number;
  /** The table has unbounded cardinality, so its named members must be ranked first. */
  readonly isOpen?: true;
  /** Additional aggregates that match a report query, so that the scan computes both only once. */
  readonly figures?: readonly string[];
  /** Whether the page shows visitor counts for the members. */
  readonly countsVisitors?: true;
}

const OF_PEOPLE = { needs: "user_agent", where: () => `NOT ${IS_BOT}`, maxMembers: 60, countsVisitors: true } as const;

/** The dimension of each table. */
export const MEMBERS: Readonly<Record<Exclude<TableName, "total">, MemberRule>> = {
  page: {
    sql: pathIn,
    where: (scanParameters) => `NOT ${isFile(scanParameters)}`,
    maxMembers: 600,
    isOpen: true,
    countsVisitors: true,
  },
  file: { sql: pathIn, where: isFile, maxMembers: 300, isOpen: true, countsVisitors: true },
  route: { sql: () => "url_route(url)", maxMembers: 300, isOpen: true },
  status: { sql: () => "CAST(status AS text)", cell: "status", maxMembers: 60, countsVisitors: true },
  site: {
    sql: () => "url_host(referer)",
    needs: "referer",
    where: (_, ownSites) =>
      ownSites.length === 0
        ? "referer IS NOT NULL"
        : `url_host(referer) NOT IN (${ownSites.map(sqlString).join(", ")})`,
    figures: [PAGE_ASSETS],
    maxMembers: 200,
    isOpen: true,
    countsVisitors: true,
  },
  client: { sql: addressOf, maxMembers: 200, isOpen: true },
  browser: { sql: () => "ua_browser(user_agent)", ...OF_PEOPLE },
  system: { sql: () => "ua_os(user_agent)", ...OF_PEOPLE },
  bot: {
    sql: () => BOT,
    cell: `coalesce(user_agent, '${NO_AGENT}')`,
    nameOf: (agent) => botNameOf(agent === NO_AGENT ? null : agent),
    needs: "user_agent",
    where: () => IS_BOT,
    maxMembers: 100,
    countsVisitors: true,
  },
  host: { sql: () => "host", needs: "host", maxMembers: 100, isOpen: true, countsVisitors: true },
  node: { sql: () => "_node", needs: "_node", maxMembers: 100, countsVisitors: true },
  country: {
    sql: () => `coalesce(country(client_addr), '${NO_COUNTRY}')`,
    maxMembers: 250,
    isOpen: true,
    countsVisitors: true,
  },
  hour: { sql: (parameters) => `CAST(date_part('hour', ${clock(parameters)}) AS text)`, maxMembers: 24 },
};

export type MemberTable = keyof typeof MEMBERS;

/** Returns the tables whose fields the logs have. The hour table is needed only if slots exceed an hour. */
export const tablesFor = ({ fields }: QueryParameters, areSlotsLong: boolean): readonly MemberTable[] =>
  (Object.keys(MEMBERS) as MemberTable[]).filter((name) => {
    const { needs } = MEMBERS[name];
    return (needs === undefined || fields.has(needs)) && (name !== "hour" || areSlotsLong);
  });

/** Returns queries for the largest members of each unbounded table. Their rows are `label, hits`. */
export function memberQueries(parameters: QueryParameters): ReadonlyMap<MemberTable, string> {
  const scanParameters = asScanned(parameters);
  const open = tablesFor(parameters, false).filter((name) => MEMBERS[name].isOpen === true);
  return new Map(
    open.map((name) => {
      const { sql, where, maxMembers: top, figures } = MEMBERS[name];
      return [name, ranking({ ...parameters, top }, sql(scanParameters), where?.(scanParameters, []), figures)];
    }),
  );
}

export interface CellShape {
  readonly slotSeconds: number;
  readonly sections: readonly string[];
  /** The named members of unbounded tables. All others are merged into one. */
  readonly members: ReadonlyMap<MemberTable, readonly string[]>;
  readonly ownSites: readonly string[];
  /** One in this many visitors is sampled. */
  readonly visitorStep: number;
}

/**
 * Query bytes allowed per member. One query lists the names of all tables that count visitors, and is limited to 64
 * KiB.
 */
const BYTES_PER_NAME = 36;
/** Longer names are usually attacks and would crowd out the others. */
const LONGEST_NAME_BYTES = 1000;

/** Returns the leading names that fit in a query. The others are counted together. */
export function namesThatFit(table: MemberTable, names: readonly string[]): readonly string[] {
  let leftBytes = MEMBERS[table].maxMembers * BYTES_PER_NAME;
  return names.filter((name) => {
    const bytes = new TextEncoder().encode(`${sqlString(name)}, `).length;
    if (bytes > Math.min(leftBytes, LONGEST_NAME_BYTES)) return false;
    leftBytes -= bytes;
    return true;
  });
}

function member(parameters: QueryParameters, { members }: CellShape, name: MemberTable): string {
  const sql = MEMBERS[name].cell ?? MEMBERS[name].sql(asScanned(parameters));
  const known = members.get(name);
  if (known === undefined) return sql;
  return known.length === 0 ? "''" : `CASE WHEN ${sql} IN (${known.map(sqlString).join(", ")}) THEN ${sql} END`;
}

/** Returns the `cell` key column. */
function cellColumn(parameters: QueryParameters, { slotSeconds, sections }: CellShape): string {
  // Test the longest directories first, so that the most specific one matches.
  const nested = sections.map((section, place) => ({ section, place })).slice(1);
  nested.sort((one, other) => other.section.length - one.section.length);
  const cases = nested.map(({ section, place }) => `WHEN starts_with(url, ${sqlString(section)}) THEN ${place}`);
  const section = cases.length === 0 ? "0" : `CASE ${cases.join(" ")} ELSE 0 END`;
  return `${cellKey(parameters, slotSeconds, section)} AS cell`;
}

/** Tables whose byte counts the page shows; totals come from the status table. Bytes are the page's largest column. */
const WITH_BYTES: readonly MemberTable[] = ["page", "file", "status", "client", "host", "node"];

/** Returns the query for a table's cells: `cell, member, [bucket,] hits[, bytes]`. */
export function cellQuery(parameters: QueryParameters, shape: CellShape, name: MemberTable): string {
  const isTimed = name === "route" && parameters.fields.has("request_time");
  const logarithm = `ln(greatest(request_time, ${SHORTEST_SECONDS}) / ${SHORTEST_SECONDS}) / ${Math.log(BUCKET_GROWTH)}`;
  const bucket = `CAST(least(floor(${logarithm}), ${BUCKET_COUNT - 1}) AS bigint)`;
  const keys = [
    cellColumn(parameters, shape),
    `${member(parameters, shape, name)} AS member`,
    ...(isTimed ? [`CASE WHEN request_time IS NULL THEN ${NO_BUCKET} ELSE ${bucket} END AS bucket`] : []),
  ];
  const where = MEMBERS[name].where?.(asScanned(parameters), shape.ownSites);
  const bytes = WITH_BYTES.includes(name) ? [`sum(${sent(parameters)}) AS bytes`] : [];
  return select(parameters, [...keys, "count(*) AS hits", ...bytes], { where, tail: groupByKeys(keys) });
}

/**
 * Returns the query for the sampled visitors: `cell, address, [agent,] day`, plus `…_member` for each table that counts
 * visitors and `is_in_…` if that table has a condition.
 */
export function visitorQuery(parameters: QueryParameters, shape: CellShape, tables: readonly MemberTable[]): string {
  const counted = tables.filter((name) => MEMBERS[name].countsVisitors === true);
  const keys = [
    cellColumn(parameters, shape),
    "client_addr AS address",
    ...(parameters.fields.has("user_agent") ? ["user_agent AS agent"] : []),
    `${dayOf(parameters)} AS day`,
    // Use the same expressions as the other queries, so that the scan shares them.
    ...counted.flatMap((name) => {
      const where = MEMBERS[name].where?.(asScanned(parameters), shape.ownSites);
      const column = `${member(parameters, shape, name)} AS ${name}_member`;
      return where === undefined ? [column] : [column, `(${where}) AS is_in_${name}`];
    }),
  ];
  // Sample different addresses each day. Otherwise one daily visitor could represent thousands.
  const step = shape.visitorStep;
  const where = step === 1 ? undefined : `(hash(client_addr) % ${step} + ${dayOf(parameters)}) % ${step} = 0`;
  return select(parameters, [...keys, "count(*) AS hits"], { where, tail: groupByKeys(keys) });
}
