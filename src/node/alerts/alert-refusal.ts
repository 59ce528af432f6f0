/** Why a node refuses a change to its rules, dashboards or views. */

import type { ItemRefusal } from "../../cluster/alerts/item-changes.js";

export type AlertRefusal = ItemRefusal | { readonly code: "not-joined" | "not-stored"; readonly message: string };
