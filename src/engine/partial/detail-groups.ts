/** How the kernels find the key of the group to which a row of a side table belongs. */

import type { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { RowSchema } from "./row-schema.js";

/** The last arguments of kernels such as `probeSideRows`. */
export type GroupKeyArguments = readonly [fixedCount: number, stringCount: number, isString: number, scratch: Address];

export class DetailGroups {
  readonly #kernels: Kernels;
  readonly #groups: RowSchema;
  readonly #isString: number;
  #scratch: Region | undefined;

  /** `groups` and `details`: the schemas of the groups' table and of the side table. */
  constructor(kernels: Kernels, groups: RowSchema, details: RowSchema) {
    this.#kernels = kernels;
    this.#groups = groups;
    this.#isString = details.stringKeys > groups.stringKeys ? 1 : 0;
  }

  /** For rows of at most so many bytes. */
  keysWithin(rowBytes: number): GroupKeyArguments {
    this.#scratch = this.#kernels.memory.enlarge(this.#scratch, rowBytes + LOAD_SLACK_BYTES);
    return [this.#groups.fixedKeys, this.#groups.stringKeys, this.#isString, this.#scratch.address];
  }
}

/** What the longest row of a table takes, or more. */
export const longestBlockBytes = (table: GroupTable): number =>
  table.blocks().reduce((longest, { start, end }) => Math.max(longest, end - start), 0);
