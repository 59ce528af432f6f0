/** Why a node refuses a change to its rules, dashboards or views. */

import type { ItemRefusal } from "../../cluster/alerts/item-changes.js";
import type { SilenceRefusal } from "../../cluster/alerts/silence-changes.js";

export type AlertRefusal =
  | ItemRefusal
  | SilenceRefusal
  | { readonly code: "not-joined" | "not-stored"; readonly message: string };
