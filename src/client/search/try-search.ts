/** Tries a search that a note may suggest. It reads the same records as the user's search, and stops at the first match. */

import { allOf, rangeCondition } from "../../analysis/search/matches.js";
import { withPredicate } from "../../analysis/search/with-predicate.js";
import { definedOnly } from "../../base/defined-only.js";
import type { Search } from "../../engine/front/search.js";
import { seekTo } from "../../job/request.js";
import type { QueryRequest, Snapshot } from "../query-client.js";
import type { SearchRequest } from "./search-request.js";

export interface SearchedScope extends Pick<SearchRequest, "sinceMs" | "untilMs" | "seeks"> {
  readonly snapshot: Snapshot;
}

/** Returns the option with which a query skips the same text as the search. */
export const seekOf = ({ sinceMs, seeks }: SearchedScope): Pick<QueryRequest, "seek"> =>
  definedOnly({ seek: seekTo(sinceMs, seeks) });

/** Returns the value of `shown` in the first matches. `shown` must consist of terms that `search` has, or of tests of the same fields. */
export async function firstMatches(
  scope: SearchedScope,
  search: Search,
  limit: number,
  shown?: Search,
): Promise<readonly boolean[]> {
  const [{ snapshot }, seek] = [scope, seekOf(scope)];
  const { table } = await withPredicate(search, snapshot, (predicate, predicateOf) => {
    const [value, condition] = [shown ? predicateOf(shown) : "true", allOf(predicate, rangeCondition(scope))];
    return snapshot.query({ sql: `SELECT ${value} FROM records() WHERE ${condition} LIMIT ${limit}`, ...seek });
  });
  return Array.from(table.rows, ([value]) => value === true);
}

export const hasMatch = async (scope: SearchedScope, search: Search): Promise<boolean> =>
  (await firstMatches(scope, search, 1)).length > 0;
