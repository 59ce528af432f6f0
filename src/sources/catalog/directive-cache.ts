/**
 * Caches the directives that change a file's format, such as a second `#Fields:` line in a W3C log. Each file is
 * searched once, and after an append only the new part is searched.
 */

import { type DirectiveLine, directiveOf, formatFrom } from "../../engine/formats/changing-format.js";
import { findDirectives } from "../find-directives.js";

/** A file up to the end of its last complete line. */
export interface WholeLines {
  /** Identifies the file. */
  readonly key: string;
  /** The first bytes of the file. `bytes` is its length. */
  readonly head: Uint8Array;
  readonly bytes: number;
  read(target: Uint8Array, position: number): number;
}

interface Entry {
  readonly head: Uint8Array;
  readonly bytes: number;
  readonly directives: readonly DirectiveLine[];
}

/** Enough to recognize a file that was truncated and has grown again, because its first timestamps differ. */
const HEAD_BYTES = 4 * 1024;
const MAX_FILES = 10_000;

export class DirectiveCache {
  readonly #files = new Map<string, Entry>();

  /** Returns `format` with all of the file's directives applied. Throws what `read` throws. */
  formatOf(file: WholeLines, format: string): string {
    const directive = directiveOf(format);
    if (directive === undefined || file.bytes <= file.head.length) return format;
    const cached = this.#cachedFor(file);
    const directives = [...cached.directives, ...findDirectives(boundedReader(file), directive, cached.bytes)];
    this.#files.delete(file.key);
    this.#files.set(file.key, { head: file.head.slice(0, HEAD_BYTES), bytes: file.bytes, directives });
    const oldest = this.#files.keys().next();
    if (this.#files.size > MAX_FILES && oldest.done !== true) this.#files.delete(oldest.value);
    return formatFrom(format, directives);
  }

  #cachedFor({ key, head, bytes }: WholeLines): Pick<Entry, "bytes" | "directives"> {
    const cached = this.#files.get(key);
    const isSame =
      cached !== undefined &&
      cached.bytes <= bytes &&
      Buffer.from(cached.head).equals(head.subarray(0, cached.head.length));
    return isSame ? cached : { bytes: 0, directives: [] };
  }
}

const boundedReader = (file: WholeLines): Pick<WholeLines, "read"> => ({
  read: (target, position) => file.read(target.subarray(0, Math.max(0, file.bytes - position)), position),
});
