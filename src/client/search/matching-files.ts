/** Finds the files that have a match of a search. */

import { hasRange, orTimeless, rangeCondition } from "../../analysis/search/matches.js";
import { compare } from "../../base/compare.js";
import { definedOnly } from "../../base/defined-only.js";
import { fileKeyOf, type RecordPosition } from "../../engine/front/search.js";
import type { Value } from "../../job/result.js";
import { placeTimeless } from "./histogram.js";
import type { MatchQuery } from "./match-query.js";

export type MatchingFile = Pick<RecordPosition, "node" | "file">;

/** Scans the whole time range of the request. Local files are in the order of the inputs, and others by node and name. */
export async function matchingFiles(query: MatchQuery): Promise<readonly MatchingFile[]> {
  const { request, snapshot } = query;
  const selection = {
    columns: "_node, _file, _time IS NULL, count(*)",
    condition: orTimeless(rangeCondition(request)),
    clauses: "GROUP BY 1, 2, 3",
    seek: definedOnly({ sinceMs: request.sinceMs }),
  };
  const groups = await query.stream(selection, async ({ table }) => [...table.rows]);
  const isUnplaced = ([, , isTimeless]: readonly Value[]): boolean => isTimeless === true && hasRange(request);
  const unplaced = groups.filter(isUnplaced).reduce((sum, row) => sum + Number(row[3]), 0);
  const placed = await placeTimeless(query, unplaced, ["_node", "_file"]);
  const files = [...groups.filter((row) => !isUnplaced(row)), ...placed.map(({ values }) => values)].map(
    ([node, file]): MatchingFile => ({ node: typeof node === "string" ? node : null, file: String(file) }),
  );
  const places = new Map(snapshot.paths.map((path, place) => [path, place]));
  return [...new Map(files.map((one) => [fileKeyOf(one), one])).values()].sort(
    (left, right) =>
      (places.get(left.file) ?? 0) - (places.get(right.file) ?? 0) || compare(fileKeyOf(left), fileKeyOf(right)),
  );
}
