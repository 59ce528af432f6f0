/** The saved views and dashboards, which the navigation and Explore list. */

import { signal } from "@preact/signals";
import type { View } from "../../job/dashboard.js";
import type { SavedList } from "../dashboards/model.js";
import { request } from "./api.js";
import { columnsParam } from "./explore/view.js";
import { href } from "./location.js";
import { poll } from "./requests.js";
import { status } from "./status.js";

const POLL_MS = 15_000;

/** Undefined until it has loaded. */
export const saved = signal<SavedList | undefined>(undefined);

export function watchSaved(abort: AbortSignal): void {
  void poll<SavedList>("dashboards", POLL_MS, abort, ({ value }) => {
    if (value !== undefined) saved.value = value;
  });
}

/** Saves or deletes an item, and then loads the list again, also after a conflict. Throws like {@link request}. */
export async function changeSaved(route: string, body: object): Promise<void> {
  try {
    await request(route, body);
  } finally {
    saved.value = await request("dashboards").then(
      (response) => response.json(),
      () => saved.value,
    );
  }
}

/** In YAML, the table's own columns may be written as their headers are. */
function columnOf(name: string): string {
  const isOwn = /^(?:time|level|message|file)$/.test(name) || (name === "node" && !status.value.isLocal);
  return isOwn ? `_${name}` : name;
}

export function viewLink({ sources, search, since, until, columns, sort }: View): string {
  const inputs = sources?.map((name) => (status.value.isLocal || name.includes(":") ? name : `${name}:`));
  const fields = columns?.map(columnOf).filter((name) => !/^_(?:time|level|node|message)$/.test(name));
  const order = sort?.replace(/[^-].*/s, columnOf);
  return href("explore", { q: search, in: inputs, since, until, cols: columnsParam(fields), sort: order });
}
