/**
 * A streaming bzip2 decompressor that handles concatenated streams. The npm libraries take twice as long and hold whole
 * blocks as arrays of numbers. The format is described in Joe Tsai, "BZIP2: Format Specification".
 */

import { type Parts, UNEXPECTED_END } from "./parts.js";

const OUTPUT_BYTES = 256 * 1024;
/** Exceeds the worst-case size of a block: 900,000 symbols of 20 bits, plus its tables. */
const INPUT_BYTES = 2_500_000;
/** Zero padding after the input, so that the decoder can peek at bits without a bounds check. */
const PADDING_BYTES = 8;

const BLOCK_MAGIC = [0x314159, 0x265359] as const;
const END_MAGIC = [0x177245, 0x385090] as const;
const GROUP_SYMBOLS = 50;
const MAX_CODE_BITS = 20;
/** Huffman codes up to this length are decoded with one table lookup. */
const QUICK_BITS = 10;

/** CRC-32, most significant bit first. */
const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 24;
  for (let bit = 0; bit < 8; bit += 1) crc = crc < 0 ? (crc << 1) ^ 0x04c11db7 : crc << 1;
  return crc;
});

/** Reads a byte stream as bits, most significant bit first. */
class BitInput {
  readonly #parts: AsyncIterator<Uint8Array>;
  readonly bytes = new Uint8Array(INPUT_BYTES + PADDING_BYTES);
  #end = 0;
  #pending = new Uint8Array(0);
  #isEnded = false;
  /** Offset of the next byte. The low `count` bits of `held` precede it. */
  at = 0;
  held = 0;
  count = 0;

  constructor(parts: Parts) {
    this.#parts = parts[Symbol.asyncIterator]();
  }

