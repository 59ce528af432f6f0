import { omittedNodes, shortfallOf, watermarkText } from "../analysis/shortfall.js";
import { nameList } from "../base/name-list.js";
import type { Note } from "../job/note.js";
import type { QueryResult } from "./query-client.js";

/**
 * Describes what a result lacks, or returns undefined if it is complete. `list` formats the names of the files. With the result's
 * `notes`, it leaves out what the kept logs of absent nodes have supplied.
 */
export function missingText(
  status: QueryResult["status"],
  list = nameList,
  notes: readonly Note[] = [],
): string | undefined {
  const { state, missing, isMissingSizeUnknown } = status;
  if (state !== "INCOMPLETE") return undefined;
  const shortfall = shortfallOf(status, notes);
  const { keptUntil = [], lacksOnlyLater } = shortfall;
  const [files, nodes] = [list(missing) || "unknown files", nameList(omittedNodes(shortfall))];
  // Without a listing of a node's files, `missing` has the requested globs, which may match nothing there.
  const onNodes =
    isMissingSizeUnknown === true ? `the logs on ${nodes}, which may include ${files}` : `${files} on ${nodes}`;
  const omitted = omittedNodes(shortfall).length === 0 ? files : onNodes;
  if (keptUntil.length === 0) return omitted;
  const timeMs = Math.min(...keptUntil.map((kept) => kept.timeMs));
  const kept = nameList(keptUntil.map(({ node }) => node));
  const later = timeMs === 0 ? `some of the logs on ${kept}` : `the logs on ${kept} after ${watermarkText(timeMs)}`;
  return lacksOnlyLater ? later : `${later}, and ${omitted}`;
}

/** The files and the nodes that a result lacks, as JSON and the library show them. */
export type MissingLogs = Record<"missing" | "missingNodes", readonly string[]>;

/** Lists each node once. */
export const missingLogsOf = ({ missing, absentHolders }: QueryResult["status"]): MissingLogs => ({
  missing,
  missingNodes: [...new Set(absentHolders)],
});
