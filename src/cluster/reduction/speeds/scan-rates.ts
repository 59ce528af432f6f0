/**
 * The latest known scan rate of each node for each kind of scan. It is the baseline for jobs with too few spans to
 * compare among themselves.
 */

import { BoundedMap } from "../../../base/bounded-map.js";
import type { NodeId } from "../../../base/ids.js";

/** Number of kinds to keep. The least recently updated is evicted first. */
const MAX_KINDS = 64;

export class ScanRates {
  readonly #byWork = new BoundedMap<string, Map<NodeId, number>>(MAX_KINDS);
  readonly #last = new Map<NodeId, number>();

  /** `rate` is in bytes per millisecond. */
  record(work: string, node: NodeId, rate: number): void {
    this.#last.set(node, rate);
    const rates = this.#byWork.get(work) ?? new Map<NodeId, number>();
    this.#byWork.set(work, rates.set(node, rate));
  }

  /** Returns the rates of all nodes. */
  of(work: string): readonly number[] {
    return [...(this.#byWork.get(work)?.values() ?? [])];
  }

  /** Returns a node's latest rate for any kind of scan, or 0 if it is unknown. */
  lastOf(node: NodeId): number {
    return this.#last.get(node) ?? 0;
  }

  at(work: string, node: NodeId): number | undefined {
    return this.#byWork.get(work)?.get(node);
  }

  /** Returns the rates of the nodes that match a predicate. */
  matching(work: string, predicate: (node: NodeId) => boolean): readonly number[] {
    return [...(this.#byWork.get(work) ?? [])].flatMap(([id, rate]) => (predicate(id) ? [rate] : []));
  }
}
