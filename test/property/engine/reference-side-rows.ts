/** Reference implementations of the side-table kernels. */

import { BEST_SIDE_ROW } from "../../../src/engine/kernels/layout.js";
import { hashKey } from "../../support/reference-hash.js";

const WORD_BITS = 64;
const WORD_BYTES = 8;
const LENGTH_BYTES = 4;
const word = new DataView(new ArrayBuffer(8));

/** Returns a double's bin: its order-preserving bits without the low 46. */
export function binOfDouble(value: number): bigint {
  word.setFloat64(0, Number.isNaN(value) ? Number.NaN : value + 0);
  const bits = word.getBigInt64(0);
  return (bits < 0n ? bits ^ 0x7fffffffffffffffn : bits) >> 46n;
}

/** Register and rank of a value's bytes. */
export function rankOfBytes(
  bytes: Uint8Array,
  registerBits: number,
): { readonly register: number; readonly rank: number } {
  const digits = hashKey(bytes, 0).toString(2).padStart(WORD_BITS, "0");
  const rest = digits.slice(registerBits);
  const zeros = rest.includes("1") ? rest.indexOf("1") : rest.length;
  return { register: Number.parseInt(digits.slice(0, registerBits), 2), rank: zeros + 1 };
}

/** Splits a finite double into a 53-bit integer and a binary exponent. */
export function fractionOf(value: number): { readonly fraction: bigint; readonly order: number } {
  word.setFloat64(0, Math.abs(value));
  const bits = word.getBigUint64(0);
  const exponent = Number(bits >> 52n);
  const fraction = (bits & 0xfffffffffffffn) | (exponent === 0 ? 0n : 1n << 52n);
  return { fraction: value < 0 ? -fraction : fraction, order: Math.max(1, exponent) };
}

/** Returns the part of `fraction` · 2^`order` that is summed, and its key. */
const partOf = (
  fraction: bigint,
  order: number,
  firstKey: number,
): { readonly key: number; readonly part: bigint } => ({
  key: firstKey + Math.floor(order / 10),
  part: fraction * 2n ** BigInt(order % 10),
});

/** Key and part of a double in a sum of values. */
export function partOfDouble(value: number): { readonly key: number; readonly part: bigint } {
  if (Number.isNaN(value)) return { key: 210, part: 1n };
  if (!Number.isFinite(value)) return { key: value > 0 ? 211 : 212, part: 1n };
  const { fraction, order } = fractionOf(value);
  return partOf(fraction, order, 0);
}

/** Key and part of the low (`half` 0) or high (1) 53 bits of a finite double's square. */
export function partOfSquare(value: number, half: 0 | 1): { readonly key: number; readonly part: bigint } {
  const { fraction, order } = fractionOf(value);
  const square = fraction * fraction;
  const share = half === 0 ? square & ((1n << 53n) - 1n) : square >> 53n;
  return partOf(share, 2 * order + 53 * half, 300);
}

/** Returns the group key for a side-table row's key. */
export function groupKeyOfSideRow(
  key: Uint8Array,
  group: { readonly fixedKeys: number; readonly stringKeys: number },
  isText: boolean,
): Uint8Array {
  const fixedBytes = group.fixedKeys * WORD_BYTES;
  if (!isText) return Uint8Array.from([...key.subarray(0, fixedBytes), ...key.subarray(fixedBytes + WORD_BYTES)]);
  const lengths = Array.from({ length: group.stringKeys }, (_, index) =>
    new DataView(key.buffer, key.byteOffset).getUint32(fixedBytes + index * LENGTH_BYTES, true),
  );
  const texts = fixedBytes + group.stringKeys * LENGTH_BYTES;
  const textBytes = lengths.reduce((sum, length) => sum + length, 0);
  const stated = Math.max(0, group.stringKeys - 1) * LENGTH_BYTES;
  return Uint8Array.from([...key.subarray(0, fixedBytes + stated), ...key.subarray(texts, texts + textBytes)]);
}

/** The properties that rank a side-table row: its text or position, and whether it is NULL. */
export interface Candidate {
  readonly text: Uint8Array;
  readonly place: readonly [time: bigint, file: bigint, offset: bigint];
  readonly isNull: boolean;
  /** Breaks ties between positions. */
  readonly rowOrder: number;
}

/** Returns a group's best side-table row under a rule of `updateBestSideRows`, or undefined if none qualifies. */
export function bestSideRow(sideRows: readonly Candidate[], rule: number): Candidate | undefined {
  const comparePlaces = (left: Candidate, right: Candidate): number => {
    const differing = left.place.findIndex((part, index) => part !== right.place[index]);
    if (differing < 0) return 0;
    return (left.place[differing] ?? 0n) < (right.place[differing] ?? 0n) ? -1 : 1;
  };
  const order = (left: Candidate, right: Candidate): number => {
    if (rule === BEST_SIDE_ROW.minString) return Buffer.compare(left.text, right.text);
    if (rule === BEST_SIDE_ROW.maxString) return Buffer.compare(right.text, left.text);
    const places = comparePlaces(left, right) * (rule === BEST_SIDE_ROW.lastLocation ? -1 : 1);
    return places === 0 ? left.rowOrder - right.rowOrder : places;
  };
  const candidates = rule === BEST_SIDE_ROW.firstNonNullLocation ? sideRows.filter(({ isNull }) => !isNull) : sideRows;
  return candidates.toSorted(order)[0];
}
