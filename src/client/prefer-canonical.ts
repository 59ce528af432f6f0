/** Protects the SQL that commands generate from logs that have their own `_level` or `_time` key. */

import { PREFER_CANONICAL } from "../engine/front/formats.js";
import type { BufferedQuery, Snapshot } from "./query-client.js";

/** Returns a snapshot in whose queries the names of the canonical columns always denote those columns. */
export function preferCanonical(snapshot: Snapshot): Snapshot {
  if (!snapshot.traits.hasShadowingKey) return snapshot;
  const marked =
    (query: BufferedQuery): BufferedQuery =>
    ({ sql, also = [], ...request }) =>
      query({ ...request, sql: sql + PREFER_CANONICAL, also: also.map((other) => other + PREFER_CANONICAL) });
  return {
    ...snapshot,
    query: marked(snapshot.query),
    stream: (request, consume) => snapshot.stream({ ...request, sql: request.sql + PREFER_CANONICAL }, consume),
    peek: marked(snapshot.peek),
    sample() {
      const sampled = snapshot.sample();
      return sampled && { ...sampled, query: marked(sampled.query) };
    },
  };
}
