/** Parses a rules file, which `docs/alerts.md` describes. */

import type { Node } from "yaml";
import { durationMs } from "../../base/duration.js";
import { messageOf } from "../../base/message-of.js";
import { type OnWarning, YamlFile } from "../../base/yaml-file.js";
import { suggestion } from "../../engine/front/display.js";
import { checkSearch, parseSearch } from "../../engine/front/search.js";
import { usesCurrentTime, withExplicitJoins } from "../../engine/front/sql.js";
import { timeZoneNamed } from "../../engine/front/time.js";
import type { AlertRule, Bounds, Labels, RuleCondition, RuleSet } from "../../job/alert-rule.js";
import { parseMaskChoice } from "../../job/default-mask.js";
import { Mapping, namedItems } from "../yaml-mapping.js";
import { parseAllowance } from "./allow-missing.js";
import { httpUrlOf, parseReceiver, RECEIVER_KEYS } from "./parse-receivers.js";
import { awaitsEmptyGroup, checkRuleSql, ruleWarnings, sourcesOfRuleSql } from "./rule-sql.js";

export interface ParseOptions {
  /** The receivers that the cluster already has. Without them, `notify` is checked only if the file has receivers. */
  readonly knownReceivers?: readonly string[];
  /** Whether a rule may omit `sources`, because the caller supplies the inputs. */
  readonly hasInputs?: boolean;
  readonly onWarning?: OnWarning;
}

const MAX_FILE_CHARACTERS = 1024 * 1024;
const MAX_RULES = 1000;
const MAX_SEARCH_CHARACTERS = 2000;
const MAX_TEXT_CHARACTERS = 1000;
/** Limits the number of time buckets that one evaluation counts. */
const MAX_WINDOW_TICKS = 100_000;
const DEFAULT_EVERY_MS = 60_000;
const DEFAULT_WINDOW_MS = 300_000;

const SOURCE = /^([A-Za-z0-9][\w.-]{0,63})(?::(.*))?$/;
/** The label names that every version of Alertmanager accepts. */
const LABEL_NAME = /^[A-Za-z_]\w*$/;
const RULE_KEYS = [
  ...["name", "search", "sql", "sources", "every", "window", "above", "below", "anomaly", "new-pattern"],
  ...["for", "keep_firing_for", "allow-missing", "notify", "labels", "description", "mask", "tz"],
];

/** Throws a YamlError with the line of the first mistake. */
export function parseRules(path: string, text: string, options: ParseOptions = {}): RuleSet {
  const isTooLarge = text.length > MAX_FILE_CHARACTERS;
  const yaml = new YamlFile(path, isTooLarge ? "" : text, options.onWarning);
  if (isTooLarge) throw yaml.mistake(0, "the file is larger than 1 MiB; split it");
  if (yaml.contents === null) throw yaml.mistake(0, 'the file is empty; expected "rules" or "receivers"');
  const file = new Mapping(yaml, yaml.contents, "a rules file", ["rules", "receivers", "console"]);
  const linked = file.get("console") && { consoleUrl: consoleUrlOf(file) };
  const receivers = namedItems(file, "receivers", "a receiver", RECEIVER_KEYS, MAX_RULES).map((receiver) => ({
    ...parseReceiver(receiver),
    ...linked,
  }));
  const { knownReceivers, hasInputs = false } = options;
  const names = [...new Set([...receivers.map(({ name }) => name), ...(knownReceivers ?? [])])];
  const known = knownReceivers === undefined && names.length === 0 ? undefined : names;
  const rules = namedItems(file, "rules", "a rule", RULE_KEYS, MAX_RULES).map((rule) => ({
    ...parseRule(rule, known, hasInputs),
    ...linked,
    yaml: linesOf(yaml.source, rule.node),
  }));
  return { rules, receivers };
}

/** Drops a token or a page that was copied with the address. */
function consoleUrlOf(file: Mapping): string {
  const { origin, pathname } = new URL(httpUrlOf(file, "console"));
  const url = origin + pathname.replace(/\/?$/, "/");
  if (/^[\w.~:/[\]%-]{1,200}$/.test(url)) return url;
  throw file.mistake("console", '"console" must be the address of the console, such as https://logs.example.com');
}

