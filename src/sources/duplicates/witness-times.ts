/** Equal text is the same events only if it has two different timestamps. Otherwise, two runs of a program may have written it. */

import { resolveFormat } from "../../engine/front/formats.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { edgeTimeOf } from "../sampling/seek-time.js";

const EDGE_BYTES = 64 * 1024;

/** Whether the first and the last timestamp in the first `size` bytes differ. Throws a system error. */
export function hasTwoTimes(read: ReadAt, size: number): boolean {
  const head = readRange(read, 0, Math.min(size, EDGE_BYTES));
  const tailStart = size - head.length;
  const { format } = resolveFormat(undefined, { bytes: head, isWhole: tailStart === 0, referenceMs: Date.now() });
  const firstMs = edgeTimeOf(format, head, 0, "first");
  const lastMs = edgeTimeOf(format, readRange(read, tailStart, head.length), tailStart, "last");
  return firstMs !== undefined && lastMs !== undefined && firstMs !== lastMs;
}
