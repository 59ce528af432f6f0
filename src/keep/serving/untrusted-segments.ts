/** Limits what the segments of a restricted node add to a query. Their footers were checked at their upload, but only one by one. */

import { nameOfKeeper } from "../../base/ids.js";
import { messageOf } from "../../base/message-of.js";
import { safeText } from "../../base/safe-text.js";
import { formatByName } from "../../engine/front/formats.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { mayBeInRange, type NamedStream } from "./describe-kept.js";

/** A description has a digest for each MiB up to a stream's last offset. */
const MAX_TEXT_BYTES = 2 ** 40;
const MAX_FILES = 100_000;
const MAX_FORMAT_CHARACTERS = 2 ** 20;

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
    const listing = await describing;
    const formats = [...new Set(listing.files.flatMap(({ format, problem }) => (problem === undefined ? format : [])))];
    const characters = formats.reduce((sum, { length }) => sum + length, 0);
    if (listing.files.length > MAX_FILES || characters > MAX_FORMAT_CHARACTERS) throw tooLarge();
    // Directives and the owner's settings yield formats that no footer has.
    for (const format of formats) formatByName(format);
    return { ...listing, files: listing.files.map(({ hasFormatError: _, ...file }) => file) };
  } catch (error) {
    const problem = safeText(messageOf(error));
    return { files: [], unreadable: [{ part: `kept logs of ${nameOfKeeper(node)}`, problem, keptNode: node }] };
  }
}
