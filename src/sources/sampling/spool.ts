/**
 * Temporary copies of objects, for a local query. Planning needs a sample of every object, so a small one is downloaded once and
 * then scanned from disk. The files are removed when the process exits.
 */

import { futimesSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { diskSpaceOf } from "../../base/disk-space.js";
import { orElse } from "../../base/or-else.js";
import type { ByteWindow, Locator } from "../../ports/executor.js";
import { openTemporaryFile, type TemporaryFile, writeAt } from "../../runtime/private-file.js";
import { readerAt } from "../files/read-at.js";
import { FetchError } from "../objects/fetch-error.js";
import { fetchWhole } from "../objects/fetch-object.js";
import { fileLocator } from "../reading/open-reader.js";
import type { StoredBytes } from "./describe-file.js";

/** For a larger object, the sample is a small part of the download, and the rest can overlap with the scan. */
const MAX_OBJECT_BYTES = 1024 * 1024;
const MAX_BYTES = 2 * 1024 ** 3;
/** The temporary directory is also needed for spilling, and may be in memory. */
const MAX_SHARE_OF_FREE_SPACE = 0.25;
/** Decompressed text has a limit of its own, as a share of that for objects. More would be written out of the page cache. */
const TEXT_SHARE = 1 / 8;

export class Spool {
  #file: TemporaryFile | undefined;
  #bytes = 0;
  #unreservedBytes = Math.min(MAX_BYTES, freeBytes() * MAX_SHARE_OF_FREE_SPACE);
  #bytesForText = this.#unreservedBytes * TEXT_SHARE;

  /** Returns false if an object of this size is not to be copied. */
  reserve(size: number): boolean {
    if (size > Math.min(MAX_OBJECT_BYTES, this.#unreservedBytes)) return false;
    this.#unreservedBytes -= size;
    return true;
  }

  /** Stores an object for which space is reserved. Returns undefined if the disk refuses it. */
  add(bytes: Uint8Array): Locator | undefined {
    const start = this.#bytes;
    try {
      this.#file ??= openTemporaryFile(tmpdir());
      writeAt(this.#file.descriptor, bytes, start);
    } catch {
      this.#unreservedBytes = 0;
      this.#bytesForText = 0;
      return undefined;
    }
    this.#bytes += bytes.length;
    return fileLocator(this.#file.realPath, { start, end: this.#bytes });
  }

  /** Stores the decompressed text of an object in the same file. Returns undefined if there is no space for it. */
  addText(text: Uint8Array): ByteWindow | undefined {
    if (text.length > this.#bytesForText) return undefined;
    this.#bytesForText -= text.length;
    return this.add(text)?.within;
  }

  /** Call it after the last object, and before the scan. */
  finish(): void {
    if (this.#file !== undefined) backdate(this.#file);
  }

  /** Copies an object of any size that cannot be read in ranges. Throws a {@link FetchError}. */
  async download(url: string): Promise<StoredBytes> {
    try {
      const file = openTemporaryFile(tmpdir());
      const size = await fetchWhole(url, (part, offset) => writeAt(file.descriptor, part, offset));
      backdate(file);
      return { size, read: readerAt(file.descriptor), locator: fileLocator(file.realPath, { start: 0, end: size }) };
    } catch (error) {
      if (error instanceof FetchError || !(error instanceof Error)) throw error;
      const problem = `it cannot be read in ranges, and copying it to ${tmpdir()} failed (${error.message})`;
      throw new FetchError("refused", `${problem}. Set TMPDIR to another directory`);
    }
  }
}

/** Decoders tolerate the incomplete last record of a file that was just modified. */
function backdate({ descriptor }: TemporaryFile): void {
  futimesSync(descriptor, 0, 0);
}

function freeBytes(): number {
  return orElse(() => diskSpaceOf(statfsSync(tmpdir())).freeBytes, 0);
}
