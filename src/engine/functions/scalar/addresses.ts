/** Parses IP addresses, and implements `ip_prefix` and `ip_in_network`. */

import { ScalarError } from "../../errors/scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction } from "./define-function.js";

const V4_BITS = 32;
const V6_BITS = 128;
/** The typical network of one visitor or site. */
const DEFAULT_V4_PREFIX = 24;
const DEFAULT_V6_PREFIX = 48;
const GROUP_BITS = 16;

const V4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/;

function parseV4(text: string): number | undefined {
  const match = V4.exec(text);
  if (match === null) return undefined;
  let address = 0;
  for (let at = 1; at < match.length; at += 1) {
    const byte = Number(match[at]);
    if (byte > 255) return undefined;
    address = address * 256 + byte;
  }
  return address;
}

const GROUPS = 8;
/** `::ffff:0:0/96` holds IPv4-mapped addresses. A server with only an IPv6 socket logs its IPv4 clients this way. */
const MAPPED_V4 = 0xffff;
const MAPPED_GROUP = 5;

/** Returns the eight groups. Accepts one `::` and a trailing IPv4 address, but no zone ID. */
function parseV6(text: string): readonly number[] | undefined {
  const groups: number[] = [];
  let at = text.startsWith("::") ? 2 : 0;
  let gap = at === 0 ? undefined : 0;
  while (at < text.length) {
    const from = at;
    let group = 0;
    for (let digit = hexDigit(text, at); digit >= 0; digit = hexDigit(text, at)) {
      group = group * 16 + digit;
      at += 1;
    }
    if (text[at] === ".") {
      const v4 = parseV4(text.slice(from));
      if (v4 === undefined) return undefined;
      groups.push(v4 >>> 16, v4 & 0xffff);
      break;
    }
    if (at === from || at - from > 4) return undefined;
    groups.push(group);
    if (at === text.length) break;
    if (text[at] !== ":" || at + 1 === text.length) return undefined;
    at += 1;
    if (text[at] !== ":") continue;
    if (gap !== undefined) return undefined;
    gap = groups.length;
    at += 1;
  }
  const missing = GROUPS - groups.length;
  if (gap === undefined ? missing !== 0 : missing < 1) return undefined;
  return missing === 0
    ? groups
    : [...groups.slice(0, gap), ...new Array<number>(missing).fill(0), ...groups.slice(gap)];
}

/** Returns -1 if the character is not a hex digit. */
function hexDigit(text: string, at: number): number {
  const code = text.charCodeAt(at) | 0x20;
  if (code >= 0x61 && code <= 0x66) return code - 0x57;
  const digit = text.charCodeAt(at) - 0x30;
  return digit >= 0 && digit <= 9 ? digit : -1;
}

/** Returns the IPv4 address in an IPv4-mapped address. */
function mappedV4(groups: readonly number[]): number | undefined {
  if (groups[MAPPED_GROUP] !== MAPPED_V4 || groups.slice(0, MAPPED_GROUP).some((group) => group !== 0))
    return undefined;
  return wordAt(groups, MAPPED_GROUP + 1);
}

/** Returns two groups as a 32-bit word. */
const wordAt = (groups: readonly number[], index: number): number =>
  (groups[index] ?? 0) * 2 ** GROUP_BITS + (groups[index + 1] ?? 0);

/** Formats an address per RFC 5952: lowercase, with the first longest run of zero groups as `::`. */
function formatV6(address: readonly number[]): string {
  const groups = address.map((group) => group.toString(16));
  let best = { start: 0, length: 0 };
  for (let start = 0; start < groups.length; start += 1) {
    let length = 0;
    while (groups[start + length] === "0") length += 1;
    if (length > best.length) best = { start, length };
  }
  if (best.length < 2) return groups.join(":");
  return `${groups.slice(0, best.start).join(":")}::${groups.slice(best.start + best.length).join(":")}`;
}

/**
 * Returns an address as two 32-bit words: 0 and the address for IPv4, or the first 64 bits for IPv6. Returns undefined
 * if it is invalid.
 */
export function wordsOfAddress(text: string): readonly [high: number, low: number] | undefined {
  const v4 = parseV4(text);
  if (v4 !== undefined) return [0, v4];
  const v6 = parseV6(text);
  if (v6 === undefined) return undefined;
  const mapped = mappedV4(v6);
  return mapped === undefined ? [wordAt(v6, 0), wordAt(v6, 2)] : [0, mapped];
}

const formatV4 = (address: number): string =>
  `${address >>> 24}.${(address >>> 16) & 255}.${(address >>> 8) & 255}.${address & 255}`;

/**
 * Returns `192.0.2.0/24` for `192.0.2.77`, or null for an invalid address. The prefix length is capped at the address
 * length.
 */
function prefixOf(text: string, prefix: number | undefined): string | null {
  if (prefix !== undefined && prefix < 0) return null;
  const v6 = parseV6(text);
  const v4 = v6 === undefined ? parseV4(text) : mappedV4(v6);
  if (v4 !== undefined) {
    const length = Math.min(prefix ?? DEFAULT_V4_PREFIX, V4_BITS);
    return `${formatV4(v4 - (v4 % 2 ** (V4_BITS - length)))}/${length}`;
  }
  if (v6 === undefined) return null;
  const length = Math.min(prefix ?? DEFAULT_V6_PREFIX, V6_BITS);
  const network = v6.map((group, index) => {
    const dropped = Math.min(Math.max(0, (index + 1) * GROUP_BITS - length), GROUP_BITS);
    return group - (group % 2 ** dropped);
  });
  return `${formatV6(network)}/${length}`;
}

