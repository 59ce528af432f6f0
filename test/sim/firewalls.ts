/** Firewalls that block gRPC and gossip separately, by direction. */

import type { NodeId } from "../../src/base/ids.js";
import type { RandomStream } from "../support/random-stream.js";
import type { Firewall } from "./sim-options.js";
import type { SimulatedCluster } from "./simulated-cluster.js";
import type { Port } from "./simulated-network.js";

/** Blocks ports until `unblockAll`. Each pair of nodes can still gossip in one direction, so all stay alive. */
export function raiseFirewall(
  { remaining, network, sources, tally }: SimulatedCluster,
  kind: Firewall,
  random: RandomStream,
): void {
  const ids = remaining.map(({ id }) => id);
  const [caller, holder] = [random.pick(ids), random.pick(sources.files).node];
  const rules: Record<Firewall, (from: NodeId, to: NodeId, port: Port) => boolean> = {
    "only-gossip": (_from, _to, port) => port === "gRPC",
    "one-direction": (from, to) => from === caller && to === holder,
    "closed-port": (_from, to, port) => to === holder && port === "gRPC",
    "no-inbound": (_from, to) => to === holder,
    "no-outbound": (from, _to, port) => from === caller && port === "gRPC",
    random: (from, to, port) => random.chance(0.3) && (port === "gRPC" || !network.isBlocked(to, from, port)),
  };
  tally.add(kind);
  for (const from of ids)
    for (const to of ids)
      for (const port of ["gRPC", "gossip"] as const)
        if (from !== to && rules[kind](from, to, port)) network.block(from, to, port);
}
