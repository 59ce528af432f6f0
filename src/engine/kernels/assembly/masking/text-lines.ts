/**
 * The lines of a printed table or document. They are lines of the file, or lie inside a string, where `\n` separates them. `depth`
 * is that of their line breaks.
 */

import { NEWLINE, QUOTE, RETURN, SPACE, TAB } from "../ascii";
import { byteAt } from "./characters";
import { depthAt, textEnd } from "./decoded-text";

export function endsLineAt(at: usize, depth: u32): bool {
  const byte = byteAt(at);
  if (byte > QUOTE) return false;
  return byte == 0 || ((byte == NEWLINE || byte == RETURN) && depthAt(at) <= depth) || (byte == QUOTE && depthAt(at) < depth);
}

export function lineEnd(at: usize, depth: u32): usize {
  while (!endsLineAt(at, depth)) at++;
  return at;
}

/** Returns the start of the line after the one that ends at `end`, or 0 if the text or its string ends there. */
export function nextLine(end: usize, depth: u32): usize {
  const newline = end + usize(byteAt(end) == RETURN);
  return byteAt(newline) == NEWLINE && newline + 1 < textEnd && depthAt(newline) == depth ? newline + 1 : 0;
}

export function blanksEnd(at: usize): usize {
  while (byteAt(at) == SPACE || byteAt(at) == TAB) at++;
  return at;
}

/** Moves `end` back over blanks, but not before `start`. */
export function trimmedEnd(start: usize, end: usize): usize {
  while (end > start && byteAt(end - 1) <= SPACE) end--;
  return end;
}
