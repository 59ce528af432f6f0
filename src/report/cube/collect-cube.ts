/** Collects a report's cube in one scan, once the members of its tables are known. */

import { runNamed } from "../../analysis/run-named.js";
import type { QueryAnswer, RunQuery } from "../../analysis/run-query.js";
import { assert } from "../../base/assert.js";
import { definedOnly } from "../../base/defined-only.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { type AnswerRow, rowsOf } from "../answer-rows.js";
import { NO_COUNTRY } from "../country-names.js";
import { localSpan } from "../local-time.js";
import type { Panel } from "../report-model.js";
import { countedInputs } from "../report-texts.js";
import { type CellPlace, kindOf, placeOfCell, sectionOf } from "./cell-key.js";
import { cellRows } from "./cell-rows.js";
import { type Grid, slotOf, tableOf } from "./cell-table.js";
import type { Cube, CubeTable, CubeVisitors, TableName } from "./cube.js";
import { type CellShape, MEMBERS } from "./cube-queries.js";
import { chosenShape, cubeQueries, type ShapeSource, shapeOf } from "./cube-shape.js";

export interface CubeSource extends ShapeSource {
  readonly panels: readonly Panel[];
  readonly unparsedLines: readonly string[];
  readonly command: Pick<Cube, "arguments" | "range">;
  /** The shape predicted from a sample, if the runner already has the results for it. */
  readonly predicted?: CellShape | undefined;
}

/** Returns the cube without its verdict, or undefined if no request has a timestamp. Rethrows errors of the runner. */
export async function collectCube(run: RunQuery, source: CubeSource): Promise<Omit<Cube, "verdict"> | undefined> {
  const { parameters, summary, members, unparsedLines } = source;
  const { ownSites } = summary;
  const [times, exact] = [localSpan(summary, parameters.timeZone), shapeOf(source)];
  if (times === undefined || exact === undefined) return undefined;
  const { shape, names: known } = chosenShape(source, exact, source.predicted);
  const { timeZone } = parameters;
  const answers = await runNamed(run, cubeQueries(parameters, shape));
  const rows = new Map([...answers.cells].map(([name, { table }]) => [name, cellRows(table)]));
  // Every request is in exactly one cell of the status table.
  const all = rows.get("status");
  assert(all !== undefined, "there is a table by status");
  const start = all.starts.reduce((min, one) => Math.min(min, one), Number.POSITIVE_INFINITY);
  const grid = { start, slotSeconds: shape.slotSeconds };
  const total = tableOf(all, grid, { known: [""], distinct: 1, maxMembers: 1, nameOf: () => "" });
  const found = [...rows].map(([name, cells]) => {
    const { maxMembers: max, nameOf, sql, where } = MEMBERS[name];
    const rule = { known: known.get(name), distinct: members.get(name)?.groups, maxMembers: max, nameOf };
    const table = { ...tableOf(cells, grid, rule), ...countedVisitors(name, source.panels), sql: sql(parameters) };
    return [name, { ...table, ...definedOnly({ where: where?.(parameters, ownSites) }) }] as const;
  });
  const cells = { total: { ...total, sql: "" }, ...Object.fromEntries(found) } as Readonly<
    Record<TableName, CubeTable>
  >;
  const slotCount = 1 + Math.max(...cells.total.slots);
  return {
    name: summary.files.length === 1 ? (summary.files[0] ?? "") : countedInputs(summary.files),
    logBytes: summary.logBytes,
    lines: summary.lines,
    unparsed: summary.unparsed,
    unparsedLines,
    ...(timeZone === undefined ? {} : { timeZone }),
    firstTime: times[0],
    lastTime: times[1],
    ...grid,
    slotCount,
    sections: shape.sections,
    fields: [...parameters.fields],
    ...source.command,
    visitors: summary.visitors,
    bots: summary.bots ?? 0,
    areVisitorsEstimated: summary.areVisitorsEstimated,
    ...(parameters.where === undefined ? {} : { where: parameters.where }),
    tables: cells,
    who: visitorsOf(placed(answers.visitors), grid, cells, 1 / shape.visitorStep),
  };
}

const PANELS_WITH_VISITORS: Readonly<Partial<Record<TableName, Panel["id"]>>> = {
  browser: "browsers",
  system: "systems",
  bot: "bots",
  country: "countries",
};

function countedVisitors(table: TableName, panels: readonly Panel[]): Pick<CubeTable, "visitors"> {
  const rows = panels.find(({ id }) => id === PANELS_WITH_VISITORS[table])?.rows.slice(0, MAX_COUNTED);
  return rows === undefined ? {} : { visitors: rows.map(({ label, visitors = 0 }) => [label ?? NO_COUNTRY, visitors]) };
}

const MAX_COUNTED = 100;

interface PlacedRow extends CellPlace {
  readonly row: AnswerRow;
}

const placed = ({ table }: QueryAnswer): readonly PlacedRow[] =>
  rowsOf(table).flatMap((row) => {
    const cell = row.integer("cell");
    return cell === null ? [] : [{ row, ...placeOfCell(cell) }];
  });

function visitorsOf(
  rows: readonly PlacedRow[],
  grid: Grid,
  tables: Readonly<Partial<Record<TableName, CubeTable>>>,
  share: number,
): CubeVisitors {
  const numbers = new Map<string, number>();
  const numbered = rows.map(({ row, startSeconds, place }) => {
    const agent = row.has("agent") ? row.text("agent") : null;
    const visitor = `${row.text("day")} ${row.text("address") ?? ""} ${agent ?? ""}`;
    return { row, startSeconds, place, number: getOrCreate(numbers, visitor, () => numbers.size) };
  });
  numbered.sort((one, other) => one.number - other.number);
  const counted = (Object.keys(tables) as TableName[]).filter(
    (name) => name !== "total" && MEMBERS[name].countsVisitors === true,
  );
  const members = counted.map((name) => {
    const names = tables[name]?.names ?? [];
    const places = new Map(names.map((label, position) => [label, position]));
    const { nameOf = (cell: string) => cell } = name === "total" ? {} : MEMBERS[name];
    const [member, isIn] = [`${name}_member`, `is_in_${name}`];
    const placeOf = (row: AnswerRow): number => {
      if (row.has(isIn) && !row.isTrue(isIn)) return -1;
      return places.get(nameOf(row.text(member) ?? "")) ?? names.length;
    };
    return [name, numbered.map(({ row }) => placeOf(row))] as const;
  });
  return {
    share,
    visitors: numbered.map(({ number }) => number),
    slots: numbered.map(({ startSeconds }) => slotOf(startSeconds, grid)),
    kinds: numbered.map(({ place }) => kindOf(place)),
    sections: numbered.map(({ place }) => sectionOf(place)),
    members: Object.fromEntries(members),
  };
}
