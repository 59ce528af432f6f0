/** Where dashboards and saved views are kept: in a local file, or on a cluster. */

import type { Item, Saved } from "../../job/dashboard.js";
import type { ApplyRequest, DeleteRequest, SavedChange } from "../../job/saved-changes.js";

export interface Changed {
  /** Warnings for the user, such as a node that does not have the change yet. */
  readonly notes: readonly string[];
}

/** Every method throws a YamlError or a `CommandError`. The cause of a conflict has the code `conflict`. */
export interface SavedStore {
  /** Undefined for a cluster. */
  readonly file: string | undefined;
  /** Returns what the user may see. */
  list(): Promise<readonly Saved[]>;
  /** Creates or replaces the items of a file, all or none. */
  apply(request: ApplyRequest): Promise<Changed & { readonly changes: readonly SavedChange[] }>;
  /** Replaces an item with one of another name, in its place. A store without it has no places or comments to keep. */
  rename?(from: DeleteRequest, item: Item): Promise<Saved>;
  delete(request: DeleteRequest): Promise<Changed>;
}
