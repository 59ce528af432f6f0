/**
 * Converts between JSON values and UTF-8. Small results are slices of a pooled buffer, so copy any that are kept for
 * long.
 */

const decoder = new TextDecoder();

/** `Buffer.from` is five times as fast as `TextEncoder`, and nodes encode hundreds of messages per second. */
export const encodeJson = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));

/** Throws a SyntaxError for invalid JSON. */
export const decodeJson = (bytes: Uint8Array): unknown => JSON.parse(decoder.decode(bytes));
