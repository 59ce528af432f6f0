/**
 * The format of files that lines within them may change, such as W3C logs with a second `#Fields:` line. A file is looked
 * through once; when it has grown, only what is new.
 */

import { type DirectiveLine, directiveOf, formatFrom } from "../../engine/formats/changing-format.js";
import { findDirectives } from "../find-directives.js";

/** A file up to the end of its last whole line. */
export interface WholeLines {
  /** Tells it from other files. */
  readonly key: string;
  /** Its first bytes, and how many it has. */
  readonly head: Uint8Array;
  readonly bytes: number;
  read(target: Uint8Array, position: number): number;
}

interface Known {
  readonly head: Uint8Array;
  readonly bytes: number;
  readonly directives: readonly DirectiveLine[];
}

/** Enough to tell a file that was emptied and has grown again: its lines begin with another time. */
const HEAD_BYTES = 4 * 1024;
const MAX_FILES = 10_000;

export class KnownDirectives {
  readonly #files = new Map<string, Known>();

  /** The format with all changes, of which `format` may have some. Throws what reading throws. */
  formatOf(file: WholeLines, format: string): string {
    const directive = directiveOf(format);
    if (directive === undefined || file.bytes <= file.head.length) return format;
    const known = this.#knownOf(file);
    const directives = [...known.directives, ...findDirectives(boundedReader(file), directive, known.bytes)];
    this.#files.delete(file.key);
    this.#files.set(file.key, { head: file.head.slice(0, HEAD_BYTES), bytes: file.bytes, directives });
    const oldest = this.#files.keys().next();
    if (this.#files.size > MAX_FILES && oldest.done !== true) this.#files.delete(oldest.value);
    return formatFrom(format, directives);
  }

  #knownOf({ key, head, bytes }: WholeLines): Pick<Known, "bytes" | "directives"> {
    const known = this.#files.get(key);
    const isSame =
      known !== undefined &&
      known.bytes <= bytes &&
      Buffer.from(known.head).equals(head.subarray(0, known.head.length));
    return isSame ? known : { bytes: 0, directives: [] };
  }
}

const boundedReader = (file: WholeLines): Pick<WholeLines, "read"> => ({
  read: (target, position) => file.read(target.subarray(0, Math.max(0, file.bytes - position)), position),
});
