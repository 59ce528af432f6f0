/** The panels of the most frequent clients and users. Unlike hosts, they can have millions of values. */

import { IS_FAILURE_BY_WORDS, LEVEL_OR_WORDS } from "../../analysis/error-conditions.js";
import type { ReportOptions } from "../access-report.js";
import type { AnswerRow } from "../answer-rows.js";
import type { Panel } from "../report-model.js";
import { select } from "../report-queries.js";
import type { CellTable } from "./log-cells.js";

const ACTOR_PANELS = [
  { id: "clients", title: "Clients", column: "_client" },
  { id: "users", title: "Users", column: "_user" },
] as const;

type ActorPanel = (typeof ACTOR_PANELS)[number];

/** An anonymous report names nobody. */
export const actorPanelsOf = ({ fields, isAnonymous }: ReportOptions): readonly ActorPanel[] =>
  ACTOR_PANELS.filter(({ column }) => isAnonymous !== true && fields.has(column));

/** Returns a query with rows of `label, hits, errors, warnings, labels`. The last is the number of distinct values. */
export function actorsQuery(options: ReportOptions, { column }: ActorPanel): string {
  const counts = [
    "count(*) AS hits",
    `count_if(${IS_FAILURE_BY_WORDS}) AS errors`,
    `count_if(${LEVEL_OR_WORDS} = 'warn') AS warnings`,
  ];
  return select(options, [`CAST(${column} AS text) AS label`, ...counts, "count(*) OVER () AS labels"], {
    where: `${column} IS NOT NULL`,
    tail: `GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT ${options.top}`,
  });
}

/** Returns no panel if no record has a value. */
export function actorPanel({ id, title }: ActorPanel, found: readonly AnswerRow[], records: number): readonly Panel[] {
  const rows = found.map((row) => ({
    label: row.text("label"),
    share: row.number("hits") / records,
    hits: row.number("hits"),
    errors: row.number("errors"),
    warnings: row.number("warnings"),
  }));
  return found.slice(0, 1).map((first) => ({ id, title, kind: "ranking", rows, distinct: first.number("labels") }));
}

/** With this many cells, a page has only the totals of a panel's rows. */
export const MAX_ACTOR_CELLS = 20_000;

/** Returns cells without a time, which count only while the whole log is selected. */
export const totalCells = ({ rows, distinct }: Panel): CellTable => ({
  members: rows.map(({ label }) => ({ label })),
  member: rows.flatMap((_, index) => [index, index, index]),
  time: rows.flatMap(() => [-1, -1, -1]),
  level: rows.flatMap(() => [0, 1, 2]),
  hits: rows.flatMap(({ hits, errors = 0, warnings = 0 }) => [hits - errors - warnings, warnings, errors]),
  distinct,
});
