/**
 * Refetches values that disappeared from the store between lookup and merge, because of corruption, an I/O error or
 * eviction.
 */

import type { VertexKey } from "../../base/ids.js";
import type { VertexFetch } from "./fetching/vertex-fetch.js";

/** Maximum losses per vertex. After that, the store is considered broken and the vertex fails. */
export const MAX_LOSSES = 3;

export const lostDetail = (keys: readonly VertexKey[]): string =>
  `the store lost the value of vertex ${keys.join(", ")} ${MAX_LOSSES + 1} times; check the disk that holds this node's data directory`;

/** Replaces the fetches of lost values with fresh ones. */
export const refetched = (fetches: readonly VertexFetch[], lost: readonly VertexKey[]): readonly VertexFetch[] =>
  fetches.map((fetch) => (lost.includes(fetch.key) ? fetch.fresh() : fetch));
