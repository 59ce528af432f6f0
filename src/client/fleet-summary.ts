/** Decides which members the summary of a large cluster shows. */

import type { ListedMember } from "../wire/wire-cluster.js";

/** A cluster with more members is summarized. */
export const MAX_LISTED_MEMBERS = 24;

/** Whether a member is absent, has a wrong clock or has a blocked port. */
export const needsAttention = ({ state, clockSkewMs, blocked = [] }: ListedMember): boolean =>
  state !== "alive" || clockSkewMs !== undefined || blocked.length > 0;
