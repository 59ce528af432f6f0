/** Protects the SQL that commands generate from logs that have their own `_level` or `_time` key. */

import { PREFER_CANONICAL } from "../engine/front/formats.js";
import type { BufferedQuery, QueryRequest, Snapshot } from "./query-client.js";

/** Returns a snapshot in whose queries the names of the canonical columns always denote those columns. */
export function preferCanonical(snapshot: Snapshot): Snapshot {
  if (!snapshot.traits.hasShadowingKey) return snapshot;
  const mark = ({ sql, also = [], ...request }: QueryRequest): QueryRequest => ({
    ...request,
    sql: sql + PREFER_CANONICAL,
    also: also.map((other) => other + PREFER_CANONICAL),
  });
  const marked =
    (query: BufferedQuery): BufferedQuery =>
    (request) =>
      query(mark(request));
  return {
    ...snapshot,
    query: marked(snapshot.query),
    stream: (request, consume) => snapshot.stream(mark(request), consume),
    peek: marked(snapshot.peek),
    sample() {
      const sampled = snapshot.sample();
      return sampled && { ...sampled, query: marked(sampled.query) };
    },
  };
}
