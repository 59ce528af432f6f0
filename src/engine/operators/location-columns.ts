/** The location of each row in the logs, as the `first` and `last` kernels expect it: time, file and position. */

import { digestOf } from "../../base/digest.js";
import type { Batch, Column } from "../batches/batch.js";
import type { Address } from "../kernels/kernel-exports.js";

const HASH_HEX_DIGITS = 16;

export class LocationColumns {
  /** Points to the addresses of the three columns. */
  readonly address: Address;
  readonly #batch: Batch;
  readonly #file: Column;

  constructor(batch: Batch, time: Column, position: Column) {
    this.#batch = batch;
    this.#file = batch.constant("i64", 0n);
    this.address = batch.storeWords([time.vector, this.#file.vector, position.vector]);
  }

  /**
   * Sets the file for subsequent batches. It is identified by a hash, because an index would depend on the job's other
   * files.
   */
  setOrigin(fileName: string, nodeName: string | null): void {
    const digest = digestOf(JSON.stringify([fileName, nodeName])).slice(0, HASH_HEX_DIGITS);
    this.#batch.setConstant(this.#file, BigInt.asIntN(64, BigInt(`0x${digest}`)));
  }
}
