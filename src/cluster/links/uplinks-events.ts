/** Inputs and effects of `UplinksCore`. A link is identified by its address, and has no inputs after it was lost or closed. */

import type { Retirement } from "../member.js";
import type { FullNode, GatewayMessage, LinkStatus, OwnStatus } from "./link-messages.js";

export type UplinksInput =
  /** Due at `dueMs`. */
  | { readonly kind: "tick" }
  /** The node's own record has changed. */
  | { readonly kind: "own"; readonly own: OwnStatus }
  /** The response to `find-seeds`. */
  | { readonly kind: "seeds"; readonly seeds: readonly string[] }
  /** A peer-to-peer port has named the gRPC addresses to try. With `isRenewed`, the node has received a new certificate. */
  | {
      readonly kind: "contacted";
      readonly address: string;
      readonly grpc: readonly string[];
      readonly isRenewed: boolean;
    }
  | { readonly kind: "contact-failed"; readonly address: string; readonly reason: string }
  | { readonly kind: "message"; readonly address: string; readonly message: GatewayMessage }
  | { readonly kind: "lost"; readonly address: string; readonly reason: string };

export type UplinksEffect =
  | { readonly kind: "find-seeds" }
  /** Ask a peer-to-peer port for its gRPC address and its issuer. */
  | { readonly kind: "contact"; readonly address: string; readonly isSeed: boolean }
  | { readonly kind: "connect"; readonly address: string }
  | { readonly kind: "close"; readonly address: string }
  | { readonly kind: "report"; readonly address: string; readonly status: LinkStatus }
  /** Persist the full nodes, so that the node finds them after its seeds are gone. */
  | { readonly kind: "remember"; readonly nodes: readonly FullNode[] }
  /** A gateway lists this node as alive. */
  | { readonly kind: "accepted"; readonly address: string }
  | { readonly kind: "retired"; readonly retirement: Retirement }
  | { readonly kind: "warn"; readonly address: string; readonly reason: string; readonly message: string };
