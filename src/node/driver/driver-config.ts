/** What a node is made of: its ports and its settings. */

import type { JobId } from "../../base/ids.js";
import type { NodeDescription, Retirement, View } from "../../cluster/member.js";
import type { Epoch } from "../../cluster/membership/epoch.js";
import type { Protocol } from "../../cluster/protocol.js";
import type { Clock, Random } from "../../ports/clock.js";
import type { Exchange } from "../../ports/exchange.js";
import type { Executor } from "../../ports/executor.js";
import type { JobGuard } from "../../ports/job-guard.js";
import type { Log } from "../../ports/log.js";
import type { MemberCheck } from "../../ports/member-check.js";
import type { PeerNetwork } from "../../ports/peer-network.js";
import type { Planner } from "../../ports/planner.js";
import type { SourceCatalog } from "../../ports/source-catalog.js";
import type { Store } from "../../ports/store.js";

export interface DriverPorts {
  readonly clock: Clock;
  readonly random: Random;
  /** Null for a node on its own, such as the embedded one. */
  readonly peerNetwork: PeerNetwork | null;
  readonly exchange: Exchange;
  /** Absent where nobody checks whether members can be reached. */
  readonly memberCheck?: MemberCheck;
  readonly store: Store;
  readonly executor: Executor;
  readonly catalog: SourceCatalog;
  readonly planner: Planner;
  /** Absent where jobs do not outlive the process. */
  readonly jobGuard?: JobGuard;
  /** What operators should know. Absent where there is none. */
  readonly log?: Log;
}

export interface DriverConfig {
  readonly self: NodeDescription;
  /** `HOST:PORT` of the nodes to join; none for the first one. */
  readonly seeds: readonly string[];
  readonly protocol: Protocol;
  /** The cluster that this node's credentials are of: 20 hex digits. Without them nodes agree on one as they meet. */
  readonly cluster?: string;
  /** Absent without credentials. */
  readonly epoch?: Epoch;
  /** How long others wait for this node once it was stopped in order; `returnMs` of the protocol when absent. */
  readonly backWithinMs?: number;
  /** Called when a person has taken this node out of its cluster for good: it is to be stopped, and not started again. */
  readonly onRetired?: (retirement: Retirement) => void;
  /** Called when members say that this node is at another gRPC address than it is: a copy of it may be there. */
  readonly onOtherSelf?: (address: string) => void;
  /** Spans scanned at a time. */
  readonly scanSlots: number;
  /** Whether the cluster may have members even if the store lists none, as after a disk replacement. */
  readonly mayHavePeers?: boolean;
  /** Returns warnings about the cluster to attach to each new job. */
  readonly clusterNotes?: (view: View) => readonly string[];
  /**
   * Whether records and vertices go to the store. Embedded they do not: nothing is encoded, and a record counts as kept as
   * soon as it is known.
   */
  readonly isDurable: boolean;
  /** Told when a job has ended whose answer this node computed. */
  readonly onJobEnd?: (id: JobId) => void;
}
