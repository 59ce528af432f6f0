/**
 * Members that the page names although they are not among the largest: the most failing and the slowest. In a large
 * log, the paths that scanners probe and a broken endpoint are far from the busiest.
 */

import type { QueryAnswer } from "../../analysis/run-query.js";
import { rowsOf } from "../answer-rows.js";
import { ERROR_COUNTS, MIN_TIMED_REQUESTS, type QueryParameters, select, traffic } from "../report-queries.js";
import { asScanned, MEMBERS, type MemberTable, memberQueries } from "./cube-queries.js";

/** Rows that a panel shows initially. */
const SHOWN_ROWS = 10;
/** Rows taken from a sample, enough to include those of the whole log. */
const SAMPLED_ROWS = 40;
/** Fewer errors are not a finding and do not justify another scan. */
const MIN_ERRORS = 20;

const FAILING_TABLES = ["page", "file", "route"] as const;
/** Columns to rank by. `hits` counts both client and server errors. */
const ERROR_RANKS = ["hits", "server_errors"] as const;
const RANKS = [...ERROR_RANKS, "p95"] as const;

/** A table ranked by size or by another column. */
export type Ranking = MemberTable | `${MemberTable} by ${(typeof RANKS)[number]}`;

/** Returns the queries that determine the members of the tables. Their rows have a `label`. */
export function rankingQueries(parameters: QueryParameters): ReadonlyMap<Ranking, string> {
  const scanParameters = asScanned(parameters);
  const queries = new Map<Ranking, string>(memberQueries(parameters));
  const tailOf = (rank: string, having: string): string =>
    `GROUP BY 1 HAVING ${having} ORDER BY ${rank} DESC, hits DESC, 1 LIMIT ${SAMPLED_ROWS}`;
  for (const table of FAILING_TABLES) {
    const { sql, where } = MEMBERS[table];
    // Use the aggregates of the report's error panel, so that the scan can derive these groups from it.
    const columns = [`${sql(scanParameters)} AS label`, ...traffic(parameters), ...ERROR_COUNTS];
    const failed = where === undefined ? "status >= 400" : `status >= 400 AND ${where(scanParameters, [])}`;
    for (const rank of ERROR_RANKS) {
      queries.set(
        `${table} by ${rank}`,
        select(parameters, columns, { where: failed, tail: tailOf(rank, `${rank} > 0`) }),
      );
    }
  }
  if (parameters.fields.has("request_time")) {
    const columns = [
      `${MEMBERS.route.sql(scanParameters)} AS label`,
      "count(*) AS hits",
      "approx_quantile(request_time, 0.95) AS p95",
    ];
    const tail = tailOf("p95", `hits >= ${MIN_TIMED_REQUESTS} AND p95 IS NOT NULL`);
    queries.set("route by p95", select(parameters, columns, { tail }));
  }
  return queries;
}

export interface NotableMember {
  readonly name: string;
  /** Whether the member justifies another scan if the sample did not predict it. */
  readonly isNeeded: boolean;
}

/** Interleaves the results of {@link rankingQueries} by rank. A member may appear more than once. */
export function notableMembers(
  answers: ReadonlyMap<Ranking, QueryAnswer>,
  table: MemberTable,
  isSample: boolean,
): readonly NotableMember[] {
  const ranked = RANKS.flatMap((rank) => {
    const answer = answers.get(`${table} by ${rank}`);
    const named = (answer === undefined ? [] : rowsOf(answer.table)).filter((row) => (row.text("label") ?? "") !== "");
    return named.slice(0, isSample ? SAMPLED_ROWS : SHOWN_ROWS).map((row, index) => ({
      name: row.text("label") ?? "",
      isNeeded: rank === "p95" || row.number(rank) >= MIN_ERRORS,
      place: index,
    }));
  });
  return ranked.sort((one, other) => one.place - other.place);
}

/** Returns distinct names, in the order in which an oversized page keeps them. */
export const withNotable = (largest: readonly string[], notable: readonly NotableMember[]): readonly string[] => [
  ...new Set([...largest.slice(0, SHOWN_ROWS), ...notable.map(({ name }) => name), ...largest]),
];