interface Network {
  readonly text: string;
  readonly bits: number;
  /** The normalized form, as {@link prefixOf} returns it. */
  readonly prefix: string;
}

/** An address without a prefix length is a network of one. */
function parseNetwork(text: string): Network | undefined {
  const [, start = "", length] = /^([^/]*)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const maxBits = start.includes(":") ? V6_BITS : V4_BITS;
  const given = Number(length ?? maxBits);
  // An IPv4-mapped network is an IPv4 network, like the addresses in it.
  const bits = given - (mappedV4(parseV6(start) ?? []) === undefined ? 0 : V6_BITS - V4_BITS);
  const prefix = given > maxBits ? null : prefixOf(start, bits);
  return prefix === null ? undefined : { text, bits, prefix };
}

/** Whether the text is a valid network with a prefix length, such as `10.0.0.0/8`. */
export const isCidrRange = (text: string): boolean => text.includes("/") && parseNetwork(text) !== undefined;

/** The most recent network, which is usually a constant. */
let lastNetwork: Network | undefined;

/** Throws a {@link ScalarError} for an invalid network. */
function isInNetwork(address: string, network: string): boolean {
  if (network !== lastNetwork?.text) lastNetwork = parseNetwork(network);
  if (lastNetwork === undefined) {
    throw new ScalarError("malformed", `ip_in_network needs a network such as '10.0.0.0/8', not '${network}'`);
  }
  return prefixOf(address, lastNetwork.bits) === lastNetwork.prefix;
}

/** Returns the numbers of an address or a version. A port, or a suffix such as `-rc1`, is ignored. */
function numbersOf(text: string): { readonly isV6: boolean; readonly parts: readonly number[] } | undefined {
  const groups = text.includes(":") ? parseV6(text.replace(/^\[(.*)\](?::\d+)?$/, "$1")) : undefined;
  const mapped = groups && mappedV4(groups);
  if (mapped !== undefined) return { isV6: false, parts: [24, 16, 8, 0].map((bits) => (mapped >>> bits) & 0xff) };
  const parts = groups ?? /^v?(\d+(?:(?:\.\d+)+|$))/i.exec(text)?.[1]?.split(".").map(Number);
  return parts && { isV6: groups !== undefined, parts };
}

/** Whether a text is an IP address, or three or more dotted numbers. */
export const hasNumericParts = (text: string): boolean =>
  /^v?\d+(?:\.\d+){2,}$/i.test(text) || parseV6(text) !== undefined;

function compareParts(leftText: string, rightText: string): bigint | null {
  const [left, right] = [numbersOf(leftText), numbersOf(rightText)];
  if (left === undefined || left.isV6 !== right?.isV6) return null;
  for (let at = 0; at < Math.max(left.parts.length, right.parts.length); at += 1) {
    const [one = 0, other = 0] = [left.parts[at], right.parts[at]];
    if (one !== other) return one < other ? -1n : 1n;
  }
  return 0n;
}

/** Strips the brackets and the port of a single address. Returns a list unchanged. */
function withoutPort(text: string): string {
  const [, long, short] = /^(?:\[([^\],]*:[^\],]*)\](?::\d+)?|([^:,[][^:,]*):\d+)$/.exec(text) ?? [];
  return long ?? short ?? text;
}

/** The start of Java's `/192.0.2.7` and `db/192.0.2.7:53`. Without a port, `Chrome/1.2.3.4` is not an address. */
const HOST_NAME = /^(?:\/|[^/]+\/(?=[^:]*:))/;

/** The binder applies it to the address of `ip_in_network`, `ip_prefix` and `country`. Queries cannot call it. */
export const WITHOUT_PORT: ScalarFunction = inKernels(
  strictFunction("without_port", ["string"], "string", (address) => withoutPort(address.replace(HOST_NAME, ""))),
);

export const ADDRESSES: readonly ScalarFunction[] = [
  documented(
    [
      "compare_parts(a, b)",
      "Compares two addresses or versions number by number: -1, 0 or 1.",
      "compare_parts('1.10.0', '1.9.2')",
      "1",
    ],
    strictFunction("compare_parts", ["string", "string"], "i64", compareParts),
  ),
  documented(
    [
      "ip_in_network(address, network)",
      "Whether an IPv4 or IPv6 address is in a CIDR range. A port is ignored. False for text that is not an address.",
      "ip_in_network('192.0.2.77', '192.0.2.0/24')",
      "true",
    ],
    strictFunction("ip_in_network", ["string", "string"], "bool", isInNetwork),
  ),
  documented(
    [
      "ip_prefix(address [, bits])",
      "The network of an IP address in CIDR notation. The default prefix is /24 for IPv4 and /48 for IPv6.",
      "ip_prefix('192.0.2.77')",
      "192.0.2.0/24",
    ],
    strictFunction(
      "ip_prefix",
      ["string", "i64"],
      "string",
      (address, prefix?: bigint) => prefixOf(address, prefix === undefined ? undefined : Number(prefix)),
      1,
    ),
  ),
];
