/** Changes the stored dashboards. Every change names the version that the user saw. Each function throws like `request`. */

import type { Dashboard } from "../../../job/dashboard.js";
import type { Choice, EditRequest, EditResponse, SavedItem, SaveResponse } from "../../dashboards/model.js";
import { request } from "../api.js";
import { ConflictError } from "../modal-form.js";
import { changeSaved, loadSaved, showDashboard } from "../saved.js";
import { clock } from "../times.js";
import { toast } from "../toast.js";

export type Stored = SavedItem<"dashboard">;

export const titleOf = ({ title, name }: Dashboard): string => title ?? name;

/** For example, ` by ada at 14:05`. Empty for a local file. */
export const changeText = ({ changedBy, changedMs }: Stored): string =>
  `${changedBy === undefined ? "" : ` by ${changedBy}`}${changedMs === undefined ? "" : ` at ${clock(changedMs)}`}`;

export async function createDashboard(definition: Dashboard): Promise<Stored> {
  const saved: SaveResponse<"dashboard"> = await (await request("dashboards/save", { definition })).json();
  showDashboard(definition.name, saved);
  toast(["Saved.", ...saved.notes].join(" "));
  return saved;
}

/** Returns the stored result, or null if the user has accepted a deletion. Throws a {@link ConflictError} too. */
export async function editDashboard(edit: EditRequest, choice?: Choice): Promise<Stored | null> {
  const response: EditResponse = await (await request("dashboards/edit", { ...edit, ...choice })).json();
  if (response.kind === "conflict") {
    if (response.version !== "") await loadSaved();
    throw new ConflictError(response);
  }
  showDashboard(edit.base.name, response.item ?? undefined);
  toast([response.item === null ? "The dashboard stays deleted." : "Saved.", ...response.notes].join(" "));
  return response.item;
}

export const deleteDashboard = ({ definition, version }: Stored): Promise<void> =>
  changeSaved("dashboards/delete", { name: definition.name, version });
