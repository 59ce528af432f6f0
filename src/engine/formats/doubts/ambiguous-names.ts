/** Finds the names that have two values in one line of text: `LEN=52 … LEN=32`, or `host=shop` after a header with a host. */

import { boundedDoubt } from "../../../job/description-limits.js";
import { formatByName } from "../definitions/formats.js";
import { supplyOf } from "../definitions/mixed-formats.js";
import { recordSpecOf } from "../definitions/record-formats.js";
import { latin1Of } from "../model/latin1.js";

/** The doubts of every file are sent with each job. */
const MAX_NAMES = 12;
const EXAMINED_BYTES = 16 * 1024;
/** Quotes and brackets are matched only to skip them, because a pair outside them takes precedence. */
const PAIR = /"[^"\n]*"|\[[^[\]\n]*\]|\([^()\n]*\)|\{[^{}\n]*\}|(?<=[ \t,;])([A-Za-z][\w.]{0,63})=([^\s,;="]+)/g;
/** A format may take these columns from their pairs. */
const OWN_PAIRS = /^(?:time|level|severity|message)$/;

/** Returns the doubt of a file in which a line has this pair twice, with different values. */
export const repeatedNameDoubt = (name: string): string => boundedDoubt(`repeated ${name.toLowerCase()}`);

/** Returns the doubt of a file in which a column hides a pair of the same name. */
export const hiddenPairDoubt = (name: string): string => boundedDoubt(`hidden ${name.toLowerCase()}`);

/** `head` is the start of a file in the format `text`. */
export function ambiguousNameDoubts(text: string, head: Uint8Array): readonly string[] {
  const format = formatByName(text);
  if (recordSpecOf(text) !== undefined || supplyOf(format) === "records") return [];
  const hasMessage = format.fields.some(({ name }) => name === "message");
  const columns = new Set(format.fields.map(({ name }) => name.toLowerCase()));
  const doubts = new Set<string>();
  for (const line of latin1Of(head.subarray(0, EXAMINED_BYTES)).split("\n")) {
    const values = new Map<string, string>();
    for (const [, key, value = ""] of line.includes("=") ? line.matchAll(PAIR) : []) {
      const name = key?.toLowerCase();
      if (name === undefined || OWN_PAIRS.test(name)) continue;
      if (!columns.has(name)) {
        if ((values.get(name) ?? value) !== value) doubts.add(repeatedNameDoubt(name));
        values.set(name, value);
      } else if (hasMessage && line.indexOf(value) === line.lastIndexOf(value)) doubts.add(hiddenPairDoubt(name));
    }
  }
  return [...doubts].slice(0, MAX_NAMES);
}
