/** Encodings and digests: hexadecimal, Base64, percent-encoding, hashes and byte units. */

import { hash } from "node:crypto";
import { orElse } from "../../../base/or-else.js";
import { sensitiveKindsOf } from "../../kernels/masking/masker.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, kernelFunction, sameType, strictFunction, stringFunction } from "./define-function.js";
import { DECODE_ESCAPES } from "./escapes.js";
import { JSON_EXTRACT_STRING } from "./json.js";

/** `hash` uses this many hex digits of the MD5 digest: 60 bits, so that it is never negative. */
const HASH_DIGITS = 15;

const digest = (name: "md5" | "sha1" | "sha256", value: string): ScalarFunction =>
  documented(
    [
      `${name}(text)`,
      `The ${name.toUpperCase().replace("SHA", "SHA-")} digest of a string, in hexadecimal.`,
      `${name}('abc')`,
      value,
    ],
    { ...stringFunction(name, "string", (text) => hash(name, text, "hex")), inKernels: name === "md5" },
  );

const upperHex = (bytes: Buffer): string => bytes.toString("hex").toUpperCase();

const DECIMAL_UNITS = ["bytes", "kB", "MB", "GB", "TB", "PB", "EB"];
const BINARY_UNITS = ["bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

/** Formats a size such as `1.4 MiB`, truncated to one decimal place. */
function readableBytes(count: bigint, step: bigint, units: readonly string[]): string {
  const size = count < 0n ? -count : count;
  let unit = 0;
  let scale = 1n;
  while (size >= scale * step && unit < units.length - 1) {
    scale *= step;
    unit += 1;
  }
  const tenths = (size * 10n) / scale;
  const text = unit === 0 ? size.toString() : `${tenths / 10n}.${tenths % 10n}`;
  return `${count < 0n ? "-" : ""}${text} ${units[unit]}`;
}

/** Leaves invalid escape sequences as they are. */
const decodeUrl = (text: string): string =>
  text.replace(/(?:%[0-9a-f]{2})+/gi, (encoded) => orElse(() => decodeURIComponent(encoded), encoded));

/** `encodeURIComponent` leaves some punctuation unescaped, and throws on unpaired surrogates. */
const encodeUrl = (text: string): string =>
  encodeURIComponent(text.replace(/\p{Cs}/gu, "\ufffd")).replace(
    /[!'()*]/g,
    (sign) => `%${upperHex(Buffer.from(sign))}`,
  );

/** Returns NULL for invalid input. */
function fromHex(text: string): string | null {
  const digits = text.length % 2 === 0 ? text : `0${text}`;
  return /^[0-9a-f]*$/i.test(digits) ? Buffer.from(digits, "hex").toString("utf8") : null;
}

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

export const ENCODINGS: readonly ScalarFunction[] = [
  documented(
    [
      "sensitive_kinds(text)",
      "The kinds of [masks](../masks.md) that match a string, separated by commas, or NULL.",
      "sensitive_kinds('ann@example.com password=x')",
      "secrets,emails",
    ],
    inKernels(stringFunction("sensitive_kinds", "string", sensitiveKindsOf)),
  ),
  digest("md5", "900150983cd24fb0d6963f7d28e17f72"),
  digest("sha1", "a9993e364706816aba3e25717850c26c9cd0d89d"),
  digest("sha256", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
  documented(
    [
      "hash(x)",
      "An integer hash that is the same on every machine, for sampling and bucketing.",
      "hash('ada') % 10",
      "5",
    ],
    kernelFunction("hash", sameType(1, 1, ["string"]), "i64", ([text = null]) =>
      text === null ? null : BigInt(`0x${hash("md5", String(text), "hex").slice(0, HASH_DIGITS)}`),
    ),
  ),
  documented(
    ["hex(text)", "Encodes a string in hexadecimal.", "hex('abc')", "616263"],
    stringFunction("hex", "string", (text) => upperHex(Buffer.from(text))),
    "to_hex",
  ),
  documented(
    ["unhex(digits)", "Decodes hexadecimal digits. NULL if the input is invalid.", "unhex('616263')", "abc"],
    stringFunction("unhex", "string", fromHex),
    "from_hex",
  ),
  documented(
    ["to_base(number, base)", "Formats an integer in a base from 2 to 36.", "to_base(255, 16)", "FF"],
    strictFunction("to_base", ["i64", "i64"], "string", (number, base) => {
      return base >= 2n && base <= 36n && number >= 0n ? number.toString(Number(base)).toUpperCase() : null;
    }),
  ),
  documented(
    ["to_base64(text)", "Encodes a string in Base64.", "to_base64('abc')", "YWJj"],
    stringFunction("to_base64", "string", (text) => Buffer.from(text).toString("base64")),
    "base64",
  ),
  documented(
    ["from_base64(text)", "Decodes Base64. NULL if the input is invalid.", "from_base64('YWJj')", "abc"],
    stringFunction("from_base64", "string", (text) =>
      BASE64.test(text) ? Buffer.from(text, "base64").toString("utf8") : null,
    ),
  ),
  documented(
    ["url_encode(text)", "Percent-encodes a string.", "url_encode('a b/c')", "a%20b%2Fc"],
    stringFunction("url_encode", "string", encodeUrl),
  ),
  documented(
    ["url_decode(text)", "Decodes a percent-encoded string.", "url_decode('a%20b%2Fc')", "a b/c"],
    inKernels(stringFunction("url_decode", "string", decodeUrl)),
  ),
  DECODE_ESCAPES,
  JSON_EXTRACT_STRING,
  documented(
    ["format_bytes(count)", "Formats a byte count in binary units.", "format_bytes(1536000)", "1.4 MiB"],
    strictFunction("format_bytes", ["i64"], "string", (count) => readableBytes(count, 1024n, BINARY_UNITS)),
    "formatreadablesize",
  ),
  documented(
    [
      "formatReadableDecimalSize(count)",
      "Formats a byte count in decimal units.",
      "formatReadableDecimalSize(1536000)",
      "1.5 MB",
    ],
    strictFunction("formatreadabledecimalsize", ["i64"], "string", (count) =>
      readableBytes(count, 1000n, DECIMAL_UNITS),
    ),
  ),
];
