/**
 * The replicated data of alerting, and the dashboards and saved views. Every node has all entries. Two versions of an entry merge to the same result in any
 * order, so replicas converge without coordination. Entries are stored and sent as JSON.
 */

import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { AlertRule, Receiver } from "../../job/alert-rule.js";
import type { RuleState, RuleStatus } from "../../job/alert-status.js";
import type { Dashboard, Panel, View } from "../../job/dashboard.js";
import type { Mask } from "../../job/masks.js";
import type { Sources, Submitter } from "../../job/submitter.js";
import type { LateState } from "./late-watch.js";
import { mergeNotifications, type Notification } from "./notifications.js";
import { mergeSilences, type Silence } from "./silences.js";

/** The user whose permissions a rule runs with, and what is needed to detect that the user was revoked. */
export interface Applier extends Submitter {
  /** The revocation count in the user's certificate. */
  readonly count: number;
  /** The hash of the certificate's issuer. */
  readonly issuer: string;
  /** The mask in the user's certificate. */
  readonly mask?: Mask;
}

export interface AppliedRule {
  readonly rule: AlertRule;
  readonly file: string;
  /** Unix milliseconds. */
  readonly appliedMs: number;
  /** Absent for local access, and on nodes without credentials. */
  readonly applier?: Applier;
}

/** The outcome of a rule's latest tick. */
export interface Evaluation {
  readonly status: RuleStatus;
  /** The version of the rule's entry that was evaluated. */
  readonly ruleVersion: number;
  /** The values of consecutive ticks, ending with this one. Null if a tick has none. */
  readonly recent: readonly (number | null)[];
  /** The reach of the rule's jobs so far. It includes the sources that the rule's own sources link into. */
  readonly sources: readonly string[];
  /** The name of the evaluating node. */
  readonly node: string;
  readonly elapsedMs: number;
  /** From the tick to its first result. Version 0.7 does not record it. */
  readonly delayMs?: number;
  /** Set while a SQL rule takes longer than its interval, after its backfill was abandoned. It then skips the ticks that it misses. */
  readonly isOverloaded?: true;
  /** Set while ticks await a backfill. */
  readonly gap?: Gap;
  /** Absent in the evaluations of version 0.9. */
  readonly late?: LateState;
}

/** The ticks up to the latest one that lacked logs or were skipped. */
export interface Gap {
  /** The first of them. */
  readonly fromMs: number;
  /** The number of consecutive backfills that failed or could not catch up, although the latest tick had all logs. */
  readonly failures: number;
  /** The tick after the last one that was skipped or late. `for` counts from here until the backfill. */
  readonly resumedMs?: number;
}

/** A dashboard or a saved view. */
export interface StoredItem {
  readonly definition: Dashboard | View;
  /** Versions 0.4 and 0.5 stored the complete panels here, if `definition` had to omit keys that 0.3 rejects. */
  readonly panels?: readonly Panel[];
  /** Version 0.5 stored them here instead if one has `per`. */
  readonly ratePanels?: readonly Panel[];
  /** The sources that it reads, as `NAME` or `NAME:glob`. */
  readonly sources: Sources;
  /** The user who created it. Like `changedBy`, it is absent for local access, and on nodes without credentials. */
  readonly owner?: string;
  readonly changedBy?: string;
  /** Unix milliseconds. */
  readonly changedMs: number;
  /** A version vector: by node ID, the version of the latest edit through that node that this one builds on. */
  readonly edits: Readonly<Record<string, number>>;
}

/** The value of each kind of entry. Null is a tombstone. The last four kinds have the name and epoch of a rule. */
export interface EntryValues {
  readonly dashboard: StoredItem | null;
  readonly view: StoredItem | null;
  readonly receiver: Receiver | null;
  readonly rule: AppliedRule | null;
  readonly silence: { readonly untilMs: number; readonly by?: string; readonly comment?: string };
  readonly silences: readonly Silence[];
  readonly evaluation: Evaluation;
  readonly notifications: readonly Notification[];
}

export type EntryKind = keyof EntryValues;

