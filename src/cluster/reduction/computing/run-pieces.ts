/** Divides a span into the pieces that it is merged from. Of a run, a prefix may have been scanned as one piece. */

import type { NodeId, VertexKey } from "../../../base/ids.js";
import { childrenOf, isRun, prefixOf, type Run, type Vertex } from "../../../job/tree.js";
import type { JobContext } from "../job-context.js";

export interface Split {
  readonly pieces: readonly Vertex[];
  /** The nodes to ask first, in turns. */
  readonly holders?: readonly NodeId[];
}

/** The part of `ReductionState` that is needed here. */
interface Caches {
  readonly options: { readonly hasValue: (key: VertexKey) => boolean };
  cachedAt(key: VertexKey): unknown;
}

/** Returns the number of spans in the longest prefix of a run that some node has cached. A run grows with its file. */
export function cachedPrefixOf(context: JobContext, vertex: Vertex, caches: Caches): number {
  if (!isRun(vertex)) return 0;
  for (let spans = vertex.count - 1; spans > 0; spans -= 1) {
    const key = context.keyOf(prefixOf(vertex, spans));
    if (caches.cachedAt(key) !== undefined || caches.options.hasValue(key)) return spans;
  }
  return 0;
}

/** Returns a prefix of a run, followed by each other span. */
export const piecesAfter = ({ shape }: JobContext, run: Run, spans: number): readonly Vertex[] => [
  prefixOf(run, spans),
  ...childrenOf(shape, run).slice(spans),
];
