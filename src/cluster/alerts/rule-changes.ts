/** Checks a client's changes of rules against the table and the client's permissions, and turns them into entries. */

import { canonicalJson } from "../../base/canonical-json.js";
import { nameList } from "../../base/name-list.js";
import { shownLabels } from "../../job/alert-labels.js";
import type { AlertRule, RuleSet } from "../../job/alert-rule.js";
import { MAX_COMMENT_CHARACTERS } from "../../job/alert-rule.js";
import { type Mask, maskWithout } from "../../job/masks.js";
import { nameUnavailable } from "../../job/saved-changes.js";
import { includesPartOf, isLimited, isWithinRights, reachOf, sourceOfEntry } from "../../job/source-rights.js";
import { forbiddenMessage, type Sources } from "../../job/submitter.js";
import type { AlertTable, LiveRule } from "./alert-table.js";
import { type Applier, type Entry, type EntryOf, silencesEntry, versionAfter } from "./entries.js";
import { applies, type Silence } from "./silences.js";

/** These bound the table, which every node holds and writes as a whole, and the number of metric series. */
const MAX_RULES = 1000;
const MAX_RECEIVERS = 100;

/** The client that requests a change. */
export interface Editor {
  /** Absent for local access, and on nodes without credentials. */
  readonly applier: Applier | undefined;
  readonly isAdmin: boolean;
}

export interface ChangeRefusal {
  readonly code: "forbidden" | "not-found" | "in-use" | "too-many";
  readonly message: string;
}

/** The entries that carry out a change. */
export interface Planned {
  readonly entries: readonly Entry[];
}

export interface Change {
  readonly kind: "rule" | "receiver";
  readonly name: string;
  readonly action: "created" | "updated" | "unchanged";
}

export const sourcesOfRule = ({ sources }: AlertRule): readonly string[] => [...new Set(sources.map(sourceOfEntry))];

/** Tests whether a user with these sources and this mask may see a rule, its values and its history. */
export function isVisible(table: AlertTable, { name, value }: LiveRule, permitted: Sources, mask?: Mask): boolean {
  const { applier } = value;
  if (mask !== undefined && applier?.mask !== mask) return false;
  const reach = reachOf(applier?.sources, sourcesOfRule(value.rule));
  return isWithinRights([...reach, ...(table.get("evaluation", name)?.value.sources ?? [])], permitted);
}

/** A user's name may have had wider rights before. */
const isOwnRule = (table: AlertTable, entry: LiveRule, applier: Applier | undefined): boolean =>
  entry.value.applier?.name === applier?.name &&
  (applier === undefined || isVisible(table, entry, applier.sources, applier.mask));

const forbidden = (message: string): ChangeRefusal => ({ code: "forbidden", message });

function ownerRefusal(
  table: AlertTable,
  entry: LiveRule | undefined,
  { applier, isAdmin }: Editor,
): ChangeRefusal | undefined {
  if (entry === undefined || isAdmin || isOwnRule(table, entry, applier)) return undefined;
  if (!isVisible(table, entry, applier?.sources ?? "all", applier?.mask)) return forbidden(nameUnavailable(entry.name));
  return forbidden(`the rule ${entry.name} belongs to another user; only that user or an admin can change it`);
}

/** A rule runs with the rights of whoever applied it last, so a change by an admin could reveal other files to its receivers. */
function wideningRefusal(entry: LiveRule | undefined, rule: AlertRule, editor: Editor): ChangeRefusal | undefined {
  const { sources: limits = "all", mask } = entry?.value.applier ?? {};
  if (maskWithout(mask, rule.mask) !== "")
    return forbidden(`the rule ${rule.name} reads masked logs; add "mask: ${mask}" to it, or delete the rule first`);
  if (entry === undefined || !isLimited(limits)) return undefined;
  const before = reachOf(limits, sourcesOfRule(entry.value.rule));
  const inputs = rule.sources.filter((input) => includesPartOf(before, sourceOfEntry(input)));
  const isWithin = (input: string): boolean =>
    isWithinRights([input], before) || isWithinRights(reachOf(editor.applier?.sources, [sourceOfEntry(input)]), before);
  if (inputs.every(isWithin)) return undefined;
  return forbidden(
    `the rule ${rule.name} reads only ${nameList(before)}, and with your rights it would read more; ` +
      "write that as its sources, or delete the rule first",
  );
}

function applyRefusal(table: AlertTable, { rules, receivers }: RuleSet, editor: Editor): ChangeRefusal | undefined {
  const { applier, isAdmin } = editor;
  if (receivers.length > 0 && !isAdmin) {
    return forbidden("only an admin can define receivers; remove them from the file, and use existing ones in notify");
  }
  for (const rule of rules) {
    const source = sourcesOfRule(rule).find((each) => !includesPartOf(applier?.sources ?? "all", each));
    if (applier && source !== undefined) return forbidden(`rule ${rule.name}: ${forbiddenMessage(applier, source)}`);
    const entry = table.rule(rule.name);
    const refusal = ownerRefusal(table, entry, editor) ?? wideningRefusal(entry, rule, editor);
    if (refusal !== undefined) return refusal;
  }
  const tooMany = (what: string, names: readonly string[], limit: number): ChangeRefusal | undefined => {
    const { size } = new Set(names);
    const message = `the cluster would have ${size} ${what}; the maximum is ${limit}. Delete some with logmr alerts delete`;
    return size > limit ? { code: "too-many", message } : undefined;
  };
  const ruleNames = [...table.rules(), ...rules].map(({ name }) => name);
  const receiverNames = [...table.receiverNames(), ...receivers.map(({ name }) => name)];
  return tooMany("rules", ruleNames, MAX_RULES) ?? tooMany("receivers", receiverNames, MAX_RECEIVERS);
}