function parseRule(rule: Mapping, receivers: readonly string[] | undefined, hasInputs: boolean): AlertRule {
  const everyMs = durationOf(rule, "every") ?? DEFAULT_EVERY_MS;
  const windowMs = durationOf(rule, "window") ?? Math.max(DEFAULT_WINDOW_MS, everyMs);
  if (windowMs / everyMs > MAX_WINDOW_TICKS) {
    throw rule.mistake(
      "window",
      `"window" is more than ${MAX_WINDOW_TICKS} times "every"; evaluate the rule less often`,
    );
  }
  const notify = rule.list("notify").map((node) => {
    const name = rule.yaml.text(node);
    if (receivers === undefined || receivers.includes(name)) return name;
    throw rule.yaml.mistake(
      node,
      `unknown receiver "${name}"${suggestion(name, receivers) || '; define it under "receivers"'}`,
    );
  });
  const condition = conditionOf(rule);
  for (const warning of ruleWarnings({ name: rule.required("name"), condition })) rule.yaml.warn(rule.node, warning);
  const forMs = durationOf(rule, "for") ?? 0;
  if (condition.kind === "new-pattern" && Math.ceil(forMs / everyMs) * everyMs >= windowMs) {
    throw rule.mistake("for", 'a pattern is new for only one window, so this rule could never fire; shorten "for"');
  }
  const keepFiringMs = durationOf(rule, "keep_firing_for") ?? 0;
  const description = rule.text("description");
  return {
    name: rule.required("name"),
    condition,
    sources: sourcesOf(rule, condition, hasInputs),
    everyMs,
    windowMs,
    forMs,
    ...(keepFiringMs > 0 && { keepFiringMs }),
    ...allowanceOf(rule),
    ...maskOf(rule),
    ...timeZoneOf(rule),
    notify: [...new Set(notify)],
    labels: labelsOf(rule),
    ...(description !== undefined && { description: shortened(rule, "description", description) }),
  };
}

function shortened({ yaml, node }: Mapping, key: string, text: string): string {
  if (text.length > MAX_TEXT_CHARACTERS)
    yaml.warn(yaml.keyOf(node, key), `a value in "${key}" is cut to ${MAX_TEXT_CHARACTERS} characters`);
  return text.slice(0, MAX_TEXT_CHARACTERS);
}

function durationOf(rule: Mapping, key: string): number | undefined {
  const text = rule.text(key);
  if (text === undefined) return undefined;
  const ms = text === "0" ? 0 : durationMs(text);
  if (ms !== undefined && ms % 1000 === 0 && (ms > 0 || key.endsWith("for"))) return ms;
  throw rule.mistake(key, `"${key}" is "${text}"; expected a duration of 1s or more, such as 30s, 5m or 2h`);
}

function conditionOf(rule: Mapping): RuleCondition {
  const bounds = boundsOf(rule);
  const [kind, other] = [
    ...(Object.keys(bounds).length === 0 ? [] : (["threshold"] as const)),
    ...(["anomaly", "new-pattern"] as const).filter((key) => isEnabled(rule, key)),
  ];
  if (other !== undefined) throw rule.mistake(other, `a rule has one condition; move "${other}" to a rule of its own`);
  if (rule.get("sql") !== undefined) {
    if (rule.get("search") !== undefined) throw rule.mistake("sql", 'a rule has "search" or "sql", but not both');
    if (kind !== undefined && kind !== "threshold")
      throw rule.mistake(kind, `"${kind}" needs "search" instead of "sql"`);
    const sql = rule.required("sql");
    rule.checkQuery("sql", () => checkRuleSql(sql));
    if (awaitsEmptyGroup(sql, bounds)) {
      const form = '"SELECT host, count(*) GROUP BY host" with "below: 1" and a "window"';
      const problem = "a group without records has no row, so this rule could never fire";
      throw rule.mistake(
        "sql",
        `${problem}; write ${form}, without HAVING, LIMIT, now(), subqueries or keys that are times`,
      );
    }
    const ignoresWindow = rule.get("window") === undefined && usesCurrentTime(sql);
    return { kind: "sql", sql: withExplicitJoins(sql), ...bounds, ...(ignoresWindow && { ignoresWindow }) };
  }
  if (kind === undefined) {
    throw rule.mistake("name", 'this rule has no condition; add "above", "below", "anomaly", "new-pattern" or "sql"');
  }
  const search = rule.text("search") ?? "";
  if (search.length > MAX_SEARCH_CHARACTERS) {
    throw rule.mistake("search", `the search is longer than ${MAX_SEARCH_CHARACTERS} characters; split the rule`);
  }
  rule.checkQuery("search", () => checkSearch(parseSearch(search)));
  if ((bounds.below ?? 1) <= 0)
    throw rule.mistake("below", 'a count is never below 0; to alert on absence, write "below: 1"');
  return { kind, search, ...bounds };
}

