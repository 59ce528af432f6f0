/** Recognizes a log of blocks between blank lines, in which only the first line of each has a timestamp. */

import { literal, startsRecord } from "../lines/record-shapes.js";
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
