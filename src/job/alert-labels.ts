/** The labels that receivers show for an alert. */

import { inertText } from "../base/safe-text.js";
import type { AlertRule, Labels } from "./alert-rule.js";

export type LabeledRule = Pick<AlertRule, "name" | "labels">;

/** Adds an alert's labels to `fixed`. As in Prometheus, a label whose name is taken gets the prefix `exported_`. */
function combineLabels(own: readonly (readonly [string, string])[], fixed: Labels): Labels {
  const labels = new Map<string, string>();
  for (const [name, value] of own) {
    let free = name;
    while (labels.has(free) || Object.hasOwn(fixed, free)) free = `exported_${free}`;
    labels.set(free, value);
  }
  return { ...Object.fromEntries(labels), ...fixed };
}

export const notifiedLabels = (rule: LabeledRule, own: Labels): Labels =>
  combineLabels(Object.entries(own), rule.labels);

/** Alertmanager restricts the names, and its templates insert the values without escaping them. */
export function alertmanagerLabels(rule: LabeledRule, own: Labels): Labels {
  const safe = Object.entries(own).map(([column, value]): [string, string] => {
    const name = column.replace(/\W|^(?=\d)|^$/g, "_");
    return [name === "state" && value === "unknown" ? "exported_state" : name, inertText(value)];
  });
  return combineLabels(safe, { ...rule.labels, alertname: rule.name });
}

/** Returns every form in which users see an alert's labels, and so may copy them into a silence. */
export const shownLabels = (rule: LabeledRule | null | undefined, own: Labels): readonly Labels[] =>
  rule ? [own, notifiedLabels(rule, own), alertmanagerLabels(rule, own)] : [own];
