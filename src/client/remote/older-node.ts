/** The error for a node that is too old for a request. */

import { packageVersion } from "../../base/package-root.js";
import { safeText } from "../../base/safe-text.js";
import { masksOf } from "../../job/masks.js";
import { isCurrent, isOutdated, outdatedMembers, PREVIOUS_RELEASE, remedyFor } from "../../job/releases.js";
import { CommandError, EXIT } from "../exit-codes.js";
import type { RoamingClient } from "./roaming-client.js";

/**
 * Throws if an outdated member makes the node plan for that member's release, which may misread the SQL of this client. A node
 * of this release leaves such members out instead.
 */
export async function refuseOutdatedPlanner(client: RoamingClient): Promise<void> {
  const { self, members } = await client.cluster();
  const outdated = outdatedMembers(members);
  if (outdated.length === 0 || members.some((member) => member.id === self && isCurrent(member))) return;
  if (members.some((member) => member.id === self && isOutdated(member)))
    throw await olderNodeError(client, "run this command");
  const problem = `the node at ${client.address} plans for a version older than ${PREVIOUS_RELEASE}, which this client does not support`;
  throw new CommandError(EXIT.failed, `${problem}; ${safeText(remedyFor(outdated))}`);
}

/** Throws if a value of `--format` has masks or computed fields, and the node would report them as an invalid format. */
export async function refuseOlderFields(client: RoamingClient, format: string | undefined): Promise<void> {
  if (format === undefined || checkedClients.has(client)) return;
  const isMasked = masksOf(format) !== undefined;
  if (!isMasked && (await import("../../engine/front/format-spec.js")).fieldSetsOf(format).length === 0) return;
  const { self, members } = await client.cluster();
  if (!members.some((member) => member.id === self && !isOutdated(member)))
    throw await olderNodeError(client, isMasked ? "mask logs" : "compute fields");
  checkedClients.add(client);
}

const checkedClients = new WeakSet<RoamingClient>();

/** Names the versions of the node and of this client. `action` completes "which cannot …". */
async function olderNodeError(client: RoamingClient, action: string): Promise<CommandError> {
  const cluster = await client.cluster().catch(() => undefined);
  const version = cluster?.members.find(({ id }) => id === cluster.self)?.version;
  const theirs = version ? `version ${safeText(version)}` : "an older version";
  return new CommandError(
    EXIT.failed,
    `the node at ${client.address} runs ${theirs}, which cannot ${action}; upgrade it to this client's version, ` +
      `${packageVersion()}, or choose a newer node with --node`,
  );
}
