/** Encodes the cube for the page, within a size limit. */

import { constants, deflateRawSync } from "node:zlib";
import { widerSlots } from "../time-slots.js";
import { MAX_SECTIONS } from "./cell-key.js";
import { summedCells } from "./cell-table.js";
import { type Cube, type CubeTable, type CubeVisitors, memberIndexes, type TableName } from "./cube.js";

/** Reports are sent by email and opened on phones. */
export const MAX_CHARACTERS = 700_000;
/** A cube with more cells is certain to be too large, so compressing it is skipped. */
const MAX_CELLS = 400_000;
/** How often members and visitors are halved before the slots are widened. */
const HALVINGS = 3;

/**
 * Returns deflated JSON in base64. An oversized cube is coarsened until it fits; dropped members are counted as
 * "others".
 */
export function encodeCube(cube: Cube, maxCharacters = MAX_CHARACTERS): string {
  let thinned = cube;
  for (let step = 0; ; step += 1) {
    const next = step < HALVINGS ? halved : withWiderSlots;
    const text = cellsOf(thinned) > MAX_CELLS ? undefined : compressForPage(thinned);
    if (text !== undefined && text.length <= maxCharacters) return text;
    const smaller = next(thinned);
    if (smaller === undefined) return text ?? compressForPage(thinned);
    thinned = smaller;
  }
}

/** Numeric columns have few long repeats. These settings compress as well as the default in about half the time. */
const PACKING = { level: 5, strategy: constants.Z_FILTERED };

/** Encodes data for embedding in a page. */
export const compressForPage = (data: object): string =>
  deflateRawSync(JSON.stringify(data), PACKING).toString("base64");

const cellsOf = ({ tables, who }: Cube): number =>
  Object.values(tables).reduce((sum, { hits }) => sum + hits.length, who.visitors.length);

/** Halves the names of each table and the visitors. Hours and status codes are few and are always kept. */
function halved(cube: Cube): Cube {
  const tables = mapTables(cube, (table) => {
    if (table === cube.tables.hour || table === cube.tables.status) return table;
    const kept = Math.ceil(table.names.length / 2);
    const members = memberIndexes(table).map((member) => Math.min(member, kept));
    return merged({ ...table, names: table.names.slice(0, kept) }, members, table.slots);
  });
  return { ...cube, tables, who: halfOf(cube.who, tables) };
}

function halfOf(who: CubeVisitors, tables: Cube["tables"]): CubeVisitors {
  const rows = [...who.visitors.keys()].filter((row) => (who.visitors[row] ?? 0) % 2 === 0);
  const pick = (column: readonly number[]): readonly number[] => rows.map((row) => column[row] ?? 0);
  const members = Object.entries(who.members).map(([name, column]) => {
    const others = tables[name as TableName]?.names.length ?? 0;
    return [name, pick(column).map((member) => Math.min(member, others))] as const;
  });
  return {
    share: who.share / 2,
    visitors: pick(who.visitors).map((visitor) => visitor / 2),
    slots: pick(who.slots),
    kinds: pick(who.kinds),
    sections: pick(who.sections),
    members: Object.fromEntries(members),
  };
}

/** Returns undefined if the slots are already the widest. */
function withWiderSlots(cube: Cube): Cube | undefined {
  const slotSeconds = widerSlots(cube.slotSeconds);
  if (slotSeconds === undefined) return undefined;
  const start = Math.floor(cube.start / slotSeconds) * slotSeconds;
  const wider = (slots: readonly number[]): readonly number[] =>
    slots.map((slot) => Math.floor((cube.start + slot * cube.slotSeconds - start) / slotSeconds));
  const slotCount = 1 + (wider([cube.slotCount - 1])[0] ?? 0);
  const tables = mapTables(cube, (table) => merged(table, memberIndexes(table), wider(table.slots)));
  return { ...cube, slotSeconds, start, slotCount, tables, who: { ...cube.who, slots: wider(cube.who.slots) } };
}

const mapTables = (cube: Cube, change: (table: CubeTable) => CubeTable): Cube["tables"] =>
  Object.fromEntries(Object.entries(cube.tables).map(([name, table]) => [name, change(table)]));

/** Sums the cells whose keys have become equal. */
function merged(table: CubeTable, members: readonly number[], slots: readonly number[]): CubeTable {
  const rows = {
    places: Uint32Array.from(table.kinds, (kind, row) => kind * MAX_SECTIONS + (table.sections[row] ?? 0)),
    buckets: table.buckets && Uint32Array.from(table.buckets),
    hits: Float64Array.from(table.hits),
    bytes: Float64Array.from(table.bytes ?? []),
  };
  return { ...table, ...summedCells(rows, Uint32Array.from(members), Uint32Array.from(slots)) };
}
