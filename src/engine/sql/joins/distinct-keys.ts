/** Finds the rows of a constant table that repeat the keys of an earlier row, by comparing bytes. */

import type { ConstantColumn } from "../../constant-table.js";

const GOLDEN_RATIO = 0x9e3779b1;
const FNV_PRIME = 0x01000193;

/**
 * Sets the byte in `skipped` of each row that has a NULL key, or the keys of an earlier row that is not skipped. Returns whether
 * any keys repeat.
 */
export function skipRepeatedKeys(keys: readonly ConstantColumn[], skipped: Uint8Array): boolean {
  const hashes = new Int32Array(skipped.length);
  for (const column of keys) addHashes(column, hashes, skipped);
  const bits = Math.ceil(Math.log2(2 * skipped.length + 2));
  /** Each slot holds a row number plus 1, or 0 if it is empty. */
  const slots = new Int32Array(2 ** bits);
  let hasRepeats = false;
  for (let row = 0; row < skipped.length; row += 1) {
    const hash = hashes[row] ?? 0;
    for (let slot = hash >>> (32 - bits); skipped[row] === 0; slot = (slot + 1) & (slots.length - 1)) {
      const other = (slots[slot] ?? 0) - 1;
      if (other < 0) {
        slots[slot] = row + 1;
        break;
      }
      if (hashes[other] !== hash || !haveEqualKeys(keys, row, other)) continue;
      skipped[row] = 1;
      hasRepeats = true;
    }
  }
  return hasRepeats;
}

function addHashes({ type, cells, nulls, texts }: ConstantColumn, hashes: Int32Array, skipped: Uint8Array): void {
  for (let row = 0; row < hashes.length; row += 1) {
    const low = cells[2 * row] ?? 0;
    const high = cells[2 * row + 1] ?? 0;
    let hash = Math.imul((hashes[row] ?? 0) ^ high, GOLDEN_RATIO);
    if (type !== "string") hash ^= low;
    else for (let at = low; at < low + high; at += 1) hash = Math.imul(hash ^ (texts[at] ?? 0), FNV_PRIME);
    hashes[row] = Math.imul(hash ^ (hash >>> 16), GOLDEN_RATIO);
    if (nulls[row] === 1) skipped[row] = 1;
  }
}

function haveEqualKeys(keys: readonly ConstantColumn[], row: number, other: number): boolean {
  return keys.every(({ type, cells, texts }) => {
    const [low = 0, high = 0, otherLow = 0] = [cells[2 * row], cells[2 * row + 1], cells[2 * other]];
    if (high !== cells[2 * other + 1]) return false;
    return type === "string"
      ? texts.compare(texts, low, low + high, otherLow, otherLow + high) === 0
      : low === otherLow;
  });
}
