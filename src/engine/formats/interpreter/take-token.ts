/** Reference implementation of the tokenizer operations that consume one token. Strings are Latin-1. */

import { unreachable } from "../../../base/assert.js";
import { compileLinePattern } from "../../regex/line-pattern.js";
import { parseTime } from "../../time/time-layouts.js";
import type { FieldOperation } from "../model/format.js";
import { bytesOfLatin1, type FieldValue } from "./values.js";
import { takeWord } from "./words.js";

interface Taken {
  readonly next: number;
  /** A string is converted to bytes only if its field is requested. */
  readonly value: FieldValue | string;
}

const MAX_I64 = 2n ** 63n - 1n;

/** Applies one operation at an offset. Returns undefined if it fails. */
export function take(operation: PlainOperation, text: string, cursor: number): Taken | undefined {
  switch (operation.kind) {
    case "until": {
      const found = text.indexOf(operation.delimiter, cursor);
      if (found >= 0) return { next: found + operation.delimiter.length, value: token(text.slice(cursor, found)) };
      if (operation.mayEnd !== true || cursor === text.length) return undefined;
      return { next: text.length, value: token(text.slice(cursor)) };
    }
    case "value":
      return takeValue(text, cursor, operation);
    case "bare-request": {
      const protocol = text.indexOf(" HTTP/", cursor);
      const { delimiter } = operation;
      const found = text.indexOf(delimiter, protocol < 0 ? cursor : protocol + " HTTP/".length);
      if (cursor === text.length || (found < 0 && operation.mayEnd !== true)) return undefined;
      const end = found < 0 ? text.length : found;
      return { next: found < 0 ? end : end + delimiter.length, value: token(text.slice(cursor, end)) };
    }
    case "until-any": {
      let at = cursor;
      while (at < text.length && !operation.delimiters.includes(text[at] ?? "")) at += 1;
      return at === cursor ? undefined : { next: at, value: token(text.slice(cursor, at)) };
    }
    case "list": {
      let at = cursor;
      while (at < text.length) {
        if (text[at] !== " " || (at > cursor && text[at - 1] === ",")) at += 1;
        else if (text.startsWith(" : ", at)) at += 3;
        else break;
      }
      return at === cursor ? undefined : { next: at, value: token(text.slice(cursor, at)) };
    }
    case "between": {
      const start = cursor + operation.open.length;
      const found = text.startsWith(operation.open, cursor) ? text.indexOf(operation.close, start) : -1;
      if (found < 0) return { next: cursor, value: null };
      return { next: found + operation.close.length, value: token(text.slice(start, found)) };
    }
    case "rest":
      return { next: text.length, value: token(text.slice(cursor)) };
    case "spaces": {
      let at = cursor;
      while (text[at] === " ") at += 1;
      return { next: at, value: null };
    }
    case "skip":
      return { next: cursor + (text.startsWith(operation.text, cursor) ? operation.text.length : 0), value: null };
    case "literal":
      return text.startsWith(operation.text, cursor)
        ? { next: cursor + operation.text.length, value: null }
        : undefined;
    case "clf-time":
      return takeTime("clf", text, cursor, false);
    case "time":
      return takeTime(operation.layout, text, cursor, operation.rejectsDash !== true);
    case "integer":
      return takeInteger(text, cursor, operation.delimiter, operation.mayEnd);
    case "quoted":
      return takeMatch(/"((?:[^"\\]|\\[\s\S])*)"/y, text, cursor);
    case "structured-data":
      return takeMatch(/(-|(?:\[(?:[^\]\\]|\\[\s\S])*\])+)/y, text, cursor);
    case "not":
      return text.startsWith(operation.text, cursor) ? undefined : { next: cursor, value: null };
    case "match":
      return (
        (operation.usual && takeGroup(operation.usual, text, cursor)) || takeGroup(operation.pattern, text, cursor)
      );
    case "header":
      return text === operation.text ? undefined : { next: cursor, value: null };
    case "same-directive":
      return { next: cursor, value: null };
    case "level":
    case "bracketed":
    case "host":
    case "program":
      return takeWord(operation, text, cursor);
    default:
      return unreachable(operation);
  }
}

type PlainOperation = Exclude<
  FieldOperation,
  { kind: "json" | "logfmt" | "csv" | "enter" | "joined" | "access-head" | "pattern" }
>;

export const token = (text: string): string | null => (text === "-" ? null : text);

function takeMatch(pattern: RegExp, text: string, cursor: number): Taken | undefined {
  pattern.lastIndex = cursor;
  const match = pattern.exec(text);
  return match === null ? undefined : { next: pattern.lastIndex, value: token(match[1] ?? "") };
}

function takeGroup(pattern: string, text: string, cursor: number): Taken | undefined {
  const rest = bytesOfLatin1(text.slice(cursor));
  const [, , start, end = 0] = compileLinePattern(pattern).matcher.find(rest) ?? [];
  if (start === undefined || rest.length === 0) return undefined;
  return { next: cursor + end, value: token(text.slice(cursor + start, cursor + end)) };
}

function takeValue(
  text: string,
  cursor: number,
  { delimiter, mayEnd }: Extract<FieldOperation, { kind: "value" }>,
): Taken | undefined {
  const isQuoted = text[cursor] === '"';
  const isOver = (at: number): boolean => at === text.length || text[at] === delimiter;
  let at = cursor + Number(isQuoted);
  while (at < text.length && !(isQuoted ? text[at] === '"' && isOver(at + 1) : isOver(at))) {
    at += isQuoted && (text[at] === "\\" || text.startsWith('""', at)) ? 2 : 1;
  }
  const after = at + Number(isQuoted);
  if (cursor === text.length || after > text.length || (after === text.length && mayEnd !== true)) return undefined;
  return { next: Math.min(after + 1, text.length), value: token(text.slice(cursor + Number(isQuoted), at)) };
}

function takeTime(
  layout: Parameters<typeof parseTime>[0],
  text: string,
  cursor: number,
  mayBeMissing: boolean,
): Taken | undefined {
  const time = parseTime(layout, text.slice(cursor));
  if (time !== undefined) return { next: cursor + time.length, value: time.micros };
  return mayBeMissing && text[cursor] === "-" ? { next: cursor + 1, value: null } : undefined;
}

const INTEGER = /-|\d+/y;

function takeInteger(text: string, cursor: number, delimiter: string, mayEnd: boolean): Taken | undefined {
  INTEGER.lastIndex = cursor;
  const [digits] = INTEGER.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const value = digits === "-" ? null : BigInt(digits);
  if (value !== null && value > MAX_I64) return undefined;
  const at = cursor + digits.length;
  if (at === text.length) return mayEnd ? { next: at, value } : undefined;
  return text[at] === delimiter ? { next: at + 1, value } : undefined;
}
