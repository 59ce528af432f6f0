/** The vertices of one job: their shape, keys and candidate nodes, all derived from the manifest. */

import type { NodeId, VertexKey } from "../../base/ids.js";
import type { PartialSize } from "../../job/hash-bucket.js";
import { type Manifest, treeShapeOf } from "../../job/manifest.js";
import { isFile, isListing } from "../../job/manifest-entry.js";
import {
  bytesOf,
  filesOf,
  isSpan,
  isTop,
  LEAF_BYTES,
  type RangeVertex,
  rootOf,
  spansOf,
  type TreeShape,
  type Vertex,
} from "../../job/tree.js";
import { type VertexKeys, vertexKeysOf } from "../../job/vertex-key.js";
import type { View } from "../member.js";
import { type Placement, placementOf } from "../placement/placement.js";

/** A vertex with more spans than this is merged by its owner instead of its requester. */
const MAX_SMALL_VERTEX_SPANS = 4;

export class JobContext {
  readonly manifest: Manifest;
  readonly shape: TreeShape;
  readonly root: Vertex;
  readonly #keys: VertexKeys;

  constructor(manifest: Manifest) {
    this.manifest = manifest;
    this.shape = treeShapeOf(manifest);
    this.root = rootOf(this.shape);
    this.#keys = vertexKeysOf(manifest);
  }

  /**
   * Tests whether slices of a local partial can be combined with those of the wanted one. User code may encode a key's value
   * differently in each copy of a vertex. That is harmless, because all of a key's values are in one slice.
   */
  isSamePartial(local: PartialSize | undefined, wanted: Pick<PartialSize, "partialDigest">): boolean {
    return (
      local !== undefined && (this.manifest.request.code !== undefined || local.partialDigest === wanted.partialDigest)
    );
  }

  keyOf(vertex: Vertex): VertexKey {
    return this.#keys.keyOf(vertex);
  }

  isSpan(vertex: Vertex): boolean {
    return isSpan(this.shape, vertex);
  }

  /** Tests whether the job is scanned or placed in runs, so that one node usually has all pieces of a file's range. */
  hasRuns(view: View): boolean {
    return this.shape.spanLevel.hasRuns === true || this.placement(view).hasRuns;
  }

  /** Tests whether a span represents files whose list is on their holder. */
  isListed(vertex: Vertex): vertex is RangeVertex {
    return vertex.kind === "range" && isListing(this.manifest.files[vertex.file]);
  }

  bytesOf(vertex: Vertex): number {
    return bytesOf(this.shape, vertex);
  }

  /**
   * Returns a key for the kind of scan. Rates are comparable only within one kind, because compressed input is much
   * slower.
   */
  workOf(vertex: Vertex): string {
    const { planDigest, files } = this.manifest;
    const file = files[filesOf(this.shape, vertex).first];
    return `${planDigest} ${isFile(file) && [file.format, file.encoding]}`;
  }

  /**
   * Tests whether the duration of a scan shows the speed of its node. Compared with a run, that of a leaf is mostly latency.
   * If all spans are leaves, whole leaves are comparable, and there is no other measure.
   */
  isMeasurable(vertex: Vertex, view: View): boolean {
    const { level, hasRuns } = this.shape.spanLevel;
    const bytes = this.bytesOf(vertex);
    const isLargeEnough = level === 0 && hasRuns !== true ? bytes >= LEAF_BYTES : bytes > LEAF_BYTES;
    return isLargeEnough || !this.placement(view).hasRuns;
  }

  placement(view: View): Placement {
    return placementOf(this.manifest, view);
  }

  /**
   * Returns the nodes to pull a vertex from, in order. A root above the spans and a small vertex are computed locally,
   * unless they belong to another zone.
   */
  candidatesOf(vertex: Vertex, view: View): readonly NodeId[] {
    if (this.manifest.expandedFrom !== undefined) return [view.self];
    const placement = this.placement(view);
    if (this.isSpan(vertex) || placement.isRemote(vertex)) return placement.candidatesOf(vertex);
    return isTop(this.shape, vertex) || this.#isSmall(vertex, placement) ? [view.self] : placement.candidatesOf(vertex);
  }

  /** Tests whether the vertex has a few spans on several nodes, so that merging locally is cheaper than delegating. */
  #isSmall(vertex: Vertex, placement: Placement): boolean {
    const spans = spansOf(this.shape, vertex);
    return spans.length <= MAX_SMALL_VERTEX_SPANS && new Set(spans.map((span) => placement.ownerOf(span))).size > 1;
  }
}
