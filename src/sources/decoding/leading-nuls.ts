/** Skips the NUL bytes that `copytruncate` leaves at the start of a log, in input that can only be read in order. */

import type { Parts } from "./parts.js";

function withoutLeadingNuls(bytes: Uint8Array): Uint8Array {
  // Comparing a block with itself shifted by one is a native check that all its bytes are equal.
  const isAllNuls = !bytes[0] && Buffer.compare(bytes.subarray(1), bytes.subarray(0, -1)) === 0;
  return bytes.subarray(isAllNuls ? bytes.length : bytes.findIndex((byte) => byte !== 0));
}

/** Reads the first bytes after the leading NULs into `target`. Returns their count, or 0 at the end of the input. */
export function readPastLeadingNuls(read: (target: Uint8Array) => number, target: Uint8Array): number {
  for (let count = read(target); count > 0; count = read(target)) {
    const { length } = withoutLeadingNuls(target.subarray(0, count));
    target.copyWithin(0, count - length, count);
    if (length > 0) return length;
  }
  return 0;
}

export async function* skipLeadingNuls(parts: Parts): Parts {
  let isAtStart = true;
  for await (const part of parts) {
    const rest: Uint8Array = isAtStart ? withoutLeadingNuls(part) : part;
    isAtStart &&= rest.length === 0;
    if (!isAtStart) yield rest;
  }
}
