/** Tracks a lower bound on the result size of each running job, from the spans scanned on this node. */

import { getOrCreate } from "../../base/get-or-create.js";
import { type Manifest, treeShapeOf } from "../../job/manifest.js";
import { rootOf, spansOf, type Vertex, vertexName } from "../../job/tree.js";

interface Floor {
  /** Names of the spans not yet counted. Any other scanned vertex is part of one of them. */
  readonly open: Set<string>;
  bytes: number;
}

export class ResultSizeBound {
  readonly #floors = new WeakMap<Manifest, Floor>();

  /** Adds a scanned vertex whose rows take `bytes`, and tests whether the result exceeds its limit. */
  exceeds(manifest: Manifest, vertex: Vertex, bytes: number): boolean {
    const floor = getOrCreate(this.#floors, manifest, begin);
    if (floor.open.delete(vertexName(vertex))) floor.bytes += bytes;
    return floor.bytes > manifest.request.maxResultBytes;
  }
}

function begin(manifest: Manifest): Floor {
  const shape = treeShapeOf(manifest);
  return { open: new Set(spansOf(shape, rootOf(shape)).map(vertexName)), bytes: 0 };
}
