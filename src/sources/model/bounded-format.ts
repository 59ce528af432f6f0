/** Fits a format string to the limits of a restricted node. */

import { partitionPoint } from "../../base/binary-search.js";
import { orElse } from "../../base/or-else.js";
import { formatByName, keyedSpecOf, withRecordSpec } from "../../engine/front/formats.js";
import { DESCRIPTION_LIMITS, isTextWithin } from "../../job/description-limits.js";

const { formatLength, formatFields } = DESCRIPTION_LIMITS;

/** Only a long string can have too many fields, so most formats are not parsed. */
export const isFormatWithin = (format: string, maxLength: number = formatLength): boolean =>
  isTextWithin(format, maxLength) &&
  (format.length <= formatFields || orElse(() => formatByName(format).fields.length <= formatFields, false));

/**
 * Omits the longest keys of a JSON or logfmt format until it fits. A query can still name them, if the file does not count as fully
 * sampled. Returns undefined for any other format.
 */
export function withFewerKeys(format: string, maxLength: number): string | undefined {
  const spec = keyedSpecOf(format);
  if (spec === undefined) return undefined;
  const shortestFirst = spec.columns
    .map((column) => ({ column, length: JSON.stringify(column.path).length }))
    .sort((left, right) => left.length - right.length);
  const withFirst = (count: number): string => {
    const kept = new Set(shortestFirst.slice(0, count).map(({ column }) => column));
    return withRecordSpec(format, { ...spec, columns: spec.columns.filter((column) => kept.has(column)) });
  };
  const fitting = partitionPoint(shortestFirst.length - 1, (index) => isFormatWithin(withFirst(index + 1), maxLength));
  const narrowed = withFirst(fitting);
  return isFormatWithin(narrowed, maxLength) ? narrowed : undefined;
}
