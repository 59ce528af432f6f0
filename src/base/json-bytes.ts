/**
 * Converts between JSON values and UTF-8. Small results are slices of a pooled buffer, so copy any that are kept for
 * long.
 */

const decoder = new TextDecoder();

/** `Buffer.from` is five times as fast as `TextEncoder`, and nodes encode hundreds of messages per second. */
export const encodeJson = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));

/** Throws a SyntaxError for invalid JSON. */
export const decodeJson = (bytes: Uint8Array): unknown => JSON.parse(decoder.decode(bytes));

/** Decodes untrusted bytes. Returns undefined if they are not JSON, or if `isValid` rejects the value or throws. */
export function decodeValidJson<Value>(
  bytes: Uint8Array,
  isValid: (value: unknown) => value is Value,
): Value | undefined {
  try {
    const value = decodeJson(bytes);
    return isValid(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;

/** Returns the fields of an untrusted JSON object, or none if the bytes are anything else. */
export const decodeFields = (bytes: Uint8Array): Record<string, unknown> => decodeValidJson(bytes, isObject) ?? {};
