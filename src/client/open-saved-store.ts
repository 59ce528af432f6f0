/** Chooses where dashboards and saved views are kept, and loads only that store. */

import { join } from "node:path";
import { configDirectory } from "./config-directory.js";
import type { SavedStore } from "./dashboards/saved-store.js";

export interface StoreOptions {
  /** Takes precedence. */
  readonly file: string | undefined;
  /** Selects the file in the user's configuration directory. */
  readonly isLocal: boolean;
  /** The default is the user's cluster. */
  readonly node: string | undefined;
}

export async function openSavedStore({ file, isLocal, node }: StoreOptions): Promise<SavedStore> {
  if (file === undefined && !isLocal) return (await import("./remote/dashboards.js")).clusterStore(node);
  return new (await import("./dashboards/file-store.js")).FileStore(file ?? join(configDirectory(), "dashboards.yaml"));
}
