/** Keeps newer format strings out of listings while a node of 0.3.0 is a member, since it may plan or run any job. */

import type { Member } from "../../cluster/member.js";
import { legacyFormatString, shortName } from "../../engine/front/formats.js";
import { REVISED_READERS } from "../../job/revisions.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { allSupport } from "./own-revisions.js";

export const olderReadingText = (formats: string): string =>
  `Until all nodes are upgraded, ${formats} logs are read as in version 0.3.0, which misses some values.`;

/** Returns the files in formats that all `members` can read, with a note on each that changed. A requested format stays. */
export function listingFor(
  members: readonly Member[],
  { format: requested = "" }: DescribeRequest,
  listing: Listing,
): Listing {
  if (allSupport(members, REVISED_READERS) || legacyFormatString(requested) !== requested) return listing;
  const files = listing.files.map((file) => {
    const format = legacyFormatString(file.format);
    if (format === file.format || file.problem !== undefined) return file;
    const note = olderReadingText(shortName(file.format));
    return { ...file, format, note: file.note === undefined ? note : `${note} ${file.note}` };
  });
  return { ...listing, files };
}
