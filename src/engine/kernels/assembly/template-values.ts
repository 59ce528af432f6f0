/**
 * Recognizes the values that `message_template` replaces: UUIDs, MAC, memory and IPv6 addresses, digests, numbers, times and dates.
 * Each function returns the address after the value that starts at `at` in a line that ends at `end`, or 0.
 */

import { afterDigits, COLON, COMMA, DASH, isDigit, isIdentifierByte, SLASH, SPACE } from "./ascii";
import { isDateName, MONTHS, WEEKDAYS } from "./date-names";
import { byteAt } from "./json-syntax";

function afterHex(start: usize, end: usize): usize {
  let at = start;
  while (isDigit(byteAt(at, end)) || (byteAt(at, end) | 0x20) - 0x61 < 6) at++;
  return at;
}

/** `at` follows the first group. */
function endOfUuid(at: usize, end: usize): usize {
  let next = at;
  for (let group = 0; group < 4; group++) {
    const after = next + (group == 3 ? 13 : 5);
    if (byteAt(next, end) != DASH || afterHex(next + 1, end) != after) return 0;
    next = after;
  }
  return isIdentifierByte(byteAt(next, end)) ? 0 : next;
}

/** `at` follows the first group. */
function endOfMacAddress(at: usize, end: usize): usize {
  let next = at;
  for (let group = 0; group < 5; group++, next += 3) {
    if ((byteAt(next, end) != DASH && byteAt(next, end) != COLON) || afterHex(next + 1, end) != next + 3) return 0;
  }
  return isIdentifierByte(byteAt(next, end)) ? 0 : next;
}

/** Whether hexadecimal digits are in lower case and include a decimal one. */
function isDigest(start: usize, end: usize): bool {
  let hasDigit = false;
  for (let at = start; at < end; at++) {
    if (u32(load<u8>(at)) - 0x41 < 6) return false;
    hasDigit = hasDigit || isDigit(load<u8>(at));
  }
  return hasDigit;
}

/** `at` follows the first group. The address ends at the last word boundary after three to seven more groups. */
function endOfV6(at: usize, end: usize): usize {
  let found: usize = 0;
  for (let group = 1, next = at; group <= 7 && byteAt(next, end) == COLON; group++) {
    const first = next + 1;
    next = afterHex(first, min(end, first + 4));
    if (group < 3 || !isIdentifierByte(byteAt(first, end))) continue;
    found = next > first && !isIdentifierByte(byteAt(next, end)) ? next : first;
  }
  return found;
}

/** Matches `/Mar/2026:10:15:30`. */
function endOfAccessTime(at: usize, end: usize): usize {
  const isMonth = byteAt(at + 1, end) - 0x41 < 26 && byteAt(at + 2, end) - 0x61 < 26 && byteAt(at + 3, end) - 0x61 < 26;
  if (byteAt(at, end) != SLASH || !isMonth || byteAt(at + 4, end) != SLASH || !isDigit(byteAt(at + 5, end))) return 0;
  let next = afterDigits(at + 5, end);
  while (byteAt(next, end) == COLON && isDigit(byteAt(next + 1, end))) next = afterDigits(next + 1, end);
  return next;
}

function endOfNumber(at: usize, end: usize): usize {
  let next = afterDigits(at, end);
  if (next == at) return 0;
  const time = next - at <= 2 ? endOfAccessTime(next, end) : 0;
  if (time != 0) return time;
  // The comma, dash, period and slash are consecutive in ASCII.
  while ((byteAt(next, end) - COMMA < 4 || byteAt(next, end) == COLON) && isDigit(byteAt(next + 1, end))) {
    next = afterDigits(next + 1, end);
  }
  return next;
}

export function endOfValue(at: usize, end: usize): usize {
  const hex = afterHex(at, end);
  const length = hex - at;
  if (length == 0) return 0;
  let found: usize = length == 8 ? endOfUuid(hex, end) : length == 2 ? endOfMacAddress(hex, end) : 0;
  if (found != 0) return found;
  if (length == 1 && load<u8>(at) == 0x30 && (byteAt(hex, end) | 0x20) == 0x78) {
    found = afterHex(hex + 1, end);
    if (found > hex + 1 && !isIdentifierByte(byteAt(found, end))) return found;
  }
  if (length >= 7 && !isIdentifierByte(byteAt(hex, end)) && isDigest(at, hex)) return hex;
  found = length <= 4 ? endOfV6(hex, end) : 0;
  return found != 0 ? found : endOfNumber(at, end);
}

/** Matches dates such as `Fri Jul 1 10:15:30 2005`. */
export function endOfDate(at: usize, end: usize): usize {
  let next = at;
  if (isDateName(at, WEEKDAYS)) {
    next += 3 + usize(byteAt(at + 3, end) == COMMA);
    if (byteAt(next++, end) != SPACE) return 0;
  }
  if (byteAt(next + 3, end) != SPACE || !isDateName(next, MONTHS)) return 0;
  for (next += 3; byteAt(next, end) == SPACE; ) next++;
  let found: usize = 0;
  while (isDigit(byteAt(next, end))) {
    found = afterDigits(next, end);
    for (next = found; byteAt(next, end) == SPACE || byteAt(next, end) == COLON || byteAt(next, end) == COMMA; ) next++;
  }
  return found;
}
