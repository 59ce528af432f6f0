/** Finds the pod logs that a filter on the namespace, pod, container, workload or labels excludes. They are never opened. */

import { getOrCreate } from "../../base/get-or-create.js";
import { maySkip } from "../../base/skip-steps.js";
import type { MapPlan } from "../../engine/plan.js";
import { filtersByPath, mayHaveRows } from "../../engine/plan-ranges.js";
import { containerOf } from "../../job/containers.js";
import { fileAt, type Manifest, treeShapeOf } from "../../job/manifest.js";
import { fileName } from "../../job/missing-input.js";
import { parsePodPath } from "../../job/pods.js";
import { NO_COUNTERS } from "../../job/result.js";
import { eachScanRange, type Vertex } from "../../job/tree.js";
import type { Remaining } from "./remaining.js";

export class ExcludedPods {
  readonly #mapOf: (manifest: Manifest) => MapPlan;
  /** The answers so far, by file index. Null if the job has no such filter. */
  readonly #known = new WeakMap<Manifest, Map<number, boolean> | null>();

  constructor(mapOf: (manifest: Manifest) => MapPlan) {
    this.#mapOf = mapOf;
  }

  has(manifest: Manifest, fileIndex: number): boolean {
    const known = this.#knownFor(manifest);
    if (known === null) return false;
    return getOrCreate(known, fileIndex, () => {
      const file = fileAt(manifest, fileIndex);
      const [name, pod] = [fileName(file), file.pod ?? "unknown"];
      return (
        (parsePodPath(name) ?? containerOf(pod)) !== undefined &&
        !mayHaveRows(this.#mapOf(manifest), { _file: name, pod })
      );
    });
  }

  /** Returns the size of a vertex's ranges in excluded files, or undefined if it has none. */
  bytesIn(manifest: Manifest, vertex: Vertex): number | undefined {
    if (this.#knownFor(manifest) === null) return undefined;
    let bytes: number | undefined;
    eachScanRange(treeShapeOf(manifest), vertex, (fileIndex, start, end) => {
      if (this.has(manifest, fileIndex)) bytes = (bytes ?? 0) + end - start;
    });
    return bytes;
  }

  #knownFor(manifest: Manifest): Map<number, boolean> | null {
    if (!maySkip("pod-filter")) return null;
    if (!this.#known.has(manifest)) this.#known.set(manifest, filtersByPath(this.#mapOf(manifest)) ? new Map() : null);
    return this.#known.get(manifest) ?? null;
  }
}

/** Counts the bytes of excluded files as covered. */
export function withExcluded(remaining: Remaining, bytes: number | undefined): Remaining {
  if (bytes === undefined) return remaining;
  const { passedOver = { counters: NO_COUNTERS, coverageBytes: 0 } } = remaining;
  return { ...remaining, passedOver: { ...passedOver, coverageBytes: passedOver.coverageBytes + bytes } };
}
