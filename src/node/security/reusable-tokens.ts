/**
 * Node tokens for unattended enrollment. The secret is the expiry time and its HMAC under the issuer's key, so every
 * node can verify it without shared state. It has no usage limit, and only a new issuer revokes it.
 */

import { createHmac, timingSafeEqual } from "node:crypto";
import type { ClusterFile } from "../../credentials/cluster-file.js";
import { encodeToken } from "../../credentials/tokens.js";

/** The secret's 16 bytes are the expiry in Unix seconds, big-endian, and then the truncated HMAC. */
const EXPIRY_BYTES = 4;
const MAC_BYTES = 12;
const MAX_EXPIRY_SECONDS = 2 ** 32 - 1;

/** The label of a restricted token covers its sources. */
const labelOf = (sources: readonly string[] | undefined): string =>
  sources === undefined ? "logmr reusable token\n" : `logmr restricted token\n${sources.join()}\n`;

const macOf = ({ issuerKey }: ClusterFile, expiry: Buffer, sources: readonly string[] | undefined): Buffer =>
  createHmac("sha256", issuerKey).update(labelOf(sources)).update(expiry).digest().subarray(0, MAC_BYTES);

/** Returns the text of a token that is valid until `expiresMs`, in Unix milliseconds. With `sources`, it is restricted. */
export function reusableToken(file: ClusterFile, expiresMs: number, sources?: readonly string[]): string {
  const expiry = Buffer.alloc(EXPIRY_BYTES);
  expiry.writeUInt32BE(Math.min(MAX_EXPIRY_SECONDS, Math.max(0, Math.ceil(expiresMs / 1000))));
  return encodeToken(Buffer.concat([expiry, macOf(file, expiry, sources)]).toString("hex"), file.issuer, sources);
}

/** Returns the expiry in Unix milliseconds, or undefined if the secret is not a reusable token of this issuer. */
export function reusableExpiryMs(file: ClusterFile, secret: string, sources?: readonly string[]): number | undefined {
  const bytes = Buffer.from(secret, "hex");
  if (bytes.length !== EXPIRY_BYTES + MAC_BYTES) return undefined;
  const expiry = bytes.subarray(0, EXPIRY_BYTES);
  return timingSafeEqual(bytes.subarray(EXPIRY_BYTES), macOf(file, expiry, sources))
    ? expiry.readUInt32BE() * 1000
    : undefined;
}
