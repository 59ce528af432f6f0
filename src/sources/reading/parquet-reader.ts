/** Reads Parquet for a scan: as columns on the calling thread, or else as text from a decoder thread. */

import { assert } from "../../base/assert.js";
import {
  type ByteReader,
  type CellBatch,
  type ColumnarFile,
  KernelError,
  type Kernels,
} from "../../engine/front/bytes.js";
import type { ScanRange } from "../../ports/executor.js";
import { DecodingError, inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { checkRatio } from "../decoding/expansion-guard.js";
import type { loadCodecs, openCells } from "../decoding/parquet-cells.js";
import type { SeekableBytes } from "../decoding/parts.js";
import { InputError } from "../model/input-error.js";
import { openReader } from "./open-reader.js";

let loaded: { readonly open: typeof openCells; readonly codecs: Awaited<ReturnType<typeof loadCodecs>> } | undefined;

/** Whether the thread must await {@link loadParquet} before it scans these ranges. */
export const needsParquet = (ranges: readonly ScanRange[]): boolean =>
  loaded === undefined && ranges.some(({ encoding }) => encoding === "parquet");

export async function loadParquet(): Promise<void> {
  const cells = await import("../decoding/parquet-cells.js");
  loaded = { open: cells.openCells, codecs: await cells.loadCodecs() };
}

/** Limits on the memory of a row group, in bytes, for the two ways of reading it. */
export interface ParquetMemory {
  readonly columnBytes: number | undefined;
  readonly textBytes: number | undefined;
}

/** Its methods, and those of its row groups, throw an {@link InputError}. */
export class ParquetReader implements ByteReader {
  readonly #range: ScanRange;
  readonly #keys: readonly string[] | undefined;
  readonly #memory: ParquetMemory;
  #text: ByteReader | undefined;
  #stored: ByteReader | undefined;
  #file: ColumnarFile | undefined;
  #textBytes = 0;

  /** `keys` are the top-level columns to decode. By default, all are. */
  constructor(range: ScanRange, keys: readonly string[] | undefined, memory: ParquetMemory) {
    this.#range = range;
    this.#keys = keys;
    this.#memory = memory;
  }

  read(target: Uint8Array, position: number): number {
    this.#text ??= openReader({ ...this.#range, keys: this.#keys, memoryBytes: this.#memory.textBytes });
    return this.#text.read(target, position);
  }

  openColumnar(kernels: Kernels): ColumnarFile | undefined {
    if (this.#stored !== undefined) return this.#file;
    assert(loaded !== undefined, "loadParquet has finished");
    const { locator, scanSize, fileName } = this.#range;
    const reader = openReader({ locator, scanSize, fileName });
    const stored: SeekableBytes = { size: scanSize, read: (target, position) => reader.read(target, position) };
    this.#stored = reader;
    try {
      const file = loaded.open(stored, {
        kernels,
        codecs: loaded.codecs,
        keys: this.#keys,
        memoryBytes: this.#memory.columnBytes,
      });
      this.#file = file && {
        columns: file.columns,
        groups: file.groups.map((group) => ({ ...group, batches: (rows) => this.#guarded(group.batches(rows)) })),
      };
      return this.#file;
    } catch (error) {
      throw this.#errorOf(error);
    }
  }

  close(): void {
    this.#text?.close();
    this.#stored?.close();
  }

  *#guarded(batches: Iterable<CellBatch>): Generator<CellBatch> {
    try {
      for (const batch of batches) {
        this.#textBytes += batch.textBytes;
        // As for text, whose input counts the size of the file and the bytes read.
        checkRatio(this.#textBytes, 2 * this.#range.scanSize);
        yield batch;
      }
    } catch (error) {
      throw this.#errorOf(error);
    }
  }

  #errorOf(error: unknown): Error {
    if (error instanceof InputError || error instanceof KernelError) return error;
    return inputErrorOf(this.#range.fileName, serializeError(new DecodingError("parquet", error)));
  }
}
