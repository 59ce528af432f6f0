/** Text in UTF-16, as the UTF-8 that everything behind it reads. */

import type { Parts } from "./parts.js";

/** The mark at the beginning is left out, and what is no character becomes U+FFFD. An odd byte at the end is left out. */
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
