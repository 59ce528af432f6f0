/** Recognizes a log of blocks between blank lines, in which the first line of each has its timestamp. */

import { startsRecord } from "../lines/line-kinds.js";
import { literal } from "../lines/record-shapes.js";
import { latin1Of } from "../model/latin1.js";

interface Blocks {
  readonly headers: readonly Uint8Array[];
  readonly shapes: readonly string[];
}

const PROBED_LINES = 500;
/** A longer shape could miss the headers of other days. */
const SHAPE_BYTES = 4;
const MAX_SHAPES = 4;

const hasClock = (line: Uint8Array): boolean => /\d:\d\d:\d\d/.test(latin1Of(line.subarray(0, 48)));

function classOf(character: string): string {
  if (/\d/.test(character)) return "d";
  if (/[A-Z]/.test(character)) return "^";
  return /[a-z]/.test(character) ? "%" : literal(character);
}

const shapeOf = (line: Uint8Array): string => Array.from(latin1Of(line.subarray(0, SHAPE_BYTES)), classOf).join("");

/** `head` includes the blank lines. Returns undefined unless shapes tell the first lines from all others. */
export function datedBlocks(head: readonly Uint8Array[]): Blocks | undefined {
  const headers: Uint8Array[] = [];
  const others: Uint8Array[] = [];
  for (const [index, line] of head.slice(0, PROBED_LINES).entries()) {
    const isFirst = index === 0 ? hasClock(line) : head[index - 1]?.length === 0;
    if (line.length > 0) (isFirst ? headers : others).push(line);
  }
  if (headers.length < 2 || !headers.every(hasClock)) return undefined;
  const shapes = [...new Set(headers.map(shapeOf))];
  const isClear = shapes.length <= MAX_SHAPES && !others.some((line) => hasClock(line) || startsRecord(line, shapes));
  return isClear ? { headers, shapes } : undefined;
}

/** Recognizes blocks that start with the same label, such as `Start-Date:` in the history of apt. One more line of each may have a time. */
export function labeledBlocks(head: readonly Uint8Array[]): Blocks | undefined {
  const lines = head.slice(0, PROBED_LINES);
  const first = latin1Of(lines.find(({ length }) => length > 0) ?? new Uint8Array());
  const [label] = /^[A-Za-z][A-Za-z _-]{2,24}: (?=(?:\w{3},? ){0,2} ?\d)/.exec(first) ?? [];
  if (label === undefined) return undefined;
  const shapes = [literal(label)];
  const headers = lines.filter((line, index) => !lines[index - 1]?.length && latin1Of(line).startsWith(label));
  const others = lines.filter((line) => line.length > 0 && !headers.includes(line));
  const isRepeated = headers.length > 1 || others.every((line) => /^[\w-]+: /.test(latin1Of(line)));
  const isClear =
    others.filter(hasClock).length <= headers.length && !others.some((line) => startsRecord(line, shapes));
  return isRepeated && isClear && others.length > headers.length && headers.every(hasClock)
    ? { headers, shapes }
    : undefined;
}
