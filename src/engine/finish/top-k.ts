/**
 * Top-k candidates identify the groups of a partial that can appear in a result such as the ten URLs with the most
 * bytes, without examining all of its groups.
 */

import { CANDIDATE_HASH_BITS, type HashBucket, type TopKCandidates, type TopKOrder } from "../../job/hash-bucket.js";
import type { Accumulator } from "../accumulator.js";
import { ROW } from "../kernels/layout.js";
import { rowOffsets } from "../partial/group-bucket.js";
import type { GroupRow } from "../partial/group-rows.js";
import { openPartial } from "../partial/partial-format.js";
import { hasSideTables, partialSchemaOf } from "../partial/partial-schema.js";
import { type MapPlan, mapPlanDigest, type QueryPlan, type SortKey } from "../plan.js";
import { numberReader } from "./evaluate.js";
import { allRows, firstRows, rowsWanted } from "./finish-query.js";

/** Candidates per partial. In typical log queries, the 100th group has about 1% of the value of the 10th. */
const MAX_CANDIDATES = 128;

/** For larger results, the last candidate's value is too high to be a useful bound. */
const MAX_ROWS = 64;

/** Rows are included for this many candidates per result row, because the overall top groups are usually among them. */
const ROWS_RATIO = 4;

/** Above this size, sending the rows up front is slower than requesting them later. */
const MAX_ROWS_BYTES = 8 * 1024;

/** Aggregates whose total for a group is the sum of its values in each partial. */
const ADDED: ReadonlySet<string | undefined> = new Set(["count", "sum"]);

/** Returns the aggregate that a top-k query ranks by and the number of rows it needs, or undefined for other plans. */
export function topKOrder(plan: QueryPlan): TopKOrder | undefined {
  const { map, finish } = plan;
  const [first] = finish.orderBy;
  const rows = rowsWanted(plan);
  if (first?.expression.kind !== "aggregate" || !first.descending || first.nullsFirst) return undefined;
  const by = first.expression.index;
  const isAdded = ADDED.has(map.aggregates[by]?.function) && first.expression.type === "i64";
  return isAdded && finish.having === null && rows > 0 && rows <= MAX_ROWS ? { by, rows } : undefined;
}

/**
 * Returns the groups with the highest values of an aggregate, or undefined if the plan has side tables or the groups
 * were spilled.
 */
export function topKCandidatesOf(
  accumulator: Accumulator,
  map: MapPlan,
  { by, rows: wanted }: TopKOrder,
): TopKCandidates | undefined {
  const isPlainGrouping = accumulator.isDivisible && map.rows === undefined && !hasSideTables(map);
  if (!isPlainGrouping || accumulator.spilledRuns() !== undefined) return undefined;
  const key: SortKey = {
    expression: { kind: "aggregate", type: "i64", index: by },
    descending: true,
    nullsFirst: false,
  };
  const finish = { columns: [], having: null, orderBy: [key], limit: MAX_CANDIDATES, offset: 0 };
  const first = [...firstRows({ map, finish, from: null }, accumulator.rows())];
  const count = Math.min(first.length, ROWS_RATIO * wanted);
  const [shown, others] = [first.slice(0, count), first.slice(count)];
  const all = [shown, others].flatMap((rows) => inOrder(bytesOfGroups(accumulator, rows), map, by) ?? []);
  const candidates = { by, groups: all.map(({ group }) => group), values: all.map(({ value }) => value) };
  const partial = accumulator.sealRows(shown);
  return partial.length > MAX_ROWS_BYTES ? candidates : { ...candidates, rows: { count, partial } };
}

/**
 * Like {@link topKCandidatesOf}, for a small sealed partial. Reads every group. Throws a {@link PartialError} if the partial
 * is invalid.
 */
export function topKCandidatesIn(partial: Uint8Array, map: MapPlan, by: number): TopKCandidates | undefined {
  const { groups } = partialSchemaOf(map);
  const rows = openPartial(partial, mapPlanDigest(map), [groups]).tables[0]?.rows ?? new Uint8Array();
  const first = inOrder(rows, map, by)?.slice(0, MAX_CANDIDATES);
  return first && { by, groups: first.map(({ group }) => group), values: first.map(({ value }) => value) };
}

/**
 * Returns the groups in descending order of an aggregate, each identified by the first {@link CANDIDATE_HASH_BITS} bits of its
 * hash. Returns undefined if the plan has side tables.
 */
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
  const all = Array.from(rowOffsets(view, groups.accumulatorBytes), (row) => {
    return { group: groupAt(view, row), value: aggregate.number(view, row + offset, argumentType) || 0 };
  });
  return all.sort((left, right) => right.value - left.value);
}

/** Returns the first {@link CANDIDATE_HASH_BITS} bits of a row's hash. */
const groupAt = (rows: DataView, row: number): number =>
  rows.getUint32(row + ROW.hash + 4, true) * 2 ** 16 + rows.getUint16(row + ROW.hash + 2, true);

type MergedGroups = Pick<Accumulator, "rows" | "copyRows">;

const bytesOfGroups = (accumulator: MergedGroups, chosen: readonly GroupRow[]): Uint8Array =>
  accumulator.copyRows(chosen)[0]?.rows ?? new Uint8Array();

/** Seals the groups that `HashBucket.groups` names. The accumulator must not have spilled. */
export function sealShortlisted(accumulator: Accumulator, groups: readonly number[]): Uint8Array {
  const [rows, wanted, shift] = [accumulator.rows(), new Set(groups), BigInt(64 - CANDIDATE_HASH_BITS)];
  return accumulator.sealRows(allRows(rows, (row) => wanted.has(Number(rows.hashOf(row) >> shift))));
}

/** Whether the groups merged for a hash bucket include every row of its result. */
export function coversResult(plan: QueryPlan, accumulator: MergedGroups, { only, threshold }: HashBucket): boolean {
  if (threshold === undefined) return true;
  return reaches(plan, accumulator, threshold) && (only !== undefined || !hasPrefixCollision(plan.map, accumulator));
}

/**
 * Whether two groups have the same hash prefix. If so, there is no way to tell whether every partial's candidates
 * included both.
 */
function hasPrefixCollision(map: MapPlan, accumulator: MergedGroups): boolean {
  const all = allRows(accumulator.rows());
  const rows = bytesOfGroups(accumulator, all);
  const view = new DataView(rows.buffer, rows.byteOffset, rows.length);
  const places = rowOffsets(view, partialSchemaOf(map).groups.accumulatorBytes);
  return new Set(Array.from(places, (row) => groupAt(view, row))).size < all.length;
}

/** Whether the sort value of the last result row reaches the threshold. */
function reaches(plan: QueryPlan, accumulator: MergedGroups, threshold: number): boolean {
  const rows = accumulator.rows();
  const [key] = plan.finish.orderBy;
  const last = firstRows(plan, rows)[rowsWanted(plan) - 1];
  if (key === undefined || last === undefined) return false;
  // NULL sorts last, and counts as 0.
  return (numberReader(key.expression, rows)?.(last) || 0) >= threshold;
}
