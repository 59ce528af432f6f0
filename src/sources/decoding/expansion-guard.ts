/**
 * Detects decompression bombs. The compression ratio alone cannot: a log of identical lines shrinks 10,000-fold, while
 * `gzip -1` shrinks newlines only 230-fold. So the guard also checks whether highly compressed output looks like lines.
 */

const MIB = 2 ** 20;
const GIB = 2 ** 30;
const NEWLINE = 0x0a;

/** Output is inspected only above this compression ratio. Typical logs are between 10 and 50. */
const SUSPICIOUS_RATIO = 100;
/** Limit on output in blocks without a newline, such as the NUL bytes that `copytruncate` leaves. */
const MAX_UNBROKEN_BYTES = GIB;
/** Limit on output whose lines average less than {@link MIN_LINE_BYTES}. Scanning costs time per line. */
const MAX_SHORT_LINE_BYTES = 64 * MIB;
const MIN_LINE_BYTES = 8;
/** The average line length is measured over this many bytes at the start of each block. */
const SAMPLE_BYTES = 512;
/** Output that exceeds both of these limits is rejected whatever it contains. */
const MAX_RATIO = 50_000;
const MAX_RATIO_BYTES = 4 * GIB;

/** The message completes a sentence that starts with the file name. */
export class ExpansionError extends Error {}

export class ExpansionGuard {
  #outputBytes = 0;
  #unbrokenBytes = 0;
  #shortLineBytes = 0;

  /** Checks the next block of output. `inputBytes` is how much of the file has been read. Throws an {@link ExpansionError}. */
  check(block: Uint8Array, inputBytes: number): void {
    this.#outputBytes += block.length;
    if (this.#outputBytes <= SUSPICIOUS_RATIO * inputBytes) return;
    if (!Buffer.from(block.buffer, block.byteOffset, block.length).includes(NEWLINE))
      this.#unbrokenBytes += block.length;
    else if (hasShortLines(block.subarray(0, SAMPLE_BYTES))) this.#shortLineBytes += block.length;
    if (this.#unbrokenBytes > MAX_UNBROKEN_BYTES) {
      throw new ExpansionError(`expands to more than ${MAX_UNBROKEN_BYTES / GIB} GiB without line breaks`);
    }
    if (this.#shortLineBytes > MAX_SHORT_LINE_BYTES) {
      throw new ExpansionError(`expands to more than ${MAX_SHORT_LINE_BYTES / MIB} MiB of nearly empty lines`);
    }
    checkRatio(this.#outputBytes, inputBytes);
  }
}

/** Throws an {@link ExpansionError} if no log could be compressed that much. */
export function checkRatio(outputBytes: number, inputBytes: number): void {
  if (outputBytes > MAX_RATIO_BYTES && outputBytes > MAX_RATIO * inputBytes) {
    throw new ExpansionError(`expands to more than ${MAX_RATIO} times its size`);
  }
}

function hasShortLines(sample: Uint8Array): boolean {
  let lines = 0;
  for (const byte of sample) if (byte === NEWLINE) lines += 1;
  return lines * MIN_LINE_BYTES > sample.length;
}
