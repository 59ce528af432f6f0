/** Drives the {@link ClusterGate}, which keeps nodes of other clusters away from the membership core. */

import { ClusterGate, type GateInput } from "../../cluster/identity/cluster-gate.js";
import { CLUSTER_STATE_KEY, OwnCluster } from "../../cluster/identity/own-cluster.js";
import type { Member, View } from "../../cluster/member.js";
import type { MembershipInput } from "../../cluster/membership/membership-events.js";
import type { MembershipMessage } from "../../cluster/membership/messages.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import { encodeControl } from "./wire.js";

export class GateDriver {
  readonly #ports: DriverPorts;
  readonly #gate: ClusterGate;
  readonly #config: DriverConfig;

  /** `view` returns the current view of the membership core. */
  constructor(ports: DriverPorts, config: DriverConfig, view: () => View) {
    const { self, seeds, protocol, cluster } = config;
    this.#config = config;
    this.#ports = ports;
    const stored = ports.peerNetwork === null ? undefined : ports.store.getState(CLUSTER_STATE_KEY);
    const own = new OwnCluster(self.id, stored, protocol, cluster);
    const others = seeds.filter((address) => address !== self.listen);
    this.#gate = new ClusterGate(own, others, protocol, view);
  }

  /** The cluster ID: 20 hex digits. */
  get cluster(): string {
    return this.#gate.cluster;
  }

  /** Returns false if another cluster recently answered at this address. */
  mayDial(address: string): boolean {
    return this.#gate.mayDial(this.#ports.clock.nowMs(), address);
  }

  /** Forwards input from nodes of this cluster to `pass`. */
  take(nowMs: number, input: GateInput, pass: (input: MembershipInput) => void): void {
    if (input.kind === "message" || input.kind === "gossip") this.#detectClones(input.message);
    const { peerNetwork, store, log } = this.#ports;
    for (const effect of this.#gate.step(nowMs, input)) {
      switch (effect.kind) {
        case "pass":
          pass(effect.input);
          break;
        case "hello":
          peerNetwork?.send(effect.to, encodeControl({ core: "hello", message: effect.hello }));
          break;
        case "hang-up":
          peerNetwork?.hangUp(effect.peer);
          break;
        case "persist":
          store.putState(CLUSTER_STATE_KEY, effect.cluster);
          break;
        case "foreign-cluster":
          log?.error(effect.clusters, foreignClusterMessage(effect.address, effect.clusters));
          break;
      }
    }
  }

  #detectClones(message: MembershipMessage): void {
    const { self, onDuplicateIdentity } = this.#config;
    if (onDuplicateIdentity === undefined) return;
    for (const record of recordsIn(message))
      if (record.id === self.id && record.grpc !== self.grpc) onDuplicateIdentity(record);
  }
}

function recordsIn(message: MembershipMessage): readonly Member[] {
  if (message.kind === "news" || message.kind === "sync") return message.members;
  return message.kind === "ping" && message.about !== null ? [message.about] : [];
}

const foreignClusterMessage = (
  address: string,
  { theirs, ours }: { readonly theirs: string; readonly ours: string },
): string =>
  `${address} belongs to cluster ${theirs}, but this node belongs to ${ours}; remove it from --join, or move this node there with --new-identity`;
