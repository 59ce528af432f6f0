/** Finds the times in a range of a log, on the calling thread. The engine computes them, so they agree with every query. */

import { Cache } from "../base/cache.js";
import { CACHES } from "../base/cache-limits.js";
import { getOrCreate } from "../base/get-or-create.js";
import { lazy } from "../base/lazy.js";
import { Kernels } from "../engine/front/bytes.js";
import { answerOf } from "../engine/front/execution.js";
import type { QueryPlan } from "../engine/plan.js";
import { inMemory, type ResultTable } from "../job/result.js";
import type { ByteRange } from "../job/tree.js";
import { singleLogState } from "../planner/columns/query-state.js";
import { compileStage } from "../planner/compile-stage.js";
import type { ReadAt } from "../sources/files/read-at.js";
import { hasTime } from "../sources/model/format-fields.js";
import { ThreadAccumulator } from "./scanning.js";

const SQL = "SELECT min(_time), max(_time) FROM records()";
/** An estimate of the memory of a plan. */
const PLAN_BYTES = 4096;

export interface RecordTimes {
  /** In Unix microseconds. */
  readonly min: bigint;
  readonly max: bigint;
}

const accumulators = lazy(() => new ThreadAccumulator(Kernels.instantiate()));
/** By format. Undefined for a format without times. */
const plans = new Cache<string, QueryPlan | undefined>({
  ...CACHES.timePlans,
  bytesOf: (_, format) => PLAN_BYTES + format.length,
});

function planOf(format: string): QueryPlan | undefined {
  const state = singleLogState({ sql: SQL }, format, { name: "", hasUnlistedKeys: false }, 0);
  return hasTime(format) ? compileStage(state).plan : undefined;
}

/** Returns the times of the records that start in a range, or undefined if none has one. Throws what `read` throws. */
export function recordTimesOf(
  read: ReadAt,
  { start, end }: ByteRange,
  { format, scanSize }: { readonly format: string; readonly scanSize: number },
): RecordTimes | undefined {
  const plan = getOrCreate(plans, format, planOf);
  if (plan === undefined) return undefined;
  const accumulator = accumulators().begin(plan.map);
  accumulator.scan({ read, close: () => undefined }, { start, end, scanSize, format, fileName: "", nodeName: null });
  const { rows }: ResultTable = inMemory(answerOf(plan, accumulator).table);
  const [min, max] = rows[0] ?? [];
  if (typeof min !== "bigint" || typeof max !== "bigint") return undefined;
  return { min, max };
}
