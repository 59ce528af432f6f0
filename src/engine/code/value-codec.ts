/**
 * The keys and values of user code, as text. Plain data is plain JSON. Anything else is an object with one tag, such as
 * `{"$Set":[1,2]}`. The text has no tabs or line breaks. See docs/internals/partial-format.md.
 */

import { isTypedArray } from "node:util/types";

/** A value that would not survive encoding. */
export class UnsupportedValue extends Error {}

const BYTE_ARRAYS = [Int8Array, Uint8Array, Uint8ClampedArray];
const INTEGER_ARRAYS = [Int16Array, Uint16Array, Int32Array, Uint32Array, BigInt64Array, BigUint64Array];
const TYPED_ARRAYS: readonly { new (bytes: ArrayBuffer): NodeJS.TypedArray; readonly prototype: object }[] = [
  ...BYTE_ARRAYS,
  ...INTEGER_ARRAYS,
  Float32Array,
  Float64Array,
];

/** Supported types by exact prototype, because a subclass would lose its methods. */
const TYPE_NAMES: ReadonlyMap<object | null, string> = new Map([
  [null, "Dictionary"],
  ...[Object, Array, Map, Set, Date, Buffer, ...TYPED_ARRAYS].map((type) => [type.prototype, type.name] as const),
]);

/** Also stops a value that contains itself. */
const MAX_DEPTH = 100;
const TAG_START = '{"$';
const SUPPORTED = "use numbers, strings, booleans, null, BigInt, Date, arrays, plain objects, Map, Set or typed arrays";

/** Throws an {@link UnsupportedValue}. */
function typeNameOf(value: object, depth: number): string {
  const name = TYPE_NAMES.get(Object.getPrototypeOf(value));
  if (name === undefined) {
    throw new UnsupportedValue(`cannot store an instance of ${value.constructor?.name ?? "a class"}; ${SUPPORTED}`);
  }
  if (depth < MAX_DEPTH) return name;
  throw new UnsupportedValue(`cannot store a value that contains itself, or has more than ${MAX_DEPTH} levels`);
}

function checkPrimitive(value: unknown): void {
  if (typeof value === "function" || typeof value === "symbol") {
    throw new UnsupportedValue(`cannot store a ${typeof value}; ${SUPPORTED}`);
  }
}

const tagged = (tag: string, json: string): string => `${TAG_START}${tag}":${json}}`;

/** Matches a string that JSON writes without escapes. Testing that is several times faster than calling JSON's functions. */
const UNESCAPED = /^[ !#-[\]-~]*$/;

/** Throws an {@link UnsupportedValue}. */
export function encodeValue(value: unknown, depth = 0): string {
  if (typeof value === "string" && UNESCAPED.test(value)) return `"${value}"`;
  if (typeof value === "number") {
    if (Object.is(value, -0)) return "-0";
    return Number.isFinite(value) ? String(value) : tagged("Number", `"${value}"`);
  }
  if (typeof value === "bigint") return tagged("BigInt", `"${value}"`);
  if (value === undefined) return tagged("undefined", "0");
  checkPrimitive(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const name = typeNameOf(value, depth);
  const inner = (item: unknown): string => encodeValue(item, depth + 1);
  const list = (items: Iterable<unknown>): string => `[${Array.from(items, inner).join(",")}]`;
  if (Array.isArray(value)) {
    return `[${Array.from(value, (item, index) => (index in value ? inner(item) : tagged("hole", "0"))).join(",")}]`;
  }
  if (value instanceof Map || value instanceof Set) return tagged(name, list(value));
  if (value instanceof Date) return tagged(name, inner(value.getTime()));
  if (isTypedArray(value)) {
    return tagged(name, `"${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64")}"`);
  }
  const entries = Object.entries(value);
  if (name !== "Object" || entries.some(([key]) => key.startsWith("$"))) return tagged(name, list(entries));
  return `{${entries.map(([key, item]) => `${JSON.stringify(key)}:${inner(item)}`).join(",")}}`;
}

/** Whether an encoded value is plain JSON that needs no decoding. */
export const isPlainJson = (text: string): boolean => !text.includes(TAG_START);

/** The inverse of {@link encodeValue}. */
export function decodeValue(text: string): unknown {
  const first = text.charAt(0);
  if (first >= "0" && first <= "9") return Number(text);
  if (first === '"' && !text.includes("\\")) return text.slice(1, -1);
  return isPlainJson(text) ? JSON.parse(text) : revive(JSON.parse(text));
}

const HOLE = Symbol("hole");

function revive(json: unknown): unknown {
  if (typeof json !== "object" || json === null) return json;
  if (Array.isArray(json)) {
    const items = json.map(revive);
    for (const [index, item] of items.entries()) if (item === HOLE) Reflect.deleteProperty(items, index);
    return items;
  }
  const entries = Object.entries(json).map(([key, item]) => [key, revive(item)] as const);
  const [[tag, content] = [""]] = entries;
  return tag.startsWith("$") ? untag(tag.slice(1), content) : Object.fromEntries(entries);
}

function untag(name: string, content: unknown): unknown {
  const items = Array.isArray(content) ? content : [];
  if (name === "undefined") return undefined;
  if (name === "hole") return HOLE;
  if (name === "Number") return Number(content);
  if (name === "BigInt") return BigInt(String(content));
  if (name === "Date") return new Date(Number(content));
  if (name === "Map") return new Map(items);
  if (name === "Set") return new Set(items);
  if (name === "Object") return Object.fromEntries(items);
  if (name === "Dictionary") return Object.setPrototypeOf(Object.fromEntries(items), null);
  const { buffer } = new Uint8Array(Buffer.from(String(content), "base64"));
  const TypedArray = TYPED_ARRAYS.find((type) => TYPE_NAMES.get(type.prototype) === name);
  return TypedArray === undefined ? Buffer.from(buffer) : new TypedArray(buffer);
}

/** Approximate heap size of an object, or of an entry in one. */
const ITEM_BYTES = 48;

/** Makes deep copies that equal the result of encoding and decoding, and estimates their size. */
export class ValueCopier {
  /** The approximate size of all copies so far. */
  bytes = 0;

  /** Throws an {@link UnsupportedValue}. */
  copy(value: unknown, depth = 0): unknown {
    this.bytes += typeof value === "string" ? ITEM_BYTES + value.length : ITEM_BYTES;
    checkPrimitive(value);
    if (typeof value !== "object" || value === null) return value;
    const name = typeNameOf(value, depth);
    const inner = (item: unknown): unknown => this.copy(item, depth + 1);
    if (Array.isArray(value)) return value.map(inner);
    if (value instanceof Set) return new Set([...value].map(inner));
    if (value instanceof Map) return new Map([...value].map(([key, item]) => [inner(key), inner(item)]));
    if (value instanceof Date) return new Date(value);
    if (isTypedArray(value)) {
      this.bytes += value.byteLength;
      return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
    }
    // Spreading makes `__proto__` an own property, so assigning to it below does not set the prototype.
    const copy: Record<string, unknown> = { ...value };
    for (const key of Object.keys(copy)) copy[key] = inner(copy[key]);
    return name === "Object" ? copy : Object.setPrototypeOf(copy, null);
  }
}
