/** Generates secrets and personal data at run time, so that the repository has nothing that a secret scanner would report. */

import type { RandomStream } from "../random-stream.js";

const DIGITS = "0123456789";
const LOWER = "abcdefghijklmnopqrstuvwxyz";
const ALPHANUMERIC = LOWER + LOWER.toUpperCase() + DIGITS;

export const drawText = (random: RandomStream, length: number, alphabet = ALPHANUMERIC): string =>
  Array.from({ length }, () => alphabet[random.integer(0, alphabet.length - 1)]).join("");

export const luhnSum = (digits: string): number =>
  [...digits].reverse().reduce((sum, digit, at) => sum + Number(at % 2 === 0 ? digit : "0246813579"[Number(digit)]), 0);

export function drawCard(random: RandomStream, prefix = "4", length = 16): string {
  const body = prefix + drawText(random, length - prefix.length - 1, DIGITS);
  return body + ((10 - (luhnSum(`${body}0`) % 10)) % 10);
}

export const drawEmail = (random: RandomStream): string =>
  `${drawText(random, random.integer(1, 12))}${random.pick(["", ".b", "+c", "_d"])}@${drawText(random, 6, LOWER)}.${random.pick(["com", "co.uk"])}`;

export const drawIp = (random: RandomStream): string =>
  [random.pick([8, 45, 203]), ...[0, 0, 0].map(() => random.integer(0, 255))].join(".");

/** Each returns a phrase with one secret, always of the same length and shape. */
export const SECRET_PHRASES: readonly ((random: RandomStream) => string)[] = [
  (random) => `password=${drawText(random, 12)}`,
  (random) => `DB_PASSWORD="${drawText(random, 5)} &,${drawText(random, 5)}"`,
  (random) => `{"apiKey": "${drawText(random, 24)}","n":1}`,
  (random) => `/login?access_token=${drawText(random, 20)}&page=2`,
  (random) => `Authorization: Basic ${drawText(random, 22)}==`,
  (random) => `postgres://app:${drawText(random, 14)}@db/shop`,
  (random) => `ghp_${drawText(random, 36)}`,
  (random) => `AKIA${drawText(random, 16, `${LOWER.toUpperCase()}234567`)}`,
  (random) => `sk_live_${drawText(random, 24)}`,
  (random) => `eyJ${drawText(random, 33)}.eyJ${drawText(random, 40)}.${drawText(random, 43)}`,
  (random) => `paid ${drawCard(random)}`,
  (random) => `paid ${drawCard(random, "37", 15)}`,
  (random) => `paid ${drawCard(random, "52").replace(/\d{4}(?=\d)/g, "$&-")}`,
];

/** Returns words, secrets and addresses, separated by spaces. */
export const drawSensitiveText = (random: RandomStream): string =>
  Array.from({ length: random.integer(1, 6) }, () =>
    random.chance(0.4)
      ? `z${drawText(random, random.integer(0, 70), "xyz")}`
      : random.pick([...SECRET_PHRASES, drawEmail, drawEmail, drawIp, drawIp])(random),
  ).join(" ");
