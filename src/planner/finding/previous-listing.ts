/** Keeps newer format strings out of listings while a node of the previous release is a member, since it may plan or run any job. */

import type { Member } from "../../cluster/member.js";
import { previousFormatString, shortName } from "../../engine/front/formats.js";
import { clusterScope } from "../../job/features.js";
import type { DescribeRequest, FileDescription, Listing } from "../../ports/source-catalog.js";

/** `lacking` is the message of the feature that the log needs. */
function withPreviousFormat(file: FileDescription, lacking: string): FileDescription {
  const format = previousFormatString(file.format);
  if (format === file.format || file.problem !== undefined) return file;
  const name = file.encoding === "parquet" ? "Parquet" : shortName(file.format);
  const note = `Until all nodes are upgraded, ${name} ${lacking}.`;
  return { ...file, format, note: file.note === undefined ? note : `${note} ${file.note}` };
}

/** Whether the summaries of a listing have a format that {@link listingFor} would rewrite in a list of files. */
export const hasNewerFormats = (
  members: readonly Member[],
  { format: requested = "" }: DescribeRequest,
  { lists = [] }: Listing,
): boolean =>
  lists.some(({ kinds }) => kinds.some(({ format }) => previousFormatString(format) !== format)) &&
  previousFormatString(requested) === requested &&
  clusterScope(members).lacking?.revisedFormats !== undefined;

/** Returns the files in formats that all `members` can read, with a note on each that changed. A requested format stays. */
export function listingFor(
  members: readonly Member[],
  { format: requested = "" }: DescribeRequest,
  listing: Listing,
): Listing {
  const lacking = clusterScope(members).lacking?.revisedFormats;
  if (lacking === undefined || previousFormatString(requested) !== requested) return listing;
  const lists = listing.lists?.map((list) => ({ ...list, sampleFormat: previousFormatString(list.sampleFormat) }));
  const files = listing.files.map((file) => withPreviousFormat(file, lacking));
  return { ...listing, ...(lists && { lists }), files };
}
