/** The error for a node that is too old for a request. */

import { packageVersion } from "../../base/package-root.js";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../exit-codes.js";
import type { RoamingClient } from "./roaming-client.js";

/** Names the versions of the node and of this client. `action` completes "which cannot …". */
export async function olderNodeError(client: RoamingClient, action: string): Promise<CommandError> {
  const cluster = await client.cluster().catch(() => undefined);
  const version = cluster?.members.find(({ id }) => id === cluster.self)?.version;
  const theirs = version ? `version ${safeText(version)}` : "an older version";
  return new CommandError(
    EXIT.failed,
    `the node at ${client.address} runs ${theirs}, which cannot ${action}; upgrade it to this client's version, ` +
      `${packageVersion()}, or choose a newer node with --node`,
  );
}
