/** Restores the lines of a stack trace that was written on one line, as in JSON, logfmt and syslog. */

import { BACKSLASH, hexAt, NEWLINE, QUOTE, RETURN } from "../ascii";
import { writePoint } from "../utf8";
import { byteAt, endsWith, find, startsWith } from "./text";

/** Tests for a crash on one line, or a JSON object within a string. */
function hasQuotedTrace(at: usize, end: usize): bool {
  if ((find(at, end, "Exception in thread ") | find(at, end, "PHP Fatal error")) != 0) return true;
  if ((find(at, end, "\rTraceback (") | find(at, end, "\\rTraceback (")) != 0) return true;
  return (find(at, end, 'Error\\"') | find(at, end, 'Exception\\"') | find(at, end, '\\"throw')) != 0;
}

export function mayHaveEscapedTrace(at: usize, end: usize): bool {
  if (find(at, end, "\\n") != 0 || find(at, end, "#012") != 0) return true;
  if (hasQuotedTrace(at, end)) return true;
  if (find(at, end, "xception") == 0) return false;
  return (find(at, end, "    at ") | find(at, end, "[object] (") | find(at, end, '"code":') | find(at, end, '"code\\":') | find(at, end, '"exc_type')) != 0;
}

/** Other quotes are part of a text, as in `File "shop.py"`. */
function opensString(start: usize, quote: usize): bool {
  const at = quote > start && byteAt(quote - 1) == 0x20 ? quote - 1 : quote;
  const byte = at > start ? byteAt(at - 1) : 0;
  return byte == 0x7b || byte == 0x5b || byte == 0x2c || byte == 0x3a || byte == 0x3d;
}

function followsSpace(start: usize, at: usize): bool {
  if (at > start && byteAt(at - 1) <= 0x20) return true;
  if (endsWith(start, at, "\\n") || endsWith(start, at, "\\r") || endsWith(start, at, "\\t")) return true;
  return endsWith(start, at, "#011") || endsWith(start, at, "#012");
}

function isAtLineEnd(at: usize, end: usize): bool {
  return at == end || byteAt(at) == NEWLINE || startsWith(at, end, "\\n") || startsWith(at, end, "#012");
}

/**
 * Decodes one level of backslash and rsyslog escapes, and puts each quoted value on lines of its own. AWS Lambda writes a carriage return
 * for each line break, and .NET a space. Returns the end of the result, which is no longer than the text. It may overwrite 16 more bytes.
 */
export function unescapeLines(start: usize, end: usize, target: usize): usize {
  let top = target;
  let isInString = false;
  // After a line break outside any string, quotes belong to the trace.
  let isBare = false;
  for (let at = start; at < end; ) {
    const bytes = v128.load(at);
    // The quote and `#` differ in their lowest bit. The `a` of `    at ` is four bytes ahead.
    const marks = v128.or(i8x16.eq(v128.or(bytes, i8x16.splat(1)), i8x16.splat(0x23)), i8x16.eq(bytes, i8x16.splat(0x5c)));
    const spaces = v128.and(i8x16.eq(bytes, i8x16.splat(0x20)), i8x16.eq(v128.load(at, 4), i8x16.splat(0x61)));
    const returns = i8x16.eq(bytes, i8x16.splat(0x0d));
    const plain = min(usize(ctz(i8x16.bitmask(v128.or(v128.or(marks, spaces), returns)) | 0x10000)), end - at);
    v128.store(top, bytes);
    top += plain;
    at += plain;
    if (plain == 16 || at == end) continue;
    let byte = byteAt(at);
    let length: usize = 1;
    if (byte == RETURN || startsWith(at, end, "\\r")) {
      length = byte == RETURN ? 1 : 2;
      if (isAtLineEnd(at + length, end)) {
        at += length;
        continue;
      }
      byte = NEWLINE;
    } else if (byte == QUOTE && !isBare && (isInString || opensString(start, at))) {
      isInString = !isInString;
      byte = NEWLINE;
    } else if (byte == BACKSLASH && at + 1 < end) {
      const escaped = byteAt(at + 1);
      const unit = escaped == 0x75 ? hexAt(at + 2, 4, end) : -1;
      // A surrogate stays escaped.
      const code = (unit & 0xf800) == 0xd800 ? -1 : unit;
      if (code >= 0 || escaped == 0x72) {
        if (code >= 0) top = writePoint(top, code);
        at += code >= 0 ? 6 : 2;
        continue;
      }
      if (escaped == 0x6e || escaped == 0x74 || escaped == QUOTE || escaped == BACKSLASH || escaped == 0x2f) {
        byte = escaped == 0x6e ? NEWLINE : escaped == 0x74 ? 0x09 : escaped;
        length = 2;
      }
    } else if (startsWith(at, end, "#012") || startsWith(at, end, "#011")) {
      byte = byteAt(at + 3) == 0x32 ? NEWLINE : 0x09;
      length = 4;
    } else if (startsWith(at, end, "    at ") && !followsSpace(start, at)) byte = NEWLINE;
    isBare = isBare || (!isInString && byte == NEWLINE && byteAt(at) != QUOTE);
    store<u8>(top++, byte);
    at += length;
  }
  return top;
}
