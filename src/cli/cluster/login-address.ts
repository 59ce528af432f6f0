/** Finds the gRPC address of the node that a user has signed in to, which may be behind forwarded ports. */

import { setTimeout as sleep } from "node:timers/promises";
import { findNode } from "../../client/remote/find-node.js";
import type { SignedIn } from "../../client/remote/signed-in.js";
import { probeTls } from "../../transport/grpc/probe-tls.js";

const PROBE_TIMEOUT_MS = 5_000;

/** Returns an address at which a node proves that it belongs to the cluster, preferring the first ones. */
export async function reachedAddress(addresses: readonly string[], signedIn: SignedIn): Promise<string | undefined> {
  const found = await findNode(addresses, async (address, signal) => {
    const late = sleep(PROBE_TIMEOUT_MS, { kind: "timeout" }, { ref: false });
    const { kind } = await Promise.race([probeTls(address, signedIn, signal), late]);
    return kind === "ready" ? undefined : kind;
  });
  return typeof found === "string" ? found : undefined;
}
