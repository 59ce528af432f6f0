/**
 * Keeps only the first rows of each partition when a later filter would drop the rest. For example, `QUALIFY
 * row_number() OVER (PARTITION BY status ORDER BY bytes DESC) <= 3` needs three rows per status. The other rows are
 * never materialized.
 */

import { conjunctsOf } from "../operators/conditions.js";
import type { GroupRowList, GroupRows } from "../partial/group-rows.js";
import { ascending, type Expression, type QueryPlan, type SortKey } from "../plan.js";

/** Functions that return 1 plus the number of preceding rows. Peers may share a value. */
const PLACES: ReadonlySet<string> = new Set(["row_number", "rank"]);

/** Functions whose value does not depend on which rows are peers. */
const WITHOUT_PEERS: ReadonlySet<string> = new Set(["row_number", "lag"]);

/**
 * Drops the rows whose rank cannot pass a filter that follows the plan's windows. `rows` must be in the plan's order.
 */
export function withinRankLimit(plan: QueryPlan, groups: GroupRows, rows: GroupRowList): GroupRowList {
  const { windows, columns } = plan.finish;
  const highest = maxRankOf(plan);
  if (windows === undefined || highest === undefined) return rows;
  const keysAt = (places: readonly number[]): readonly SortKey[] =>
    places.flatMap((place) => {
      const expression = columns[place]?.expression;
      return expression === undefined || expression.kind === "literal" ? [] : ascending(expression);
    });
  const seesPeers = windows.calls.some((call) => !WITHOUT_PEERS.has(call.function));
  const peers = seesPeers ? keysAt(windows.order.map(({ column }) => column)) : undefined;
  return groups.leadingRows(rows, { partition: keysAt(windows.partition), peers, limit: highest }) ?? rows;
}

/**
 * Returns the highest rank that the later stages can let through. Returns undefined if there is no bound, or if a
 * function looks at later rows.
 */
export function maxRankOf({ finish: { windows, columns: before }, steps = [] }: QueryPlan): number | undefined {
  if (windows === undefined || !windows.calls.every(({ takesRuns }) => takesRuns)) return undefined;
  let places = windows.calls.flatMap((call, index) => (PLACES.has(call.function) ? [before.length + index] : []));
  for (const { columns, map, finish } of steps) {
    const names = places.flatMap((place) => columns[place]?.name ?? []);
    const highest = Math.min(...conjunctsOf(map.filter).map((condition) => upperBoundOf(condition, names)));
    if (highest !== Number.POSITIVE_INFINITY) return highest;
    const passesAll = map.rows !== undefined && finish.windows === undefined && finish.limit === null;
    if (!passesAll || finish.offset > 0) return undefined;
    places = finish.columns.flatMap(({ expression }, place) => {
      const shown = expression.kind === "key" ? map.keys[expression.index] : undefined;
      return shown?.kind === "field" && names.includes(shown.name) ? [place] : [];
    });
  }
  return undefined;
}

/** Returns the highest value of the named fields that can satisfy a condition such as `field <= 3`, `< 4` or `= 3`. */
function upperBoundOf(condition: Expression, names: readonly string[]): number {
  if (condition.kind !== "call") return Number.POSITIVE_INFINITY;
  const [field, limit] = condition.arguments;
  const isLimited = field?.kind === "field" && names.includes(field.name) && limit?.kind === "literal";
  if (!isLimited || limit.type !== "i64" || limit.value === null) return Number.POSITIVE_INFINITY;
  if (condition.function === "lt") return Number(limit.value) - 1;
  return condition.function === "le" || condition.function === "eq" ? Number(limit.value) : Number.POSITIVE_INFINITY;
}
