/** Reference implementation of the kernels for message prefixes. Strings are Latin-1, one character per byte. */

import { unreachable } from "../../../base/assert.js";
import { LEVEL_NAMES } from "../model/levels.js";
import type { WordOperation } from "../model/word-operations.js";

export interface TakenWord {
  readonly next: number;
  readonly value: string | null;
}

const KNOWN = new Set(LEVEL_NAMES);

export function takeWord(operation: WordOperation, text: string, cursor: number): TakenWord | undefined {
  const taken = takeText(operation, text, cursor);
  return taken?.value === "-" ? { ...taken, value: null } : taken;
}

function takeText(operation: WordOperation, text: string, cursor: number): TakenWord | undefined {
  switch (operation.kind) {
    case "level": {
      const word = matchAt(/[A-Za-z][A-Za-z0-9]*/y, text, cursor);
      if (word === undefined) return undefined;
      const isLevel = KNOWN.has(word.toLowerCase()) || /^[A-Z0-9]{3,12}$/.test(word);
      return isLevel ? { next: cursor + word.length, value: word } : undefined;
    }
    case "bracketed":
      return takeBracketed(operation, text, cursor);
    case "host": {
      if (matchAt(/[^ :[]+(?:\[\d+\])?:(?: |$)/y, text, cursor) !== undefined) return { next: cursor, value: null };
      const host = matchAt(/[^ ]+ */y, text, cursor);
      return host === undefined ? undefined : { next: cursor + host.length, value: host.replace(/ +$/, "") };
    }
    case "program": {
      const word = matchAt(/[^ :[]+/y, text, cursor);
      const name = matchAt(/[^ :[]+(?: [^ :[]+)+(?=\[\d+\])/y, text, cursor) ?? word;
      if (name !== undefined) return { next: cursor + name.length, value: name };
      const startsMessage = matchAt(/\[(?!\d+\])/y, text, cursor) !== undefined;
      return { next: cursor - Number(startsMessage), value: null };
    }
    default:
      return unreachable(operation);
  }
}

function takeBracketed(
  { mayLack = false, follower }: Extract<WordOperation, { kind: "bracketed" }>,
  text: string,
  cursor: number,
): TakenWord | undefined {
  const missing = mayLack ? { next: cursor, value: null } : undefined;
  if (text[cursor] !== "[") return missing;
  let depth = 1;
  let end = cursor + 1;
  for (; end < text.length; end += 1) {
    if (text[end] === "[") depth += 1;
    if (text[end] === "]") depth -= 1;
    if (depth === 0) break;
  }
  if (end === text.length) return missing;
  let next = end + 1;
  while (text[next] === " ") next += 1;
  if (follower !== undefined && text[next] !== follower) return missing;
  const value = text.slice(cursor + 1, end).replace(/^ +| +$/g, "");
  return { next, value: value === "" ? null : value };
}

function matchAt(pattern: RegExp, text: string, cursor: number): string | undefined {
  pattern.lastIndex = cursor;
  return pattern.exec(text)?.[0];
}
