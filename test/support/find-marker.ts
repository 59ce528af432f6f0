/** Searches everything that a node has written for a marker string, including its unlinked temporary files. Needs Linux. */

import { closeSync, openSync, readdirSync, readlinkSync, readSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout } from "node:timers/promises";

const PART_BYTES = 4 * 1024 * 1024;
const POLL_MS = 20;
const part = Buffer.allocUnsafeSlow(PART_BYTES);

/** Records the kinds of files, such as `store.lmdb`, `vertices/` and `logmr-spill`, that were seen with content. */
export class MarkerSearch {
  readonly written = new Set<string>();
  readonly withMarker = new Set<string>();
  readonly #marker: string;
  readonly #directory: string;

  /** `directory` is the data directory, without symbolic links. */
  constructor(marker: string, directory: string) {
    this.#marker = marker;
    this.#directory = directory;
  }

  /** Searches the directory, and the unlinked files that the process `pid` has open anywhere. */
  search(pid?: number): this {
    for (const name of attempt(() => readdirSync(this.#directory, { recursive: true, encoding: "utf8" })) ?? []) {
      this.#searchFile(name, join(this.#directory, name));
    }
    this.#searchUnlinked(pid);
    return this;
  }

  /** Searches the unlinked files repeatedly until `work` settles, and then everything. */
  async during<Result>(pid: number | undefined, work: Promise<Result>): Promise<Result> {
    const ended = work.then(() => true);
    while (!(await Promise.race([ended, setTimeout(POLL_MS, false)]))) this.#searchUnlinked(pid);
    this.search(pid);
    return await work;
  }

  #searchUnlinked(pid: number | undefined): void {
    for (const descriptor of pid === undefined ? [] : readdirSync(`/proc/${pid}/fd`)) {
      const path = `/proc/${pid}/fd/${descriptor}`;
      const target = attempt(() => readlinkSync(path));
      if (target?.endsWith(" (deleted)") === true) this.#searchFile(relative(this.#directory, target), path);
    }
  }

  #searchFile(name: string, path: string): void {
    const kind = /^(?:vertices\/|logmr-[a-z]+)/.exec(name)?.[0] ?? name;
    if (this.withMarker.has(kind) || attempt(() => statSync(path).isFile()) !== true) return;
    const file = attempt(() => openSync(path, "r"));
    if (file === undefined) return;
    for (let position = 0; !this.withMarker.has(kind); position += PART_BYTES - this.#marker.length) {
      const bytes = part.subarray(0, readSync(file, part, 0, PART_BYTES, position));
      if (bytes.length > 0) this.written.add(kind);
      if (bytes.includes(this.#marker)) this.withMarker.add(kind);
      if (bytes.length < PART_BYTES) break;
    }
    closeSync(file);
  }
}

/** Files come and go while the node runs. */
function attempt<Result>(use: () => Result): Result | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}
