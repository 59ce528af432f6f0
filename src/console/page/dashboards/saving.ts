/** Reads and changes the stored dashboards. Every change names the version that it is based on. */

import type { Dashboard } from "../../../job/dashboard.js";
import type { SavedItem, SavedList, SaveRequest, SaveResponse } from "../../dashboards/model.js";
import { messageOf, request } from "../api.js";
import { clock } from "../times.js";
import { toast } from "../toast.js";

export type Stored = SavedItem<"dashboard">;

export const titleOf = ({ title, name }: Dashboard): string => title ?? name;

/** Returns a valid name, such as `shop-api` for `Shop API`. */
export const nameFor = (title: string): string =>
  title
    .normalize("NFKD")
    .toLowerCase()
    .replace(/\p{M}/gu, "")
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, 64)
    .replace(/^-|-$/g, "") || "dashboard";

export const fetchList = async (): Promise<SavedList> => await (await request("dashboards")).json();

/** For example, ` by ada at 14:05`. Empty for a local file. */
export const changeText = ({ changedBy, changedMs }: Stored): string =>
  `${changedBy === undefined ? "" : ` by ${changedBy}`}${changedMs === undefined ? "" : ` at ${clock(changedMs)}`}`;

export type Outcome =
  | { readonly kind: "done"; readonly item: Stored }
  | { readonly kind: "failed"; readonly message: string }
  /** Someone else saved first. `newer` is their version, unless they deleted the dashboard. */
  | { readonly kind: "conflict"; readonly message: string; readonly newer: Stored | undefined };

async function attempt(base: Stored | undefined, change: () => Promise<Stored>): Promise<Outcome> {
  try {
    return { kind: "done", item: await change() };
  } catch (error) {
    const isConflict = base !== undefined && error instanceof Error && "code" in error && error.code === "conflict";
    const list = isConflict ? await fetchList().catch(() => undefined) : undefined;
    const newer = list?.dashboards.find(({ definition }) => definition.name === base?.definition.name);
    if (list === undefined || newer?.version === base?.version) return { kind: "failed", message: messageOf(error) };
    const what = newer === undefined ? "deleted" : `changed${changeText(newer)}`;
    return { kind: "conflict", newer, message: `Not saved: this dashboard was ${what} after you opened it.` };
  }
}

/** Without `base`, the dashboard must be new. */
export const saveDashboard = (content: Omit<SaveRequest<"dashboard">, "version">, base?: Stored): Promise<Outcome> =>
  attempt(base, async () => {
    const response = await request("dashboards/save", { ...content, version: base?.version });
    const saved: SaveResponse<"dashboard"> = await response.json();
    toast(["Saved.", ...saved.notes].join(" "));
    return saved;
  });

export const deleteDashboard = (base: Stored): Promise<Outcome> =>
  attempt(base, async () => {
    await request("dashboards/delete", { name: base.definition.name, version: base.version });
    return base;
  });
