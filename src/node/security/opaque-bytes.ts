/** Encrypts the state that a masked client carries between calls. It has checksums of original text, which would confirm guesses. */

import { createCipheriv, createDecipheriv, createHmac, randomBytes } from "node:crypto";
import { orElse } from "../../base/or-else.js";

const CIPHER = "aes-256-gcm";
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

const keyOf = (secret: string, purpose: string): Buffer =>
  createHmac("sha256", secret).update(`logmr opaque\0${purpose}`).digest();

/** `secret` is one that all nodes share. */
export function toOpaque(bytes: Uint8Array, secret: string, purpose: string): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyOf(secret, purpose), nonce);
  return Buffer.concat([nonce, cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
}

/** Returns undefined unless {@link toOpaque} made the bytes with the same secret and purpose. */
export const fromOpaque = (bytes: Uint8Array, secret: string, purpose: string): Buffer | undefined =>
  orElse(() => {
    const cipher = createDecipheriv(CIPHER, keyOf(secret, purpose), bytes.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    return Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()]);
  }, undefined);
