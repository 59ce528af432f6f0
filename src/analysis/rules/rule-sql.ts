import {
  compileQuery,
  emptyGroupsSql,
  emptyGroupValue,
  hasGroups,
  measuresGroupSize,
  parseStatement,
  positionOfSource,
  QueryError,
  selectsEmptyGroups,
  sourcesOfQuery,
  withSource,
} from "../../engine/front/sql.js";
import type { AlertRule, Bounds } from "../../job/alert-rule.js";

/** Finds the mistakes that do not depend on the columns of the logs. */
export function checkRuleSql(sql: string): void {
  const { query, lookups } = parseStatement(sql);
  const [lookup] = lookups;
  if (lookup !== undefined) {
    const problem = "a rule cannot join a file; use IN or CASE instead";
    throw new QueryError("not-supported", sql, positionOfSource(query, lookup), problem);
  }
  // Throws if the query reads both `logs` and a named source.
  sourcesOfQuery(sql);
  try {
    compileQuery(sql, { nowMs: 0, fields: [], areFieldsOpen: true });
  } catch (error) {
    if (!(error instanceof QueryError && ["type-mismatch", "unknown-column"].includes(error.code))) throw error;
  }
}

/** Returns the sources that the query names in FROM. */
export const sourcesOfRuleSql = (sql: string): readonly string[] => [
  ...new Set(parseStatement(sql).logs.flatMap(({ from }) => from ?? [])),
];

/** If the query names a single source, makes it read `FROM logs`, so that a backtest can supply other inputs. */
export function withoutSource(sql: string): string {
  return sourcesOfRuleSql(sql).length === 1 ? withSource(sql, parseStatement(sql).logs, null) : sql;
}

/** Tests whether a grouped query waits for `count(*)` to be 0 where it cannot be, because a group without records has no row. */
export const awaitsEmptyGroup = (sql: string, { above, below = 2 }: Bounds): boolean =>
  selectsEmptyGroups(sql) ||
  (above === undefined && below <= 1 && measuresGroupSize(sql) && emptyGroupsSql(sql) === undefined);

/** Returns a warning if a rule with `below` does not fire for a group that has stopped logging. */
export function ruleWarnings({ name, condition }: Pick<AlertRule, "name" | "condition">): readonly string[] {
  if (condition.kind !== "sql" || condition.below === undefined || !hasGroups(condition.sql)) return [];
  const emptied = emptyGroupsSql(condition.sql);
  const value = emptied === undefined ? Number.NaN : emptyGroupValue(emptied);
  if (value === undefined || (Number.isFinite(value) && value < condition.below)) return [];
  const cause =
    emptied === undefined
      ? "it needs one SELECT that shows its keys, without HAVING, LIMIT, now(), window functions or keys that are times"
      : `the value of such a group is ${Number.isFinite(value) ? value : "undefined"}`;
  const advice = 'To detect one, add a rule such as "SELECT host, count(*) GROUP BY host" with "below: 1"';
  return [`${name} cannot detect a group that stops logging: ${cause}. ${advice}`];
}
