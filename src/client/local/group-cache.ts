/** Caches groups between runs of the same query, so that the next run reads only the appended lines. */

import type { GroupStore, GrowingGroups } from "../../executor/growing-groups.js";
import { refuseChanged } from "../../sources/files/file-version.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { InputError } from "../../sources/model/input-error.js";

interface Kept {
  readonly groups: GrowingGroups;
  /** The files that the groups were computed from. */
  readonly inputs: readonly InputFile[];
}

export class GroupCache {
  /** Keyed by the plan's JSON. */
  #earlier = new Map<string, Kept>();
  #latest = new Map<string, Kept>();

  /** Returns the cache for a query over these files. */
  storeFor(inputs: readonly InputFile[]): GroupStore {
    return {
      take: (map) => {
        const plan = JSON.stringify(map);
        const kept = this.#latest.get(plan) ?? this.#earlier.get(plan);
        this.#latest.delete(plan);
        this.#earlier.delete(plan);
        return kept !== undefined && haveOnlyGrown(kept.inputs) ? kept.groups : undefined;
      },
      put: (map, groups) => this.#latest.set(JSON.stringify(map), { groups, inputs }),
    };
  }

  /** Evicts the groups that no query has used since the previous call. */
  sweep(): void {
    this.#earlier = this.#latest;
    this.#latest = new Map();
  }
}

function haveOnlyGrown(inputs: readonly InputFile[]): boolean {
  try {
    refuseChanged(inputs);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}
