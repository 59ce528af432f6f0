/** JSON that is compressed for storage or transfer. */

import { deflateRawSync, inflateRawSync } from "node:zlib";
import { decodeJson, encodeJson } from "./json-bytes.js";
import { orElse } from "./or-else.js";

const MAX_JSON_BYTES = 256 * 1024 * 1024;

/** Returns a buffer of its own, so that holding it keeps no larger one alive. */
export const deflateJson = (value: unknown): Uint8Array => new Uint8Array(deflateRawSync(encodeJson(value)));

/** Returns undefined if the bytes are damaged, or inflate to more than `maxBytes`. */
export function inflateJson(bytes: Uint8Array, maxBytes = MAX_JSON_BYTES): unknown {
  return orElse(() => decodeJson(inflateRawSync(bytes, { maxOutputLength: maxBytes })), undefined);
}
