/** Packs the lines of many small files into one batch, to amortize the per-batch overhead. */

import { assert } from "../../base/assert.js";
import { markBytes } from "../byte-order-mark.js";
import type { RecordRule } from "../formats/lines/record-rule.js";
import type { LineSplitter, RowKind, SplitText } from "../formats/steps/line-splitter.js";
import { splitTextAt } from "../formats/steps/line-splitter.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";

/** Holds the text of the largest batch plus one more file. */
const BUFFER_BYTES = 2 * 1024 * 1024;
/** Larger files are read individually. */
export const SMALL_FILE_BYTES = 128 * 1024;
/** The cache line size. Copies to aligned addresses are fastest. */
const READ_ALIGNMENT = 64;
const NEWLINE = 0x0a;

/** The location of a file's text in the buffer. */
interface FileLocation {
  /** Address of the file's first byte. */
  readonly address: Address;
  /** Address of its first line, after any byte order mark. */
  readonly firstLine: Address;
  /** Index among the files that are read together. */
  readonly file: number;
}

export interface SmallFileEvents {
  /** Like {@link LineEvents.onBatch}, for several files. Use {@link SmallFiles.lineAt} to find a line's file. */
  onBatch(rows: number, textBytes: number, skipped: number): void;
  /** Reads a whole file to the address `to`, which has enough space. */
  read(file: number, to: Address): void;
  /** Scans a file that may have a crash by itself. The batch is empty then. */
  scanAlone(file: number): void;
}

export class SmallFiles {
  readonly #kernels: Kernels;
  readonly #splitter: LineSplitter;
  readonly #buffer: Region;
  /** The files whose lines are in the current batch, in order. */
  #locations: FileLocation[] = [];

  constructor(kernels: Kernels, splitter: LineSplitter) {
    this.#kernels = kernels;
    this.#splitter = splitter;
    this.#buffer = kernels.memory.allocate(BUFFER_BYTES);
  }

  /** Reads files with the given sizes, each at most {@link SMALL_FILE_BYTES}, and emits their lines in order. */
  read(sizes: readonly number[], kind: RowKind, events: SmallFileEvents): void {
    const { needle, batchRows = BATCH_ROWS } = kind;
    // With a prefilter, most text produces no rows, so a batch can cover more of it.
    const maxBytes = needle === undefined ? BATCH_TEXT_BYTES : BUFFER_BYTES;
    const { address: bufferStart, sizeBytes } = this.#buffer;
    const bufferEnd = bufferStart + sizeBytes - LOAD_SLACK_BYTES;
    let [rows, textBytes, skipped, end] = [0, 0, 0, bufferStart];
    const flush = (): void => {
      if (textBytes > 0) events.onBatch(rows, textBytes, skipped);
      [rows, textBytes, skipped] = [0, 0, 0];
    };
    for (const [file, size] of sizes.entries()) {
      if (textBytes >= maxBytes || nextAligned(end) + size > bufferEnd) flush();
      if (textBytes === 0) {
        end = bufferStart;
        this.#locations = [];
      }
      const address = nextAligned(end);
      end = address + size;
      events.read(file, address);
      const { memory } = this.#kernels;
      const text = splitTextAt(address + markBytes(memory.bytes.subarray(address, end)), end);
      if (kind.records !== undefined && this.#hasFrame(text, kind.records)) {
        flush();
        events.scanAlone(file);
        continue;
      }
      this.#locations.push({ address, firstLine: text.lineStart, file });
      // A backward search for the start of the first line must find a newline.
      memory.bytes[text.lineStart - 1] = NEWLINE;
      while (text.lineStart < end) {
        if (rows === batchRows || textBytes >= maxBytes) flush();
        const { lineStart } = text;
        const found = this.#splitter.append(text, rows, maxBytes - textBytes, kind);
        rows += found.rows;
        skipped += found.skipped;
        textBytes += text.lineStart - lineStart;
      }
    }
    flush();
  }

  #hasFrame({ lineStart, textEnd }: SplitText, { shapes }: RecordRule): boolean {
    this.#kernels.call.beginCrashes(lineStart, textEnd, shapes);
    return this.#kernels.call.hasFrame() !== 0;
  }

  /** Returns the file, offset and 1-based number of the line that starts at an address in the batch. */
  lineAt(start: Address): { readonly file: number; readonly offset: number; readonly line: number } {
    const location = this.#locations.findLast(({ address }) => address <= start);
    assert(location !== undefined, "every line in a batch belongs to one of its files");
    const { address, firstLine, file } = location;
    const before = this.#kernels.memory.bytes.subarray(firstLine, start);
    const line = before.reduce((count, byte) => count + Number(byte === NEWLINE), 1);
    return { file, offset: start - address, line };
  }
}

/** Returns the next aligned address after `end`, leaving at least one byte in between. */
const nextAligned = (end: Address): Address => (Math.floor(end / READ_ALIGNMENT) + 1) * READ_ALIGNMENT;
