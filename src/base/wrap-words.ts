/** Breaks lines between words, where a terminal would break them at its edge. */

import { displayWidth } from "./safe-text.js";

const COLOR = /\p{Cc}\[[\d;]+m/gu;

/** Returns the columns that a line takes without its color codes. */
export const visibleWidth = (line: string): number => displayWidth(line.replace(COLOR, ""));

/**
 * Wraps each line of `text` at `width` columns, and indents the continuations by `indent` columns. No text is lost: a word
 * that is longer than a line is left for the terminal to break.
 */
export const wrapWords = (text: string, width: number, indent = 0): string =>
  text
    .split("\n")
    .map((line) => (visibleWidth(line) <= width ? line : wrapLine(line, width, indent)))
    .join("\n");

function wrapLine(line: string, width: number, indent: number): string {
  let [wrapped, column] = ["", 0];
  for (const [, spaces = "", word = ""] of line.matchAll(/( *)([^ ]+)/g)) {
    const columns = visibleWidth(word);
    const movesDown = column > indent && column + spaces.length + columns > width && indent + columns <= width;
    wrapped += movesDown ? `\n${" ".repeat(indent)}${word}` : spaces + word;
    column = (((movesDown ? indent : column + spaces.length) + columns - 1) % width) + 1;
  }
  return wrapped;
}

/** Returns the rows that `text`, which ends with a newline, takes on a terminal. */
export const rowsOf = (text: string, width: number): number =>
  text
    .split("\n")
    .slice(0, -1)
    .reduce((rows, line) => rows + Math.max(1, Math.ceil(visibleWidth(line) / width)), 0);
