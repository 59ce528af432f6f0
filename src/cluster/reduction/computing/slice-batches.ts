/** Groups the slices of a hash bucket into requests. The node that receives a request merges its slices. */

import { getOrCreate } from "../../../base/get-or-create.js";
import type { NodeId } from "../../../base/ids.js";
import type { FinishedVertex } from "../../../job/hash-bucket.js";
import type { Placement } from "../../placement/placement.js";
import type { BucketWant } from "../vertex-want.js";

/**
 * Maximum bytes of a bucket's slices in flight, which usually covers all of them. Slices send no heartbeats, so a node
 * with too much to send would appear silent and others would rescan its spans.
 */
const OPEN_SLICE_BYTES = 16 * 1024 * 1024;
const MIN_OPEN_BATCHES = 16;

export interface SliceBatch {
  readonly finished: readonly FinishedVertex[];
  /** The node to request the slices from. It pulls those that are on other nodes. */
  readonly node: NodeId;
}

/**
 * Returns one batch per remote zone, so that each group crosses zones once, and batches by node for the rest. A request
 * for `slices` is already such a batch, and is never forwarded to another zone.
 */
export function batchesOf(want: BucketWant, placement: Pick<Placement, "remoteZoneOf">): readonly SliceBatch[] {
  const local: FinishedVertex[] = [];
  const remote = new Map<string, FinishedVertex[]>();
  for (const piece of want.finished) {
    const zone = want.kind === "part" ? placement.remoteZoneOf(piece.node) : undefined;
    (zone === undefined ? local : getOrCreate(remote, zone, () => [])).push(piece);
  }
  const ofZones = [...remote.values()].flatMap((finished) => {
    // The zone's nodes take turns, bucket by bucket.
    const nodes = [...new Set(finished.map(({ node }) => node))];
    const node = nodes[want.part.prefix % nodes.length];
    return node === undefined ? [] : [{ finished, node }];
  });
  return [...ofZones, ...batchesByNode({ ...want, finished: local })];
}

/** A batch exceeds {@link OPEN_SLICE_BYTES} only if a single slice does. */
function batchesByNode({ part, finished }: BucketWant): readonly SliceBatch[] {
  const batches: SliceBatch[] = [];
  const open = new Map<NodeId, { readonly slices: FinishedVertex[]; bytes: number }>();
  for (const each of finished) {
    const bytes = part.only !== undefined ? 0 : each.bytes / 2 ** part.bits;
    let batch = open.get(each.node);
    if (batch === undefined || batch.bytes + bytes > OPEN_SLICE_BYTES) {
      batch = { slices: [], bytes: 0 };
      batches.push({ finished: batch.slices, node: each.node });
      open.set(each.node, batch);
    }
    batch.slices.push(each);
    batch.bytes += bytes;
  }
  return batches;
}

/** Returns how many batches may be requested concurrently. */
export function openBatches({ part, finished }: BucketWant): number {
  const bytes = finished.reduce((sum, each) => sum + each.bytes, 0) / 2 ** part.bits;
  return Math.max(MIN_OPEN_BATCHES, Math.ceil((finished.length * OPEN_SLICE_BYTES) / Math.max(1, bytes)));
}
