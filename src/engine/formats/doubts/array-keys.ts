/** Finds the keys of a JSON sample that hold arrays, or strings that look like arrays. A format lists both kinds as strings. */

import { recordSpecOf } from "../definitions/record-formats.js";
import { latin1Of } from "../model/latin1.js";

/** The doubts of every file are sent with each job. */
const MAX_KEYS = 12;
const EXAMINED_BYTES = 32 * 1024;
/** Docker's format escapes the quotes. */
const ARRAY_KEY = /": ?\[(?<=([\w@-]{1,64})\\?": ?\[)/g;
/** Matches `"ids":"[7,8]"`, but not `"msg":"[INFO] started"`. */
const BRACKET_KEY = /": ?\\?"\[(?<=([\w@-]{1,64})\\?": ?\\?"\[)(?= ?(?:[\d\\[\]{-]|true|false|null))/g;

const lastKeyOf = (column: string): string => column.slice(column.lastIndexOf(".") + 1).toLowerCase();

/** Returns the doubt of a file in which the last key of a column's name holds arrays. */
export const arrayDoubt = (column: string): string => `array ${lastKeyOf(column)}`;

/** Like {@link arrayDoubt}, for strings that start as an array does. */
export const bracketDoubt = (column: string): string => `brackets ${lastKeyOf(column)}`;

export function arrayDoubts(format: string, sample: Uint8Array): readonly string[] {
  if (recordSpecOf(format)?.kind !== "json") return [];
  const text = latin1Of(sample.subarray(0, EXAMINED_BYTES));
  const arrays = Array.from(text.matchAll(ARRAY_KEY), ([, key = ""]) => arrayDoubt(key));
  const strings = Array.from(text.matchAll(BRACKET_KEY), ([, key = ""]) => bracketDoubt(key));
  return [...new Set([...arrays, ...strings])].slice(0, MAX_KEYS);
}
