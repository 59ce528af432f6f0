/** Recognizes the tasks that end too soon to hold up other work. */

import { TYPICAL_COMPRESSION_RATIO } from "../base/compression-ratio.js";
import { lengthOf } from "../ports/stored-partial.js";
import type { ThreadRequest } from "./protocol.js";

/** A task with less input usually ends before a spare thread could start. */
const BRIEF_BYTES = 8 * 1024 * 1024;

export const isBrief = (request: ThreadRequest): boolean => inputBytesOf(request) <= BRIEF_BYTES;

/** Estimates the size of a task's decoded input. Returns infinity if it is unknown. */
export function inputBytesOf(request: ThreadRequest): number {
  const sizes =
    request.kind === "scan"
      ? request.chunks.map(
          ({ start, end, encoding }) => (end - start) * (encoding === undefined ? 1 : TYPICAL_COMPRESSION_RATIO),
        )
      : "partials" in request
        ? request.partials.map(lengthOf)
        : [Number.POSITIVE_INFINITY];
  return sizes.reduce((sum, bytes) => sum + bytes, 0);
}
