/** Checks a client's changes of dashboards and views against the table and the client's permissions, and turns them into entries. */

import type { Item, Saved } from "../../job/dashboard.js";
import {
  actionOf,
  applyRefusal,
  type DeleteRequest,
  deleteRefusal,
  type ItemName,
  itemNotFound,
  nameOfItem,
  nameUnavailable,
  type SavedChange,
  type SavedRefusal,
} from "../../job/saved-changes.js";
import { includesPartOf, isWithinRights, reachOf, sourceOfEntry } from "../../job/source-rights.js";
import { forbiddenMessage, type Sources } from "../../job/submitter.js";
import type { AlertTable } from "./alert-table.js";
import { type Entry, type StoredItem, versionAfter } from "./entries.js";
import type { ChangeRefusal, Editor, Planned } from "./rule-changes.js";
import { isLiveItem, type LiveItem, savedOf } from "./saved-entries.js";

export type ItemRefusal = SavedRefusal | ChangeRefusal;

export interface ItemRequest {
  readonly items: readonly (Item & Pick<StoredItem, "sources">)[];
  /** See `ApplyRequest.version`. */
  readonly version: string | undefined;
  /** The ID of the node that makes the change. */
  readonly node: string;
}

const allSaved = (table: AlertTable): readonly Saved[] => table.all().filter(isLiveItem).map(savedOf);

function liveItem(table: AlertTable, { kind, name }: ItemName): LiveItem | undefined {
  const entry: Entry | undefined = table.byKey(`${kind}/${name}`);
  return isLiveItem(entry) ? entry : undefined;
}

/** An item without sources reads all of its viewer's. Its queries may concern any of them, so a limited user does not see it. */
function isVisible({ value: { sources, owner } }: LiveItem, { applier }: Editor): boolean {
  const permitted: Sources = applier?.sources ?? "all";
  if (sources === "all") return permitted === "all" || owner === applier?.name;
  return isWithinRights(sources, permitted);
}

/** Panels run with their viewer's rights, so only an item's text needs protection. It concerns what its author could read. */
function reachOfItem(inputs: Sources, { applier }: Editor): Sources {
  const permitted = applier?.sources ?? "all";
  if (inputs === "all") return inputs;
  return inputs.flatMap((input) =>
    isWithinRights([input], permitted) ? input : reachOf(permitted, [sourceOfEntry(input)]),
  );
}

export const visibleItems = (table: AlertTable, editor: Editor): readonly Saved[] =>
  table
    .all()
    .filter(isLiveItem)
    .flatMap((entry) => (isVisible(entry, editor) ? savedOf(entry) : []));

function ownerRefusal(entry: LiveItem | undefined, editor: Editor): ChangeRefusal | undefined {
  if (entry === undefined || editor.isAdmin) return undefined;
  if (!isVisible(entry, editor)) return { code: "forbidden", message: nameUnavailable(entry.name) };
  if (entry.value.owner === editor.applier?.name) return undefined;
  const problem = `the ${entry.kind} ${entry.name} belongs to another user; only that user or an admin can change it`;
  return { code: "forbidden", message: `${problem}. Save a copy under another name` };
}

function sourceRefusal({ applier }: Editor, item: ItemRequest["items"][number]): ChangeRefusal | undefined {
  const sources = item.sources === "all" ? [] : item.sources.map(sourceOfEntry);
  const source = sources.find((each) => !includesPartOf(applier?.sources ?? "all", each));
  if (applier === undefined || source === undefined) return undefined;
  return { code: "forbidden", message: `${item.kind} ${item.definition.name}: ${forbiddenMessage(applier, source)}` };
}

/** Creates or replaces items, all or none. An item keeps its owner when an admin changes it. */
export function applyItems(
  table: AlertTable,
  { items, version, node }: ItemRequest,
  editor: Editor,
  wallMs: number,
): (Planned & { readonly changes: readonly SavedChange[] }) | ItemRefusal {
  const [refusal = applyRefusal(allSaved(table), items, version)] = items.flatMap(
    (item) => sourceRefusal(editor, item) ?? ownerRefusal(liveItem(table, nameOfItem(item)), editor) ?? [],
  );
  if (refusal !== undefined) return refusal;
  const planned = items.map((item): { readonly entry: LiveItem; readonly action: SavedChange["action"] } => {
    const { kind, definition } = item;
    const { name } = definition;
    const [last, before] = [table.get(kind, name), liveItem(table, { kind, name })];
    const action = actionOf(before && savedOf(before), item);
    if (before !== undefined && action === "unchanged") return { entry: before, action };
    const changedBy = editor.applier?.name;
    const owner = before === undefined ? changedBy : before.value.owner;
    const next = versionAfter(last, wallMs);
    const value: StoredItem = {
      definition,
      sources: reachOfItem(item.sources, editor),
      ...(owner !== undefined && { owner }),
      ...(changedBy !== undefined && { changedBy }),
      changedMs: wallMs,
      edits: { ...before?.value.edits, [node]: next },
    };
    return {
      entry: { kind, name, epoch: (last?.epoch ?? 0) + Number(before === undefined), version: next, value },
      action,
    };
  });
  return {
    entries: planned.map(({ entry }) => entry),
    changes: planned.map(({ entry, action }) => ({ saved: savedOf(entry), action })),
  };
}

export const tombstoneOf = (entry: LiveItem, wallMs: number): Entry => ({
  kind: entry.kind,
  name: entry.name,
  epoch: entry.epoch + 1,
  version: versionAfter(entry, wallMs),
  value: null,
});

/** An item that the client may not see is reported as missing. */
export function deleteItem(
  table: AlertTable,
  request: DeleteRequest,
  editor: Editor,
  wallMs: number,
): Planned | ItemRefusal {
  const entry = liveItem(table, request);
  if (entry === undefined || !isVisible(entry, editor)) return itemNotFound(request);
  return (
    ownerRefusal(entry, editor) ?? deleteRefusal([savedOf(entry)], request) ?? { entries: [tombstoneOf(entry, wallMs)] }
  );
}
