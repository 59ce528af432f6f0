/** Connects to a cluster, and maps the errors of its nodes to exit codes. */

import { isHostPort } from "../../base/host-port.js";
import { isSocketAddress } from "../../transport/grpc/node-address.js";
import { CommandError, EXIT, exitCodeOf, usageError } from "../exit-codes.js";
import { defaultNode } from "./default-node.js";
import { noNodeRespondsError } from "./find-node.js";
import { SignedAccess } from "./node-access.js";
import { NodeClientError } from "./node-client.js";
import { RoamingClient } from "./roaming-client.js";
import type { SharedConnections } from "./shared-connections.js";

/**
 * Runs `use` with a connection to `node`, or to the default node. It is a new one, unless `connections` has one. Errors from the node
 * become a {@link CommandError}.
 */
export async function withNode<Result>(
  node: string | undefined,
  use: (client: RoamingClient) => Promise<Result>,
  connections?: SharedConnections,
): Promise<Result> {
  try {
    if (connections !== undefined && node !== undefined) return await connections.use(node, () => connect(node), use);
    const client = await connect(node);
    try {
      return await use(client);
    } finally {
      client.close();
    }
  } catch (error) {
    if (error instanceof NodeClientError) throw new CommandError(exitCodeOf(error), error.message, error);
    throw error;
  }
}

/** The note for a file listing that may be incomplete. */
export const unreachableNote = (source: string): string =>
  `some nodes that provide ${source} did not respond, so files may be missing; check logmr members`;

/** Connects to the first of the comma-separated addresses that responds. */
async function connect(node: string | undefined): Promise<RoamingClient> {
  const addresses = (node ?? defaultNode() ?? "").split(",").flatMap((text) => text.trim() || []);
  if (addresses.length === 0) {
    throw usageError(
      "no node was specified, and none runs on this machine as this user; pass --node HOST:PORT (its gRPC address) or set LOGMR_NODE",
    );
  }
  for (const address of addresses) {
    if (isHostPort(address) || isSocketAddress(address)) continue;
    const problem = `the node address ${JSON.stringify(address)} is not HOST:PORT`;
    throw usageError(`${problem}; use its gRPC address, such as 10.0.0.5:7401`);
  }
  const access = new SignedAccess();
  const found = await access.find(addresses);
  if (typeof found !== "string") throw new CommandError(EXIT.unreachable, noNodeRespondsError(found));
  const others = addresses.filter((address) => address !== found);
  return new RoamingClient(found, others, access);
}
