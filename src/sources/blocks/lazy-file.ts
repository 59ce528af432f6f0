/** Opens a listed file only if it must be read. */

import { closeSync } from "node:fs";
import type { DiskVersion } from "../../job/manifest-entry.js";
import type { ConfinedDirectory, ConfinedFile } from "../files/confined-directory.js";
import { identityOf } from "../files/file-identity.js";
import { hasVersion } from "../files/file-version.js";
import { type ReadAt, readerAt } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import type { Check } from "./checks.js";

export interface FilePlace {
  readonly directory: ConfinedDirectory;
  readonly path: string;
  /** Device and inode. */
  readonly identity: string;
}

/** Its reads throw if the path no longer leads to the file. */
export class LazyFile {
  readonly #place: FilePlace;
  #file: ConfinedFile | undefined;

  constructor(place: FilePlace) {
    this.#place = place;
  }

  readonly read: ReadAt = (target, position) => readerAt(this.#opened().descriptor)(target, position);

  /** Returns a check of the file as it was when it was opened. */
  checkAt(atMs: number): Check {
    const { size, mtimeMs } = this.#opened().stats;
    return { atMs, size, mtimeMs };
  }

  /** Whether all reads so far have returned the listed text. */
  hasRead(version: DiskVersion): boolean {
    return this.#file === undefined || hasVersion(this.#file.descriptor, version);
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file.descriptor);
  }

  #opened(): ConfinedFile {
    if (this.#file !== undefined) return this.#file;
    const { directory, path, identity } = this.#place;
    const file = directory.openListed(path);
    if (file === undefined || file instanceof InputError) throw new RangeError(`"${path}" cannot be opened`);
    if (identityOf(file.stats) !== identity) {
      closeSync(file.descriptor);
      throw new RangeError(`"${path}" was replaced`);
    }
    this.#file = file;
    return file;
  }
}
