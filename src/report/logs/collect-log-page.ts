/** Collects the HTML report of a message log, with the cells that are used to filter its panels. */

import type { RunQuery } from "../../analysis/run-query.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { ReportOptions } from "../access-report.js";
import { type AnswerRow, rowsOf } from "../answer-rows.js";
import type { PanelRow } from "../report-model.js";
import type { SlotGrid } from "../time-slots.js";
import { actorPanelsOf, MAX_ACTOR_CELLS, totalCells } from "./actor-panels.js";
import { collectLogWith, type LogAnswers, type Message } from "./collect-log-report.js";
import { levelClassOf } from "./level-classes.js";
import { MAX_BARS } from "./levels-panel.js";
import { type CellMember, type CellTable, type CellTableName, LEVELS, type LogCells } from "./log-cells.js";
import { isNew } from "./log-findings.js";
import type { LogReport } from "./log-model.js";
import { cellsQuery, type LogFields, levelsQuery, MAX_CELLS } from "./log-queries.js";
import { WORKLOAD } from "./pod-logs.js";

/** Number of templates that include their latest line, in addition to those that the report lists. */
const MAX_LINES = 300;

/**
 * `cells` is undefined if the log has too many combinations of template and time for a page. Rethrows errors of the
 * runner.
 */
export async function collectLogPage(
  run: RunQuery,
  options: ReportOptions,
  command?: LogCells["command"],
): Promise<{ readonly report: LogReport; readonly cells: LogCells | undefined }> {
  let keys: ReadonlyMap<CellTableName, string> = new Map();
  const answers = await collectLogWith(run, options, MAX_BARS.page, (fields, grid, pattern) => {
    keys = keysOf(options, fields, pattern);
    return cellQueries(options, keys, grid);
  });
  const { report, more } = answers;
  const isWhole = [...more.values()].every(({ table }) => table.rows.length < MAX_CELLS);
  const commands = command === undefined || options.where !== undefined ? {} : { command };
  return { report, cells: isWhole ? { ...cellsOf(answers, keys, options), ...commands } : undefined };
}

/** Returns the SQL of each table's members. */
function keysOf(options: ReportOptions, fields: LogFields, pattern: string): ReadonlyMap<CellTableName, string> {
  const keys: readonly (readonly [CellTableName, string | undefined])[] = [
    ["messages", pattern],
    ...actorPanelsOf(options).map(({ id, column }) => [id, column] as const),
    ["workloads", options.hasPods ? WORKLOAD : undefined],
    ["hosts", fields.host],
    ["apps", fields.app],
    ["files", "_file"],
  ];
  return new Map(keys.flatMap(([name, sql]) => (sql === undefined ? [] : [[name, sql] as const])));
}

const isActor = (name: CellTableName): boolean => name === "clients" || name === "users";

function cellQueries(
  options: ReportOptions,
  keys: ReadonlyMap<CellTableName, string>,
  grid: SlotGrid | undefined,
): ReadonlyMap<CellTableName, string> {
  const limits = { maxCells: MAX_ACTOR_CELLS, skipsNull: true };
  return new Map<CellTableName, string>([
    ["all", levelsQuery(options, grid)],
    ...[...keys].map(([name, sql]) => [name, cellsQuery(options, grid, sql, isActor(name) ? limits : {})] as const),
  ]);
}

const keyOf = ({ template, level }: Pick<Message, "template" | "level">): string => `${level} ${template}`;

function cellsOf(
  answers: LogAnswers<CellTableName>,
  keys: ReadonlyMap<CellTableName, string>,
  options: ReportOptions,
): LogCells {
  const { report, more, bars, periods, messages } = answers;
  const { firstTime: _, lastTime: __, ...summary } = report.summary;
  const { labels: times, start, width, placeOf } = bars ?? { labels: [], start: 0, width: 1, placeOf: () => -1 };
  const timeOf = (row: AnswerRow): number => {
    const slot = bars === undefined ? null : row.time("slot");
    return slot === null ? -1 : Math.max(-1, placeOf(Number(slot / 1_000_000n)));
  };
  // Drop empty panels, except those of messages: a selection can make any message new.
  const panels = report.panels.filter(({ id, rows }) => rows.length > 0 || id.endsWith("messages"));
  const isShown = (name: CellTableName): boolean => name === "all" || panels.some(({ id }) => id === name);
  const tables = [...more].flatMap(([name, { table }]) => {
    const isCut = isActor(name) && table.rows.length === MAX_ACTOR_CELLS;
    if (isCut) return panels.filter(({ id }) => id === name).map((panel) => [name, totalCells(panel)] as const);
    const { members, placeOf: memberOf } = name === "messages" ? kindMembers(answers, options) : named(name, options);
    if (!isShown(name)) return [];
    const [rows, sql] = [rowsOf(table), keys.get(name)];
    const cells = tableOf(rows, timeOf, members, memberOf);
    // The keys have the names that an anonymous report masks.
    const isListed = sql !== undefined && options.isAnonymous !== true;
    return [[name, isListed ? { ...cells, sql, members: withKeys(members, rows, memberOf) } : cells] as const];
  });
  return {
    summary,
    top: options.top,
    times,
    start,
    width,
    panels: panels.map(({ id, title, kind }) => ({ id, title, kind })),
    fresh: messages.flatMap((message, index) => (isNew(message, periods) ? [index] : [])),
    tables: Object.fromEntries(tables),
  };
}

