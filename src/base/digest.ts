/**
 * Content digests: SHA-256 truncated to 128 bits, which is compact enough for manifests and still collision-resistant.
 */

import { createHash, hash } from "node:crypto";
import { sha256 } from "@noble/hashes/sha2.js";
import type { Digest } from "./ids.js";

const DIGEST_HEX_DIGITS = 32;

/** Returns the digest of the concatenated `parts`. The caller must add any delimiters. */
export function digestOf(...parts: readonly (string | Uint8Array)[]): Digest {
  return hexOf(parts).slice(0, DIGEST_HEX_DIGITS) as Digest;
}

/**
 * The first characters are hashed in JavaScript. node:crypto is four times as fast but takes 6 to 9 ms to load, which
 * is longer than a short query spends hashing.
 */
const MAX_JS_CHARACTERS = 8 * 1024;
let hashedCharacters = 0;

/** Prefers the one-shot API, because creating a Hash object takes twice as long as hashing a short string. */
function hexOf(parts: readonly (string | Uint8Array)[]): string {
  const [first = "", ...others] = parts;
  if (parts.every((part) => typeof part === "string")) {
    const text = parts.join("");
    hashedCharacters += text.length;
    return hashedCharacters <= MAX_JS_CHARACTERS ? jsHexOf(text) : hash("sha256", text, "hex");
  }
  if (others.length === 0) return hash("sha256", first, "hex");
  const hasher = createHash("sha256");
  for (const part of parts) hasher.update(part);
  return hasher.digest("hex");
}

const jsHexOf = (text: string): string => Buffer.from(sha256(Buffer.from(text))).toString("hex");
