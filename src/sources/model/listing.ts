/** Obtains and combines the listings of holders. */

import type { CatalogRequest, Listing, SourceCatalog } from "../../ports/source-catalog.js";
import { unreadableFile } from "./unreadable-file.js";

export const EMPTY_LISTING: Listing = { files: [] };

/** Passes a request to the method that serves it. Without such a method, the listing is empty. */
export function callCatalog(
  catalog: Omit<SourceCatalog, "open">,
  request: CatalogRequest,
  done: (listing: Listing) => void,
): void {
  if ("needles" in request && catalog.prune) catalog.prune(request, done);
  else if ("standIn" in request && catalog.standIn) catalog.standIn(request, done);
  else if ("needles" in request || "standIn" in request) done(EMPTY_LISTING);
  else catalog.describe(request, done);
}

export const joinListings = (
  parts: readonly Partial<Listing>[],
): Required<Omit<Listing, "duplicates" | "copiedPaths" | "lists">> => ({
  files: parts.flatMap(({ files = [] }) => files),
  unreadable: parts.flatMap(({ unreadable = [] }) => unreadable),
  gaps: parts.flatMap(({ gaps = [] }) => gaps),
  watermarks: parts.flatMap(({ watermarks = [] }) => watermarks),
  notes: parts.flatMap(({ notes = [] }) => notes),
  narrowed: parts.flatMap(({ narrowed = [] }) => narrowed),
});

/** Returns the listing of kept logs that cannot be listed. */
export const keptFailure = (problem: string): Listing => ({ files: [], unreadable: [{ part: "kept logs", problem }] });

/** Returns the files, and one unreadable file for each unreadable part, since a result reports both alike. */
export const filesOf = ({ files, unreadable = [] }: Listing): Listing["files"] => [
  ...files,
  ...unreadable.map(({ part, problem, ...node }) => ({
    ...unreadableFile(`(${part})`, problem),
    isKept: true,
    ...node,
  })),
];