export interface EntryOf<Kind extends EntryKind> {
  readonly kind: Kind;
  readonly name: string;
  /**
   * Counts how often the name was created and deleted. The higher epoch wins, so a deletion overrides every update that
   * did not follow it, whatever the clocks say.
   */
  readonly epoch: number;
  /** Orders the updates within an epoch: a time in Unix milliseconds, raised above the previous version if necessary. */
  readonly version: number;
  readonly value: EntryValues[Kind];
}

export type Entry = { [Kind in EntryKind]: EntryOf<Kind> }[EntryKind];

export const RULE_PARTS = ["silence", "silences", "evaluation", "notifications"] as const;
const KINDS: readonly unknown[] = [
  "dashboard",
  "view",
  "receiver",
  "rule",
  ...RULE_PARTS,
] satisfies readonly EntryKind[];

export const keyOf = ({ kind, name }: Pick<Entry, "kind" | "name">): string => `${kind}/${name}`;

export const notificationsEntry = (
  name: string,
  epoch: number,
  value: EntryValues["notifications"],
): EntryOf<"notifications"> => ({ kind: "notifications", name, epoch, version: 0, value });

export const silencesEntry = (
  { name, epoch }: Pick<Entry, "name" | "epoch">,
  value: EntryValues["silences"],
): EntryOf<"silences"> => ({ kind: "silences", name, epoch, version: 0, value });

/** Releases 0.7 to 0.9 stored the applier of a masked rule inside one that grants nothing. */
type StoredApplier = Applier & { readonly ofMaskedRule?: { readonly applier?: Applier } };

/** Converts an entry from the store, whichever release wrote it. */
export function migrateEntry(entry: Entry): Entry {
  if (entry.kind !== "rule" || entry.value === null) return entry;
  const { applier, ...value } = entry.value;
  const inner = (applier as StoredApplier | undefined)?.ofMaskedRule;
  return inner === undefined ? entry : { ...entry, value: { ...value, ...inner } };
}

/** Rejects the kinds that a later release has stored. Members are trusted to send well-formed values. */
export function isEntry(value: unknown): value is Entry {
  const { kind, name, epoch, version }: Partial<Record<keyof Entry, unknown>> = Object(value);
  return KINDS.includes(kind) && typeof name === "string" && Number.isFinite(epoch) && Number.isFinite(version);
}

export const versionAfter = (previous: Pick<Entry, "version"> | undefined, timeMs: number): number =>
  Math.max(timeMs, (previous?.version ?? 0) + 1);

interface Summary {
  readonly digest: string;
  /** The length of the entry as JSON. */
  readonly characters: number;
}

const summaries = new WeakMap<Entry, Summary>();

export const summaryOf = (entry: Entry): Summary =>
  getOrCreate(summaries, entry, () => {
    const json = canonicalJson(entry);
    return { digest: digestOf(json).slice(0, 16), characters: json.length };
  });

/** If both sides of a partition evaluated a tick, the side that had the logs wins. */
const STATE_RANKS: readonly RuleState[] = ["unknown", "ok", "pending", "firing"];

const rankOf = (entry: Entry): number =>
  entry.kind === "evaluation" ? STATE_RANKS.indexOf(entry.value.status.state) : 0;

/** Merges two versions of an entry. Returns `own` itself if `other` adds nothing. */
export function mergeEntries(own: Entry, other: Entry): Entry {
  const ifChanged = (merged: Entry): Entry => (summaryOf(merged).digest === summaryOf(own).digest ? own : merged);
  if (own.kind === "notifications" && other.kind === "notifications" && own.epoch === other.epoch)
    return ifChanged({ ...own, value: mergeNotifications(own.value, other.value) });
  if (own.kind === "silences" && other.kind === "silences" && own.epoch === other.epoch)
    return ifChanged({ ...own, value: mergeSilences(own.value, other.value) });
  const order = other.epoch - own.epoch || other.version - own.version || rankOf(other) - rankOf(own);
  return order > 0 || (order === 0 && summaryOf(other).digest > summaryOf(own).digest) ? other : own;
}
