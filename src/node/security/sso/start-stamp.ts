/**
 * A start stamp is a node's signed record of when a sign-in began. It is hashed into the nonce, so the ID token must be newer,
 * even if the provider backdates `iat`. A client cannot state that time itself, or it could prepare for its own revocation.
 */

import { createHmac, timingSafeEqual } from "node:crypto";

/** Returns `TIME.SIGNATURE`. `atMs` is a Unix time, and `secret` is shared by all nodes. */
export const startStampOf = (secret: string, atMs: number): string =>
  `${atMs}.${createHmac("sha256", secret).update(`sign-in started ${atMs}`).digest("base64url")}`;

/** Returns the Unix time of a stamp, or undefined if it was not made with `secret`. */
export function startTimeOf(secret: string, stamp: string): number | undefined {
  const atMs = Number.parseInt(stamp, 10);
  const [given, expected] = [Buffer.from(stamp), Buffer.from(startStampOf(secret, atMs))];
  return given.length === expected.length && timingSafeEqual(given, expected) ? atMs : undefined;
}