  /** Buffers a whole block, or the rest of the input. Returns false at the end of the input. */
  async fill(): Promise<boolean> {
    this.at -= this.count >> 3;
    this.held >>>= this.count & ~7;
    this.count &= 7;
    this.bytes.copyWithin(0, this.at, this.#end);
    this.#end -= this.at;
    this.at = 0;
    while (this.#end < INPUT_BYTES && !this.#isEnded) {
      if (this.#pending.length === 0) {
        const next = await this.#parts.next();
        if (next.done === true) this.#isEnded = true;
        else this.#pending = new Uint8Array(next.value);
      }
      const taken = this.#pending.subarray(0, INPUT_BYTES - this.#end);
      this.bytes.set(taken, this.#end);
      this.#end += taken.length;
      this.#pending = this.#pending.subarray(taken.length);
    }
    this.bytes.fill(0, this.#end, this.#end + PADDING_BYTES);
    return this.#end > 0;
  }

  /** Reads up to 24 bits. */
  take(bits: number): number {
    while (this.count < bits) {
      this.held = (this.held << 8) | (this.bytes[this.at] ?? 0);
      this.at += 1;
      this.count += 8;
    }
    this.count -= bits;
    return (this.held >>> this.count) & ((1 << bits) - 1);
  }

  take32(): number {
    return (this.take(16) << 16) | this.take(16);
  }

  /** Skips to the next byte boundary. */
  align(): void {
    this.count -= this.count & 7;
  }

  /** Throws if the decoder has read past the end of the input. */
  check(): void {
    if (this.at - (this.count >> 3) > this.#end) throw new Error(UNEXPECTED_END);
  }

  async close(): Promise<void> {
    await this.#parts.return?.();
  }
}

/** A Huffman table. */
interface Code {
  /** Indexed by the next {@link QUICK_BITS} bits: symbol << 5 | length, or 0 for a longer code. */
  readonly quick: Uint16Array;
  /**
   * By code length: the end of its codes, left-aligned to {@link MAX_CODE_BITS} bits, and the offset from a code to its
   * index in `symbols`.
   */
  readonly limits: Int32Array;
  readonly bases: Int32Array;
  readonly symbols: Uint16Array;
}

function codeOf(lengths: Uint8Array): Code {
  const symbols = Uint16Array.from(
    [...lengths.keys()].sort((left, right) => (lengths[left] ?? 0) - (lengths[right] ?? 0) || left - right),
  );
  const counts = new Int32Array(MAX_CODE_BITS + 1);
  for (const length of lengths) counts[length] = (counts[length] ?? 0) + 1;
  const quick = new Uint16Array(1 << QUICK_BITS);
  const limits = new Int32Array(MAX_CODE_BITS + 1);
  const bases = new Int32Array(MAX_CODE_BITS + 1);
  let code = 0;
  let position = 0;
  for (let length = 1; length <= MAX_CODE_BITS; length += 1) {
    bases[length] = position - code;
    for (let left = counts[length] ?? 0; left > 0; left -= 1) {
      if (length <= QUICK_BITS) {
        const start = code << (QUICK_BITS - length);
        quick.fill(((symbols[position] ?? 0) << 5) | length, start, start + (1 << (QUICK_BITS - length)));
      }
      code += 1;
      position += 1;
    }
    limits[length] = code << (MAX_CODE_BITS - length);
    code <<= 1;
  }
  return { quick, limits, bases, symbols };
}

interface BlockHeader {
  readonly origin: number;
  /** The byte values that occur in the block, ascending. */
  readonly alphabet: Uint8Array;
  /** The Huffman table of each group of symbols. */
  readonly selectors: Uint8Array;
  readonly codes: readonly Code[];
}

function readHeader(input: BitInput): BlockHeader {
  if (input.take(1) === 1) throw new Error("randomized blocks of bzip2 0.9.0 or earlier are not supported");
  const origin = input.take(24);
  const ranges = input.take(16);
  const alphabet: number[] = [];
  for (let range = 0; range < 16; range += 1) {
    if ((ranges & (0x8000 >> range)) === 0) continue;
    const used = input.take(16);
    for (let bit = 0; bit < 16; bit += 1) if ((used & (0x8000 >> bit)) !== 0) alphabet.push(range * 16 + bit);
  }
  const codeCount = input.take(3);
  const selectorCount = input.take(15);
  if (alphabet.length === 0 || codeCount < 2 || codeCount > 6 || selectorCount === 0) throw new Error("invalid tables");
  const order = Array.from({ length: codeCount }, (_, code) => code);
  const selectors = new Uint8Array(selectorCount);
  for (let index = 0; index < selectorCount; index += 1) {
    let position = 0;
    while (input.take(1) === 1) position += 1;
    const [code] = order.splice(position, 1);
    if (code === undefined) throw new Error("invalid selector");
    order.unshift(code);
    selectors[index] = code;
  }
  const codes = order.map(() => codeOf(readLengths(input, alphabet.length + 2)));
  input.check();
  return { origin, alphabet: Uint8Array.from(alphabet), selectors, codes };
}

function readLengths(input: BitInput, symbols: number): Uint8Array {
  const lengths = new Uint8Array(symbols);
  let length = input.take(5);
  for (let symbol = 0; symbol < symbols; symbol += 1) {
    while (input.take(1) === 1) {
      length += input.take(1) === 1 ? -1 : 1;
      if (length < 1 || length > MAX_CODE_BITS) break;
    }
    if (length < 1 || length > MAX_CODE_BITS) throw new Error("invalid code length");
    lengths[symbol] = length;
  }
  return lengths;
}

/** Decodes the symbols into `block`, still in Burrows-Wheeler order. Returns the number of bytes. */
function readSymbols(input: BitInput, { alphabet, selectors, codes }: BlockHeader, block: Uint32Array): number {
  const { bytes } = input;
  const recent = alphabet.slice();
  const endOfBlock = alphabet.length + 1;
  let { at, held, count } = input;
  let length = 0;
  let run = 0;
  let runUnit = 1;
  try {
    for (const selector of selectors) {
      const { quick, limits, bases, symbols } = codes[selector] as Code;
      for (let left = GROUP_SYMBOLS; left > 0; left -= 1) {
        while (count < MAX_CODE_BITS) {
          held = (held << 8) | (bytes[at++] as number);
          count += 8;
        }
        const entry = quick[(held >>> (count - QUICK_BITS)) & ((1 << QUICK_BITS) - 1)] as number;
        let symbol = entry >> 5;
        if (entry !== 0) count -= entry & 31;
        else {
          const code = (held >>> (count - MAX_CODE_BITS)) & ((1 << MAX_CODE_BITS) - 1);
          let bits = QUICK_BITS + 1;
          while (bits <= MAX_CODE_BITS && code >= (limits[bits] as number)) bits += 1;
          if (bits > MAX_CODE_BITS) throw new Error("invalid code");
          symbol = symbols[(code >>> (MAX_CODE_BITS - bits)) + (bases[bits] as number)] as number;
          count -= bits;
        }
        if (symbol < 2) {
          run += runUnit << symbol;
          runUnit <<= 1;
          if (run > block.length) throw new Error("run too long");
          continue;
        }
        if (run > 0) {
          if (length + run > block.length) throw new Error("block too long");
          block.fill(recent[0] as number, length, length + run);
          length += run;
          run = 0;
          runUnit = 1;
        }
        if (symbol === endOfBlock) return length;
        if (length === block.length) throw new Error("block too long");
        const position = symbol - 1;
        const byte = recent[position] as number;
        for (let index = position; index > 0; index -= 1) recent[index] = recent[index - 1] as number;
        recent[0] = byte;
        block[length++] = byte;
      }
      if (at > bytes.length) break;
    }
    throw new Error("missing end of block");
  } finally {
    input.at = at;
    input.held = held;
    input.count = count;
  }
}

/** Inverts the Burrows-Wheeler transform: the upper 24 bits of each entry become the index of the next byte. */
function linkBytes(block: Uint32Array, length: number): void {
  const starts = new Int32Array(257);
  for (let index = 0; index < length; index += 1) {
    const next = (block[index] as number) + 1;
    starts[next] = (starts[next] as number) + 1;
  }
  for (let byte = 0; byte < 256; byte += 1) starts[byte + 1] = (starts[byte + 1] as number) + (starts[byte] as number);
  for (let index = 0; index < length; index += 1) {
    const byte = (block[index] as number) & 0xff;
    const position = starts[byte] as number;
    starts[byte] = position + 1;
    block[position] = (block[position] as number) | (index << 8);
  }
}

/**
 * Yields the output of a block, expanding runs: four equal bytes are followed by a repeat count. Throws on a CRC
 * mismatch.
 */
function* textOf(block: Uint32Array, length: number, origin: number, expectedCrc: number): Generator<Uint8Array> {
  if (length > 0 && origin >= length) throw new Error("invalid origin");
  let output = new Uint8Array(OUTPUT_BYTES);
  let filled = 0;
  let crc = -1;
  let link = length === 0 ? 0 : (block[origin] as number) >>> 8;
  let last = -1;
  let equal = 0;
  for (let left = length; left > 0; left -= 1) {
    if (filled + 256 > OUTPUT_BYTES) {
      yield output.subarray(0, filled);
      output = new Uint8Array(OUTPUT_BYTES);
      filled = 0;
    }
    const entry = block[link] as number;
    const byte = entry & 0xff;
    link = entry >>> 8;
    if (equal === 4) {
      output.fill(last, filled, filled + byte);
      filled += byte;
      for (let times = byte; times > 0; times -= 1) crc = (crc << 8) ^ (CRC_TABLE[(crc >>> 24) ^ last] as number);
      equal = 0;
      last = -1;
      continue;
    }
    equal = byte === last ? equal + 1 : 1;
    last = byte;
    output[filled++] = byte;
    crc = (crc << 8) ^ (CRC_TABLE[(crc >>> 24) ^ byte] as number);
  }
  if (~crc !== expectedCrc) throw new Error("incorrect data check");
  yield output.subarray(0, filled);
}

/**
 * Decompresses a bzip2 file, ignoring zero padding after the last stream. Throws if the data is corrupt or truncated.
 */
export async function* bunzip2(parts: Parts): AsyncGenerator<Uint8Array> {
  const input = new BitInput(parts);
  try {
    while ((await input.fill()) && input.bytes[0] !== 0) {
      if (input.take(24) !== 0x425a68) throw new Error("trailing garbage");
      const level = input.take(8) - 0x30;
      if (level < 1 || level > 9) throw new Error("invalid block size");
      yield* streamOf(input, new Uint32Array(level * 100_000));
      input.align();
    }
  } catch (error) {
    // Missing input reads as zeros, so the real cause may be truncation.
    input.check();
    throw error;
  } finally {
    await input.close();
  }
}

async function* streamOf(input: BitInput, block: Uint32Array): AsyncGenerator<Uint8Array> {
  let streamCrc = 0;
  while (true) {
    await input.fill();
    const magic = [input.take(24), input.take(24)];
    const crc = input.take32();
    input.check();
    if (magic[0] === END_MAGIC[0] && magic[1] === END_MAGIC[1]) {
      if (crc !== streamCrc) throw new Error("incorrect stream checksum");
      return;
    }
    if (magic[0] !== BLOCK_MAGIC[0] || magic[1] !== BLOCK_MAGIC[1]) throw new Error("invalid block");
    streamCrc = ((streamCrc << 1) | (streamCrc >>> 31)) ^ crc;
    const header = readHeader(input);
    const length = readSymbols(input, header, block);
    input.check();
    linkBytes(block, length);
    yield* textOf(block, length, header.origin, crc);
  }
}
