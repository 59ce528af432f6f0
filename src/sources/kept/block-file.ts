/**
 * The file that has the stored columns of one block. It is encrypted if the process has a data key.
 *
 *     size of the directory (u32) | CRC-32 of the file's name and the directory | directory as JSON | one zstd frame per column
 */

import { randomUUID } from "node:crypto";
import { closeSync, fstatSync, futimesSync, openSync, renameSync } from "node:fs";
import { basename } from "node:path";
import { crc32 } from "node:zlib";
import { orElse } from "../../base/or-else.js";
import type { BlockHead, ColumnCoding, EncodedColumn, StoredBlock } from "../../engine/front/bytes.js";
import { contentReader, FileAppender, fileKey } from "../../runtime/private-file.js";
import { removeFile } from "../../runtime/replace-file.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { decompressFrame } from "./zstd-codec.js";

export interface CompressedColumn {
  readonly coding: ColumnCoding;
  /** The decompressed size. */
  readonly bytes: number;
  readonly frame: Uint8Array;
}

interface Entry extends Omit<CompressedColumn, "frame"> {
  readonly at: number;
  readonly storedBytes: number;
  readonly crc32: number;
}

interface Directory {
  readonly head: BlockHead;
  readonly columns: Readonly<Record<string, Entry>>;
  readonly refused: readonly string[];
}

export const UNFINISHED_SUFFIX = ".new";
const PREFIX_BYTES = 8;
/** The modification time orders files for eviction. A read renews it if it is older than this. */
const TOUCH_MS = 600_000;

const checksumOf = (path: string, json: Uint8Array): number => crc32(json, crc32(basename(path)));

export class BlockFile implements StoredBlock {
  readonly head: BlockHead;
  readonly refused: readonly string[];
  readonly #columns: Directory["columns"];
  readonly #descriptor: number;
  readonly #read: ReadAt;
  readonly #framesAt: number;

  private constructor(path: string, descriptor: number) {
    const { size, mtimeMs } = fstatSync(descriptor);
    this.#descriptor = descriptor;
    this.#read = contentReader(descriptor, fileKey(basename(path)));
    const prefix = readRange(this.#read, 0, PREFIX_BYTES);
    const json = readRange(this.#read, PREFIX_BYTES, Math.min(size, prefix.readUInt32LE(0)));
    if (checksumOf(path, json) !== prefix.readUInt32LE(4)) throw new Error(`${path} is damaged`);
    const { head, columns, refused }: Directory = JSON.parse(json.toString());
    this.head = head;
    this.refused = refused;
    this.#columns = columns;
    this.#framesAt = PREFIX_BYTES + json.length;
    if (Date.now() - mtimeMs > TOUCH_MS) futimesSync(descriptor, new Date(), new Date());
  }

  /** Returns undefined if the file is missing, unreadable or damaged. */
  static open(path: string): BlockFile | undefined {
    let descriptor: number | undefined;
    try {
      descriptor = openSync(path, "r");
      return new BlockFile(path, descriptor);
    } catch {
      if (descriptor !== undefined) closeSync(descriptor);
      return undefined;
    }
  }

  has(key: string): boolean {
    return key in this.#columns;
  }

  isRefused(key: string): boolean {
    return this.refused.includes(key);
  }

  read(key: string): EncodedColumn | undefined {
    const column = this.#compressed(key);
    return column && { coding: column.coding, bytes: decompressFrame(column.frame, column.bytes) };
  }

  /** Yields the columns that are intact, with their keys. */
  *columns(): Iterable<readonly [string, CompressedColumn]> {
    for (const key of Object.keys(this.#columns)) {
      const column = this.#compressed(key);
      if (column !== undefined) yield [key, column];
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #compressed(key: string): CompressedColumn | undefined {
    const entry = this.#columns[key];
    if (entry === undefined) return undefined;
    const frame = orElse(() => readRange(this.#read, this.#framesAt + entry.at, entry.storedBytes), undefined);
    return frame && crc32(frame) === entry.crc32 ? { coding: entry.coding, bytes: entry.bytes, frame } : undefined;
  }
}

/** The content of a new file. Columns with equal values, such as `time` and `_time`, share a frame. */
export class BlockDraft {
  readonly refused = new Set<string>();
  frameBytes = 0;
  readonly #columns: Record<string, Entry> = {};
  readonly #frames: { readonly at: number; readonly frame: Uint8Array }[] = [];

  /** Returns false, and adds nothing, if the frames would grow beyond `maxBytes`. */
  add(key: string, { frame, ...column }: CompressedColumn, maxBytes = Number.POSITIVE_INFINITY): boolean {
    let place = this.#frames.find((known) => Buffer.compare(known.frame, frame) === 0);
    if (place === undefined) {
      if (this.frameBytes + frame.length > maxBytes) return false;
      place = { at: this.frameBytes, frame };
      this.#frames.push(place);
      this.frameBytes += frame.length;
    }
    this.#columns[key] = { ...column, at: place.at, storedBytes: frame.length, crc32: crc32(frame) };
    return true;
  }

  /** Replaces the file atomically. It never creates the directory, which may have been cleared. Throws a system error. */
  write(path: string, head: BlockHead): void {
    const directory: Directory = { head, columns: this.#columns, refused: [...this.refused] };
    const [prefix, json] = [Buffer.alloc(PREFIX_BYTES), Buffer.from(JSON.stringify(directory))];
    prefix.writeUInt32LE(json.length, 0);
    prefix.writeUInt32LE(checksumOf(path, json), 4);
    const temporary = `${path}.${randomUUID()}${UNFINISHED_SUFFIX}`;
    const descriptor = openSync(temporary, "wx", 0o600);
    try {
      const content = Buffer.concat([prefix, json, ...this.#frames.map(({ frame }) => frame)]);
      new FileAppender(descriptor, fileKey(basename(path))).append(content);
      renameSync(temporary, path);
    } catch (error) {
      removeFile(temporary);
      throw error;
    } finally {
      closeSync(descriptor);
    }
  }
}
