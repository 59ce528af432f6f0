/** Saves how the files have grown, so that a record stays in the windows of rules when its node restarts. */

import { join } from "node:path";
import { orElse } from "../../base/or-else.js";
import { HOUR_MS } from "../../base/time-units.js";
import { readPrivateText, writePrivateText } from "../../runtime/private-file.js";
import { withFile } from "../../runtime/with-file.js";
import { exactStat, identityOf } from "../files/file-identity.js";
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
    this.#files = new Map(load(statePath));
  }

  get(identity: string): FileGrowth | undefined {
    return this.#files.get(identity);
  }

  entries(): Iterable<readonly [identity: string, growth: FileGrowth]> {
    return this.#files.entries();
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
      .filter(([, growth]) => isNeeded(growth))
      .sort(([, left], [, right]) => right.mtimeMs - left.mtimeMs)
      .slice(0, MAX_FILES);
    this.#files = new Map(newest);
    const text = JSON.stringify(newest);
    this.#savedCharacters = text.length;
    // A full or failing disk must not stop rules.
    orElse(() => writePrivateText(this.#statePath, text), undefined);
  }
}

/** False once no rule lists the file. */
const isNeeded = ({ listedMs, reachMs }: FileGrowth): boolean => Date.now() - listedMs < 2 * reachMs + HOUR_MS;

const load = (statePath: string): readonly (readonly [string, FileGrowth])[] =>
  orElse(() => [...new Map<string, FileGrowth>(JSON.parse(readPrivateText(statePath)))], []);

/** Skips the text that was written while the node was down, so that it does not arrive with the next line. Call it as the node starts. */
export function skipDowntime(dataDir: string): void {
  for (const statePath of [ARRIVALS_FILE, SHARED_ARRIVALS_FILE].map((name) => join(dataDir, name))) {
    const files = load(statePath).map(([identity, growth]) => [
      identity,
      { ...orElse(() => atCurrentEnd(identity, growth), growth), listedMs: Date.now() },
    ]);
    if (files.length > 0) orElse(() => writePrivateText(statePath, JSON.stringify(files)), undefined);
  }
}

/** Throws if the file is gone. */
function atCurrentEnd(identity: string, growth: FileGrowth): FileGrowth {
  const stats = exactStat(growth.location);
  if (identityOf(stats) !== identity || stats.mtimeMs === growth.mtimeMs) return growth;
  return withFile(growth.location, (descriptor) => {
    const text = pagesOf(readerAt(descriptor));
    const appends = stats.size >= growth.end.offset && hasFingerprint(text, growth.end) ? growth.appends : [];
    return { ...growth, appends, end: fingerprintAt(text, stats.size), mtimeMs: stats.mtimeMs };
  });
}
