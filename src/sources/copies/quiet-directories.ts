/**
 * Whether names still mean the files that they meant when they were listed. Who adds, renames or removes a file changes the
 * time of its directory: one look at that spares thousands of looks at files.
 */

import { statSync } from "node:fs";
import { isBeingWritten } from "../quiet-time.js";

export class QuietDirectories {
  /** What each was before it was listed. */
  readonly #states = new Map<string, string>();
  #isCertain = true;

  /** Takes down a directory that is about to be listed. */
  note(path: string): void {
    const state = this.#isCertain ? stateOf(path) : undefined;
    if (state === undefined) this.#isCertain = false;
    else this.#states.set(path, state);
  }

  /** Something was found whose changes no directory tells of, such as a link. */
  doubt(): void {
    this.#isCertain = false;
  }

  /** Whether nothing was added, renamed or removed since; false also where that is not certain. */
  get areUnchanged(): boolean {
    return this.#isCertain && [...this.#states].every(([path, state]) => stateOf(path) === state);
  }
}

/** Undefined for one that changed lately: its next change may have the same time. */
function stateOf(path: string): string | undefined {
  try {
    const { dev, ino, mtimeMs, ctimeMs } = statSync(path);
    return isBeingWritten(Math.max(mtimeMs, ctimeMs), Date.now()) ? undefined : `${dev} ${ino} ${mtimeMs} ${ctimeMs}`;
  } catch {
    return undefined;
  }
}
