/** Converts UTF-16 text to UTF-8. */

import type { Parts } from "./parts.js";

/** Drops the byte order mark. Unpaired surrogates become U+FFFD. A character that the end of the file cuts off is dropped. */
export async function* utf8Of(order: "utf-16le" | "utf-16be", parts: Parts): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder(order);
  for await (const part of parts) yield Buffer.from(decoder.decode(part, { stream: true }));
}
