/** Groups that are kept from one query to the next equal one, which then reads only the lines that were added to its files. */

import type { GroupsShelf, GrowingGroups } from "../../executor/growing-groups.js";
import { refuseChanged } from "../../sources/files/file-version.js";
import { InputError } from "../../sources/input-error.js";
import type { InputFile } from "../../sources/local/inputs.js";

interface Kept {
  readonly groups: GrowingGroups;
  /** What they are of. */
  readonly inputs: readonly InputFile[];
}

export class KeptGroups {
  /** By the JSON of their plans. */
  #earlier = new Map<string, Kept>();
  #latest = new Map<string, Kept>();

  /** For the pool of a query over these files. */
  shelfFor(inputs: readonly InputFile[]): GroupsShelf {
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

  /** Forgets the groups that no query has asked for since the last call. */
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
