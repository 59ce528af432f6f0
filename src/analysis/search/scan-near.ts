/** Reads the neighbors of many records of one file in a single scan. For a few records, `read-ranges.ts` is cheaper. */

import { COMPRESSED_NAME } from "../../base/rotated-names.js";
import { fileCondition } from "../../base/sql-text.js";
import { DEFAULT_MAX_RESULT_BYTES } from "../../job/request.js";
import type { SearchedLogs } from "./matches.js";
import { type FileRange, MAX_RANGES } from "./read-ranges.js";

/** Scanning this much costs about as much as reading one more range. */
const RANGE_COST_BYTES = 256 * 1024;

/** Whether each query of the file decompresses it from the start. Only speed depends on it. */
export const isCompressed = (file: string): boolean =>
  COMPRESSED_NAME.test(file) || /\.(?:tgz|zip|tar\.\w+)\//.test(file);

/** Whether to scan `span` instead of reading `ranges` parts of it. `resultBytes` estimates the size of the scan's result. */
export function isWorthScanning(logs: SearchedLogs, span: FileRange, ranges: number, resultBytes: number): boolean {
  if (ranges <= MAX_RANGES || (logs.traits.hasNodes && resultBytes > DEFAULT_MAX_RESULT_BYTES / 2)) return false;
  return isCompressed(span.file) || ranges * RANGE_COST_BYTES > span.end - span.start;
}

/**
 * Returns a condition for the records of `span` that satisfy `condition`, and for the given numbers of records around each. Some
 * other records of the span pass too.
 */
export const nearCondition = (span: FileRange, condition: string, before: number, after: number): string =>
  `${fileCondition(span)} AND _offset >= ${Math.max(0, span.start)} AND _offset < ${span.end} AND ` +
  `near_match(${condition}, _offset, ${before}, ${after})`;
