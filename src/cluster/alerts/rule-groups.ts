/** Places rules on the ring. Rules that can share a scan have the same position, so that one node evaluates them together. */

import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { JobId } from "../../base/ids.js";
import type { LiveRule } from "./alert-table.js";

const positions = new WeakMap<LiveRule, JobId>();

/** All members must compute the same position, or a rule could have no owner. */
export const groupOf = (entry: LiveRule): JobId =>
  getOrCreate(positions, entry, () => digestOf(JSON.stringify(keyOf(entry))) as string as JobId);

function keyOf({ value: { rule, applier } }: LiveRule): unknown {
  const { name, condition, sources, everyMs, windowMs } = rule;
  if (condition.kind === "threshold") return [sources, everyMs, applier];
  return condition.kind === "sql" && condition.ignoresWindow !== true ? [sources, everyMs, applier, windowMs] : name;
}
