/** Hides the checksums in the tail positions of a masked user, who also cannot move a position into the middle of a secret. */

import { type FeedCursor, FilePosition, type FollowResponse } from "../../../../generated/logmr/v1/tail.js";
import { fromOpaque, toOpaque } from "../../../security/opaque-bytes.js";

const purposeOf = (feed: string): string => `position in ${feed}`;

export function hidePositions(response: FollowResponse, secret: string): FollowResponse {
  if (response.part?.$case !== "batch") return response;
  const batch = response.part.value;
  const positions = batch.positions.map((position) => ({
    ...position,
    // The cursor of a journal entry ends with a hash of its fields.
    identity: position.identity.replace(/;x=\w+/, ""),
    headCrc32: 0,
    lastCrc32: 0,
    encrypted: toOpaque(FilePosition.encode(position).finish(), secret, purposeOf(batch.feed)),
  }));
  return { part: { $case: "batch", value: { ...batch, positions } } };
}

/** Returns undefined if any position did not come from {@link hidePositions}. */
export function restorePositions({ feed, positions: hidden }: FeedCursor, secret: string): FeedCursor | undefined {
  const positions = hidden.flatMap(({ encrypted }) => {
    const bytes = encrypted && fromOpaque(encrypted, secret, purposeOf(feed));
    return bytes === undefined ? [] : FilePosition.decode(bytes);
  });
  return positions.length === hidden.length ? { feed, positions } : undefined;
}
