/** Prepares a value of `--format` for a node. */

import { orElse } from "../../base/or-else.js";
import { masksOf } from "../../job/masks.js";
import { refuseOlderFields } from "./older-node.js";
import type { RoamingClient } from "./roaming-client.js";

/** Throws a `CommandError` if the node is too old for the value. */
export async function clusterFormat(client: RoamingClient, format: string | undefined): Promise<string | undefined> {
  await refuseOlderFields(client, format);
  if (masksOf(format) === undefined) return format;
  const { withOwnPseudonymKey } = await import("../pseudonym-key.js");
  // A secured cluster has its own key, so its clients need no writable directory.
  return orElse(() => withOwnPseudonymKey(format), format);
}
