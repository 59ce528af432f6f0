/** The saved views and dashboards, which the navigation and Explore list. */

import { signal } from "@preact/signals";
import { compare } from "../../base/compare.js";
import type { SavedItem, SavedList } from "../dashboards/model.js";
import { messageOf, request } from "./api.js";
import { columnsParam } from "./explore/view.js";
import { href } from "./location.js";
import { clusterState, status } from "./status.js";

const POLL_MS = 15_000;

/** Undefined until it has loaded. */
export const saved = signal<SavedList | undefined>(undefined);

/** Why the list could not be loaded. */
export const savedError = signal<string | undefined>(undefined);

/** Counts the changes of this page. A list that was requested before one must not undo it. */
let changes = 0;

export async function loadSaved(): Promise<void> {
  const before = changes;
  try {
    const list: SavedList = await (await request("dashboards")).json();
    if (before !== changes) return;
    // While the store is unavailable, the items that were last seen stay.
    const { dashboards, views } = (list.problem !== null && saved.peek()) || list;
    const next = { ...list, dashboards, views };
    if (JSON.stringify(next) !== JSON.stringify(saved.peek())) saved.value = next;
    savedError.value = undefined;
  } catch (error) {
    savedError.value = messageOf(error);
  }
}

/** Keeps the list current until `abort`. */
export function watchSaved(abort: AbortSignal): void {
  const timer = setInterval(() => document.hidden || void loadSaved(), POLL_MS);
  const unsubscribe = clusterState.subscribe(() => void loadSaved());
  abort.addEventListener("abort", () => {
    clearInterval(timer);
    unsubscribe();
  });
}

/** Replaces the dashboard `name` with the result of a change. */
export function showDashboard(name: string, item: SavedItem<"dashboard"> | undefined): void {
  changes += 1;
  const list = saved.peek();
  if (list === undefined) return;
  const others = list.dashboards.filter(({ definition }) => ![name, item?.definition.name].includes(definition.name));
  const dashboards = [...others, ...(item ? [item] : [])];
  dashboards.sort((left, right) => compare(left.definition.name, right.definition.name));
  saved.value = { ...list, dashboards };
}

/** Saves or deletes an item, and then loads the list again, also after a conflict. Throws like {@link request}. */
export async function changeSaved(route: string, body: object): Promise<void> {
  try {
    await request(route, body);
  } finally {
    changes += 1;
    await loadSaved();
  }
}

/** In YAML, the table's own columns may be written as their headers are. */
function columnOf(name: string): string {
  const isOwn = /^(?:time|level|message|file)$/.test(name) || (name === "node" && !status.value.isLocal);
  return isOwn ? `_${name}` : name;
}

export function viewLink(item: SavedItem<"view">): string {
  const { search, since, until, columns, sort } = item.definition;
  const sources = item.inputs ?? item.definition.sources;
  const inputs = sources?.map((name) => (status.value.isLocal || name.includes(":") ? name : `${name}:`));
  const fields = columns?.map(columnOf).filter((name) => !/^_(?:time|level|node|message)$/.test(name));
  const order = sort?.replace(/[^-].*/s, columnOf);
  return href("explore", { q: search, in: inputs, since, until, cols: columnsParam(fields), sort: order });
}
