/**
 * bzip2 data to what was compressed: all streams of a file, block by block. The libraries of npm take twice the time, and keep
 * whole blocks as lists of numbers. Source of the layout: Joe Tsai, "BZIP2: Format Specification".
 */

import { type Parts, UNEXPECTED_END } from "./parts.js";

const OUTPUT_BYTES = 256 * 1024;
/** More than a block takes at its worst: 900 000 symbols of 20 bits, and its tables. */
const INPUT_BYTES = 2_500_000;
/** Zeros behind the input, so that the bits of a code can be looked at without asking whether they are there. */
const SPARE_BYTES = 8;

const BLOCK_MAGIC = [0x314159, 0x265359] as const;
const END_MAGIC = [0x177245, 0x385090] as const;
const GROUP_SYMBOLS = 50;
const LONGEST_CODE = 20;
/** Codes up to this length are found in one step. */
const QUICK_BITS = 10;

/** CRC-32 with the highest bit first. */
const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 24;
  for (let bit = 0; bit < 8; bit += 1) crc = crc < 0 ? (crc << 1) ^ 0x04c11db7 : crc << 1;
  return crc;
});

/** Bytes that come in parts, as bits: the first one is the highest. */
class BitInput {
  readonly #parts: AsyncIterator<Uint8Array>;
  readonly bytes = new Uint8Array(INPUT_BYTES + SPARE_BYTES);
  #end = 0;
  #pending = new Uint8Array(0);
  #isEnded = false;
  /** The next byte; the last `count` bits of `held` come before it. */
  at = 0;
  held = 0;
  count = 0;

  constructor(parts: Parts) {
    this.#parts = parts[Symbol.asyncIterator]();
  }

  /** Reads until a whole block is there, or all that is left. Returns whether there is anything. */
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
    this.bytes.fill(0, this.#end, this.#end + SPARE_BYTES);
    return this.#end > 0;
  }

  /** Up to 24 bits. */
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

  /** Leaves out what is left of a byte. */
  align(): void {
    this.count -= this.count & 7;
  }

  /** Throws if more bits were taken than there are. */
  check(): void {
    if (this.at - (this.count >> 3) > this.#end) throw new Error(UNEXPECTED_END);
  }

  async close(): Promise<void> {
    await this.#parts.return?.();
  }
}

/** A code of one group of symbols. */
interface Code {
  /** By the next {@link QUICK_BITS} bits: symbol << 5 | length, or 0 for a longer code. */
  readonly quick: Uint16Array;
  /** By length: the highest code, moved to the left end of {@link LONGEST_CODE} bits; what leads from a code to its place in `symbols`. */
  readonly limits: Int32Array;
  readonly bases: Int32Array;
  readonly symbols: Uint16Array;
}

function codeOf(lengths: Uint8Array): Code {
  const symbols = Uint16Array.from(
    [...lengths.keys()].sort((left, right) => (lengths[left] ?? 0) - (lengths[right] ?? 0) || left - right),
  );
  const counts = new Int32Array(LONGEST_CODE + 1);
  for (const length of lengths) counts[length] = (counts[length] ?? 0) + 1;
  const quick = new Uint16Array(1 << QUICK_BITS);
  const limits = new Int32Array(LONGEST_CODE + 1);
  const bases = new Int32Array(LONGEST_CODE + 1);
  let code = 0;
  let place = 0;
  for (let length = 1; length <= LONGEST_CODE; length += 1) {
    bases[length] = place - code;
    for (let left = counts[length] ?? 0; left > 0; left -= 1) {
      if (length <= QUICK_BITS) {
        const start = code << (QUICK_BITS - length);
        quick.fill(((symbols[place] ?? 0) << 5) | length, start, start + (1 << (QUICK_BITS - length)));
      }
      code += 1;
      place += 1;
    }
    limits[length] = code << (LONGEST_CODE - length);
    code <<= 1;
  }
  return { quick, limits, bases, symbols };
}

interface BlockHeader {
  readonly origin: number;
  /** The bytes that occur, in order. */
  readonly alphabet: Uint8Array;
  /** Which code each group of symbols has. */
  readonly selectors: Uint8Array;
  readonly codes: readonly Code[];
}

function readHeader(input: BitInput): BlockHeader {
  if (input.take(1) === 1) throw new Error("blocks of a version before 0.9.5");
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
    let place = 0;
    while (input.take(1) === 1) place += 1;
    const [code] = order.splice(place, 1);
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
      if (length < 1 || length > LONGEST_CODE) break;
    }
    if (length < 1 || length > LONGEST_CODE) throw new Error("invalid code length");
    lengths[symbol] = length;
  }
  return lengths;
}

