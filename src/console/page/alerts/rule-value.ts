import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { count, counted } from "../format.js";

/** Words the value of a rule, such as `12 lines`, `3 alerts`, or `the value is 14.528` for SQL with one row. */
export function valueText({ rule: { condition }, alerts }: Pick<ListedRule, "rule" | "alerts">, value: number): string {
  if (condition.kind === "threshold" || condition.kind === "anomaly") return counted(value, "line");
  const hasLabels = alerts.some(({ labels }) => Object.keys(labels).length > 0);
  return hasLabels ? counted(alerts.length, "alert") : `the value is ${count(value)}`;
}
