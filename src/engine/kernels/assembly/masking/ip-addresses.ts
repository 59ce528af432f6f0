/** Replaces public IP addresses with other public addresses of the same length. */

import {
  COLON, DASH, DOT, EQUALS, GREATER, hexDigit, hexValue, isDigit, isHex, isLetter, isLower, isUpper, isWordByte, OPEN_PAREN, SLASH, SPACE,
  ZERO,
} from "../ascii";
import { byteAt, digitsEnd, hasWord, inRange, isNameByte, isQuote, slide, splat } from "./characters";
import { directTarget, endsLine, replace, textEnd, textStart } from "./decoded-text";
import { permute, setSymbol, symbolAt } from "./pseudonyms";
import { CACHE_BITS, classOfWord, FILE_SUFFIX, INTERFACE, MaskSettings, VERSION_LABEL } from "./settings";

const MAX_PRODUCT_BYTES: usize = 32;
const MAX_LABEL_GAP_BYTES: usize = 5;
const MAX_AGENT_BYTES: usize = 256;
const MAX_HOST_BYTES: usize = 255;
/** Most products have smaller major and minor versions, and only 1% of the addresses have such octets. */
const MAX_SMALL_VERSION: u32 = 24;
const MAX_V6_BYTES: usize = 39;
const MIN_UNUSUAL_V6_BYTES: usize = 20;

/** False for private, shared, loopback, link-local, multicast and reserved addresses (RFC 6890). */
function isPublic(first: u32, second: u32): bool {
  if (first == 0 || first == 10 || first == 127 || first >= 224) return false;
  if (first == 172) return second - 16 >= 16;
  if (first == 100) return second - 64 >= 64;
  return !(first == 192 && second == 168) && !(first == 169 && second == 254);
}

/** The smallest octet with as many digits. */
function baseOf(octet: u32): u32 {
  return octet < 10 ? 0 : octet < 100 ? 10 : 100;
}

/** Whether the value of a key such as `version`, `"app_version"` or `<FileVersion>` starts here. */
function followsVersionLabel(settings: MaskSettings, start: usize): bool {
  let end = start;
  for (; start - end < MAX_LABEL_GAP_BYTES; end--) {
    const byte = byteAt(end - 1);
    if (byte != SPACE && byte != COLON && byte != EQUALS && byte != GREATER && !isQuote(byte)) break;
  }
  let word = end;
  while (end - word < MAX_PRODUCT_BYTES && isLetter(byteAt(word - 1)) && !(isUpper(byteAt(word)) && isLower(byteAt(word + 1)) && word < end)) word--;
  if (end == start || (isQuote(byteAt(end)) && byteAt(end + 1) == SPACE && byteAt(end + 2) != COLON)) return false;
  return hasWord(end - 7, "version") || (classOfWord(settings, word, end) == VERSION_LABEL && start - end > usize(byteAt(end) == SPACE));
}

function isInUserAgent(name: usize): bool {
  for (let at = name; name - at < MAX_AGENT_BYTES && !endsLine(at) && !isQuote(byteAt(at)); at--) {
    if (hasWord(at, "mozilla/") || hasWord(at, "opera/")) return true;
  }
  return false;
}

/** Recognizes `Chrome/120.0.0.0`, but not Java's `host/8.8.8.8:53`, Squid's `DIRECT/8.8.8.8` or a firewall's `Outside/8.8.8.8(53)`. */
function followsProduct(settings: MaskSettings, start: usize, end: usize, address: u32): bool {
  const next = byteAt(end);
  if (next == COLON || ((next == OPEN_PAREN || next == DASH) && isDigit(byteAt(end + 1)))) return false;
  let name = start - 1;
  let hasLower = false;
  for (; start - name < MAX_PRODUCT_BYTES && isNameByte(byteAt(name - 1)); name--) {
    if (isLower(byteAt(name - 1))) hasLower = true;
  }
  if (!isUpper(byteAt(name)) || byteAt(name - 1) == SLASH || !(hasLower || start - name <= 4)) return false;
  let wordEnd = name;
  while (isLetter(byteAt(wordEnd))) wordEnd++;
  if (classOfWord(settings, name, wordEnd) == INTERFACE) return false;
  const major = address & 255, minor = (address >> 8) & 255;
  const isSmall = minor == 0 ? major < 100 || ((address >> 16) & 255) == 0 : max(major, minor) <= MAX_SMALL_VERSION;
  return isSmall || isInUserAgent(name);
}

function isVersion(settings: MaskSettings, start: usize, end: usize, address: u32): bool {
  const before = byteAt(start - 1);
  if (before == SLASH) return followsProduct(settings, start, end, address);
  return before >= SPACE && followsVersionLabel(settings, start);
}

