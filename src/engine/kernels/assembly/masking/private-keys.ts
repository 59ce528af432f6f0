/** Masks the body of a private key (RFC 7468), whose lines may each have the header of a log, with other records between them. */

import { DASH, EQUALS, isDigit, isLetter, isLower, isUpper, NEWLINE, PLUS, RETURN, SPACE, STAR } from "../ascii";
import { byteAt, hasWord, isBase64 } from "./characters";
import { endsLine, fill, textEnd, textStart } from "./decoded-text";

/** A key of 4096 bits has 52 lines, and a journal adds about 1 KiB to each. */
const MAX_PEM_BYTES: usize = 60 * 1024;
const MAX_LABEL_BYTES: usize = 32;
/** Writers wrap the body at 64, 70 or 76 characters. */
const MIN_FULL_BYTES: usize = 64;
const MIN_ADJACENT_BYTES: usize = 16;
/** `Proc-Type`, `DEK-Info` and an empty line may precede the body. */
const MAX_HEADER_LINES: u32 = 4;
/** How close to `-----END` a short last line must be if it looks like a word. */
const MAX_END_DISTANCE_BYTES: usize = 512;
/** The headers of two lines, and the other records between them. Less than the context after a block. */
const MAX_LINE_GAP_BYTES: usize = 4096;

/** Two in five characters of Base64 are capitals. Paths, names and digests have far fewer, or no lowercase letters. */
function isEncoded(start: usize, end: usize): bool {
  let capitals: usize = 0;
  let isHexadecimal = true;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    capitals += usize(isUpper(byte));
    if (!isDigit(byte) && byte - 0x41 >= 6) isHexadecimal = false;
  }
  return capitals * 6 >= end - start && !isHexadecimal;
}

/** Whether a body starts with an ASN.1 sequence, or with the magic of OpenSSH. */
function startsKey(start: usize): bool {
  return (byteAt(start) == 0x4d && byteAt(start + 1) - 0x41 < 9) || hasWord(start, "b3blbnnzac");
}

function isWordOrNumber(start: usize, end: usize): bool {
  let at = start + 1;
  while (at < end && (isDigit(byteAt(start)) ? isDigit(byteAt(at)) : isLower(byteAt(at)))) at++;
  return at == end;
}

function isMarker(at: usize): bool {
  return hasWord(at, "-----begin") || hasWord(at, "-----end");
}

function precedesEnd(start: usize, maxBytes: usize): bool {
  for (let at = start; at < min(textEnd, start + maxBytes); at++) {
    if (hasWord(at, "-----end")) return true;
  }
  return false;
}

/** Returns the position of `PRIVATE KEY` in a label, or 0. */
function findKeyName(label: usize): usize {
  for (let at = label; at < label + MAX_LABEL_BYTES && !hasWord(at, "--"); at++) {
    if (hasWord(at, "private key") || hasWord(at, "private+key")) return at;
  }
  return 0;
}

/** `label` follows `-----BEGIN `. The short last line is in the same place as the previous one, and completes its groups of four. */
export function maskPrivateKey(label: usize): void {
  let at = findKeyName(label);
  if (at == 0) return;
  while (isLetter(byteAt(at)) || byteAt(at) == SPACE || byteAt(at) == PLUS) at++;
  while (byteAt(at) == DASH) at++;
  let fullStart: usize = 0;
  let fullEnd: usize = 0;
  let bodyBytes: usize = 0;
  let lines: u32 = 0;
  let isAdjacent = true;
  let hasHeaders = false;
  for (const limit = min(textEnd, at + MAX_PEM_BYTES); at < limit && !isMarker(at); ) {
    const start = at;
    while (isBase64(byteAt(at)) && byteAt(at) != EQUALS) at++;
    if (at == start) {
      if (byteAt(at) == NEWLINE && endsLine(at)) lines++;
      if (byteAt(at++) > SPACE) isAdjacent = false;
      continue;
    }
    while (byteAt(at) == EQUALS && (byteAt(at + 1) == EQUALS || !isBase64(byteAt(at + 1)))) at++;
    const length = at - start;
    const next = byteAt(at);
    const isExpected = lines <= MAX_HEADER_LINES || (fullEnd == 0 ? startsKey(start) : length == fullEnd - fullStart);
    const isFull = isExpected && length >= (isAdjacent ? MIN_ADJACENT_BYTES : MIN_FULL_BYTES) && isEncoded(start, at);
    if (isFull) {
      fullStart = start;
      fullEnd = at;
      hasHeaders = !isAdjacent;
      bodyBytes += length;
      lines = 0;
    } else {
      const isLineEnd = next == NEWLINE || next == RETURN;
      const isInPlace = (isAdjacent && !hasHeaders) || (fullEnd != 0 && next == byteAt(fullEnd) && (isLineEnd || load<u64>(start - 8) == load<u64>(fullStart - 8)));
      const isLast = fullEnd != 0 && isInPlace && (bodyBytes + length) % 4 == 0;
      const isBody = isLast && (lines <= 1 ? !isWordOrNumber(start, at) || precedesEnd(at, MAX_END_DISTANCE_BYTES) : isEncoded(start, at) && precedesEnd(at, MAX_LINE_GAP_BYTES));
      isAdjacent = false;
      if (!isBody) continue;
    }
    fill(start, at, STAR);
    isAdjacent = isFull;
  }
}

/** Masks the lines before the `-----END` at `marker`. The key's first lines may have been rotated away, or expired from a kept log. */
export function maskKeyRemainder(marker: usize): void {
  if (findKeyName(marker + 9) == 0) return;
  const floor = marker - min(marker - textStart, MAX_PEM_BYTES);
  for (let at = marker, next = marker; at > floor && next - at < MAX_LINE_GAP_BYTES && (at == marker || !isMarker(at)); ) {
    const end = at;
    while (at > floor && byteAt(at - 1) == EQUALS) at--;
    while (at > floor && isBase64(byteAt(at - 1)) && byteAt(at - 1) != EQUALS) at--;
    const isLastLine = at < end && marker - end <= 2 && byteAt(marker - 1) == NEWLINE && (at == textStart || byteAt(at - 1) == NEWLINE);
    if (isLastLine || (end - at >= MIN_FULL_BYTES && isEncoded(at, end))) {
      fill(at, end, STAR);
      next = at;
    } else if (at == end) at--;
  }
}
