/** Finds the members of a tar archive (V7, POSIX ustar, pax and GNU) by reading only its headers. */

import type { ReadAt } from "../files/read-at.js";
import { UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

export interface ArchiveMember {
  /** A relative path without `.`, `..` or empty segments. A repeated name gets a numeric suffix. */
  readonly name: string;
  /** Absent if the archive does not record it. */
  readonly mtimeMs?: number;
  /** The member's offsets in the archive. */
  readonly start: number;
  readonly end: number;
  /** Set if the content could not be extracted, as in "compressed with Deflate64". The member is then empty. */
  readonly unsupportedType?: string;
}

const BLOCK_BYTES = 512;
/** Maximum size of a long name or of a block of pax attributes. */
const MAX_EXTENSION_BYTES = 1024 * 1024;
const PIXZ_INDEX = [0xa6, 0x4c, 0x32, 0x2e, 0xd6, 0x14, 0xae, 0xdb];
const CHECKSUM = { start: 148, end: 156 };
/** Header type flags: regular files, two kinds of metadata for the next header, and sparse files. */
const REGULAR = "\0" + "07";
const LONG_NAME = "L";
const ATTRIBUTES = "x";
const SPARSE = "S";

/** Whether the first block has a valid tar checksum. */
export const isTar = (head: Uint8Array): boolean => head.length >= BLOCK_BYTES && head[0] !== 0 && isHeader(head);

function isHeader(block: Uint8Array): boolean {
  const expected = readString(block, CHECKSUM.start, 8).trim();
  if (!/^[0-7]+$/.test(expected)) return false;
  let sum = 0;
  for (let at = 0; at < BLOCK_BYTES; at += 1) {
    sum += at >= CHECKSUM.start && at < CHECKSUM.end ? 0x20 : (block[at] ?? 0);
  }
  return Number.parseInt(expected, 8) === sum;
}

function readString(block: Uint8Array, start: number, length: number): string {
  const field = Buffer.from(block.buffer, block.byteOffset + start, length);
  const end = field.indexOf(0);
  return field.toString("utf8", 0, end < 0 ? length : end);
}

/** Parses octal digits, or a big-endian binary number if the first bit is set. */
function readNumber(block: Uint8Array, start: number, length: number): number {
  if (((block[start] ?? 0) & 0x80) === 0) return Number.parseInt(readString(block, start, length).trim() || "0", 8);
  return block.subarray(start + 1, start + length).reduce((number, byte) => number * 256 + byte, 0);
}

/** Parses pax attributes: `LENGTH KEY=VALUE\n`, where LENGTH covers the whole record. */
function attributesOf(bytes: Uint8Array): ReadonlyMap<string, string> {
  const attributes = new Map<string, string>();
  for (let at = 0; at < bytes.length; ) {
    const length = Number.parseInt(readString(bytes, at, Math.min(20, bytes.length - at)), 10);
    if (!(length > 0)) break;
    const record = Buffer.from(bytes.subarray(at, at + length))
      .toString("utf8")
      .trimEnd();
    const equals = record.indexOf("=");
    attributes.set(record.slice(record.indexOf(" ") + 1, equals), record.slice(equals + 1));
    at += length;
  }
  return attributes;
}

/**
 * Returns the regular files in an archive, or in several concatenated archives. Throws if it is corrupt or truncated.
 */
export function tarMembers(read: ReadAt, size: number): readonly ArchiveMember[] {
  const members: ArchiveMember[] = [];
  const names = new Map<string, number>();
  const block = new Uint8Array(BLOCK_BYTES);
  let longName: string | undefined;
  let attributes: ReadonlyMap<string, string> = new Map();
  let hasEndMarker = false;
  for (let position = 0; position < size; ) {
    const isWhole = read(block, position) === BLOCK_BYTES;
    // pixz appends its index to the archive.
    if (hasEndMarker && PIXZ_INDEX.every((byte, at) => block[at] === byte)) break;
    if (!isWhole) throw new Error(UNEXPECTED_END);
    position += BLOCK_BYTES;
    hasEndMarker = block.every((byte) => byte === 0);
    if (hasEndMarker) continue;
    if (!isHeader(block)) throw new Error("a header has an invalid checksum");
    const type = String.fromCharCode(block[156] ?? 0);
    const length = Number(attributes.get("size") ?? readNumber(block, 124, 12));
    if (!(length >= 0) || position + length > size) throw new Error(UNEXPECTED_END);
    const next = position + Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;
    if (type === LONG_NAME || type === ATTRIBUTES) {
      const extension = new Uint8Array(Math.min(length, MAX_EXTENSION_BYTES));
      read(extension, position);
      if (type === LONG_NAME) longName = readString(extension, 0, extension.length);
      else attributes = attributesOf(extension);
      position = next;
      continue;
    }
    const name = attributes.get("path") ?? longName ?? headerName(block);
    const isSparse = type === SPARSE || [...attributes.keys()].some((key) => key.startsWith("GNU.sparse."));
    if (isSparse) throw new UnsupportedDataError(`the sparse file ${name}`);
    if (REGULAR.includes(type) && !name.endsWith("/")) {
      const mtimeMs = Number(attributes.get("mtime") ?? readNumber(block, 136, 12)) * 1000;
      members.push({ name: uniqueName(name, names), mtimeMs, start: position, end: position + length });
    }
    longName = undefined;
    attributes = new Map();
    position = next;
  }
  // An archive truncated between two members lacks the final zero blocks.
  if (!hasEndMarker) throw new Error(UNEXPECTED_END);
  return members;
}

function headerName(block: Uint8Array): string {
  const prefix = readString(block, 257, 6) === "ustar" ? readString(block, 345, 155) : "";
  const name = readString(block, 0, 100);
  return prefix === "" ? name : `${prefix}/${name}`;
}

/** Returns `ArchiveMember.name` for a path. `names` counts the names so far. */
export function uniqueName(path: string, names: Map<string, number>): string {
  const name = path
    .split("/")
    .filter((part) => part !== "" && part !== "." && part !== "..")
    .join("/");
  const count = (names.get(name) ?? 0) + 1;
  names.set(name, count);
  return count === 1 ? name : `${name} (${count})`;
}
