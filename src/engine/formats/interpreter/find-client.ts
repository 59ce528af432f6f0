/** Finds the address of the client in a message. This is the reference for assembly/find-client.ts. Strings are Latin-1. */

import { rolesOf, WORD } from "../model/actor-words.js";

const V4 = /\d{1,3}(?:\.\d{1,3}){3}(?!\w|\.\w|-[A-Za-z])/y;
/** Stops before a port of five digits, which Apache appends without brackets. */
const V6 = /(?:::)?[\da-f]{1,4}(?!\w)(?:::?[\da-f]{1,4}(?!\w)){0,8}/iy;
/** A word, and the punctuation between it and what it introduces. */
const LAST_WORD = /([\w.-]*)([ =:"'[\](</@]{0,5})$/;
/** Follows the numbers of a package version or the start of a range, as in `1.2.5.1-2` and `1.2.5.1+dfsg`. */
const SUFFIX = /^[-+~]\w/;
const MAX_WORD_BYTES = 100;
const MAX_WORDS_BACK = 3;

function addressAt(line: string, start: number): string | undefined {
  if (/(?:[\w.]|[A-Za-z]-)$/.test(line.slice(Math.max(0, start - 2), start))) return undefined;
  V4.lastIndex = start;
  const [v4] = V4.exec(line) ?? [];
  if (v4 !== undefined) return v4 !== "0.0.0.0" && v4.split(".").every((part) => Number(part) < 256) ? v4 : undefined;
  V6.lastIndex = start;
  const [v6 = ""] = V6.exec(line) ?? [];
  const [groups, gaps] = [v6.split(":").filter(Boolean), v6.split("::").length - 1];
  // Eight pairs of digits are a fingerprint.
  const isWhole =
    gaps === 0 ? groups.length === 8 && groups.some(({ length }) => length !== 2) : gaps === 1 && groups.length < 8;
  return isWhole && /\d/.test(v6) && !/^\.\w/.test(line.slice(start + v6.length, start + v6.length + 2))
    ? v6
    : undefined;
}

/** Returns the role of the words before an address: `client`, `origin`, `target` or 0. */
function introductionOf(line: string, start: number): number {
  let at = line.endsWith("::ffff:", start) ? start - "::ffff:".length : start;
  // As in `Chrome/120.0.6.1`.
  let found: number = /^[A-Za-z]\/$/.test(line.slice(Math.max(0, at - 2), at)) ? WORD.target : 0;
  for (let count = 0; count < MAX_WORDS_BACK; count += 1) {
    const [all = "", word = "", gap = ""] = LAST_WORD.exec(line.slice(Math.max(0, at - MAX_WORD_BYTES), at)) ?? [];
    const roles = rolesOf(word);
    found = roles & (WORD.client | WORD.origin | WORD.target) || found;
    // A name may be attached to the address, as in `from mail.example.org[192.0.2.7]`.
    const isName = (roles & (WORD.client | WORD.origin | WORD.target)) === 0 && /[[(/@:]$/.test(gap);
    if (!isName && (roles & WORD.neutral) === 0) break;
    at -= all.length;
  }
  return found;
}

/** A word, and then a pointer or the number of a connection, as in BIND's `client @0x7f31ec009ed8 192.0.2.7#53`. */
const BEFORE_HANDLE = /([\w.-]*) [@#]?(?:0x[\da-f]+|\d+):? [([]?$/;
/** The source of a connection, as in `192.0.2.7:50100 -> 192.0.2.1:443`, and ProFTPD's `(host[192.0.2.7])`. */
const AFTER_ORIGIN = /^(?:\]?:\d{1,5} -> |\]\))/;

/** A host name, and then words that lead to its address, as in `a.example is`, `a.example has address` and `a.example. 60 IN A`. */
const AFTER_NAME =
  /(?:^| )[\w.-]*\.[A-Za-z][\w.-]* (?:\d+ )?(?:(?:is|has|address|IPv6|IN|A|AAAA|resolved|resolves|as|->|=>|=) ){1,3}$/;
/** The sources of dnsmasq's answers, which are followed by `NAME is ADDRESS` or, for a reverse lookup, by `ADDRESS is NAME`. */
const ANSWER = "(?:^| )(?:reply|cached|config|DHCP|/[^ ]*) ";
const [BEFORE_ANSWER, BEFORE_REVERSE] = [new RegExp(`${ANSWER}[^ ]+ is $`), new RegExp(`${ANSWER}$`)];

/** Whether an address in [start, end) is the result of a DNS lookup, or the subject of a reverse one. */
function isLookedUp(line: string, start: number, end: number): boolean {
  const before = line.slice(0, start);
  if (!before.endsWith(" ")) return false;
  const words = before.split(" ").slice(-7).join(" ");
  return (
    AFTER_NAME.test(words) || BEFORE_ANSWER.test(words) || (BEFORE_REVERSE.test(words) && line.startsWith(" is ", end))
  );
}

/** Go's errors name the local end first. */
const BEFORE_LOCAL_END = /(?:read|write) (?:tcp|udp)[46]? \[?$/;
/** Exim marks its deliveries, whose `H=` is the receiving server. */
const DELIVERY = / (?:=>|->|\*\*|==) /;

/** As in `=> ada@example.org H=mx.example.org [192.0.2.7]`. */
const isReceivingServer = (before: string): boolean => / H=[^ ]* \[$/.test(before) && DELIVERY.test(before);

/** Whether an address starts `a:1->b:2`, precedes Exim's `I=[…]`, or is the first of two adjacent values such as `,a,b`. */
function isFirstOfPair(line: string, start: number, end: number, isFirst: boolean): boolean {
  const [before, after] = [line.slice(0, start), line.slice(end, end + 16)];
  if (/^\]?:\d{1,5}->[\d[]/.test(after)) return !BEFORE_LOCAL_END.test(before.slice(-12));
  if (/^\](?::\d{1,5})? I=\[/.test(after)) return !DELIVERY.test(before);
  return isFirst && /^[,|;\t]/.test(after) && before.at(-1) === after[0] && addressAt(line, end + 1) !== undefined;
}

/** Returns the addresses of a line that no word or position rules out as a client. */
export function possibleClients(line: string): readonly string[] {
  const found: string[] = [];
  for (let start = 0; start < line.length; start += 1) {
    const address = /[\d:a-f]/i.test(line.charAt(start)) ? addressAt(line, start) : undefined;
    if (address === undefined) continue;
    const end = start + address.length;
    const isOther = introductionOf(line, start) === WORD.target || isLookedUp(line, start, end);
    if (!isOther && !address.endsWith(".0") && !SUFFIX.test(line.slice(end, end + 2))) found.push(address);
    start = end;
  }
  return found.length === 0 || hasOtherTopic(line) ? [] : found;
}

const hasOtherTopic = (line: string): boolean =>
  line.split(/[^\w./-]/).some((word) => (rolesOf(word) & WORD.topic) !== 0);

/** Returns the role that the position of an address in [start, end) implies, or 0. */
function roleOfPosition(line: string, start: number, end: number): number {
  const word = BEFORE_HANDLE.exec(line.slice(Math.max(0, start - MAX_WORD_BYTES), start))?.[1] ?? "";
  if ((rolesOf(word) & WORD.client) !== 0) return WORD.client;
  return AFTER_ORIGIN.test(line.slice(end, end + 12)) ? WORD.origin : 0;
}

/**
 * Returns the first address after a word such as `client`, or else after one such as `from`, or else the only address that may be
 * a client's. An IPv4-mapped address becomes IPv4.
 */
export function findClient(message: string): string | null {
  const [line = ""] = message.split("\n", 1);
  const unintroduced = new Set<string>();
  let hasSuffix = false;
  let isOutgoing = false;
  let source: string | undefined;
  let target: string | undefined;
  let origin: { readonly address: string; readonly isChange: boolean } | undefined;
  for (let start = 0, count = 0; start < line.length; start += 1) {
    const address = addressAt(line, start);
    if (address === undefined) continue;
    const end = start + address.length;
    const role = introductionOf(line, start) || (isLookedUp(line, start, end) ? WORD.target : 0);
    const implied = role === 0 ? roleOfPosition(line, start, end) : 0;
    if (role === 0 && isFirstOfPair(line, start, end, count === 0)) source ??= address;
    if (isReceivingServer(line.slice(0, start))) isOutgoing = true;
    [start, count] = [end, count + 1];
    if (role === WORD.client || implied === WORD.client) return address;
    if (role === WORD.target) target ??= address;
    if (implied === WORD.origin) source ??= address;
    if (role === WORD.origin) origin ??= { address, isChange: line.startsWith(" to ", start) };
    if (role === 0 && SUFFIX.test(line.slice(start, start + 2))) hasSuffix = true;
    if (role === 0 && (address.length === line.length || !address.endsWith(".0"))) unintroduced.add(address);
  }
  if (origin?.isChange === false) return origin.address;
  if (hasOtherTopic(line)) return null;
  // Postfix repeats the server of `relay=` in its reply, without such a word.
  if (target !== undefined && unintroduced.size === 1) unintroduced.delete(target);
  return (
    origin?.address ??
    source ??
    (unintroduced.size === 1 && !hasSuffix && !isOutgoing ? [...unintroduced].join() : null)
  );
}
