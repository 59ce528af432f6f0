/**
 * Reads Rust's panics, and the errors that anyhow prints with their causes. Neither has a type, and the backtrace is optional.
 *
 *     thread 'main' panicked at src/main.rs:2:59:      Error: cannot start
 *     index out of bounds
 *     stack backtrace:                                 Caused by:
 *        3: shop::cart::item                               0: cannot read the cart
 *                  at ./src/main.rs:2:59                   1: No such file or directory
 */

import { afterDigits, isDigit } from "../ascii";
import { after, byteAt, endsWith, equals, find, findEnd, findLast, startsWith } from "./text";
import { CURSOR, PEEK, TraceLine } from "./trace-line";
import { PARSED, takeCause, takeFrame, wantsFrame } from "./trace-model";

/** `Error`, as a little-endian integer. The text may not have the word. */
const ERROR = memory.data<u64>([0x726f727245]);
const HASH_DIGITS: usize = 16;

function afterHex(start: usize, end: usize): usize {
  let at = start;
  while (at < end && (isDigit(byteAt(at)) || byteAt(at) - 0x61 < 6)) at++;
  return at;
}

/** Returns the address after the number of a frame or a cause, or 0. `RUST_BACKTRACE=full` adds the address of the code. */
function afterNumber(line: TraceLine): usize {
  const digits = afterDigits(line.start, line.end);
  let at: usize = digits == line.start ? 0 : after(digits, line.end, ": ");
  if (at == 0) return 0;
  while (at < line.end && byteAt(at) == 0x20) at++;
  const address = after(at, line.end, "0x");
  const addressEnd: usize = address == 0 ? 0 : afterHex(address, line.end);
  return addressEnd > address ? max(at, after(addressEnd, line.end, " - ")) : at;
}

function isCrate(start: usize, end: usize, name: string): bool {
  const rest = after(start, end, name);
  return rest != 0 && (startsWith(rest, end, ":") || startsWith(rest, end, "["));
}

/** Without debug information, a frame has no path. */
function isRuntimeSymbol(at: usize, end: usize): bool {
  if (startsWith(at, end, "<") || startsWith(at, end, "_")) return true;
  return isCrate(at, end, "std") || isCrate(at, end, "core") || isCrate(at, end, "alloc") || isCrate(at, end, "anyhow") || isCrate(at, end, "tokio");
}

function isOwnSource(at: usize, end: usize): bool {
  return find(at, end, ".rs:") != 0 && (find(at, end, "/rustc/") | find(at, end, "cargo/") | after(at, end, "library/")) == 0;
}

/** Omits closures and the hash of the build. */
function functionEnd(symbol: usize, end: usize): usize {
  const closure = find(symbol, end, "::{");
  if (closure != 0) return closure;
  const hash = end - HASH_DIGITS;
  return symbol + HASH_DIGITS < end && endsWith(symbol, hash, "::h") && afterHex(hash, end) == end ? hash - 3 : end;
}

/** Moves `line` up to the first own function. */
function offerFunctions(line: TraceLine): void {
  let isInBacktrace = false;
  for (; wantsFrame && line.exists; line.next()) {
    isInBacktrace = isInBacktrace || endsWith(line.start, line.end, "tack backtrace:");
    const symbol: usize = isInBacktrace ? afterNumber(line) : 0;
    if (symbol == 0 || find(symbol, line.end, "::") == 0) continue;
    const next = PEEK.copy(line).next();
    const position = after(next.start, next.end, "at ");
    const isOwn = position == 0 ? !isRuntimeSymbol(symbol, line.end) : isOwnSource(position, next.end);
    if (isOwn) takeFrame(symbol, functionEnd(symbol, line.end), 0, 0);
  }
}

export function isRustPanic(line: TraceLine): bool {
  const rest = findEnd(line.start, line.end, "panicked at ");
  return rest != 0 && (startsWith(rest, line.end, "'") || (find(rest, line.end, ".rs:") != 0 && endsWith(rest, line.end, ":")));
}

/** Before Rust 1.73, the message precedes the position: `panicked at 'no stock', src/main.rs:2:59`. */
export function readRustPanic(heading: TraceLine): bool {
  const end = heading.end;
  const type = find(heading.start, end, "panicked at ");
  let position = type + 12;
  const line = CURSOR.copy(heading).next();
  PARSED.set(type, type + 5, line.start, line.end);
  if (startsWith(position, end, "'")) {
    const quote = findLast(position, end, "'");
    PARSED.set(type, type + 5, position + 1, quote > position ? quote : end);
    position = min(quote + 3, end);
  }
  takeCause();
  offerFunctions(line);
  if (wantsFrame && isOwnSource(position, end)) takeFrame(0, 0, position, find(position, end, ".rs:") + 3);
  return true;
}

export function isRustErrorTitle(line: TraceLine): bool {
  return equals(line.start, line.end, "Caused by:") || equals(line.start, line.end, "Stack backtrace:");
}

function hasBacktrace(title: TraceLine): bool {
  const line = PEEK.copy(title);
  for (line.seek(line.textStart); line.exists; line.next()) if (equals(line.start, line.end, "Stack backtrace:")) return true;
  return false;
}

/** A blank line precedes both lists. The causes are numbered if there are several, and the root cause is last. */
export function readRustError(title: TraceLine): bool {
  const line = CURSOR.copy(title).previous();
  if (line.start < line.end || line.previous().start == line.end) return false;
  const lead = findEnd(line.start, line.end, "Error: ");
  PARSED.set(ERROR, ERROR + 5, max(line.start, lead), line.end);
  if (equals(title.start, title.end, "Caused by:")) {
    if (lead == 0 && !hasBacktrace(title)) return false;
    let isFirst = true;
    for (line.copy(title).next(); line.start < line.end && (isFirst || line.indent > 0); line.next()) {
      const message = afterNumber(line);
      if (isFirst || message != 0) PARSED.set(ERROR, ERROR + 5, max(line.start, message), line.end);
      isFirst = false;
    }
  }
  takeCause();
  offerFunctions(line.copy(title));
  return true;
}
