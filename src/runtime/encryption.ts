/**
 * Encryption at rest: the data key of a node, and the encryption of whole values. `private-file.ts` encrypts files that
 * are read in parts. Every value and file has a random salt, from which it derives an AES-256-GCM key of its own, so
 * nonces need to be unique only within it. See docs/internals/decisions/0121-encryption-at-rest.md.
 */

import { createCipheriv, createDecipheriv, createHmac, randomBytes } from "node:crypto";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { succeeds } from "../base/or-else.js";

/** 256 bits as lowercase hex. It is plain data, so that it can be sent to other threads. */
export type Key = string;

export const KEY_BYTES = 32;
export const SALT_BYTES = 16;
export const NONCE_BYTES = 12;
export const TAG_BYTES = 16;

const CIPHER = "aes-256-gcm";
const DATA_KEY = "logmr data key";
/** The key of a value encrypts only that value. */
const VALUE_NONCE = Buffer.alloc(NONCE_BYTES);

export const randomKey = (): Key => randomBytes(KEY_BYTES).toString("hex");

/** Sets the data key of this thread and of all threads that it starts from now on. Undefined disables encryption. */
export const useDataKey = (key: Key | undefined): void => setEnvironmentData(DATA_KEY, key ?? "");

/** Returns undefined if this process does not encrypt what it writes. */
export const dataKey = (): Key | undefined => (getEnvironmentData(DATA_KEY) as Key | undefined) || undefined;

/** Derives an independent key for each `purpose` and `salt`, with HMAC-SHA-256. */
export const deriveKey = (key: Key, purpose: string, salt: Uint8Array = Buffer.alloc(SALT_BYTES)): Buffer =>
  createHmac("sha256", Buffer.from(key, "hex")).update(salt).update(purpose).digest();

/** Returns the ciphertext and the authentication tag. A nonce must never be used for two different contents. */
export function encryptBlock(key: Buffer, nonce: Buffer, content: Uint8Array): readonly [Buffer, Buffer] {
  const cipher = createCipheriv(CIPHER, key, nonce);
  const ciphertext = cipher.update(content);
  cipher.final();
  return [ciphertext, cipher.getAuthTag()];
}

/** `block` is a ciphertext followed by its tag. Returns undefined if it fails authentication. */
export function decryptBlock(key: Buffer, nonce: Buffer, block: Uint8Array): Buffer | undefined {
  if (block.length < TAG_BYTES) return undefined;
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(block.subarray(-TAG_BYTES));
  const content = decipher.update(block.subarray(0, -TAG_BYTES));
  return succeeds(() => decipher.final()) ? content : undefined;
}

/** The size that encryption adds to a value. */
export const VALUE_OVERHEAD_BYTES = SALT_BYTES + TAG_BYTES;

/** Returns salt, ciphertext and tag, which can be decrypted only under the same `name`. Without a key, returns `content`. */
export function encryptValue(key: Key | undefined, name: string, content: Uint8Array): Uint8Array {
  if (key === undefined) return content;
  const salt = randomBytes(SALT_BYTES);
  return Buffer.concat([salt, ...encryptBlock(deriveKey(key, `value ${name}`, salt), VALUE_NONCE, content)]);
}

/** Returns undefined if the value was modified, or written under another key or name. Without a key, returns `value`. */
export function decryptValue(key: Key | undefined, name: string, value: Buffer): Buffer | undefined {
  if (key === undefined) return value;
  const own = deriveKey(key, `value ${name}`, value.subarray(0, SALT_BYTES));
  return decryptBlock(own, VALUE_NONCE, value.subarray(SALT_BYTES));
}
