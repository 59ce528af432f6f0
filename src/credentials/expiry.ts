/** When nodes and clients warn that a certificate expires, and what they report afterward. */

/** Users are warned this long before their certificate expires. */
export const EXPIRY_WARNING_MS = 14 * 24 * 3_600_000;

export const expiredText = (date: Date): string =>
  `your certificate expired on ${date.toISOString().slice(0, 10)}; sign in again`;
