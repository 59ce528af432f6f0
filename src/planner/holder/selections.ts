/** Lists several globs of one source with one request, so that a file that two of them match is in one list, at one size. */

import { compileLogGlob } from "../../base/log-glob.js";
import type { Selection } from "../../job/listed-files.js";
import type { DescribeRequest, FileDescription, Listing } from "../../ports/source-catalog.js";
import { joinListings } from "../../sources/model/listing.js";
import { exactMatches, type FoundFiles } from "../finding/source-files.js";

/** Returns one glob that stands for all of them, in messages and for the files of a holder that is down. */
export const unionOf = (selections: readonly Pick<Selection, "glob">[]): string =>
  selections.length === 1 ? (selections[0]?.glob ?? "") : `{${selections.map(({ glob }) => glob).join()}}`;

/** Returns a request for each selection. */
export function splitRequest({ selections, ...request }: DescribeRequest): readonly DescribeRequest[] {
  const { format: _format, extent: _extent, ...forTable } = request;
  return (
    selections?.map(({ glob, isJoined, isExact }) => ({
      ...(isJoined ? forTable : request),
      glob,
      ...(isExact && { isExact }),
    })) ?? [request]
  );
}

/** Combines a holder's responses to the requests of {@link splitRequest}. The first description of a file wins. */
export function mergeResponses(listings: readonly Listing[]): Listing {
  const files = new Map<string, FileDescription>();
  for (const [index, listing] of listings.entries()) {
    for (const file of listing.files) {
      const key = JSON.stringify([file.keptNode, file.path, file.problem]);
      const first = files.get(key) ?? file;
      files.set(key, { ...first, selectedBy: [...(first.selectedBy ?? []), index] });
    }
  }
  const { gaps, watermarks, ...others } = joinListings(listings);
  return {
    ...others,
    files: [...files.values()],
    gaps: [...new Map(gaps.map((summary) => [JSON.stringify(summary), summary])).values()],
    // The planner uses the last watermark of each node, and only the earliest holds for all selections.
    watermarks: watermarks.toSorted((left, right) => right.timeMs - left.timeMs),
  };
}

/** Returns what the holders found for the selection at `index`. */
export function foundFor(found: FoundFiles, index: number, glob: string): FoundFiles {
  const { matches } = compileLogGlob({ glob });
  const files = found.files.filter(({ description }) => description.selectedBy?.includes(index) !== false);
  const lists = found.lists.filter(({ list }) => list.selectedBy?.includes(index) !== false);
  const unreachable = found.unreachable.map((holder) => ({
    ...holder,
    remembered: holder.remembered?.filter(({ path }) => matches(path)),
  }));
  return { ...found, ...exactMatches(glob, { files, lists }), unreachable };
}
