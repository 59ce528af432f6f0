/** Builds the values of `list` with the kernels of assembly/list-json.ts. */

import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { ascending } from "../plan.js";
import { storeOrder } from "./kernel-order.js";
import type { PartialTable } from "./partial-table.js";

/** The kernel reserves space for an escape of every byte. Longer lists are left to JavaScript. */
const MAX_JSON_BYTES = 256 * 2 ** 20;

export class ListWriter {
  readonly #side: PartialTable;
  readonly #kernels: Kernels;
  readonly #order: Address;
  #sorted: Region | undefined;
  #json: Region | undefined;

  constructor(side: PartialTable) {
    const entry = ascending({ kind: "key", type: "string", index: side.schema.keys.length - 1 });
    this.#side = side;
    this.#kernels = side.kernels;
    this.#order = storeOrder(side.kernels, { groups: side.schema, results: [] }, [entry]) ?? 0;
  }

  /** See `SideRows.listJson`. `entries` points into the side table's index. */
  write(entries: Address, count: number, isQuoted: boolean): string | undefined {
    const { call, memory } = this.#kernels;
    const [order, table] = [this.#order, this.#side.groups.address];
    this.#sorted = memory.enlarge(this.#sorted, 2 * count * SORT_ENTRY_BYTES);
    const maxBytes = call.sortListEntries(order, table, entries, count, this.#sorted.address);
    if (maxBytes === 0 || maxBytes > MAX_JSON_BYTES) return undefined;
    this.#json = memory.enlarge(this.#json, maxBytes + LOAD_SLACK_BYTES);
    const { address } = this.#json;
    const end = call.writeListJson(order, table, this.#sorted.address, count, Number(isQuoted), address) >>> 0;
    return memory.texts.toString("utf8", address, end);
  }
}
