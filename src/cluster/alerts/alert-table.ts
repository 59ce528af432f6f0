/** One node's copy of the alerting entries. */

import {
  type AppliedRule,
  type Entry,
  type EntryKind,
  type EntryOf,
  keyOf,
  mergeEntries,
  RULE_PARTS,
} from "./entries.js";
import { conflictCopyOf, includesEdit, isLiveItem } from "./saved-entries.js";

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

  /** Returns the end of a rule's silence in Unix milliseconds, or undefined if the rule is not silenced. */
  silencedUntilMs(name: string, wallMs: number): number | undefined {
    const untilMs = this.get("silence", name)?.value.untilMs ?? 0;
    return untilMs > wallMs ? untilMs : undefined;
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
