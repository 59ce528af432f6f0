/**
 * What the answer of a row query takes at least, told from some of its rows: without a LIMIT all of them are in it. A node that
 * knows early that an answer is beyond its cap need not gather it.
 */

import { ROW } from "../kernels/layout.js";
import type { QueryPlan } from "../plan.js";
import { type PartialBytes, singleHeaderOf } from "./partial-format.js";
import { FIXED_KEY_BYTES, STRING_LENGTH_BYTES } from "./row-schema.js";

/** Rows end at a multiple of 8. */
const MAX_PADDING = 7;

/**
 * Bytes that the rows of a partial take in the answer's JSON, or more; 0 where the answer need not have them all. Throws a
 * {@link PartialError} if the bytes are not a partial of one table.
 */
export function leastAnswerBytes({ map, finish, steps = [] }: QueryPlan, partial: PartialBytes): number {
  if (steps.length > 0 || map.rows?.limit !== null || finish.offset > 0) return 0;
  const { rowCount, accumulatorBytes, rowsBytes } = singleHeaderOf(partial);
  // Brackets, a character for each value, and a comma behind each value but the last, and behind the row.
  const marks = 2 * finish.columns.length + 2;
  const strings = map.keys.filter(({ type }) => type === "string").length;
  const fixedKeys = map.keys.length - strings;
  const otherBytes = ROW.accumulators + accumulatorBytes + fixedKeys * FIXED_KEY_BYTES + strings * STRING_LENGTH_BYTES;
  const stringBytes = rowsBytes - rowCount * (otherBytes + MAX_PADDING);
  return rowCount * marks + (areStringsShown({ map, finish }) ? Math.max(0, stringBytes) : 0);
}

/** Each string stands in the answer as it is, where it takes no less than in the partial. */
function areStringsShown({ map, finish }: Pick<QueryPlan, "map" | "finish">): boolean {
  const shown = new Set(finish.columns.map(({ expression }) => (expression.kind === "key" ? expression.index : -1)));
  return map.keys.every(({ type }, index) => type !== "string" || shown.has(index));
}
