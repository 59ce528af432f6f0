/** How a node reaches its cluster. A full node has listeners, and a restricted one has links. */

import type { Member, Retirement } from "../cluster/member.js";
import type { KeepSettings } from "../keep/keep-settings.js";
import type { Exchange } from "../ports/exchange.js";
import type { MemberCheck } from "../ports/member-check.js";
import type { PeerNetwork } from "../ports/peer-network.js";
import type { Dialer } from "./adapters/grpc/peers/dialer.js";
import type { ServedNode } from "./adapters/grpc/services/cluster-service.js";
import type { TwinHandler } from "./adapters/libp2p/twin-streams.js";
import type { InspectorPorts } from "./adapters/links/guard/inspector.js";
import type { NodeMetrics } from "./adapters/metrics/node-metrics.js";
import type { NodeDriver } from "./driver/node-driver.js";
import type { SingleSignOn } from "./security/sso/single-sign-on.js";
import type { ConfigError, NodeConfig } from "./settings/config.js";
import type { Listeners } from "./settings/listeners.js";

/** The parts of a running node that its connections serve. */
export interface Running {
  readonly driver: NodeDriver;
  readonly served: ServedNode;
  readonly metrics: NodeMetrics;
  readonly onRetired: (retirement: Retirement) => void;
  readonly onUnusable: (error: ConfigError) => void;
}

export interface Connections {
  readonly dialer: Dialer;
  readonly network: PeerNetwork;
  /** Absent on a node that has no peers to check. */
  readonly memberCheck?: MemberCheck;
  /** Absent on a node without the cluster's key. */
  readonly sso?: SingleSignOn | undefined;
  /** The addresses with their real ports. They are empty for listeners that the node lacks. */
  readonly bound: Listeners;
  /** Whether a restricted node has no gateway. Absent on a full node. */
  readonly isUnlinked?: () => boolean;
  /** Returns the exchange. The ports check the replies of restricted members. */
  exchangeWith(ports: Omit<InspectorPorts, "send">, onMissed: (member: Member) => void): Exchange;
  /** Takes the sources and their retention, at the start and on each reload. Returns the settings for the keepers, or throws a ConfigError. */
  configure(config: Pick<NodeConfig, "sources" | "keep">): KeepSettings;
  /** Sets the receiver of reports that another process has this node's identity. */
  serveTwins(handler: TwinHandler): void;
  /** Resolves when the node may announce that it is ready. */
  serve(running: Running): Promise<void>;
  /** Tells health checks that the node is shutting down. */
  reportNotServing(): void;
}
