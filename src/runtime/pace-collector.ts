/**
 * Lets the garbage collector keep up with a bulk transfer. Node and gRPC copy each message into buffers that no caller can free.
 * V8 collects young objects only when the heap fills up, which buffers hardly do, and starts a full collection once 8 MB of them
 * have piled up. Allocating as many bytes on the heap replaces each of those collections with a few that cost a fortieth.
 * See docs/internals/decisions/0051-documented-node-apis-only.md.
 */

/** Larger arrays are not allocated among the other young objects. */
const FILLER_BYTES = 64 * 1024;
const ELEMENT_BYTES = 8;

/** Keeps the optimizer from removing the allocation. */
const fillers: unknown[] = [];

/** Call this for each chunk that has been sent or received. Small chunks bring enough objects with them. */
export function paceCollector(chunkBytes: number): void {
  for (let left = chunkBytes; left >= FILLER_BYTES; left -= FILLER_BYTES)
    fillers[0] = new Array(FILLER_BYTES / ELEMENT_BYTES);
  fillers[0] = undefined;
}
