/**
 * The grams of the substring index, and the bits that they set. This is the reference implementation for assembly/grams.ts.
 * Any change needs a new version in `index-format.ts`. Case is ignored, for ASCII only, as everywhere in the engine.
 *
 * | gram | bits | serves |
 * |---|---|---|
 * | 6 bytes of `[a-z0-9._@-]` | 1 | IDs and their parts; each further byte halves the false positives |
 * | 4 letters | 2 | words |
 * | 10 bytes of `[0-9.]` | 2 | IPv4 addresses and long numbers, whose shorter grams are in every log |
 */

/** A column has 2 to the power of this many bits. */
const COLUMN_LOG_BITS = 18;
export const COLUMN_BITS = 2 ** COLUMN_LOG_BITS;

const FOLD = 0x2020_2020;

function mix(state: number, word: number): number {
  const product = Math.imul(state, 0x9e37_79b1);
  return Math.imul((product ^ (product >>> 15)) + word, 0x85eb_ca6b);
}

/** Returns the distinct bits that a text sets as it is written. */
export function gramBits(text: string): readonly number[] {
  const bytes = Buffer.from(text, "latin1");
  const wordAt = (offset: number): number => bytes.readInt32LE(offset) | FOLD;
  const startsOf = (gram: RegExp): readonly number[] => Array.from(text.matchAll(gram), ({ index }) => index);
  const strong = [
    ...startsOf(/(?=[\d.]{10})/g).map((at) => mix(mix(wordAt(at), wordAt(at + 4)), wordAt(at + 6))),
    ...startsOf(/(?=[a-zA-Z]{4})/g).map((at) => mix(wordAt(at), 0)),
  ];
  const hashes = [
    ...startsOf(/(?=[\w.@-]{6})/g).map((at) => mix(wordAt(at), wordAt(at + 2))),
    ...strong.flatMap((hash) => [hash, mix(hash, 1)]),
  ];
  return [...new Set(hashes.map((hash) => hash >>> (32 - COLUMN_LOG_BITS)))];
}
