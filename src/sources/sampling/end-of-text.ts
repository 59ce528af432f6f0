/** Finds the end of a text that must be decoded from its start, or all of a short one. */

import { orElse } from "../../base/or-else.js";
import { readToEnd } from "../../engine/front/bytes.js";
import { EDGE_BYTES } from "../../engine/front/formats.js";
import type { ReadAt } from "../files/read-at.js";
import { withReader } from "../reading/open-reader.js";

const CHUNK_BYTES = 256 * 1024;
const MAX_SHORT_BYTES = 32 * 1024 ** 2;

function readEnd(read: ReadAt): Uint8Array {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  let end: Uint8Array = new Uint8Array();
  for (let at = 0, length = read(chunk, at); length > 0; at += length, length = read(chunk, at))
    end = Buffer.concat([end, chunk.subarray(Math.max(0, length - EDGE_BYTES), length)]).subarray(-EDGE_BYTES);
  return end;
}

/** Returns the last {@link EDGE_BYTES}, or undefined if the file cannot be decoded. A scan reports that error. */
export const endOfText = (file: Parameters<typeof withReader>[0]): Uint8Array | undefined =>
  orElse(() => withReader(file, readEnd), undefined);

/** Returns undefined if the text is too long to be held in memory. Throws an InputError. */
export const shortText = (file: Parameters<typeof withReader>[0]): Uint8Array | undefined =>
  withReader(file, (read) => readToEnd(read, MAX_SHORT_BYTES));