/** Whether a domain of at least two labels follows the label that contains `at`. */
function precedesDomain(settings: MaskSettings, at: usize): bool {
  let labels = 0;
  let last = at;
  for (const limit = at + MAX_HOST_BYTES; at < limit; at++) {
    if (byteAt(at) == DOT && isWordByte(byteAt(at + 1))) {
      labels++;
      last = at + 1;
    } else if (!isNameByte(byteAt(at))) break;
  }
  return labels >= 2 && isLetter(byteAt(last)) && isLetter(byteAt(at - 1)) && classOfWord(settings, last, at) != FILE_SUFFIX;
}

/** Whether four octets are part of a reverse DNS name, such as `host-8-8-4-4.isp.example`, rather than of a date. */
function isInHostName(settings: MaskSettings, start: usize, end: usize): bool {
  let before = start - 1;
  while (isDigit(byteAt(before - 1)) && start - before < MAX_PRODUCT_BYTES) before--;
  if (before < start - 1 && !isLetter(byteAt(before - 1)) && (byteAt(start - 1) == DASH || byteAt(start - 1) == DOT)) return false;
  return precedesDomain(settings, end) || ((hasWord(start - 4, "ec2-") || hasWord(start - 3, "ip-")) && !isNameByte(byteAt(end)));
}

/** The first octet is the lowest byte. */
function pseudonymOf(settings: MaskSettings, address: u32): u32 {
  let bases: u32 = 0;
  for (let index: u32 = 0; index < 4; index++) {
    const octet = (address >> (index << 3)) & 255;
    const base = baseOf(octet);
    bases |= base << (index << 3);
    setSymbol(index, octet - base, base == 0 ? 10 : base == 10 ? 90 : 156);
  }
  // Cycle walking restricts the permutation to the public addresses.
  do {
    permute(settings, 4);
    address = bases + (symbolAt(0) | (symbolAt(1) << 8) | (symbolAt(2) << 16) | (symbolAt(3) << 24));
  } while (!isPublic(address & 255, (address >> 8) & 255));
  return address;
}

function maskV4(settings: MaskSettings, start: usize): void {
  // Most user agents have a version such as `Chrome/126.0.0.0`.
  if (byteAt(start - 1) == SLASH && hasWord(start - 7, "chrome/")) return;
  let address: u32 = 0;
  let at = start;
  let isPlain = !isLetter(byteAt(start - 1));
  // The end of each octet, as an offset.
  let ends: u32 = 0;
  for (let index: u32 = 0; index < 4; index++) {
    if (index > 0 && byteAt(at) != DOT) {
      if (byteAt(at) != DASH) return;
      isPlain = false;
    }
    if (index > 0) at++;
    const first = at;
    let octet: u32 = 0;
    for (; isDigit(byteAt(at)) && at < first + 4; at++) octet = octet * 10 + byteAt(at) - ZERO;
    if (at == first || octet > 255 || at == first + 4) return;
    if (byteAt(first) == ZERO && at > first + 1) isPlain = false;
    address |= octet << (index << 3);
    ends |= u32(at - start) << (index << 3);
  }
  // A fifth number is a port, as tcpdump writes it. More make an object identifier.
  const portEnd = byteAt(at) == DOT ? digitsEnd(at + 1) : at;
  if (portEnd > at + 1 && byteAt(portEnd) == DOT && isDigit(byteAt(portEnd + 1))) return;
  if (isLetter(byteAt(at)) || (byteAt(start - 1) == DOT && isDigit(byteAt(start - 2)))) isPlain = false;
  // The first of five numbers ends a word, as in `ec2-8-8-4-4`.
  if (isLetter(byteAt(start - 1)) && byteAt(at) == DASH && isDigit(byteAt(at + 1))) return;
  const isName = (!isPlain || byteAt(at) == DOT) && isInHostName(settings, start, at);
  if (!isPlain && !isName) return;
  // Many names have the octets in reverse order. No host has an address that starts with 0, or with 224 and more.
  const isReversed = isName && (hasWord(at, ".in-addr.") || (address & 255) - 1 >= 223);
  if (isReversed) address = bswap<u32>(address);
  if (!isPublic(address & 255, (address >> 8) & 255) || isVersion(settings, start, at, address)) return;
  const slot = settings.cache + (usize((address * 0x9e3779b1) >> (32 - CACHE_BITS)) << 3);
  if (load<u32>(slot) != address) store<u64>(slot, u64(address) | (u64(pseudonymOf(settings, address)) << 32));
  const target = directTarget(start, at);
  for (let index: u32 = 0; index < 4; index++) {
    let octet = byteAt(slot + 4 + (isReversed ? 3 - index : index));
    at = start + ((ends >> (index << 3)) & 255);
    do {
      const tens = (octet * 205) >> 11;
      if (target == 0) replace(--at, ZERO + octet - 10 * tens);
      else store<u8>(target + (--at - start), ZERO + octet - 10 * tens);
      octet = tens;
    } while (octet != 0);
  }
}