/** Returns the entry that replaces `before`. Creating or deleting a name starts a new epoch. */
function successor<Kind extends "rule" | "receiver">(
  table: AlertTable,
  { kind, name, value }: Pick<EntryOf<Kind>, "kind" | "name" | "value">,
  wallMs: number,
): EntryOf<Kind> {
  const before = table.get(kind, name);
  const isUpdate = value !== null && (before?.value ?? null) !== null;
  const epoch = (before?.epoch ?? 0) + (isUpdate ? 0 : 1);
  return { kind, name, epoch, version: versionAfter(before, wallMs), value };
}

const actionOf = (before: object | null | undefined, after: object): Change["action"] =>
  !before ? "created" : canonicalJson(before) === canonicalJson(after) ? "unchanged" : "updated";

/** Creates or replaces the rules and receivers of a file, all or none. Unchanged entries are replicated again. */
export function applyRules(
  table: AlertTable,
  { file, ...set }: RuleSet & { readonly file: string },
  editor: Editor,
  wallMs: number,
): (Planned & { readonly changes: readonly Change[] }) | ChangeRefusal {
  const refusal = applyRefusal(table, set, editor);
  if (refusal !== undefined) return refusal;
  const receivers = set.receivers.map((value) => {
    const before = table.get("receiver", value.name);
    const after = successor(table, { kind: "receiver", name: value.name, value }, wallMs);
    return { before, after, action: actionOf(before?.value, value) };
  });
  const rules = set.rules.map((rule) => {
    const before = table.rule(rule.name);
    const { applier } = editor;
    const value = { rule, file, appliedMs: wallMs, ...(applier && { applier }) };
    const after = successor(table, { kind: "rule", name: rule.name, value }, wallMs);
    return { before, after, action: actionOf(before && { ...before.value, file, appliedMs: wallMs }, value) };
  });
  const all = [...receivers, ...rules];
  return {
    entries: all.map(({ before, after, action }) => (action === "unchanged" && before ? before : after)),
    changes: all.map(({ after: { kind, name }, action }) => ({ kind, name, action })),
  };
}

/** A rule that the client may not see is reported as missing. */
export function findRule(table: AlertTable, name: string, { applier }: Editor): LiveRule | ChangeRefusal {
  const entry = table.rule(name);
  const isKnown =
    entry && (isOwnRule(table, entry, applier) || isVisible(table, entry, applier?.sources ?? "all", applier?.mask));
  return isKnown ? entry : notFound("rule", name);
}

const notFound = (kind: Change["kind"], name: string): ChangeRefusal => ({
  code: "not-found",
  message: `there is no ${kind} named ${JSON.stringify(name.slice(0, 100))}; see logmr alerts list`,
});

export function deleteRule(table: AlertTable, name: string, editor: Editor, wallMs: number): Planned | ChangeRefusal {
  const entry = findRule(table, name, editor);
  if ("code" in entry) return entry;
  return (
    ownerRefusal(table, entry, editor) ?? { entries: [successor(table, { kind: "rule", name, value: null }, wallMs)] }
  );
}

export function deleteReceiver(
  table: AlertTable,
  name: string,
  editor: Editor,
  wallMs: number,
): Planned | ChangeRefusal {
  if (!editor.isAdmin) return forbidden("only an admin can delete a receiver");
  if (!table.receiverNames().includes(name)) return notFound("receiver", name);
  const users = table.rules().flatMap(({ value: { rule } }) => (rule.notify.includes(name) ? [rule.name] : []));
  if (users.length === 0) return { entries: [successor(table, { kind: "receiver", name, value: null }, wallMs)] };
  return { code: "in-use", message: `the receiver ${name} is used by ${nameList(users)}; remove it from notify first` };
}

export interface SilenceRequest {
  readonly name: string;
  readonly durationMs: number;
  readonly comment?: string | undefined;
}

/** Replaces the silences that now cover the whole rule. A duration of 0 ends them. */
export function silenceRule(
  table: AlertTable,
  { name, durationMs, comment }: SilenceRequest,
  editor: Editor,
  wallMs: number,
): (Planned & { readonly untilMs: number }) | ChangeRefusal {
  const rule = findRule(table, name, editor);
  if ("code" in rule) return rule;
  const version = versionAfter(table.get("silence", name), wallMs);
  const untilMs = durationMs === 0 ? 0 : wallMs + durationMs;
  const value = {
    untilMs,
    ...(editor.applier && { by: editor.applier.name }),
    ...(comment && { comment: comment.slice(0, MAX_COMMENT_CHARACTERS) }),
  };
  const ended = (table.get("silences", name)?.value ?? [])
    .filter((silence) => shownLabels(rule.value?.rule, {}).some((shown) => applies(silence, shown, wallMs)))
    .map((silence): Silence => ({ ...silence, isEnded: true }));
  const entry: Entry = { kind: "silence", name, epoch: rule.epoch, version, value };
  return { entries: ended.length === 0 ? [entry] : [entry, silencesEntry(rule, ended)], untilMs };
}
