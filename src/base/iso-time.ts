/**
 * Formats milliseconds since the Unix epoch, such as `2026-03-02T10:00:00.000Z`. Throws a RangeError if out of range.
 */
export const isoTime = (ms: number): string => new Date(ms).toISOString();
