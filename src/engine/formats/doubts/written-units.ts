/** Finds the columns whose values have a unit such as `ms` or `MB`. In SQL, they count seconds or bytes. */

import { boundedDoubt } from "../../../job/description-limits.js";
import { type Measure, scaledMeasureOf } from "../../functions/scalar/quantity.js";
import { formatByName } from "../definitions/formats.js";
import { type FormatSample, partsOf } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { runFieldProgram } from "../parsing/parse-line.js";

/** The doubts of every file are sent with each job. */
const MAX_COLUMNS = 128;
const MAX_PARSED_LINES = 12;
const MAX_VALUE_BYTES = 32;
/** The end of a value with a unit. The lookbehind captures some of its key. */
const UNIT =
  /\d ?(?:[mnu]s|\xc2\xb5s|\xce\xbcs|m(?:illi|icro|sec|in)\w*|nano\w*|[mh]|hours?|[kKMGT]i?[bB]?)(?![\w-])(?<=([A-Za-z_]{0,8})\W*[\d.hm]+ ?[^\d\s]+)/g;

/** Returns the doubt of a file in which a column has such values. */
export const unitDoubt = (column: string, measure: Measure): string =>
  boundedDoubt(`${measure} ${column.toLowerCase()}`);

export function unitDoubts(text: string, sample: FormatSample): readonly string[] {
  const format = formatByName(text);
  const names = new Set(format.fields.flatMap(({ name, holds }) => (holds === "numbers" ? name : [])));
  if (names.size === 0) return [];
  const [head = sample.bytes] = partsOf(sample);
  const whole = latin1Of(head);
  const [keys, starts] = [new Set<string>(), new Set<number>()];
  for (const { 1: key = "", index } of whole.matchAll(UNIT)) {
    if (!keys.has(key)) starts.add(whole.lastIndexOf("\n", index) + 1);
    keys.add(key);
    if (starts.size === MAX_PARSED_LINES) break;
  }
  const doubts = [...starts].flatMap((start) => {
    const end = start + whole.slice(start).search(/\r?\n|$/);
    const values = runFieldProgram(format, head.subarray(start, end), names)?.values;
    return [...names].flatMap((name) => {
      const value = values?.get(name);
      const isShort = value instanceof Uint8Array && value.length <= MAX_VALUE_BYTES;
      const measure = isShort ? scaledMeasureOf(Buffer.from(value).toString()) : undefined;
      return measure === undefined ? [] : unitDoubt(name, measure);
    });
  });
  return [...new Set(doubts)].sort().slice(0, MAX_COLUMNS);
}
