/** What the two ends of a link tell each other about membership. See docs/internals/restricted-nodes.md. */

import type { NodeId } from "../../base/ids.js";
import type { NodeDescription, Restriction, Retirement } from "../member.js";

/** What the certificate of a restricted node says. */
export interface CertifiedNode extends Pick<Restriction, "sources" | "provenIn"> {
  readonly id: NodeId;
  readonly name: string;
}

/** The part of a status that comes from the node's own record. */
export interface OwnStatus extends Pick<NodeDescription, "incarnation" | "threads" | "zone"> {
  readonly version: string;
  readonly sources: readonly {
    readonly name: string;
    readonly isJournal: boolean;
    readonly isKeptInCluster: boolean;
  }[];
  /** Set once it is shutting down. See `Away`. */
  readonly returnMs?: number | undefined;
}

/** What a restricted node says about itself. Its name and the sources that it may offer come from its certificate. */
export interface LinkStatus extends OwnStatus {
  /** Differs between two processes with one identity. */
  readonly process: string;
  readonly gateways: readonly string[];
  readonly twins: readonly string[];
  /** See `Restriction.clockSkewMs`. */
  readonly clockSkewMs?: number | undefined;
  /** Requests the cluster's time. It is the node's monotonic time, which the reply repeats. */
  readonly sentMs?: number | undefined;
}

export interface FullNode {
  readonly id: string;
  readonly listen: string;
  readonly grpc: string;
}

export interface Directory {
  /** The ID of the sender. */
  readonly gateway: string;
  /** The nodes to use as gateways, best first. */
  readonly nodes: readonly FullNode[];
  /** The sources whose segments the sender stores. */
  readonly keptSources: readonly string[];
}

/** What a gateway sends, apart from calls. */
export type GatewayMessage =
  /** The first message. It is repeated when the full nodes change. */
  | { readonly kind: "directory"; readonly directory: Directory }
  /** Requests a status with a higher incarnation. `twin` is the host of another process with this identity, or empty. */
  | { readonly kind: "challenge"; readonly incarnation: number; readonly twin: string }
  /** The node has become a live member. */
  | { readonly kind: "accepted" }
  | { readonly kind: "retired"; readonly retirement: Retirement }
  /** `wallMs` is the cluster's Unix time. */
  | { readonly kind: "clock"; readonly sentMs: number; readonly wallMs: number };

/** A link is closed if a call or a challenge goes unanswered for this long. */
export const SILENCE_MS = 7_000;
/** Timers run before sockets are read, so this last part of the silence is counted separately, in case the gateway has stalled. */
export const LAST_CHANCE_MS = 1_000;
export const MAX_REPORTED_THREADS = 1_024;
