/** Text whose lines end with only a carriage return, as spreadsheets save it for classic Mac OS. */

import type { Parts } from "./parts.js";

const CARRIAGE_RETURN = 0x0d;
const NEWLINE = 0x0a;

/** Returns whether the start of a text has carriage returns and no newlines. */
export function hasCarriageReturns(head: Uint8Array): boolean {
  const first = head.indexOf(CARRIAGE_RETURN);
  return first >= 0 && first < head.length - 1 && !head.includes(NEWLINE);
}

/** Replaces carriage returns with newlines, in place. CRLF becomes an extra empty line, which is not counted. */
export function replaceCarriageReturns(bytes: Uint8Array): Uint8Array {
  for (let at = bytes.indexOf(CARRIAGE_RETURN); at >= 0; at = bytes.indexOf(CARRIAGE_RETURN, at + 1)) {
    bytes[at] = NEWLINE;
  }
  return bytes;
}

export async function* linesOfCarriageReturns(parts: Parts): AsyncGenerator<Uint8Array> {
  for await (const part of parts) yield replaceCarriageReturns(part);
}
