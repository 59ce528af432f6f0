/** What comes into {@link Membership} and what goes out of it. */

import type { NodeId } from "../../base/ids.js";
import type { Member, NodeDescription, Retirement, View } from "../member.js";
import type { MembershipMessage } from "./messages.js";

export interface RetireInput extends Retirement {
  /** The driver's number for who asks. */
  readonly caller: number;
  readonly member: NodeId;
}

/** What a node learns of itself while it runs. */
export type OwnChanges = Partial<Pick<NodeDescription, "blocked" | "cluster" | "isUntried" | "sources">>;

export type MembershipInput =
  /** `address`: what was dialled to get here, if known. */
  | { readonly kind: "connected"; readonly peer: NodeId; readonly address: string | undefined }
  | { readonly kind: "disconnected"; readonly peer: NodeId }
  | { readonly kind: "dial-failed"; readonly address: string }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: MembershipMessage }
  | { readonly kind: "gossip"; readonly from: NodeId; readonly message: MembershipMessage }
  /** What an earlier life of this node wrote down; the first input, if there is any. */
  | {
      readonly kind: "remembered";
      readonly members: readonly Member[];
      readonly absentMs?: ReadonlyMap<NodeId, number>;
    }
  /** The nodes to join are others now. */
  | { readonly kind: "seeds"; readonly seeds: readonly string[] }
  /** This node has something else to say of itself. */
  | { readonly kind: "own"; readonly changes: OwnChanges }
  | { readonly kind: "tick" }
  /** This node has no membership history, but its credentials show that the cluster may have other members. */
  | { readonly kind: "await-peers" }
  /** The event loop of this node was late, by `lagMs` of the protocol or more; or its scans are as if it were ill. */
  | { readonly kind: "lagged"; readonly lateMs: number }
  /** A person takes a member out for good; not this node itself. */
  | ({ readonly kind: "retire" } & RetireInput)
  /** A query is to be planned; `caught-up` answers with its number once this node knows the members as others do. */
  | { readonly kind: "catch-up"; readonly number: number }
  /** What was to be told once the members were written down. */
  | { readonly kind: "on-disk"; readonly to: NodeId; readonly number: number }
  /** This node stops, and is expected back within this time. */
  | { readonly kind: "leave"; readonly returnMs: number; readonly retired?: Retirement };

export type MembershipEffect =
  | { readonly kind: "dial"; readonly address: string }
  /** Nothing comes through this connection any more. */
  | { readonly kind: "hang-up"; readonly peer: NodeId }
  | { readonly kind: "send"; readonly to: NodeId; readonly message: MembershipMessage }
  | { readonly kind: "publish"; readonly message: MembershipMessage }
  /** Everyone but this node itself, to be written down for its next life. */
  | {
      readonly kind: "remember";
      readonly members: readonly Member[];
      /** To come back as an input when they are on disk. */
      readonly onDisk?: { readonly to: NodeId; readonly number: number };
    }
  /** `copies` nodes, this one among them, have it on disk that the member is retired. */
  | { readonly kind: "retired"; readonly caller: number; readonly copies: number }
  | { readonly kind: "caught-up"; readonly numbers: readonly number[] }
  /** This node was taken out for good: it ends, and does not come back. */
  | { readonly kind: "retire-self"; readonly retirement: Retirement }
  | { readonly kind: "view-changed"; readonly view: View; readonly joined: boolean }
  /** The view by which work is placed; see `stable-view.ts`. */
  | { readonly kind: "placement-changed"; readonly view: View };
