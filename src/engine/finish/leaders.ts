/** What tells, without a look at all groups of a partial, which of them can be in an answer like the ten URLs with most bytes. */

import { type HashPart, LEADER_BITS, type Leaders, type LeadingOrder } from "../../job/hash-part.js";
import type { Accumulator } from "../accumulator.js";
import { ROW } from "../kernels/layout.js";
import type { GroupRow, GroupRows } from "../partial/group-rows.js";
import { rowPlaces } from "../partial/group-share.js";
import { openPartial } from "../partial/partial-format.js";
import { partialSchemaOf } from "../partial/partial-schema.js";
import { type MapPlan, mapPlanDigest, type QueryPlan, type SortKey } from "../plan.js";
import { numberReader } from "./evaluate.js";
import { firstRows, rowsWanted } from "./finish-query.js";

/** Of what people ask logs about, the hundredth mostly has a hundredth of what the tenth has. */
const LEADERS = 128;

/** For an answer of more rows the last leader has too much. */
const MAX_ROWS = 64;

/** So many times as many leaders as the answer has rows come with their rows: the first of all are mostly among those. */
const ROWS_RATIO = 4;

/** More would take longer to send than to ask for. */
const MAX_ROWS_BYTES = 8 * 1024;

/** All partials together have of a group what each of them has, added up. */
const ADDED: ReadonlySet<string | undefined> = new Set(["count", "sum"]);

/** The aggregate of which the shown groups have most, and how many these are; undefined for plans with another order. */
export function leadingOrder(plan: QueryPlan): LeadingOrder | undefined {
  const { map, finish } = plan;
  const [first] = finish.orderBy;
  const rows = rowsWanted(plan);
  if (first?.expression.kind !== "aggregate" || !first.descending || first.nullsFirst) return undefined;
  const by = first.expression.index;
  const isAdded = ADDED.has(map.aggregates[by]?.function) && first.expression.type === "i64";
  return isAdded && finish.having === null && rows > 0 && rows <= MAX_ROWS ? { by, rows } : undefined;
}

/** The groups that have most of an aggregate; undefined for groups with details, and for those that did not fit the memory. */
export function leadersOf(
  accumulator: Accumulator,
  map: MapPlan,
  { by, rows: wanted }: LeadingOrder,
): Leaders | undefined {
  if (!accumulator.hasShares || accumulator.spilledRuns() !== undefined) return undefined;
  const key: SortKey = {
    expression: { kind: "aggregate", type: "i64", index: by },
    descending: true,
    nullsFirst: false,
  };
  const finish = { columns: [], having: null, orderBy: [key], limit: LEADERS, offset: 0 };
  const first = firstRows({ map, finish, from: null }, accumulator.rows());
  const count = Math.min(first.length, ROWS_RATIO * wanted);
  const [shown, others] = [first.slice(0, count), first.slice(count)];
  const all = [shown, others].flatMap((rows) => inOrder(accumulator.copyRows(rows).rows, map, by) ?? []);
  const leaders = { by, groups: all.map(({ group }) => group), values: all.map(({ value }) => value) };
  const partial = accumulator.sealRows(shown);
  return partial.length > MAX_ROWS_BYTES ? leaders : { ...leaders, rows: { count, partial } };
}

/** The same of a sealed partial, by a look at every group: for small ones. Throws a {@link PartialError} for other bytes. */
export function leadersIn(partial: Uint8Array, map: MapPlan, by: number): Leaders | undefined {
  const { groups } = partialSchemaOf(map);
  const rows = openPartial(partial, mapPlanDigest(map), [groups]).tables[0]?.rows ?? new Uint8Array();
  const first = inOrder(rows, map, by)?.slice(0, LEADERS);
  return first && { by, groups: first.map(({ group }) => group), values: first.map(({ value }) => value) };
}

/** Groups by what they have of an aggregate, with the first {@link LEADER_BITS} bits of their hashes; undefined with details. */
function inOrder(
  rows: Uint8Array,
  map: MapPlan,
  by: number,
): readonly { readonly group: number; readonly value: number }[] | undefined {
  const { groups, sides, results } = partialSchemaOf(map);
  const result = results[by];
  if (sides.length > 0 || result?.kind !== "accumulator") return undefined;
  const { aggregate, argumentType, offset } = result.place;
  const view = new DataView(rows.buffer, rows.byteOffset, rows.length);
  const all = Array.from(rowPlaces(view, groups.accumulatorBytes), (row) => {
    return { group: groupAt(view, row), value: aggregate.number(view, row + offset, argumentType) || 0 };
  });
  return all.sort((left, right) => right.value - left.value);
}

/** The first {@link LEADER_BITS} bits of the hash of a row. */
const groupAt = (rows: DataView, row: number): number =>
  rows.getUint32(row + ROW.hash + 4, true) * 2 ** 16 + rows.getUint16(row + ROW.hash + 2, true);

type MergedGroups = Pick<Accumulator, "rows" | "copyRows">;

/** Whether the groups that were merged for a part have all rows of its answer. */
export function isAnswered(plan: QueryPlan, accumulator: MergedGroups, { only, least }: HashPart): boolean {
  if (least === undefined) return true;
  return reaches(plan, accumulator, least) && (only !== undefined || !hasTwins(plan.map, accumulator));
}

/** Whether two groups have hashes that begin alike. Then nobody knows whether both came with the leaders of all partials. */
function hasTwins(map: MapPlan, accumulator: MergedGroups): boolean {
  const all: GroupRow[] = [];
  accumulator.rows().forEachRow((row) => all.push(row));
  const { rows } = accumulator.copyRows(all);
  const view = new DataView(rows.buffer, rows.byteOffset, rows.length);
  const places = rowPlaces(view, partialSchemaOf(map).groups.accumulatorBytes);
  return new Set(Array.from(places, (row) => groupAt(view, row))).size < all.length;
}

/** Whether the last row of the answer has so much of what it is ordered by. */
function reaches(plan: QueryPlan, accumulator: MergedGroups, least: number): boolean {
  const rows = accumulator.rows();
  const [key] = plan.finish.orderBy;
  const last = firstRows(plan, rows)[rowsWanted(plan) - 1];
  return key !== undefined && last !== undefined && valueReader(key, rows)(last) >= least;
}

/** 0 for NULL, which comes last. */
function valueReader({ expression }: SortKey, rows: GroupRows): (row: GroupRow) => number {
  const read = numberReader(expression, rows);
  return (row) => read?.(row) || 0;
}
