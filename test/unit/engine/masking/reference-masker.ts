/**
 * The reference implementation of `--mask all`, for text without escapes whose values are separated by spaces. The rules for ambiguous
 * delimiters are tested by examples instead.
 */

import { KEY_CLASSES, TOKENS } from "../../../../src/engine/kernels/masking/secret-words.js";
import { luhnSum } from "../../../support/logs/sensitive-values.js";

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint): bigint => wrap(value << bits) | (value >> (64n - bits));

/** SipHash-2-4. */
export function sipHash(key: Buffer, message: Buffer): bigint {
  const constants = Buffer.from("somepseudorandomlygeneratedbytes");
  const v = [0, 8, 16, 24].map((at) => constants.readBigUInt64BE(at) ^ key.readBigUInt64LE(at % 16));
  const mix = (to: number, from: number, bits: bigint): void => {
    v[to] = wrap(v[to] + v[from]);
    v[from] = rotate(v[from], bits) ^ v[to];
  };
  const rounds = (count: number): void => {
    for (let round = 0; round < count; round += 1) {
      mix(0, 1, 13n);
      v[0] = rotate(v[0], 32n);
      mix(2, 3, 16n);
      mix(0, 3, 21n);
      mix(2, 1, 17n);
      v[2] = rotate(v[2], 32n);
    }
  };
  const padded = Buffer.concat([message, Buffer.alloc(7 - (message.length % 8)), Buffer.of(message.length)]);
  for (let at = 0; at < padded.length; at += 8) {
    v[3] ^= padded.readBigUInt64LE(at);
    rounds(2);
    v[0] ^= padded.readBigUInt64LE(at);
  }
  v[2] ^= 255n;
  rounds(4);
  return v[0] ^ v[1] ^ v[2] ^ v[3];
}

function permute(key: Buffer, symbols: number[], radices: readonly number[]): void {
  const hash = (first: bigint, rest: readonly number[]): bigint =>
    sipHash(key, Buffer.concat([Buffer.from(BigUint64Array.of(first).buffer), Buffer.from(rest)]));
  const [tweak, half] = [hash(0n, radices), symbols.length >> 1];
  for (let round = 0; round < 8; round += 1) {
    const [start, end] = round % 2 === 0 ? [0, half] : [half, symbols.length];
    const others = symbols.filter((_, at) => at < start || at >= end);
    for (let at = start, random = 0n; at < end; at += 1) {
      if ((at - start) % 6 === 0) random = hash(tweak + BigInt(at * 256 + round), others) >> 8n;
      random = BigInt.asUintN(56, random) * BigInt(radices[at]);
      symbols[at] = (symbols[at] + Number(random >> 56n)) % radices[at];
    }
  }
}

function emailPseudonym(key: Buffer, address: string): string {
  const characters = address.match(/[a-z\d]/gi) ?? [];
  const bases = characters.map((character) => (character <= "9" ? 0x30 : character <= "Z" ? 0x41 : 0x61));
  const symbols = characters.map((character, at) => character.charCodeAt(0) - bases[at]);
  permute(
    key,
    symbols,
    bases.map((base) => (base === 0x30 ? 10 : 26)),
  );
  return address.replace(/[a-z\d]/gi, () => String.fromCharCode(Number(bases.shift()) + Number(symbols.shift())));
}

const NOT_PUBLIC =
  /^(?:0|10|127|22[4-9]|2[3-5]\d|192\.168|169\.254|172\.(?:1[6-9]|2\d|3[01])|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;

function ipPseudonym(key: Buffer, address: string): string {
  const octets = address.split(".");
  const bases = octets.map(({ length }) => [0, 10, 100][length - 1]);
  const symbols = octets.map((octet, at) => Number(octet) - bases[at]);
  permute(
    key,
    symbols,
    octets.map(({ length }) => [10, 90, 156][length - 1]),
  );
  const next = symbols.map((symbol, at) => symbol + bases[at]).join(".");
  return NOT_PUBLIC.test(next) ? ipPseudonym(key, next) : next;
}

const KEY = `${KEY_CLASSES.strong} ${KEY_CLASSES.weak}`
  .split(" ")
  .map((word) => [...word].join("[-_]?"))
  .join("|");
const ALPHABETS = {
  uppercase: "A-Z\\d",
  alphanumeric: "A-Za-z\\d",
  urlSafe: "\\w-",
  dotted: "\\w.-",
  parts: "\\w.-",
  base64: "\\w.+/=~-",
};

/** The first group of each precedes the secret. */
const SECRETS = [
  new RegExp(`((?:${KEY})"?(?:=|: ?)")[^"]*`, "gi"),
  new RegExp(`((?:${KEY})(?:=|: )(?:basic |bearer )?)[^\\s"&,]+`, "gi"),
  /(:\/\/\w*:)[^\s/]+(?=@)/g,
  ...Object.values(TOKENS).map(
    ([prefixes, alphabet, length]) =>
      new RegExp(
        `()\\b(?:${prefixes.replaceAll(".", "\\.").replaceAll(" ", "|")})[${ALPHABETS[alphabet]}]{${length},}`,
        "g",
      ),
  ),
];

export const referenceMask = (text: string, key: Buffer): string =>
  SECRETS.reduce(
    (masked, pattern) => masked.replace(pattern, (all, kept: string) => kept.padEnd(all.length, "*")),
    text,
  )
    .replace(/\b(?:(?:4\d|5[0-5])\d\d(?:[ -]?\d{4}){3}|3[47]\d{13})\b/g, (card) =>
      luhnSum(card.replace(/\D/g, "")) % 10 === 0 ? card.replace(/\d/g, "*") : card,
    )
    .replace(/[\w.+-]+@[a-z\d.-]+(?=\.[a-z]{2,}\b)/gi, (address) => emailPseudonym(key, address))
    .replace(/\b\d{1,3}(?:\.\d{1,3}){3}\b/g, (address) =>
      NOT_PUBLIC.test(address) ? address : ipPseudonym(key, address),
    );
