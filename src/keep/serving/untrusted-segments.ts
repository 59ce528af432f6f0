/** Limits what the segments of a restricted node add to a query. Their footers were checked at their upload, but only one by one. */

import { nameOfKeeper } from "../../base/ids.js";
import { messageOf } from "../../base/message-of.js";
import { safeText } from "../../base/safe-text.js";
import { formatByName } from "../../engine/front/formats.js";
import { LISTING_LIMITS } from "../../job/description-limits.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { boundedFiles } from "../../sources/model/bounded-files.js";
import { mayBeInRange, type NamedStream } from "./describe-kept.js";

/** A description has a digest for each MiB up to a stream's last offset. */
const MAX_TEXT_BYTES = 2 ** 40;

const tooLarge = (): Error =>
  new Error("they exceed the limits for a restricted node; narrow the glob or the time range");

export const isRestrictedKeeper = (keeper: string): boolean => nameOfKeeper(keeper) !== keeper;

/** Throws if describing the streams would take too much memory. */
export function checkTextSize(streams: readonly NamedStream[], request: DescribeRequest): void {
  const ends = streams.map(({ kept }) => (mayBeInRange(kept, request) ? (kept.frames.at(-1)?.offset ?? 0) : 0));
  if (request.detail !== "names" && ends.reduce((sum, end) => sum + end, 0) > MAX_TEXT_BYTES) throw tooLarge();
}

/** Makes any failure affect only the logs of `node`. */
export async function confined(node: string, describing: Promise<Listing>): Promise<Listing> {
  try {
    const described = await describing;
    const listing = { ...described, files: boundedFiles(described.files) };
    const formats = [...new Set(listing.files.flatMap(({ format, problem }) => (problem === undefined ? format : [])))];
    if (listing.files.length > LISTING_LIMITS.files) throw tooLarge();
    // Directives and the owner's settings yield formats that no footer has.
    for (const format of formats) formatByName(format);
    return { ...listing, files: listing.files.map(({ hasFormatError: _, ...file }) => file) };
  } catch (error) {
    const problem = safeText(messageOf(error));
    return { files: [], unreadable: [{ part: `kept logs of ${nameOfKeeper(node)}`, problem, keptNode: node }] };
  }
}
