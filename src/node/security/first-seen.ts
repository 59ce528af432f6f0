/** A persistent record of when this node first saw each peer or user. */

import { existsSync, readFileSync } from "node:fs";
import { succeeds } from "../../base/or-else.js";
import { replaceFile } from "../../runtime/replace-file.js";

export class FirstSeen {
  readonly #path: string;
  readonly #times: Map<string, number>;

  constructor(path: string) {
    this.#path = path;
    const stored: unknown = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
    this.#times = new Map(Object.entries(stored as Record<string, number>));
  }

  has(key: string): boolean {
    return this.#times.has(key);
  }

  record(key: string): void {
    if (this.#times.has(key)) return;
    this.#times.set(key, Date.now());
    // The record is advisory, so a full disk must not lock anyone out. The next write includes this entry.
    succeeds(() => replaceFile(this.#path, `${JSON.stringify(this.times)}\n`, 0o600));
  }

  /** Unix time in milliseconds, by peer id or user name. */
  get times(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#times);
  }
}
