/** Decides what the SQL editor completes. */

/** The part of a name that precedes the cursor. */
export const WORD = /[\p{L}\p{N}_@][\p{L}\p{N}_@.]*$/u;

/** Whether Enter starts a new line, because the text before the cursor already ends with one of the names. */
export function isCompleteWord(before: string, names: readonly string[]): boolean {
  const word = WORD.exec(before)?.[0].toLowerCase();
  return word === undefined || /^[\d.]+$/.test(word) || names.some((name) => name.toLowerCase() === word);
}
