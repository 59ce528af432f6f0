/**
 * A directory with the substring indexes of compressed files. An index is named after the content of its file, so it survives
 * rotation, and a file that was replaced has none. Indexes reveal log content, so they are private files.
 */

import { closeSync, fstatSync, mkdirSync, openSync, readdirSync, renameSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { digestOf } from "../../base/digest.js";
import { orElse } from "../../base/or-else.js";
import { DAY_MS } from "../../base/time-units.js";
import { needlesFor, type ReadRange, searchIndex, verifyIndex } from "../../engine/front/text-index.js";
import { type Encoding, stepsOf } from "../../job/manifest.js";
import type { IndexNeedles } from "../../job/needles.js";
import { SAMPLE_PAGE_BYTES } from "../../job/vertex-key.js";
import { contentReader, FileAppender, fileKey } from "../../runtime/private-file.js";
import { removeFile } from "../../runtime/replace-file.js";
import { withFile } from "../../runtime/with-file.js";
import { readRange } from "../files/read-at.js";
import type { InputFile } from "../model/source.js";
import { withReader } from "../reading/open-reader.js";

export type StoredFile = Pick<InputFile, "path" | "locator" | "size" | "mtimeMs" | "encoding" | "versionPath">;

const COMPRESSIONS: readonly string[] = ["gzip", "bzip2", "xz", "zstd"];
/** This many pages are sampled, evenly from the first to the last. The last has the checksum of a compressed stream. */
const SAMPLED_PAGES = 8;
/** The size of the compressed file, a digest of its content and its encoding. */
const INDEX_NAME = /^(\d+)\.[0-9a-f]{32}\.[\w+-]+$/;
const UNFINISHED_NAME = /^\d+\.[0-9a-f]{32}\.[\w+-]+\.\d+\.new$/;

/** The index of an age file would reveal what it encrypts. */
export const isCompressed = (encoding: Encoding | undefined): boolean =>
  encoding !== undefined &&
  stepsOf(encoding).some((step) => COMPRESSIONS.includes(step)) &&
  !stepsOf(encoding).includes("age");

/** Members of tar files are not indexed, and neither are objects that have no version. */
export const isIndexable = ({ encoding, versionPath, locator }: StoredFile): boolean =>
  isCompressed(encoding) && versionPath === undefined && (locator.kind === "file" || Boolean(locator.object?.version));

/** Returns the name of a file's index without its encoding. Throws an InputError. */
export function contentNameOf({ path, locator, size = 0, mtimeMs }: StoredFile): string {
  if (locator.object !== undefined)
    return `${size}.${digestOf(JSON.stringify([locator.path, locator.object.version]))}`;
  const count = Math.min(SAMPLED_PAGES, Math.ceil(size / SAMPLE_PAGE_BYTES));
  const lastStart = Math.max(0, size - SAMPLE_PAGE_BYTES);
  const pages = withReader({ path, locator, size }, (read) =>
    Array.from({ length: count }, (_, page) =>
      readRange(read, Math.floor((lastStart * page) / Math.max(1, count - 1)), Math.min(size, SAMPLE_PAGE_BYTES)),
    ),
  );
  return `${size}.${digestOf(`${mtimeMs}\0`, ...pages)}`;
}

export const indexNameOf = (file: StoredFile): string => `${contentNameOf(file)}.${file.encoding}`;

export interface IndexSizes {
  readonly textBytes: number;
  readonly indexBytes: number;
}

export class IndexStore {
  readonly #directory: string;
  /** The indexes that existed when the store was opened. An empty one marks a file that could not be decoded. */
  readonly names: readonly string[];
  readonly #sizes: ReadonlySet<number>;
  readonly #unfinished: readonly string[];

  /** A directory that cannot be listed has no indexes. */
  constructor(directory: string) {
    const entries = orElse(() => readdirSync(directory), []);
    this.#directory = directory;
    this.names = entries.filter((name) => INDEX_NAME.test(name));
    this.#unfinished = entries.filter((name) => UNFINISHED_NAME.test(name));
    this.#sizes = new Set(this.names.map((name) => Number.parseInt(name, 10)));
  }

  /** Whether a file of this size may have an index. */
  mayHave(size: number | undefined): boolean {
    return size !== undefined && this.#sizes.has(size);
  }

  /**
   * Returns the size of a file's text if its index shows that no record has the needles. Deletes an index that is damaged or of
   * another version, so that it is built again. Never throws.
   */
  ruleOut(file: StoredFile & Pick<InputFile, "format">, needles: IndexNeedles): number | undefined {
    if (!this.mayHave(file.size) || !isIndexable(file)) return undefined;
    try {
      const [name, own] = [indexNameOf(file), needlesFor(needles, file.format)];
      return this.#withIndex(name, (read, indexBytes) => {
        const matches = searchIndex(read, own);
        if (matches === undefined && indexBytes > 0) this.remove(name);
        return matches?.mayMatch() === false ? matches.textBytes : undefined;
      });
    } catch {
      return undefined;
    }
  }

  /** Reads a whole index. Returns undefined if it is missing or unusable. */
  verify(name: string): IndexSizes | undefined {
    const sizesOf = (read: ReadRange, indexBytes: number): IndexSizes | undefined => {
      const textBytes = verifyIndex(read);
      return textBytes === undefined ? undefined : { textBytes, indexBytes };
    };
    return orElse(() => this.#withIndex(name, sizesOf), undefined);
  }

  /** Stores an index atomically, or marks a file that could not be decoded. Throws a system error. */
  write(name: string, index: Uint8Array | "undecodable"): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const temporary = join(this.#directory, `${name}.${process.pid}.new`);
    const descriptor = openSync(temporary, "w", 0o600);
    try {
      // A crash may leave it damaged, which its checksums reveal.
      if (index !== "undecodable") new FileAppender(descriptor, fileKey(name)).append(index);
      renameSync(temporary, join(this.#directory, name));
    } finally {
      closeSync(descriptor);
      removeFile(temporary);
    }
  }

  /** Returns the size of an index on disk, and the time of its last use to within a day. Undefined if it is gone. */
  statOf(name: string): { readonly size: number; readonly mtimeMs: number } | undefined {
    return statSync(join(this.#directory, name), { throwIfNoEntry: false });
  }

  remove(name: string): void {
    removeFile(join(this.#directory, name));
  }

  /** Removes the temporary files that were left by a crash at least a day ago. */
  removeUnfinished(): void {
    for (const name of this.#unfinished) if ((this.statOf(name)?.mtimeMs ?? 0) < Date.now() - DAY_MS) this.remove(name);
  }

  #withIndex<Result>(name: string, use: (read: ReadRange, indexBytes: number) => Result): Result {
    const path = join(this.#directory, name);
    return withFile(path, (descriptor) => {
      const { size, mtimeMs } = fstatSync(descriptor);
      // The directory may be read-only.
      if (size > 0 && mtimeMs < Date.now() - DAY_MS) orElse(() => utimesSync(path, new Date(), new Date()), undefined);
      const read = contentReader(descriptor, size === 0 ? undefined : fileKey(name));
      return use((start, length) => readRange(read, start, length), size);
    });
  }
}
