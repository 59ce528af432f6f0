/** Places rules on the ring. Rules that can share a scan have the same position, so that one node evaluates them together. */

import { digestOf } from "../../base/digest.js";
import type { JobId } from "../../base/ids.js";
import { supports } from "../../job/features.js";
import type { View } from "../member.js";
import type { LiveRule } from "./alert-table.js";

const positions = { shared: new WeakMap<LiveRule, JobId>(), alone: new WeakMap<LiveRule, JobId>() };
const sharingViews = new WeakMap<View, boolean>();

/** All members must compute the same position, or a rule could have no owner. */
export function groupOf(entry: LiveRule, view: View): JobId {
  const sharesSql = sharingViews.get(view) ?? supports(view.members, "sharedRuleScans");
  sharingViews.set(view, sharesSql);
  const known = sharesSql ? positions.shared : positions.alone;
  const group = known.get(entry) ?? (digestOf(JSON.stringify(keyOf(entry, sharesSql))) as string as JobId);
  known.set(entry, group);
  return group;
}

function keyOf({ value: { rule, applier } }: LiveRule, sharesSql: boolean): unknown {
  const { name, condition, sources, everyMs, windowMs } = rule;
  if (condition.kind === "threshold") return [sources, everyMs, applier];
  return condition.kind === "sql" && sharesSql && condition.ignoresWindow !== true
    ? [sources, everyMs, applier, windowMs]
    : name;
}
