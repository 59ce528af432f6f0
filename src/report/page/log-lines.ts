/** Builds the query for the lines behind a row of a message log's page. */

import { LEVEL_OR_WORDS } from "../../analysis/error-conditions.js";
import { isWholeTime, LEVELS, type LogCells, type LogSelection, type RowMember } from "../logs/log-cells.js";
import { wallTimeText } from "../verdict/times.js";
import { clock, quoted } from "./commands.js";

const LEVEL_TESTS = { error: "IN ('error', 'fatal')", warning: "= 'warn'", other: "NOT IN ('error', 'fatal', 'warn')" };

/** Returns undefined if the page cannot list the lines. */
export function rowLinesSql(
  cells: LogCells,
  selection: LogSelection,
  { table, member }: RowMember,
): string | undefined {
  const own = cells.tables[table];
  const found = own?.members[member];
  if (own?.sql === undefined || found === undefined || cells.command === undefined) return undefined;
  const keys = found.keys ?? [found.label];
  const texts = keys.flatMap((key) => (key === null ? [] : quoted(key)));
  const key = `CAST(${own.sql} AS text)`;
  const tests = [texts.length > 0 && `${key} IN (${texts.join(", ")})`, keys.includes(null) && `${key} IS NULL`];
  // A template has one row for each of its levels.
  const levels = table === "messages" ? [own.level[own.member.indexOf(member)] ?? 0] : [...selection.levels];
  const levelTests = levels.map((level) => `coalesce(${LEVEL_OR_WORDS}, '') ${LEVEL_TESTS[LEVELS[level] ?? "other"]}`);
  const [time, timeOf] = [clock(cells.summary), (bar: number) => quoted(wallTimeText(cells.start + bar * cells.width))];
  const during =
    !isWholeTime(selection, cells) && `${time} >= ${timeOf(selection.from)} AND ${time} < ${timeOf(selection.to)}`;
  const conditions = [tests.filter(Boolean).join(" OR "), levelTests.join(" OR "), during].filter(Boolean);
  return `SELECT _raw WHERE ${conditions.map((condition) => `(${condition})`).join(" AND ")}`;
}
