/** Builds a substring index from text that arrives in pieces. See `index-format.ts` for the result. */

import { Kernels } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import { COLUMN_BITS } from "./grams.js";
import { type BuiltColumn, encodeIndex, INCOMPLETE, MAX_SIZE_SHARE, UNJOINED } from "./index-format.js";
import { SplitLines } from "./split-lines.js";

/** A column ends when enough of its bits are set, within these limits on its text. */
const MIN_COLUMN_BYTES = COLUMN_BITS / 8 / MAX_SIZE_SHARE + 32 * 1024;
const MAX_COLUMN_BYTES = 4 * 2 ** 20;
/** A column ends early to keep a container log apart from other text, as long as the average column has this much text. */
const MIN_SEPARATE_BYTES = MIN_COLUMN_BYTES / 2;
/** The text is indexed, and the bits are counted, in steps of this size. */
const STEP_BYTES = 128 * 1024;
/** A longer line is not indexed, so its column is always read. */
const MAX_LINE_BYTES = 16 * 2 ** 20;
const NEWLINE = 0x0a;

/** Uses twice the size of the index in memory, and about 2 MiB more. It can be reused after {@link finish}. */
export class IndexBuilder {
  readonly #kernels = Kernels.instantiate();
  readonly #column = this.#kernels.memory.allocate(COLUMN_BITS).address;
  readonly #packed = this.#kernels.memory.allocate(COLUMN_BITS / 8).address;
  #text: Region | undefined;
  #columns: BuiltColumn[] = [];
  #flags = 0;
  #splitLines = new SplitLines();
  #isNewPart = false;
  /** The start of the last line, which has not been indexed yet. */
  #rest: Uint8Array[] = [];
  #restBytes = 0;
  #indexedBytes = 0;
  readonly #maxSetBits: number;

  /** `fill` is the share of set bits at which a column ends. A needle with n bits is a false positive in `fill ** n` of them. */
  constructor(fill = 0.5) {
    this.#maxSetBits = fill * COLUMN_BITS;
  }

  /** The size of all text so far, which is the offset of the next piece. */
  get textBytes(): number {
    return this.#indexedBytes + this.#restBytes;
  }

  /** Appends text, which may end anywhere. The caller may reuse `text` afterward. */
  add(text: Uint8Array): void {
    const bytes = Buffer.from(text.buffer, text.byteOffset, text.length);
    for (let start = 0; start < bytes.length; start += STEP_BYTES) {
      const step = bytes.subarray(start, start + STEP_BYTES);
      const linesEnd = step.lastIndexOf(NEWLINE) + 1;
      if (linesEnd > 0) this.#addLines(step.subarray(0, linesEnd));
      this.#restBytes += step.length - linesEnd;
      if (this.#restBytes > MAX_LINE_BYTES) this.#rest = [];
      else if (linesEnd < step.length) this.#rest.push(Buffer.from(step.subarray(linesEnd)));
    }
  }

  /**
   * Ends a part of a log that another index may continue. The next piece can then be from another log. The text of one part must be
   * added in order.
   */
  interrupt(): void {
    if (this.#restBytes > 0) {
      this.#flags |= INCOMPLETE;
      this.#addLines(Buffer.alloc(0));
    }
    if (this.#splitLines.isPending) {
      // The partial line may be in a column that has just ended.
      const last = this.#columnBytes === 0 ? this.#columns.pop() : undefined;
      if (last === undefined) this.#flags |= UNJOINED;
      else this.#columns.push({ ...last, flags: last.flags | UNJOINED });
    }
    this.#splitLines = new SplitLines();
    this.#isNewPart = true;
  }

  /** Returns the index of all text so far, and starts a new one. */
  finish(): Uint8Array {
    if (this.#restBytes > 0) this.#addLines(Buffer.alloc(0));
    this.#splitLines = new SplitLines();
    if (this.#columnBytes > 0) this.#endColumn(this.#pack());
    const columns = this.#columns;
    this.#columns = [];
    this.#indexedBytes = 0;
    return encodeIndex(columns);
  }

  get #columnBytes(): number {
    return this.#indexedBytes - (this.#columns.at(-1)?.end ?? 0);
  }

  #addLines(end: Buffer): void {
    const lines = this.#rest.length === 0 ? end : Buffer.concat([...this.#rest, end]);
    if (this.#isNewPart) this.#separate(lines);
    if (this.#restBytes > MAX_LINE_BYTES) this.#flags |= INCOMPLETE;
    this.#addGrams(lines);
    const isJoined = (this.#flags & UNJOINED) === 0 && this.#splitLines.add(lines, this.#indexedBytes, this.#addGrams);
    if (!isJoined) this.#flags |= UNJOINED;
    this.#indexedBytes += this.#restBytes + end.length;
    this.#rest = [];
    this.#restBytes = 0;
    if (this.#columnBytes < MIN_COLUMN_BYTES) return;
    const setBits = this.#pack();
    if (setBits >= this.#maxSetBits || this.#columnBytes >= MAX_COLUMN_BYTES) this.#endColumn(setBits);
  }

  /** Other text makes a column {@link UNJOINED}, so every search of a container log in that column would have to read it. */
  #separate(lines: Buffer): void {
    this.#isNewPart = false;
    const isAffordable = this.#indexedBytes >= (this.#columns.length + 1) * MIN_SEPARATE_BYTES;
    if (this.#columnBytes === 0 || !isAffordable || (this.#flags & INCOMPLETE) !== 0) return;
    const isJoined = new SplitLines().add(lines.subarray(0, lines.indexOf(NEWLINE) + 1), 0, () => undefined);
    if (isJoined !== ((this.#flags & UNJOINED) === 0)) this.#endColumn(this.#pack());
  }

  readonly #addGrams = (text: Uint8Array): void => {
    if (text.length === 0) return;
    const { memory, call } = this.#kernels;
    this.#text = memory.enlarge(this.#text, text.length);
    const { address } = this.#text;
    memory.write(text, address);
    if (call.addGrams(address, address + text.length, this.#column) === 0) this.#flags |= INCOMPLETE;
  };

  /** Returns the number of bits that are set in the current column. */
  #pack(): number {
    return this.#kernels.call.packColumn(this.#column, this.#packed);
  }

  #endColumn(setBits: number): void {
    const { memory, call } = this.#kernels;
    const bits = new Uint32Array(new Uint32Array(memory.memory.buffer, this.#packed, COLUMN_BITS / 32));
    this.#columns.push({ end: this.#indexedBytes, flags: this.#flags, bits, setBits });
    this.#flags = 0;
    call.clearMemory(this.#column, COLUMN_BITS);
  }
}
