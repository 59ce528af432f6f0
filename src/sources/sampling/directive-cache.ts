/**
 * Caches the directives that change a file's format, such as a second `#Fields:` line in a W3C log. Each file is
 * searched once, and after an append only the new part is searched.
 */

import { crc32 } from "node:zlib";
import { Cache } from "../../base/cache.js";
import { type DirectiveLine, directiveOf, formatFrom } from "../../engine/front/formats.js";
import { HEAD_BYTES } from "../files/file-version.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { findDirectives } from "./find-directives.js";

/** A file up to the end of its last complete line. */
export interface WholeLines {
  /** Identifies the file. */
  readonly key: string;
  readonly bytes: number;
  readonly read: ReadAt;
  readonly mtimeMs: number;
}

interface Entry {
  readonly head: Uint8Array;
  readonly bytes: number;
  readonly mtimeMs: number;
  /** The checksum of the page that ends at `bytes`. */
  readonly endCrc32: number;
  readonly directives: readonly DirectiveLine[];
}

const MAX_BYTES = 40 * 1024 * 1024;

export class DirectiveCache {
  readonly #files = new Cache<string, Entry>({
    name: "directives",
    maxBytes: MAX_BYTES,
    bytesOf: ({ head, directives }) => head.length + 200 * (1 + directives.length),
  });

  /** Returns `format` with all of the file's directives applied. Throws what `read` throws. */
  formatOf(file: WholeLines, format: string): string {
    const directive = directiveOf(format);
    if (directive === undefined || file.bytes === 0) return format;
    const head = readRange(file.read, 0, Math.min(file.bytes, HEAD_BYTES));
    const known = this.#files.get(file.key);
    const hasOnlyGrown =
      known !== undefined &&
      (known.bytes === file.bytes ? known.mtimeMs === file.mtimeMs : known.bytes < file.bytes) &&
      head.equals(known.head) &&
      endCrc32Of(file, known.bytes) === known.endCrc32;
    const cached = hasOnlyGrown ? known : { bytes: 0, directives: [] };
    const directives = [...cached.directives, ...findDirectives(boundedReader(file), directive, cached.bytes)];
    this.#files.set(file.key, {
      head,
      bytes: file.bytes,
      mtimeMs: file.mtimeMs,
      endCrc32: endCrc32Of(file, file.bytes),
      directives,
    });
    return formatFrom(format, directives);
  }
}

const endCrc32Of = ({ read }: WholeLines, end: number): number =>
  crc32(readRange(read, Math.max(0, end - HEAD_BYTES), Math.min(end, HEAD_BYTES)));

const boundedReader = (file: WholeLines): Pick<WholeLines, "read"> => ({
  read: (target, position) => file.read(target.subarray(0, Math.max(0, file.bytes - position)), position),
});
