/** One node's copy of the alerting entries. */

import { shownLabels } from "../../job/alert-labels.js";
import type { Labels } from "../../job/alert-rule.js";
import {
  type AppliedRule,
  type Entry,
  type EntryKind,
  type EntryOf,
  type EntryValues,
  keyOf,
  mergeEntries,
  RULE_PARTS,
} from "./entries.js";
import { conflictCopyOf, includesEdit, isLiveItem } from "./saved-entries.js";
import { applies } from "./silences.js";

/** The entry of a rule that is not deleted. */
export type LiveRule = EntryOf<"rule"> & { readonly value: AppliedRule };

export class AlertTable {
  readonly #entries = new Map<string, Entry>();

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  all(): readonly Entry[] {
    return [...this.#entries.values()];
  }

  byKey(key: string): Entry | undefined {
    return this.#entries.get(key);
  }

  get<Kind extends EntryKind>(kind: Kind, name: string): EntryOf<Kind> | undefined {
    return this.#entries.get(keyOf({ kind, name })) as EntryOf<Kind> | undefined;
  }

  rule(name: string): LiveRule | undefined {
    const entry = this.#entries.get(keyOf({ kind: "rule", name }));
    return entry !== undefined && isLiveRule(entry) ? entry : undefined;
  }

  rules(): readonly LiveRule[] {
    return this.all().filter(isLiveRule);
  }

  receiverNames(): readonly string[] {
    return this.all().flatMap(({ kind, name, value }) => (kind === "receiver" && value !== null ? [name] : []));
  }

  /** Returns the longest silence that holds back an alert with these labels, or by default the whole rule. */
  silenceOf(name: string, wallMs: number, labels: Labels = {}): EntryValues["silence"] | undefined {
    const scoped = this.get("silences", name)?.value.findLast(
      (silence) =>
        wallMs < silence.untilMs &&
        shownLabels(this.get("rule", name)?.value?.rule, labels).some((shown) => applies(silence, shown, wallMs)),
    );
    const whole = this.get("silence", name)?.value;
    return whole !== undefined && whole.untilMs > (scoped?.untilMs ?? wallMs) ? whole : scoped;
  }

  /**
   * Merges entries, and returns the new versions of those that changed. The parts of a rule are kept only with the
   * rule's current epoch, so deleting a rule deletes them without further tombstones.
   */
  merge(entries: readonly Entry[]): readonly Entry[] {
    const changed = new Map<string, Entry>();
    for (const entry of [...entries.filter((each) => !isPart(each)), ...entries.filter(isPart)]) {
      if (isPart(entry) && this.rule(entry.name)?.epoch !== entry.epoch) continue;
      const key = keyOf(entry);
      const own = this.#entries.get(key);
      const merged = own === undefined ? entry : mergeEntries(own, entry);
      const loser = merged === own ? entry : own;
      if (isLiveItem(loser) && loser.epoch === merged.epoch && !includesEdit(merged, loser)) {
        for (const copy of this.merge([conflictCopyOf(loser)])) changed.set(keyOf(copy), copy);
      }
      if (merged === own) continue;
      if (entry.kind === "rule" && merged.epoch !== own?.epoch) {
        for (const kind of RULE_PARTS) this.#entries.delete(keyOf({ kind, name: entry.name }));
      }
      this.#entries.set(key, merged);
      changed.set(key, merged);
    }
    return [...changed.values()];
  }
}

const isLiveRule = (entry: Entry): entry is LiveRule => entry.kind === "rule" && entry.value !== null;
export const isPart = ({ kind }: Entry): boolean => RULE_PARTS.some((part) => part === kind);
