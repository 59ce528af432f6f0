/** When this node first met each peer: who decides which machines stay sees by it which ones nobody knows. */

import { existsSync, readFileSync } from "node:fs";
import type { NodeId } from "../../base/ids.js";
import { replaceFile } from "../../runtime/replace-file.js";

export class FirstSeen {
  readonly #path: string;
  /** Milliseconds since 1970 UTC. */
  readonly #times: Map<string, number>;

  /** `path`: of the file that keeps them. */
  constructor(path: string) {
    this.#path = path;
    const kept: unknown = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
    this.#times = new Map(Object.entries(kept as Record<string, number>));
  }

  meet(peer: NodeId): void {
    if (this.#times.has(peer)) return;
    this.#times.set(peer, Date.now());
    replaceFile(this.#path, `${JSON.stringify(this.times)}\n`, 0o600);
  }

  /** By peer id. */
  get times(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#times);
  }
}
