/** Keeps newer format strings out of listings while an older node is a member, since it may plan or run any job. */

import type { Member } from "../../cluster/member.js";
import {
  hasRevisedLayout,
  isDetected,
  legacyFormatString,
  previousFormatString,
  shortName,
  withoutProfile,
} from "../../engine/front/formats.js";
import { lackingFeatures } from "../../job/features.js";
import type { DescribeRequest, FileDescription, Listing } from "../../ports/source-catalog.js";

/** `lacking` is the message of the feature that the logs need. */
const olderReadingText = (formats: string, lacking: string): string =>
  `Until all nodes are upgraded, ${formats} ${lacking}.`;

/** Each feature with the rewrite that removes it from a format string, newest first. */
const REWRITES = [
  ["checkedSamples", previousFormatString],
  ["cloudfrontParquet", withoutProfile],
  ["textReaders", (format: string) => legacyFormatString(format, "0.4")],
] as const;

function withOlderFormat(file: FileDescription, format: string, lacking: string): FileDescription {
  return format === file.format || file.problem !== undefined ? file : { ...withNote(file, lacking), format };
}

function withNote(file: FileDescription, lacking: string): FileDescription {
  const note = olderReadingText(file.encoding === "parquet" ? "Parquet" : shortName(file.format), lacking);
  return { ...file, note: file.note === undefined ? note : `${note} ${file.note}` };
}

/** Returns the files in formats that all `members` can read, with a note on each that changed. A requested format stays. */
export function listingFor(
  members: readonly Member[],
  { format: requested = "" }: DescribeRequest,
  listing: Listing,
): Listing {
  let { files } = listing;
  for (const [feature, rewrite] of REWRITES) {
    const lacking = lackingFeatures(members, [feature])[feature];
    if (lacking === undefined || rewrite(requested) !== requested) continue;
    files = files.map((file) => withOlderFormat(file, rewrite(file.format), lacking));
  }
  const { inferredLayouts } = lackingFeatures(members, ["inferredLayouts"]);
  if (inferredLayouts !== undefined && isDetected(requested || undefined))
    files = files.map((file) =>
      hasRevisedLayout(file.format) || file.doubts?.includes("leef") ? withNote(file, inferredLayouts) : file,
    );
  return files === listing.files ? listing : { ...listing, files };
}