/** Puts the bytes of a block into `block`, in the order that the transform left them in. Returns how many there are. */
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
        while (count < LONGEST_CODE) {
          held = (held << 8) | (bytes[at++] as number);
          count += 8;
        }
        const entry = quick[(held >>> (count - QUICK_BITS)) & ((1 << QUICK_BITS) - 1)] as number;
        let symbol = entry >> 5;
        if (entry !== 0) count -= entry & 31;
        else {
          const code = (held >>> (count - LONGEST_CODE)) & ((1 << LONGEST_CODE) - 1);
          let bits = QUICK_BITS + 1;
          while (bits <= LONGEST_CODE && code >= (limits[bits] as number)) bits += 1;
          if (bits > LONGEST_CODE) throw new Error("invalid code");
          symbol = symbols[(code >>> (LONGEST_CODE - bits)) + (bases[bits] as number)] as number;
          count -= bits;
        }
        if (symbol < 2) {
          run += runUnit << symbol;
          runUnit <<= 1;
          if (run > block.length) throw new Error("too long a run");
          continue;
        }
        if (run > 0) {
          if (length + run > block.length) throw new Error("too long a block");
          block.fill(recent[0] as number, length, length + run);
          length += run;
          run = 0;
          runUnit = 1;
        }
        if (symbol === endOfBlock) return length;
        if (length === block.length) throw new Error("too long a block");
        const place = symbol - 1;
        const byte = recent[place] as number;
        for (let index = place; index > 0; index -= 1) recent[index] = recent[index - 1] as number;
        recent[0] = byte;
        block[length++] = byte;
      }
      if (at > bytes.length) break;
    }
    throw new Error("a block without an end");
  } finally {
    input.at = at;
    input.held = held;
    input.count = count;
  }
}

/** Links each byte with the one that follows it in the text: the upper 24 bits are its place. */
function linkBytes(block: Uint32Array, length: number): void {
  const starts = new Int32Array(257);
  for (let index = 0; index < length; index += 1) {
    const next = (block[index] as number) + 1;
    starts[next] = (starts[next] as number) + 1;
  }
  for (let byte = 0; byte < 256; byte += 1) starts[byte + 1] = (starts[byte + 1] as number) + (starts[byte] as number);
  for (let index = 0; index < length; index += 1) {
    const byte = (block[index] as number) & 0xff;
    const place = starts[byte] as number;
    starts[byte] = place + 1;
    block[place] = (block[place] as number) | (index << 8);
  }
}

/** The text of a block: behind four equal bytes one says how often they go on. Throws an Error if the check is another. */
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

/** What is in a bzip2 file. Zeros behind the last stream end it. Throws an Error for what is damaged or cut off. */
export async function* bunzip2(parts: Parts): AsyncGenerator<Uint8Array> {
  const input = new BitInput(parts);
  try {
    while ((await input.fill()) && input.bytes[0] !== 0) {
      if (input.take(24) !== 0x425a68) throw new Error("other data behind the end");
      const level = input.take(8) - 0x30;
      if (level < 1 || level > 9) throw new Error("invalid block size");
      yield* streamOf(input, new Uint32Array(level * 100_000));
      input.align();
    }
  } catch (error) {
    // What is missing was read as zeros.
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
      if (crc !== streamCrc) throw new Error("incorrect check of the whole");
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
