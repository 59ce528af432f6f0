/** Stores a set of needles in the layout of assembly/needles.ts. */

import type { Batch } from "../../batches/batch.js";
import { SHORT_ESCAPED } from "../../functions/scalar/escapes.js";
import {
  NEEDLE_BYTES_AT,
  NEEDLE_HASH_BITS,
  NEEDLE_HASH_FACTOR,
  NEEDLE_MASKS_AT,
} from "../../kernels/kernel-constants.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { MAX_NEEDLE_BYTES, type Needle } from "../../regex/needles.js";

const CASE_BIT = 0x20;
const ESCAPE = 0x1b;
const NON_ASCII = 0x80;
const IN_ESCAPES = "\\0123456789ABCDEFabcdefnrtux";
/** Limits the number of grams per needle, and so the load of the hash table. */
const MAX_STRIDE = 12;

/** Returns the address of a `NeedleSet`. */
export function storeNeedles(batch: Batch, all: readonly Needle[]): Address {
  const escaped = all.filter(({ mayBeEscaped }) => mayBeEscaped === true);
  const alphabet = escaped.length === 0 ? 0 : storeAlphabet(batch, escaped);
  // A single needle is found much faster than two equal ones.
  const needles = [...new Map(all.map((needle) => [`${needle.ignoresCase} ${needle.bytes}`, needle])).values()];
  const stored = needles.map((needle) => ({ bytes: needle.bytes, address: storeNeedle(batch, needle) }));
  if (stored.length === 1) return batch.storeWords([alphabet, stored[0]?.address ?? 0]);
  const shortest = needles.reduce((min, { bytes }) => Math.min(min, bytes.length), MAX_NEEDLE_BYTES);
  // A longer gram has fewer false matches, but needs a shorter stride.
  const gramBytes = Math.min(shortest, 8, Math.max(4, Math.ceil(shortest * 0.6)));
  const stride = Math.min(shortest - gramBytes + 1, MAX_STRIDE);
  const chains = new Uint32Array(2 ** Number(NEEDLE_HASH_BITS));
  const flags = new Uint8Array(chains.length);
  for (const { bytes, address } of stored) {
    for (let offset = 0; offset < stride; offset += 1) {
      const hash = hashOf(bytes.subarray(offset, offset + gramBytes));
      flags[hash] = 1;
      chains[hash] = batch.storeWords([address, offset, chains[hash] ?? 0]);
    }
  }
  const occupied = batch.storeBytes(flags);
  return batch.storeWords([alphabet, 0, gramBytes, stride, occupied, batch.storeBytes(new Uint8Array(chains.buffer))]);
}

/** Returns the address of a `NeedleAlphabet` (assembly/escapes.ts). */
function storeAlphabet(batch: Batch, needles: readonly Needle[]): Address {
  const members = new Uint8Array(NON_ASCII + 1);
  members[ESCAPE] = 1;
  for (const { bytes, ignoresCase } of needles) {
    for (const byte of bytes) {
      members[Math.min(byte, NON_ASCII)] = 1;
      if (ignoresCase && /[a-z]/i.test(String.fromCharCode(byte))) members[byte ^ CASE_BIT] = 1;
    }
  }
  const hasShortEscapes = [...SHORT_ESCAPED].some((character) => members[character.charCodeAt(0)] === 1);
  // An inner escape stays visible if only its backslash is doubled. Otherwise the numeric escape of one of its characters is found.
  if (needles.some(({ mayBeNested }) => mayBeNested === true))
    for (const byte of Buffer.from(IN_ESCAPES)) members[byte] = 1;
  return batch.storeWords([batch.storeBytes(members), Number(hasShortEscapes)]);
}

function hashOf(gram: Uint8Array): number {
  const word = gram.reduceRight((bits, byte) => (bits << 8n) | BigInt(byte | CASE_BIT), 0n);
  const product = BigInt.asUintN(64, (word * NEEDLE_HASH_FACTOR) << BigInt(64 - 8 * gram.length));
  return Number(product >> (64n - NEEDLE_HASH_BITS));
}

function storeNeedle(batch: Batch, { bytes, ignoresCase }: Needle): Address {
  const stored = new Uint8Array(NEEDLE_MASKS_AT + MAX_NEEDLE_BYTES);
  new Uint32Array(stored.buffer).set([bytes.length, ...rarestOffsets(bytes)]);
  for (const [offset, byte] of bytes.entries()) {
    const mask = ignoresCase && /[a-z]/i.test(String.fromCharCode(byte)) ? 0xff - CASE_BIT : 0xff;
    stored[NEEDLE_BYTES_AT + offset] = byte & mask;
    stored[NEEDLE_MASKS_AT + offset] = mask;
  }
  return batch.storeBytes(stored);
}

/** Bytes in logs, roughly from most to least frequent. Unlisted bytes are rarer still. */
const FREQUENT = ' 0123456789e/.-"toainsrlcdmphgu:;,()=_?&bfwvykTGEMLHPSACWNIxOURKFDBzjqXYVJQZ';

const rarity = (byte: number): number => {
  const rank = FREQUENT.indexOf(String.fromCharCode(byte));
  return rank < 0 ? FREQUENT.length : rank;
};

function rarestOffsets(bytes: Uint8Array): readonly [number, number] {
  const offsets = Array.from(bytes, (byte, offset) => ({ offset, rarity: rarity(byte) }));
  const [first, second] = offsets.sort((left, right) => right.rarity - left.rarity || left.offset - right.offset);
  return [first?.offset ?? 0, second?.offset ?? 0];
}
