/**
 * Values that were in the store when a fetch looked, and are gone when they are to be merged, because of a flipped bit, an IO
 * error or an eviction. They are fetched again.
 */

import type { VertexKey } from "../../base/ids.js";
import type { VertexFetch } from "./fetching/vertex-fetch.js";

/** A vertex may lose values this often. After one more the store counts as broken, and the vertex fails. */
export const MAX_LOSSES = 3;

export const lostDetail = (keys: readonly VertexKey[]): string =>
  `the store lost the value of vertex ${keys.join(", ")} ${MAX_LOSSES + 1} times; see to the disk of this node's data directory`;

/** The same fetches, but new ones for the lost values. */
export const refetched = (fetches: readonly VertexFetch[], lost: readonly VertexKey[]): readonly VertexFetch[] =>
  fetches.map((fetch) => (lost.includes(fetch.key) ? fetch.anew() : fetch));
