/** Saves an edit of a dashboard as a change to the version that its user saw. */

import { mergeDashboards } from "../../analysis/dashboards/merge-dashboards.js";
import { dashboardsYaml } from "../../analysis/dashboards/parse-dashboards.js";
import { Merge } from "../../base/three-way-merge.js";
import type { SavedStore } from "../../client/dashboards/saved-store.js";
import type { Dashboard, Item, Saved } from "../../job/dashboard.js";
import { findItem } from "../../job/saved-changes.js";
import { failureOf } from "../../service/failure.js";
import type { Choice, EditConflict } from "./model.js";

/** Someone else may save between the merge and the write, which then starts over. */
const MAX_ATTEMPTS = 5;

export interface Edit {
  readonly base: Dashboard;
  readonly mine: Dashboard;
  readonly choice: Choice | undefined;
  /** Throws if a merged dashboard is invalid or forbidden. */
  check(merged: Dashboard): void;
}

export type EditResult =
  | { readonly kind: "saved"; readonly saved: Saved | undefined; readonly notes: readonly string[] }
  | EditConflict;

/** `saved` is undefined if the user has accepted a deletion. Throws what the store throws. */
export async function saveEdit(store: SavedStore, { base, mine, choice, check }: Edit): Promise<EditResult> {
  for (let attempt = 1; ; attempt++) {
    const stored = findItem(await store.list(), { kind: "dashboard", name: base.name }) as
      | Saved<"dashboard">
      | undefined;
    const version = stored?.version ?? "";
    // A choice settles only the conflicts that the user has seen.
    const side = choice?.version === version ? choice.side : undefined;
    const merge = new Merge(side);
    const merged = mergeDashboards(merge, { base, mine }, stored?.definition);
    if (merge.conflicts.length > 0 && side === undefined) {
      return { kind: "conflict", conflicts: merge.conflicts, version, changedBy: stored?.changedBy };
    }
    if (merged === undefined) return { kind: "saved", saved: undefined, notes: [] };
    check(merged);
    try {
      return { kind: "saved", ...(await write(store, { kind: "dashboard", definition: merged }, stored)) };
    } catch (error) {
      if (failureOf(error).code !== "conflict" || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

async function write(store: SavedStore, item: Item, stored: Saved | undefined) {
  const apply = async (version: string) => {
    const { changes, notes } = await store.apply({ file: "dashboard.yaml", yaml: dashboardsYaml([item]), version });
    return { saved: changes[0]?.saved, notes };
  };
  const [from, to] = [stored?.definition.name, item.definition.name];
  if (stored === undefined || from === to) return await apply(stored?.version ?? "");
  const old = { kind: item.kind, name: stored.definition.name, version: stored.version };
  const renamed = `${from} is now named ${to}, so links to it have changed.`;
  if (store.rename !== undefined) return { saved: await store.rename(old, item), notes: [renamed] };
  const { saved, notes } = await apply("");
  const outcome = await store.delete(old).then(
    () => renamed,
    (error: unknown) => `${to} is a copy, and ${from} remains: ${failureOf(error).message}.`,
  );
  return { saved, notes: [outcome, ...notes] };
}
