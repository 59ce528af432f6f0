/** The UTF-8 byte order mark, which is not part of the first line. */

/** Length of the mark in bytes. */
export const MAX_MARK_BYTES = 3;

/** Returns the length of the mark at the start of a file, or 0 if there is none. */
export const markBytes = (text: Uint8Array): number =>
  text[0] === 0xef && text[1] === 0xbb && text[2] === 0xbf ? MAX_MARK_BYTES : 0;
