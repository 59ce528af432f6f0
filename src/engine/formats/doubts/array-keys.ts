/** Finds the keys of a JSON sample that hold arrays. A format lists them as strings, which `len` and `contains` take literally. */

import { recordSpecOf } from "../definitions/record-formats.js";
import { latin1Of } from "../model/latin1.js";

/** The doubts of every file are sent with each job. */
const MAX_KEYS = 12;
const EXAMINED_BYTES = 32 * 1024;
/** Docker's format escapes the quotes. */
const ARRAY_KEY = /": ?\[(?<=([\w@-]{1,64})\\?": ?\[)/g;

/** Returns the doubt of a file in which the last key of a column's name holds arrays. */
export const arrayDoubt = (column: string): string =>
  `array ${column.slice(column.lastIndexOf(".") + 1).toLowerCase()}`;

export function arrayDoubts(format: string, sample: Uint8Array): readonly string[] {
  if (recordSpecOf(format)?.kind !== "json") return [];
  const matches = latin1Of(sample.subarray(0, EXAMINED_BYTES)).matchAll(ARRAY_KEY);
  return [...new Set(Array.from(matches, ([, key = ""]) => arrayDoubt(key)))].slice(0, MAX_KEYS);
}
