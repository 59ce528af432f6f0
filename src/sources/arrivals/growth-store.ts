/** Saves how the files have grown, so that a record stays in the windows of rules when its node restarts. */

import { closeSync, openSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { HOUR_MS } from "../../base/time-units.js";
import { readPrivateText, writePrivateText } from "../../runtime/private-file.js";
import { exactFstat, identityOf } from "../files/file-identity.js";
import { fingerprintAt, hasFingerprint, pagesOf } from "../files/fingerprint.js";
import { readerAt } from "../files/read-at.js";
import type { FileGrowth } from "./file-growth.js";

export const ARRIVALS_FILE = "arrivals.json";
/** For the shared sources of a node that keeps logs, which the inspector describes. */
export const SHARED_ARRIVALS_FILE = "shared-arrivals.json";

/** The files that were written last are kept. */
const MAX_FILES = 10_000;
/** The listings of one tick cause one write. A large state is written less often, at this rate. */
const SAVE = { delayMs: 500, charactersPerMs: 20 };

/** In Unix milliseconds. */
export const NODE_START_MS = Date.now() - process.uptime() * 1000;

export class GrowthStore {
  readonly #statePath: string;
  /** By the identity of the file. */
  #files: Map<string, FileGrowth>;
  #savedCharacters = 0;
  #isSaveDue = false;

  constructor(statePath: string) {
    this.#statePath = statePath;
    const load = () =>
      (JSON.parse(readPrivateText(statePath)) as [string, FileGrowth][]).map(
        ([identity, growth]) =>
          [
            identity,
            { ...afterRestart(identity, growth), listedMs: Math.max(growth.listedMs, NODE_START_MS) },
          ] as const,
      );
    this.#files = new Map(orElse(load, []));
  }

  get(identity: string): FileGrowth | undefined {
    return this.#files.get(identity);
  }

  values(): Iterable<FileGrowth> {
    return this.#files.values();
  }

  set(key: string, growth: FileGrowth): void {
    const before = this.#files.get(key);
    this.#files.set(key, growth);
    if (this.#isSaveDue || (before?.appends === growth.appends && before.location === growth.location)) return;
    this.#isSaveDue = true;
    setTimeout(() => this.#save(), SAVE.delayMs + this.#savedCharacters / SAVE.charactersPerMs).unref();
  }

  #save(): void {
    this.#isSaveDue = false;
    const newest = [...this.#files]
      .filter(([, { listedMs, reachMs }]) => Date.now() - listedMs < 2 * reachMs + HOUR_MS)
      .sort(([, left], [, right]) => right.mtimeMs - left.mtimeMs)
      .slice(0, MAX_FILES);
    this.#files = new Map(newest);
    const text = JSON.stringify(newest);
    this.#savedCharacters = text.length;
    // A full or failing disk must not stop rules.
    orElse(() => writePrivateText(this.#statePath, text), undefined);
  }
}

/** Skips the text that was written before the node started, so that it does not arrive together with the next line. */
function afterRestart(identity: string, growth: FileGrowth): FileGrowth {
  const descriptor =
    growth.listedMs < NODE_START_MS ? orElse(() => openSync(growth.location, "r"), undefined) : undefined;
  if (descriptor === undefined) return growth;
  try {
    const [stats, text] = [exactFstat(descriptor), pagesOf(readerAt(descriptor))];
    if (identityOf(stats) !== identity || stats.mtimeMs >= NODE_START_MS || stats.mtimeMs === growth.mtimeMs)
      return growth;
    const appends = stats.size >= growth.end.offset && hasFingerprint(text, growth.end) ? growth.appends : [];
    return { ...growth, appends, end: fingerprintAt(text, stats.size), mtimeMs: stats.mtimeMs };
  } finally {
    closeSync(descriptor);
  }
}
