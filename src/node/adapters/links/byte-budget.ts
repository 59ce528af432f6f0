/** Limits the bytes of large transfers that are in memory at once. Each node gets one at a time, so that it cannot hold up the others. */

import { EventEmitter, once } from "node:events";
import type { NodeId } from "../../../base/ids.js";

export class ByteBudget {
  readonly #released = new EventEmitter().setMaxListeners(0);
  readonly #users = new Set<NodeId>();
  #freeBytes: number;

  constructor(bytes: number) {
    this.#freeBytes = bytes;
  }

  /** Runs `transfer` once there is room. Rejects if `signal` is aborted before that. */
  async within<Result>(
    node: NodeId,
    bytes: number,
    signal: AbortSignal,
    transfer: () => Promise<Result>,
  ): Promise<Result> {
    while (this.#users.has(node) || bytes > this.#freeBytes) await once(this.#released, "released", { signal });
    this.#users.add(node);
    this.#freeBytes -= bytes;
    try {
      return await transfer();
    } finally {
      this.#users.delete(node);
      this.#freeBytes += bytes;
      this.#released.emit("released");
    }
  }
}
