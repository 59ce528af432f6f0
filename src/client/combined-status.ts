/** The status of an answer that is built from several queries, between which nodes may fail and return. */

import type { QueryResult } from "./query-client.js";

type Status = QueryResult["status"];

export const COMPLETE: Status = { state: "COMPLETED", coverage: 1, missing: [] };

const union = (left: readonly string[] = [], right: readonly string[] = []): readonly string[] => [
  ...new Set([...left, ...right]),
];

/** Returns the status with the lower coverage, naming all files and nodes that either query lacks. */
export function combinedStatus(earlier: Status, later: Status): Status {
  if (earlier.state === "COMPLETED") return later;
  if (later.state === "COMPLETED") return earlier;
  // A node is listed once per source.
  const [before = [], after = []] = [earlier.absentHolders, later.absentHolders];
  const absentHolders = [...before, ...after.filter((name) => !before.includes(name))];
  return {
    ...(later.coverage <= earlier.coverage ? later : earlier),
    ...(earlier.hasUnreadableInput === true || later.hasUnreadableInput === true ? { hasUnreadableInput: true } : {}),
    missing: union(earlier.missing, later.missing),
    ...(absentHolders.length > 0 && { absentHolders }),
  };
}
