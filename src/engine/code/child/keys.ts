/** The keys that `map` may emit, and their order. */

import { UnsupportedValue } from "../value-codec.js";

/** Also stops an array that contains itself. */
const MAX_DEPTH = 8;

/** Returns a copy in which equal keys are identical: undefined becomes null, and -0 becomes 0. Throws an UnsupportedValue. */
export function canonicalKey(key: unknown, depth = 0): unknown {
  if (typeof key === "string" || typeof key === "bigint" || typeof key === "boolean") return key;
  if (typeof key === "number") return key === 0 ? 0 : key;
  if (key === null || key === undefined) return null;
  if (Array.isArray(key) && depth < MAX_DEPTH) return Array.from(key, (part) => canonicalKey(part, depth + 1));
  const type = typeof key === "object" ? (key.constructor?.name ?? "Object") : typeof key;
  throw new UnsupportedValue(`a key must be a string, number, BigInt, boolean, null or an array of those, not ${type}`);
}

const word = new DataView(new ArrayBuffer(8));

/** Returns 16 hex digits that sort like the number, with NaN last. */
function numberOrder(number: number): string {
  if (Number.isNaN(number)) return "f".repeat(16);
  word.setFloat64(0, number);
  const flip = number < 0 ? -1 : 0;
  const hex = (bits: number): string => (bits >>> 0).toString(16).padStart(8, "0");
  return hex(word.getInt32(0) ^ (flip | (1 << 31))) + hex(word.getInt32(4) ^ flip);
}

/** The characters that end a string and an array sort before any content. */
const [STRING_END, ARRAY_END, ESCAPE] = ["\u0000", "\u0001", "\u000b"];

/**
 * Returns text without tabs or line breaks whose UTF-8 bytes sort like the key. The order is booleans, numbers, strings (by
 * their UTF-8 bytes, as in SQL), arrays (element by element), and null.
 */
export function keyOrder(key: unknown): string {
  if (typeof key === "string") {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters to escape.
    return `c${key.replace(/[\u0000-\u000b]/g, (control) => ESCAPE + control.charCodeAt(0).toString(16))}${STRING_END}`;
  }
  if (typeof key === "number" || typeof key === "bigint") {
    const rounded = Number(key);
    const rest = typeof key === "bigint" && Number.isFinite(rounded) ? Number(key - BigInt(rounded)) : 0;
    return `b${numberOrder(rounded)}${rest === 0 ? "8" : numberOrder(rest)}${STRING_END}`;
  }
  if (typeof key === "boolean") return `a${Number(key)}`;
  return Array.isArray(key) ? `d${key.map(keyOrder).join("")}${ARRAY_END}` : "e";
}