/** Returns the end of an IPv6 address, or 0. */
function v6End(start: usize): usize {
  let hasGap = false;
  let at = start;
  for (let groups = 1; groups <= 8; groups++) {
    const first = at;
    while (isHex(byteAt(at))) at++;
    if (at == first || at > first + 4 || isLetter(byteAt(at))) return hasGap ? first : 0;
    if (groups == 8 || byteAt(at) != COLON) return hasGap || groups == 8 ? at : 0;
    if (byteAt(++at) == COLON && !hasGap) {
      hasGap = true;
      at++;
    }
  }
  return 0;
}

/** Returns the start of the groups that precede a colon. */
function v6Start(colon: usize): usize {
  let start = colon;
  for (let end = colon; byteAt(end) == COLON && colon - end < MAX_V6_BYTES; end = start - 1) {
    let at = end;
    while (end - at < 4 && isHex(byteAt(at - 1))) at--;
    if (at == end || isWordByte(byteAt(at - 1))) break;
    start = at;
  }
  return start;
}

/** Whether the text is the end of a date as Erlang writes it, such as `2-Mar-2026::10:15:30`. */
function isErlangTime(start: usize, end: usize): bool {
  return end - start == 14 && byteAt(start - 1) == DASH && isLower(byteAt(start - 2)) && byteAt(start - 5) == DASH
    && digitsEnd(start) == start + 4 && byteAt(start + 5) == COLON && digitsEnd(start + 6) == start + 8
    && digitsEnd(start + 9) == start + 11 && digitsEnd(start + 12) == end;
}

/** Masks the address around a colon, and returns its end. It keeps its first digit and the leading zeros of its groups. */
function maskV6(settings: MaskSettings, colon: usize): usize {
  const start = v6Start(colon);
  const end = v6End(start);
  const first = byteAt(start) | 0x20;
  const isFullGroup = byteAt(start + 4) == COLON && isHex(byteAt(start + 2)) && isHex(byteAt(start + 3));
  const isLocal = first == ZERO || (isFullGroup && first == 0x66 && (byteAt(start + 1) | 0x20) >= 0x63);
  // Outside 2000::/3, a short address is more likely a name in C++.
  if (end == 0 || isLocal || (end - start < MIN_UNUSUAL_V6_BYTES && !(isFullGroup && (first | 1) == 0x33))) return end;
  if (isErlangTime(start, end)) return end;
  for (let pass = 0; pass < 2; pass++) {
    let count: u32 = 0;
    let isLeading: u32 = 0;
    for (let at = start + 1; at < end; at++) {
      const byte = byteAt(at);
      if (byte == COLON) isLeading = 1;
      else if (byte != ZERO || isLeading == 0) {
        if (pass == 0) setSymbol(count++, hexValue(byte) - isLeading, 16 - isLeading);
        else replace(at, hexDigit(symbolAt(count++) + isLeading));
        isLeading = 0;
      }
    }
    if (pass == 0) permute(settings, count);
  }
  return end;
}

/** A candidate starts a run of seven digits, dots and dashes, or is a colon before a group that no time of day has. */
export function maskIpAddresses(settings: MaskSettings): void {
  const digitShift = splat(0x80 - ZERO), digitLimit = splat(0x80 + 10), colon = splat(COLON);
  const dashShift = splat(0x80 - DASH), dashLimit = splat(0x80 + 2);
  const end = textEnd;
  let next: usize = 0;
  // One bit for each of the 64 bytes before `at`.
  let digits: u64 = 0, dots: u64 = 0, colons: u64 = 0;
  for (let at = textStart; at < end + 15; ) {
    const first = v128.load(at), second = v128.load(at, 16), third = v128.load(at, 32);
    digits = slide(digits, inRange(first, digitShift, digitLimit), inRange(second, digitShift, digitLimit), inRange(third, digitShift, digitLimit));
    dots = slide(dots, inRange(first, dashShift, dashLimit), inRange(second, dashShift, dashLimit), inRange(third, dashShift, dashLimit));
    colons = slide(colons, i8x16.eq(first, colon), i8x16.eq(second, colon), i8x16.eq(third, colon));
    at += 48;
    let runs = digits | dots;
    runs &= runs >> 1;
    runs &= runs >> 2;
    const dotted = runs & (runs >> 3) & ((dots >> 1) | (dots >> 2) | (dots >> 3));
    const grouped = colons & ((colons >> 1) | (colons >> 4) | (colons >> 5));
    for (let starts = ((digits & ~(digits << 1) & dotted) | grouped) & 0x1fffffffffffe; starts != 0; starts &= starts - 1) {
      const start = at - 64 + usize(ctz(starts));
      if (byteAt(start) != COLON) maskV4(settings, start);
      else if (start >= next) next = maskV6(settings, start);
    }
  }
}
