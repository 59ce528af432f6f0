/** Text whose lines end with a carriage return alone, as spreadsheets save it for old Macs. */

import type { Parts } from "./parts.js";

const CARRIAGE_RETURN = 0x0d;
const NEWLINE = 0x0a;

/** Whether the beginning of a text has such lines, and no others. */
export function hasCarriageReturns(head: Uint8Array): boolean {
  const first = head.indexOf(CARRIAGE_RETURN);
  return first >= 0 && first < head.length - 1 && !head.includes(NEWLINE);
}

/** Makes newlines of carriage returns, in place. What had both has empty lines then, which do not count. */
export function endLines(bytes: Uint8Array): Uint8Array {
  for (let at = bytes.indexOf(CARRIAGE_RETURN); at >= 0; at = bytes.indexOf(CARRIAGE_RETURN, at + 1)) {
    bytes[at] = NEWLINE;
  }
  return bytes;
}

export async function* linesOfCarriageReturns(parts: Parts): AsyncGenerator<Uint8Array> {
  for await (const part of parts) yield endLines(part);
}