function allowanceOf(rule: Mapping): Pick<AlertRule, "allowMissing"> {
  const text = rule.text("allow-missing");
  if (text === undefined) return {};
  const allowMissing = parseAllowance(text);
  if (allowMissing !== undefined) return { allowMissing };
  throw rule.mistake(
    "allow-missing",
    `"allow-missing" is "${text}"; expected a number of machines, or a share such as 2%`,
  );
}

function maskOf(rule: Mapping): Pick<AlertRule, "mask"> {
  if (rule.get("mask") === undefined) return {};
  const kinds = rule.list("mask").map((node) => rule.yaml.text(node));
  try {
    return { mask: parseMaskChoice(kinds.join()) };
  } catch (error) {
    throw rule.mistake("mask", messageOf(error));
  }
}

function timeZoneOf(rule: Mapping): Pick<AlertRule, "timeZone"> {
  const timeZone = rule.text("tz");
  if (timeZone === undefined) return {};
  if (timeZoneNamed(timeZone) !== undefined) return { timeZone };
  throw rule.mistake("tz", `"tz" is "${timeZone}"; expected a time zone such as Europe/Berlin or UTC`);
}

function boundsOf(rule: Mapping): Bounds {
  const entries = ["above", "below"].flatMap((key) => {
    const text = rule.text(key);
    if (text === undefined) return [];
    if (text !== "" && Number.isFinite(Number(text))) return [[key, Number(text)] as const];
    throw rule.mistake(key, `"${key}" is "${text}"; expected a number, such as 25`);
  });
  const bounds: Bounds = Object.fromEntries(entries);
  if ((bounds.below ?? Number.NEGATIVE_INFINITY) <= (bounds.above ?? Number.POSITIVE_INFINITY)) return bounds;
  throw rule.mistake("below", 'every value would raise the alert; "below" must not be greater than "above"');
}

function isEnabled(rule: Mapping, key: string): boolean {
  const text = rule.text(key) ?? "false";
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === "true";
  throw rule.mistake(key, `"${key}" is "${text}"; expected true or false`);
}

function sourcesOf(rule: Mapping, condition: RuleCondition, hasInputs: boolean): readonly string[] {
  const withGlobs = (key: string, sources: readonly string[]): readonly string[] =>
    sources.map((source) => {
      const [, name, glob] = SOURCE.exec(source) ?? [];
      if (name !== undefined) return `${name}:${glob || "**"}`;
      throw rule.mistake(key, `"${source}" is not a source; write its name, such as web or web:access*.log`);
    });
  const named = withGlobs("sql", condition.kind === "sql" ? sourcesOfRuleSql(condition.sql) : []);
  const texts = rule.list("sources").map((node) => rule.yaml.text(node));
  const listed = withGlobs("sources", texts);
  if (named.length > 0 && listed.length > 0 && !areSameSources(listed, named)) {
    throw rule.mistake("sources", `the SQL reads ${named.join(", ")} instead; remove "sources", or write FROM logs`);
  }
  const sources = named.length === 0 ? listed : named;
  if (sources.length > 0 || hasInputs) return [...new Set(sources)].sort();
  throw rule.mistake("sources", 'a rule needs "sources", such as [web]');
}

/** A listed source without a glob, such as `web:**`, matches any named files of that source. */
function areSameSources(listed: readonly string[], named: readonly string[]): boolean {
  const matches = (item: string, from: string): boolean => item === from || item === from.replace(/:.*/, ":**");
  return (
    listed.every((item) => named.some((from) => matches(item, from))) &&
    named.every((from) => listed.some((item) => matches(item, from)))
  );
}

function labelsOf(rule: Mapping): Labels {
  const node = rule.get("labels");
  const entries = node === undefined ? [] : rule.yaml.entries(node, "labels, such as {severity: page}");
  return Object.fromEntries(
    entries.map(([name, value]) => {
      if (LABEL_NAME.test(name)) return [name, shortened(rule, "labels", rule.yaml.text(value))];
      throw rule.yaml.mistake(value, `invalid label name "${name}"; use letters, digits and underscores`);
    }),
  );
}

/** Returns the text of a list item, without the indentation of the list. */
function linesOf(content: string, { range }: Node): string {
  const [start = 0, end = 0] = range ?? [];
  const indentation = new RegExp(`\n {0,${start - content.lastIndexOf("\n", start) - 1}}`, "g");
  return `- ${content.slice(start, end).trimEnd().replace(indentation, "\n  ")}`;
}
