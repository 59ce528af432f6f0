/** Finds the earliest and latest time in a text. The engine computes them, so they agree with every query. */

import { type ByteReader, Kernels } from "../../engine/front/bytes.js";
import { answerOf } from "../../engine/front/execution.js";
import type { QueryPlan } from "../../engine/plan.js";
import { ThreadAccumulator } from "../../executor/scanning.js";
import { inMemory } from "../../job/result.js";
import { compileStage } from "../../planner/compile-stage.js";
import { hasTime } from "../../sources/model/format-fields.js";
import type { TimeBounds } from "../segments/segment-format.js";

const SQL = "SELECT min(_time), max(_time) FROM records()";
const MAX_PLANS = 512;

let accumulators: ThreadAccumulator | undefined;
/** By format. Undefined for a format without times. */
const plans = new Map<string, QueryPlan | undefined>();

function planOf(format: string): QueryPlan | undefined {
  if (plans.has(format)) return plans.get(format);
  if (plans.size >= MAX_PLANS) plans.clear();
  const state = {
    request: { sql: SQL },
    nowMs: 0,
    formats: [format],
    traitsOf: () => ({ name: "", isEmpty: false, hasUnlistedKeys: false }),
    filesByFrom: undefined,
    lookups: new Map(),
    results: new Map(),
  };
  const plan = hasTime(format) ? compileStage(state).plan : undefined;
  plans.set(format, plan);
  return plan;
}

/** `text` must start with a record. Returns undefined if no record has a time. */
export function timeBoundsOf(text: Buffer, format: string): TimeBounds | undefined {
  const plan = planOf(format);
  if (plan === undefined) return undefined;
  accumulators ??= new ThreadAccumulator(Kernels.instantiate());
  const accumulator = accumulators.begin(plan.map);
  // At offset 0, a CSV format would take the first record for the header.
  const shifted = Buffer.concat([Buffer.from("\n"), text]);
  const reader: ByteReader = {
    read: (target, position) => shifted.copy(target, 0, Math.min(position, shifted.length)),
    close: () => undefined,
  };
  const { length } = shifted;
  accumulator.scan(reader, { start: 1, end: length, scanSize: length, format, fileName: "", nodeName: null });
  const [min, max] = inMemory(answerOf(plan, accumulator).table).rows[0] ?? [];
  if (typeof min !== "bigint" || typeof max !== "bigint") return undefined;
  return [Math.floor(Number(min) / 1000), Math.ceil(Number(max) / 1000)];
}
