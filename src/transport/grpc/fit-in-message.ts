import { MAX_MESSAGE_BYTES } from "./channel.js";

/** Overhead per entry, for its tag and length. */
const ENTRY_BYTES = 8;
/** Reserved for the message's other fields. */
const RESERVED_BYTES = 64 * 1024;

/** Returns the longest prefix of `entries` that fits in one message. `bytesOf` returns an entry's encoded size. */
export function fitInMessage<Entry>(entries: readonly Entry[], bytesOf: (entry: Entry) => number): Entry[] {
  let bytes = RESERVED_BYTES;
  const end = entries.findIndex((entry) => {
    bytes += bytesOf(entry) + ENTRY_BYTES;
    return bytes > MAX_MESSAGE_BYTES;
  });
  return entries.slice(0, end < 0 ? entries.length : end);
}
