/** Finds the words of one message in another. A caller adds its own words to those of a callee, and may cut them. */

import type { FailureEvent, Step } from "./chain-model.js";

/** A shorter phrase can be part of another message by chance. */
const MIN_QUOTED_LENGTH = 20;
const MIN_QUOTED_SHARE = 0.6;

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];

/** Returns the number of characters in the longest run of words that both texts have. */
function sharedLength(one: string, other: string): number {
  const others = wordsOf(other);
  let [longest, previous] = [0, [] as readonly number[]];
  for (const word of wordsOf(one)) {
    const before = previous;
    previous = others.map((same, at) => (same === word ? (before[at - 1] ?? 0) + word.length + 1 : 0));
    longest = Math.max(longest, ...previous);
  }
  return Math.max(0, longest - 1);
}

export const sharesPhrase = (one: Step, other: Step): boolean =>
  sharedLength(one.message, other.message) >= MIN_QUOTED_LENGTH;

/** Whether a message has the beginning of another's first line, and most of that line. */
export function quotes({ message }: Step, { headline }: FailureEvent): boolean {
  const line = wordsOf(headline).join(" ");
  const length = Math.max(MIN_QUOTED_LENGTH, Math.ceil(MIN_QUOTED_SHARE * line.length));
  return line.length >= length && wordsOf(message).join(" ").includes(line.slice(0, length));
}

/** Whether a text has all words of another in a row, whatever their punctuation. */
export const hasWordsOf = (text: string, part: string): boolean =>
  ` ${wordsOf(text).join(" ")} `.includes(` ${wordsOf(part).join(" ")} `);

export const mentions = ({ message }: Step, service: string): boolean => hasWordsOf(message, service);
