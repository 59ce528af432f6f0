/** Caches the query plan of each job, and derives the properties that the reduction core needs from it. */

import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Digest } from "../../base/ids.js";
import { inputOrderLimit, type QueryPlan } from "../../engine/plan.js";
import type { TopKOrder } from "../../job/hash-bucket.js";
import type { Manifest } from "../../job/manifest.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";

/** Size multiplier for buckets with side tables. */
const SIDE_TABLE_BUCKET_FACTOR = 4;

export class JobPlans {
  readonly #ports: DriverPorts;
  readonly #config: DriverConfig;
  readonly #plans = new WeakMap<Manifest, QueryPlan>();
  readonly #finishes = new WeakMap<Manifest, { readonly digest: Digest | undefined }>();

  constructor(ports: DriverPorts, config: DriverConfig) {
    this.#ports = ports;
    this.#config = config;
  }

  planOf(manifest: Manifest): QueryPlan {
    return getOrCreate(this.#plans, manifest, () => this.#ports.planner.queryPlanOf(manifest));
  }

  /** Returns the digest of the job's finish phase, or undefined if its partials cannot be merged by bucket. */
  finishOf(manifest: Manifest): Digest | undefined {
    if (this.#ports.peerNetwork === null) return undefined;
    return getOrCreate(this.#finishes, manifest, () => {
      const { map, finish } = this.planOf(manifest);
      return { digest: this.#ports.executor.slices.isSliceable(map) ? digestOf(canonicalJson(finish)) : undefined };
    }).digest;
  }

  /**
   * See `ReductionOptions`. Groups with side tables are larger, and every bucket costs several requests regardless of
   * its size.
   */
  bucketBytesOf(manifest: Manifest): number {
    const { partBytes } = this.#config.protocol;
    return this.#ports.executor.slices.hasSideTables(this.planOf(manifest).map)
      ? SIDE_TABLE_BUCKET_FACTOR * partBytes
      : partBytes;
  }

  /** See `ReductionOptions`. */
  topKOrderOf(manifest: Manifest): TopKOrder | undefined {
    return this.#ports.executor.slices.topKOrder(this.planOf(manifest));
  }

  /** See `ReductionOptions`. */
  firstRowsOf(manifest: Manifest): number | undefined {
    return this.#ports.peerNetwork === null ? undefined : inputOrderLimit(this.planOf(manifest).map);
  }
}