/** Adds the values of `label` that were merged into each member, or renamed. */
function withKeys(
  members: readonly CellMember[],
  rows: readonly AnswerRow[],
  memberOf: Members["placeOf"],
): readonly CellMember[] {
  const keys = new Map<number | undefined, Set<string | null>>();
  for (const row of rows) getOrCreate(keys, memberOf(row), () => new Set()).add(row.text("label"));
  return members.map((member, index) => {
    const own = [...(keys.get(index) ?? [])];
    return own.length === 1 && own[0] === member.label ? member : { ...member, keys: own };
  });
}

interface Members {
  readonly members: readonly CellMember[];
  /** Returns undefined for a row that belongs to no member. */
  readonly placeOf: (row: AnswerRow) => number | undefined;
}

/** Collects hosts, programs or files in order of appearance. The `all` table has one member. */
function named(name: CellTableName, { nameOfFile = (path: string) => path }: ReportOptions): Members {
  const members: CellMember[] = [];
  const places = new Map<string | null, number>();
  const placeOf = (row: AnswerRow): number => {
    const written = name === "all" ? null : row.text("label");
    const label = name === "files" && written !== null ? nameOfFile(written) : written;
    return getOrCreate(places, label, () => members.push({ label }) - 1);
  };
  return { members, placeOf };
}

function kindMembers({ report, messages, kindOf }: LogAnswers<CellTableName>, options: ReportOptions): Members {
  const places = new Map(messages.map((message, index) => [keyOf(message), index]));
  return {
    members: membersOf(report, messages, options),
    placeOf: (row) => places.get(keyOf(kindOf(row.text("label"), row.text("level")))),
  };
}

/** Reuses the report's example for each listed template. Other templates get their latest line without context. */
function membersOf(
  { panels }: LogReport,
  messages: readonly Message[],
  { isAnonymous = false, nameOfFile = (path: string) => path }: ReportOptions,
): readonly CellMember[] {
  const shown = new Map<string, PanelRow>(
    panels.flatMap(({ rows }) =>
      rows.flatMap((row) => (row.level ? [[`${row.level} ${row.label}`, row] as const] : [])),
    ),
  );
  return messages.map((message, index): CellMember => {
    const { template, line, file } = message;
    const example = { file: nameOfFile(file), line, before: [], after: [] };
    const { firstSeen, example: found = isAnonymous || index >= MAX_LINES ? undefined : example } =
      shown.get(keyOf(message)) ?? {};
    return {
      label: template,
      ...(firstSeen === undefined ? {} : { firstSeen }),
      ...(found === undefined ? {} : { example: found }),
    };
  });
}

/** Sums rows into cells by member, time and level. Rows without a member are dropped. */
function tableOf(
  rows: readonly AnswerRow[],
  timeOf: (row: AnswerRow) => number,
  members: readonly CellMember[],
  memberOf: (row: AnswerRow) => number | undefined,
): CellTable {
  const cells = new Map<string, { member: number; time: number; level: number; hits: number }>();
  for (const row of rows) {
    const member = memberOf(row);
    if (member === undefined) continue;
    const [time, level] = [timeOf(row), LEVELS.indexOf(levelClassOf(row.text("level")))];
    const key = `${member} ${time} ${level}`;
    const cell = getOrCreate(cells, key, () => ({ member, time, level, hits: 0 }));
    cell.hits += row.number("hits");
  }
  const all = [...cells.values()].sort((one, other) => one.member - other.member || one.time - other.time);
  return {
    members,
    member: all.map(({ member }) => member),
    time: all.map(({ time }) => time),
    level: all.map(({ level }) => level),
    hits: all.map(({ hits }) => hits),
  };
}
