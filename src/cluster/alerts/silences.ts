/**
 * Silences that are limited to some labels, or that start later. They are an entry kind of their own.
 */

import { compare } from "../../base/compare.js";
import type { Labels } from "../../job/alert-rule.js";

export interface Silence {
  /** A digest that covers all other fields but `isEnded`. */
  readonly id: string;
  /** An alert must have all of them. */
  readonly labels: Labels;
  /** Unix milliseconds, inclusive. */
  readonly fromMs: number;
  /** Exclusive. */
  readonly untilMs: number;
  readonly by?: string;
  readonly comment?: string;
  /** A silence that was ended early stays as a tombstone. */
  readonly isEnded?: true;
}

/** Per rule. */
export const MAX_SILENCES = 100;
/** Leaves room for both sides of a partition. */
const MAX_STORED = 2 * MAX_SILENCES;

/** Returns the union, in the order of expiry. An end wins. Beyond the limit, the first to expire are dropped. */
export function mergeSilences(left: readonly Silence[], right: readonly Silence[]): readonly Silence[] {
  const byId = new Map<string, Silence>();
  for (const silence of [...left, ...right]) if (!byId.get(silence.id)?.isEnded) byId.set(silence.id, silence);
  return [...byId.values()]
    .sort((one, other) => one.untilMs - other.untilMs || compare(one.id, other.id))
    .slice(-MAX_STORED);
}

export const hasLabels = (labels: Labels, wanted: Labels): boolean =>
  Object.entries(wanted).every(([name, value]) => labels[name] === value);

/** Whether a silence holds back an alert with these labels. With no labels, whether it covers the whole rule. */
export const applies = (silence: Silence, labels: Labels, wallMs: number): boolean =>
  !silence.isEnded && silence.fromMs <= wallMs && wallMs < silence.untilMs && hasLabels(labels, silence.labels);

/** For example, `host=web-1, route=/cart`. */
export const scopeText = (labels: Labels): string =>
  Object.entries(labels)
    .map((pair) => pair.join("="))
    .join(", ") || "all alerts";

/** Adds a label that is written as `NAME=VALUE`. Returns the problem if it has another form, or repeats a name. */
export function withLabel(labels: Labels, text: string): Labels | string {
  const at = text.indexOf("=");
  const name = text.slice(0, Math.max(0, at)).trim();
  if (name === "") return "write a label as NAME=VALUE, such as host=web-1";
  if (name.endsWith("!")) return "a silence matches only equal labels; write NAME=VALUE";
  if (Object.hasOwn(labels, name)) return `an alert has only one ${name}; add a silence for each value`;
  return { ...labels, [name]: text.slice(at + 1).trim() };
}
