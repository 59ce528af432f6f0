/** Writes ZIP archives for tests, including invalid ones. */

import { crc32, deflateRawSync } from "node:zlib";

export interface ZipEntry {
  readonly name: string;
  readonly content: string | Buffer;
  /** 8 is Deflate. With any other, the content is stored as it is. */
  readonly method?: number;
  readonly flags?: number;
  /** The Unix mode. */
  readonly mode?: number;
}

/** Encodes pairs of a size in bytes and a number, in little-endian order. */
const numbers = (...fields: readonly (readonly [number, number])[]): Buffer =>
  Buffer.concat(
    fields.map(([bytes, value]) => {
      const field = Buffer.alloc(bytes);
      field.writeUIntLE(value, 0, bytes);
      return field;
    }),
  );

export function zipOf(entries: readonly ZipEntry[]): Buffer {
  const [files, directory]: [Buffer[], Buffer[]] = [[], []];
  let offset = 0;
  for (const { name, content, method = 8, flags = 0, mode = 0o100644 } of entries) {
    const [path, text] = [Buffer.from(name), Buffer.from(content)];
    const stored = method === 8 ? deflateRawSync(text) : text;
    const sizes = numbers([4, crc32(text)], [4, stored.length], [4, text.length], [2, path.length], [2, 0]);
    const header = Buffer.concat([numbers([2, 20], [2, flags], [2, method], [2, 0], [2, 0x21]), sizes]);
    const file = Buffer.concat([Buffer.from("PK\x03\x04"), header, path, stored]);
    directory.push(Buffer.from("PK\x01\x02\x14\x03"), header, numbers([6, 0], [2, 0], [2, mode], [4, offset]), path);
    files.push(file);
    offset += file.length;
  }
  const listing = Buffer.concat(directory);
  // Like the Archive Utility of macOS, it lets the count wrap.
  const count = entries.length % 2 ** 16;
  const end = numbers([4, 0], [2, count], [2, count], [4, listing.length], [4, offset], [2, 0]);
  return Buffer.concat([...files, listing, Buffer.from("PK\x05\x06"), end]);
}
