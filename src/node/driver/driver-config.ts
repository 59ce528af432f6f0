/** The ports and settings of a node driver. */

import type { JobId } from "../../base/ids.js";
import type { NodeDescription, Retirement, View } from "../../cluster/member.js";
import type { Epoch } from "../../cluster/membership/epoch.js";
import type { Protocol } from "../../cluster/protocol.js";
import type { PseudonymKeyOf } from "../../job/masks.js";
import type { Note } from "../../job/note.js";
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
import type { TimeSummaries } from "./times/time-summaries.js";

export interface DriverPorts {
  readonly clock: Clock;
  readonly random: Random;
  /** Null for a standalone driver, as used by a local query. */
  readonly peerNetwork: PeerNetwork | null;
  readonly exchange: Exchange;
  /** If absent, port reachability is not checked. */
  readonly memberCheck?: MemberCheck;
  readonly store: Store;
  readonly executor: Executor;
  readonly catalog: SourceCatalog;
  readonly planner: Planner;
  /** Those of a local query, if it uses any. A durable driver keeps its own in the store. */
  readonly summaries?: TimeSummaries | undefined;
  /** If absent, only requests that carry their key can have pseudonyms. */
  readonly pseudonymKeyOf?: PseudonymKeyOf;
  /** Absent where jobs do not outlive the process. */
  readonly jobGuard?: JobGuard;
  /** The operator's log. */
  readonly log?: Log;
}

export interface DriverConfig {
  readonly self: NodeDescription;
  /** `HOST:PORT` of the nodes to join. Empty for the first node. */
  readonly seeds: readonly string[];
  readonly protocol: Protocol;
  /** The cluster ID in this node's credentials. Without credentials, nodes agree on an ID when they meet. */
  readonly cluster?: string;
  /** Absent without credentials. */
  readonly epoch?: Epoch;
  /** How long other nodes wait for this one after a graceful shutdown. Defaults to the protocol's `returnMs`. */
  readonly backWithinMs?: number;
  /** Called when an operator retires this node. It must then be stopped and not restarted. */
  readonly onRetired?: (retirement: Retirement) => void;
  /** Called when members report a different gRPC address for this node, which suggests that it was cloned. */
  readonly onDuplicateIdentity?: (record: NodeDescription) => void;
  /** Number of spans scanned concurrently. */
  readonly scanSlots: number;
  /** Whether the cluster may have members even if the store lists none, as after a disk replacement. */
  readonly mayHavePeers?: boolean;
  /** Returns warnings about the cluster to attach to each new job. */
  readonly clusterNotes?: (view: View) => readonly Note[];
  /**
   * Whether records and vertices are written to the store. A local query encodes nothing and treats every record as
   * durable.
   */
  readonly isDurable: boolean;
  /** Called when a job whose result this node computed has ended. */
  readonly onJobEnd?: (id: JobId) => void;
}
