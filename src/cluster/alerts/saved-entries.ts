/**
 * Dashboards and saved views as entries of the replicated table. They merge like rules, but a person's edit must not get
 * lost: of two concurrent edits, the one that loses the merge is kept under another name.
 */

import { canonicalJson } from "../../base/canonical-json.js";
import { isSavedKind, type Saved, type SavedKind } from "../../job/dashboard.js";
import { type Entry, type StoredItem, summaryOf } from "./entries.js";

export type SavedEntry = Extract<Entry, { readonly kind: SavedKind }>;
/** The entry of an item that is not deleted. */
export type LiveItem = SavedEntry & { readonly value: StoredItem };

/** Leaves room for the suffix within the 100 characters of a name. */
const MAX_STEM_CHARACTERS = 80;

export const isLiveItem = (entry: Entry | undefined): entry is LiveItem =>
  entry !== undefined && isSavedKind(entry.kind) && entry.value !== null;

function definitionOf({ definition, panels, ratePanels = panels }: StoredItem): StoredItem["definition"] {
  return ratePanels === undefined ? definition : { ...definition, panels: ratePanels };
}

export function savedOf(entry: LiveItem): Saved {
  const { changedBy, changedMs } = entry.value;
  const definition = definitionOf(entry.value);
  const version = summaryOf(entry).digest;
  return { kind: entry.kind, definition, version, ...(changedBy !== undefined && { changedBy }), changedMs };
}

/** Whether `current` has the content of `edit`, or was made by someone who had seen it. */
export function includesEdit(current: Entry | undefined, { epoch, value }: LiveItem): boolean {
  if (!isLiveItem(current) || current.epoch !== epoch) return false;
  const isLater = Object.entries(value.edits).every(([node, version]) => (current.value.edits[node] ?? 0) >= version);
  return isLater || canonicalJson(definitionOf(current.value)) === canonicalJson(definitionOf(value));
}

/** Every node derives the same copy from an edit, whatever overrode it. */
export function conflictCopyOf(edit: LiveItem): LiveItem {
  const { definition } = edit.value;
  const name = `${edit.name.slice(0, MAX_STEM_CHARACTERS)}.conflict-${summaryOf(edit).digest.slice(0, 6)}`;
  const title = `${definition.title ?? edit.name} (conflicting change)`;
  return { ...edit, name, epoch: 1, value: { ...edit.value, definition: { ...definition, name, title } } };
}
