/**
 * A secured cluster gets a new certificate issuer when a machine is compromised, which starts a new epoch. Only the
 * listed members remain. Earlier member records are discarded, because one forged record could retire an honest node
 * permanently.
 */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../member.js";

export interface Epoch {
  /** Identifies the issuer. */
  readonly issuer: string;
  /** The remaining members. Empty for the cluster's first issuer. */
  readonly stays: readonly NodeId[];
}

/**
 * Returns the members that enter an epoch, reset to incarnation 0 so that each member's own record replaces the result.
 */
export const staying = (members: readonly Member[], { stays }: Epoch): readonly Member[] =>
  members
    .filter(({ id }) => stays.includes(id))
    .map(({ away, retired, gone, blocked, ...member }) => ({ ...member, incarnation: 0, state: "alive" }));
