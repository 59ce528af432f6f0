/** Checks that a column which only spaces delimit has names, and not the first words of messages. */

import { formatByName } from "../definitions/formats.js";
import { GIVE_UP_LINES, spread } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { IDENTIFIER } from "../model/traits.js";
import { runFieldProgram } from "../parsing/parse-line.js";
import { recordStarts } from "./prefilter.js";

/** An ordinary word is a name if padding, a bracket, a dash or the start of a sentence follows it. */
const isName = (word: string, after: string): boolean =>
  IDENTIFIER.test(word) || /^ (?:[ []|- )/.test(after) || (!/^[A-Z][a-z]/.test(word) && /^ [A-Z][a-z]/.test(after));

/** Returns `formatString`, or the format without its `bareName` if most of the lines have no name there. */
export function withCheckedName(formatString: string, lines: readonly Uint8Array[]): string {
  const format = formatByName(formatString);
  if (format.bareName === undefined) return formatString;
  const { field, otherwise } = format.bareName;
  const names = new Set([field]);
  const verdicts = spread(recordStarts(format, lines), GIVE_UP_LINES).flatMap((line) => {
    const value = runFieldProgram(format, line, names)?.values.get(field);
    if (!(value instanceof Uint8Array)) return [];
    const word = latin1Of(value);
    return isName(word, latin1Of(line).split(` ${word}`, 2)[1] ?? "");
  });
  return verdicts.length === 0 || verdicts.filter(Boolean).length * 2 > verdicts.length ? formatString : otherwise;
}
