/** Finds the gRPC address of the node that a user has signed in to, which may be behind forwarded ports. */

import { setTimeout as sleep } from "node:timers/promises";
import { formatHostPort, isHostPort, parseHostPort } from "../../base/host-port.js";
import { findNode } from "../../client/remote/find-node.js";
import type { SignedIn } from "../../client/remote/signed-in.js";
import { probeTls } from "../../transport/grpc/probe-tls.js";

const PROBE_TIMEOUT_MS = 5_000;

/** Returns addresses on the host of `login`: the advertised port, and the next port, since a pair is usually forwarded as a pair. */
export function grpcCandidates(login: string, advertised: string): readonly string[] {
  const { host, port } = parseHostPort(login);
  return [parseHostPort(advertised).port, port + 1]
    .map((each) => formatHostPort({ host, port: each }))
    .filter(isHostPort);
}

/** Returns an address at which a node proves that it belongs to the cluster, preferring the first ones. */
export async function reachedAddress(addresses: readonly string[], signedIn: SignedIn): Promise<string | undefined> {
  const found = await findNode(addresses, async (address, signal) => {
    const late = sleep(PROBE_TIMEOUT_MS, { kind: "timeout" }, { ref: false });
    const { kind } = await Promise.race([probeTls(address, signedIn, signal), late]);
    return kind === "ready" ? undefined : kind;
  });
  return typeof found === "string" ? found : undefined;
}
