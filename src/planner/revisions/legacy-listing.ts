/** Keeps newer format strings out of listings while a node of 0.3.0 is a member, since it may plan or run any job. */

import type { Member } from "../../cluster/member.js";
import { legacyFormatString, shortName } from "../../engine/front/formats.js";
import { lackingFeatures } from "../../job/features.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";

/** `lacking` is the message of the feature `revisedReaders`. */
export const olderReadingText = (formats: string, lacking: string): string =>
  `Until all nodes are upgraded, ${formats} ${lacking}.`;

/** Returns the files in formats that all `members` can read, with a note on each that changed. A requested format stays. */
export function listingFor(
  members: readonly Member[],
  { format: requested = "" }: DescribeRequest,
  listing: Listing,
): Listing {
  const lacking = lackingFeatures(members, ["revisedReaders"]).revisedReaders;
  if (lacking === undefined || legacyFormatString(requested) !== requested) return listing;
  const files = listing.files.map((file) => {
    const format = legacyFormatString(file.format);
    if (format === file.format || file.problem !== undefined) return file;
    const note = olderReadingText(shortName(file.format), lacking);
    return { ...file, format, note: file.note === undefined ? note : `${note} ${file.note}` };
  });
  return { ...listing, files };
}
