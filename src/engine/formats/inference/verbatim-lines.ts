/** Decides without detection whether the text of a file's records is that of its lines. */

import { CONTAINER_WRAPPERS } from "../definitions/known/container-logs.js";
import { cleanupOf } from "../lines/clean-text.js";
import { type FormatSample, partsOf } from "../lines/sample-lines.js";

const MARKERS = CONTAINER_WRAPPERS.flatMap(({ markers = [] }) => markers);

/**
 * Returns false if the detected format might remove color codes, convert the encoding or join partial lines. Otherwise a
 * record contains a text without line breaks only if one of its lines does, whatever the format is.
 */
export function hasVerbatimLines(sample: FormatSample): boolean {
  const parts = partsOf(sample);
  const texts = parts.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length));
  return cleanupOf(parts).length === 0 && !texts.some((text) => MARKERS.some((marker) => text.includes(marker)));
}
