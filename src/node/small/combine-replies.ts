/** Combines what several holders have replied. A result needs the partials of all of them. */

import type { NodeId } from "../../base/ids.js";
import type { CallFailure } from "../../job/holder-failure.js";
import { type HolderReply, NOT_SCANNED, type NotScanned, type Scanned } from "../../ports/holder-requests.js";

export const NOTHING_SCANNED: Scanned = { partials: [], ruledOutBytes: 0, skippedBytes: 0 };

/** Returns the reply that stands for holders which did not respond. */
export const failedReply = (holders: readonly NodeId[], cause: CallFailure): HolderReply => ({
  holders: [],
  scan: "unscanned",
  failed: holders.map((holder) => ({ holder, cause })),
});

export function combineScans(scans: readonly (Scanned | NotScanned)[]): Scanned | NotScanned {
  const reason = NOT_SCANNED.findLast((one) => scans.includes(one));
  const scanned = scans.filter((scan) => typeof scan !== "string");
  return (
    reason ?? {
      partials: scanned.flatMap(({ partials }) => partials),
      ruledOutBytes: scanned.reduce((sum, { ruledOutBytes }) => sum + ruledOutBytes, 0),
      skippedBytes: scanned.reduce((sum, { skippedBytes }) => sum + skippedBytes, 0),
    }
  );
}

export function combineReplies(replies: readonly HolderReply[]): HolderReply {
  const late = replies.flatMap((reply) => reply.late ?? []);
  const failed = replies.flatMap((reply) => reply.failed ?? []);
  return {
    holders: replies.flatMap(({ holders }) => holders),
    scan: combineScans(replies.map(({ scan }) => scan)),
    ...(late.length > 0 && { late }),
    ...(failed.length > 0 && { failed }),
  };
}
