/** Converts UTF-16 text to UTF-8. */

import type { Parts } from "./parts.js";

/** Drops the byte order mark and a trailing odd byte. Unpaired surrogates become U+FFFD. */
export async function* utf8Of(order: "utf-16le" | "utf-16be", parts: Parts): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder("utf-16le");
  let odd = Buffer.alloc(0);
  for await (const part of parts) {
    const bytes = odd.length === 0 ? part : Buffer.concat([odd, part]);
    const units = bytes.subarray(0, bytes.length & ~1);
    odd = Buffer.from(bytes.subarray(units.length));
    const ordered = order === "utf-16be" ? Buffer.from(units).swap16() : units;
    yield Buffer.from(decoder.decode(ordered, { stream: true }));
  }
  yield Buffer.from(decoder.decode());
}
