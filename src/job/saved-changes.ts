/** Decides whether a change to dashboards and views may proceed. A local file and a cluster follow the same rules. */

import { canonicalJson } from "../base/canonical-json.js";
import type { Item, Saved, SavedKind } from "./dashboard.js";

/** Dashboards and views together. */
export const MAX_SAVED_ITEMS = 500;

export interface ApplyRequest {
  /** The name of the file, for error messages. */
  readonly file: string;
  readonly yaml: string;
  /** The version that the file's only item is based on, or empty if it must be new. Without it, items are replaced. */
  readonly version?: string | undefined;
}

export interface ItemName {
  readonly kind: SavedKind;
  readonly name: string;
}

export interface DeleteRequest extends ItemName {
  /** Without it, any version is deleted. */
  readonly version?: string | undefined;
}

export interface SavedChange {
  readonly saved: Saved;
  readonly action: "created" | "updated" | "unchanged";
}

export interface SavedRefusal {
  readonly code: "conflict" | "not-found" | "too-many" | "invalid-argument";
  readonly message: string;
}

export const nameOfItem = ({ kind, definition }: Item): ItemName => ({ kind, name: definition.name });

export const findItem = <Found extends Item>(items: readonly Found[], { kind, name }: ItemName): Found | undefined =>
  items.find((item) => item.kind === kind && item.definition.name === name);

export const actionOf = (before: Item | undefined, { definition }: Item): SavedChange["action"] =>
  before === undefined
    ? "created"
    : canonicalJson(before.definition) === canonicalJson(definition)
      ? "unchanged"
      : "updated";

export const changedMeanwhile = ({ kind, name }: ItemName, changedBy = "someone else"): SavedRefusal => ({
  code: "conflict",
  message: `${changedBy} changed the ${kind} ${name} in the meantime; load it again and repeat your change, or save yours under another name`,
});

export const itemNotFound = ({ kind, name }: ItemName): SavedRefusal => ({
  code: "not-found",
  message: `there is no ${kind} named ${JSON.stringify(name.slice(0, 100))}; see logmr dashboards list`,
});

/** Names are global, so a user finds out that one is taken. The message reveals nothing else about a hidden rule or item. */
export const nameUnavailable = (name: string): string => `the name ${name} is not available; choose another name`;

/** `version` is that of an {@link ApplyRequest}. */
export function applyRefusal(
  stored: readonly Saved[],
  items: readonly Item[],
  version: string | undefined,
): SavedRefusal | undefined {
  const added = items.filter((item) => findItem(stored, nameOfItem(item)) === undefined).length;
  if (added > 0 && stored.length + added > MAX_SAVED_ITEMS) {
    const problem = `there would be ${stored.length + added} dashboards and views; the maximum is ${MAX_SAVED_ITEMS}`;
    return { code: "too-many", message: `${problem}. Delete some with logmr dashboards delete` };
  }
  if (version === undefined) return undefined;
  const [item, other] = items;
  if (item === undefined || other !== undefined) {
    const message = "a save takes exactly one dashboard or view; for several, run logmr dashboards apply";
    return { code: "invalid-argument", message };
  }
  return conflictOf(stored, item, version);
}

function conflictOf(stored: readonly Saved[], item: Item, version: string): SavedRefusal | undefined {
  const { kind, name } = nameOfItem(item);
  const before = findItem(stored, { kind, name });
  // A save that changes nothing may be the retry of one that succeeded.
  if (before?.version === version || actionOf(before, item) === "unchanged") return undefined;
  // If another item was edited and given this name, the save creates a copy.
  const isNew = version === "" || stored.some((other) => other.version === version);
  if (before !== undefined) {
    const message = `a ${kind} named ${name} already exists; choose another name`;
    return isNew ? { code: "conflict", message } : changedMeanwhile({ kind, name }, before.changedBy);
  }
  const message = `the ${kind} that you edited was changed or deleted in the meantime; save ${name} as a new ${kind}`;
  return isNew ? undefined : { code: "conflict", message };
}

export function deleteRefusal(stored: readonly Saved[], request: DeleteRequest): SavedRefusal | undefined {
  const before = findItem(stored, request);
  if (before === undefined) return itemNotFound(request);
  if ((request.version ?? before.version) === before.version) return undefined;
  const problem = `${before.changedBy ?? "someone else"} changed the ${request.kind} ${request.name} in the meantime`;
  return { code: "conflict", message: `${problem}; load it again before you delete it` };
}
