/** A rule as its form holds it, and the rules file that it stands for. */

import type { Merge, Versions } from "../../../base/three-way-merge.js";
import type { AlertRule, Labels } from "../../../job/alert-rule.js";
import { nameFor } from "../names.js";

export const TESTS = {
  above: "is above",
  below: "is below",
  anomaly: "is unusual",
  "new-pattern": "has a new pattern",
  rows: "returns any row",
} as const;

export interface Draft {
  readonly name: string;
  /** Such as `web` or `web:access*`. Local files have none. */
  readonly sources: readonly string[];
  readonly isSql: boolean;
  /** The search or the query. */
  readonly text: string;
  readonly test: keyof typeof TESTS;
  readonly limit: string;
  /** Durations such as `5m`. An empty one is the default. */
  readonly window: string;
  readonly every: string;
  readonly for: string;
  readonly keepFiringFor: string;
  readonly notify: readonly string[];
  readonly description: string;
  /** What the form does not show of a rule. */
  readonly rest?: {
    readonly below?: number | undefined;
    readonly labels: Labels;
    readonly allowMissing?: AlertRule["allowMissing"];
    readonly mask?: AlertRule["mask"];
    readonly timeZone?: AlertRule["timeZone"];
  };
}

const sourceOf = (input: string): string => input.replace(/:(?:\*\*)?$/, "");

export const newDraft = (text: string, isSql: boolean, inputs: readonly string[], timeZone = "UTC"): Draft => ({
  name: isSql ? "my-alert" : nameFor(text, "my-alert"),
  sources: inputs.map(sourceOf),
  isSql,
  text,
  ...(timeZone !== "UTC" && { rest: { labels: {}, timeZone } }),
  test: "above",
  limit: "",
  window: "5m",
  every: "1m",
  for: "2m",
  keepFiringFor: "0",
  notify: [],
  description: "",
});

function durationText(ms: number): string {
  const [size, unit] = (
    [
      [3_600_000, "h"],
      [60_000, "m"],
    ] as const
  ).find(([each]) => ms % each === 0) ?? [1000, "s"];
  return ms === 0 ? "0" : `${ms / size}${unit}`;
}

export function draftOf(rule: AlertRule): Draft {
  const { name, condition, notify, labels, description = "" } = rule;
  const isSql = condition.kind === "sql";
  const { above, below } = condition.kind === "threshold" || isSql ? condition : {};
  const unbounded = condition.kind === "anomaly" || condition.kind === "new-pattern" ? condition.kind : "rows";
  return {
    name,
    sources: rule.sources.map(sourceOf),
    isSql,
    text: isSql ? condition.sql : condition.search,
    notify,
    description,
    test: above !== undefined ? "above" : below !== undefined ? "below" : unbounded,
    limit: String(above ?? below ?? ""),
    window: isSql && condition.ignoresWindow === true ? "" : durationText(rule.windowMs),
    for: durationText(rule.forMs),
    keepFiringFor: durationText(rule.keepFiringMs ?? 0),
    every: durationText(rule.everyMs),
    rest: {
      below: above === undefined ? undefined : below,
      labels,
      allowMissing: rule.allowMissing,
      mask: rule.mask,
      timeZone: rule.timeZone,
    },
  };
}

const PARTS = {
  Name: ["name"],
  Sources: ["sources"],
  Query: ["isSql", "text"],
  Condition: ["test", "limit"],
  Window: ["window"],
  Every: ["every"],
  For: ["for"],
  "Keep firing for": ["keepFiringFor"],
  Notify: ["notify"],
  Description: ["description"],
  "Other settings": ["rest"],
} as const;

/** `theirs` is undefined if the rule was deleted. So is the result, if that deletion wins. */
export function mergeDrafts(
  merge: Merge,
  { base, mine }: Omit<Versions<Draft>, "theirs">,
  theirs: Draft | undefined,
): Draft | undefined {
  if (theirs !== undefined) return merge.record({ base, mine, theirs }, PARTS);
  return merge.value("The rule", { base: "", mine: "changed", theirs: "deleted" }) === "changed" ? mine : undefined;
}

/** JSON is YAML too, once the characters that YAML forbids are escaped. */
const yamlOf = (value: unknown): string =>
  JSON.stringify(value).replace(
    /[\x7f-\x9f\u2028\u2029\ufffe\uffff]/g,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** With `consoleUrl`, the rule's notifications link to that console. */
export function rulesFileOf(draft: Draft, consoleUrl?: string): string {
  const { test, rest, sources, notify, description } = draft;
  const limit = Math.max(test === "below" && !draft.isSql ? 1 : Number.NEGATIVE_INFINITY, Number(draft.limit));
  const allowed = rest?.allowMissing;
  const lines = [
    `name: ${yamlOf(draft.name.trim())}`,
    `${draft.isSql ? "sql" : "search"}: ${yamlOf(draft.text)}`,
    sources.length > 0 && `sources: ${yamlOf(sources)}`,
    `every: ${draft.every}`,
    draft.window !== "" && `window: ${draft.window}`,
    test !== "rows" && `${test}: ${test === "above" || test === "below" ? limit : true}`,
    test === "above" && rest?.below !== undefined && `below: ${rest.below}`,
    `for: ${draft.for}`,
    draft.keepFiringFor !== "0" && `keep_firing_for: ${draft.keepFiringFor}`,
    allowed !== undefined && `allow-missing: ${"percent" in allowed ? `${allowed.percent}%` : allowed.machines}`,
    rest?.mask !== undefined && `mask: ${yamlOf(rest.mask)}`,
    rest?.timeZone !== undefined && `tz: ${yamlOf(rest.timeZone)}`,
    notify.length > 0 && `notify: ${yamlOf(notify)}`,
    Object.keys(rest?.labels ?? {}).length > 0 && `labels: ${yamlOf(rest?.labels)}`,
    description.trim() !== "" && `description: ${yamlOf(description)}`,
  ].filter((line) => line !== false);
  return `${consoleUrl === undefined ? "" : `console: ${yamlOf(consoleUrl)}\n`}rules:\n  - ${lines.join("\n    ")}\n`;
}
