/** Recognizes text in an encoding such as Shift JIS or Windows-1251, which logmr does not convert. */

import { isUtf8 } from "node:buffer";
import { type FormatSample, partsOf } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";

const NEWLINE = 0x0a;
// biome-ignore lint/suspicious/noControlCharactersInRegex: binary data has these characters, and text does not
const CONTROL = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;
/** A character of UTF-8 that a length limit has cut. */
const CUT_CHARACTER = /(?:[\xc2-\xdf]|[\xe0-\xef][\x80-\xbf]?|[\xf0-\xf4][\x80-\xbf]{0,2})$/;

/** Returns the parts of a sample. A line that the sample cuts is left out, because it can end within a character. */
export const wholeCharactersOf = (sample: FormatSample): readonly Uint8Array[] =>
  partsOf(sample).map((part) => (sample.isWhole === true ? part : part.subarray(0, part.lastIndexOf(NEWLINE) + 1)));

/** Whether a Latin-1 line is text that is not UTF-8. Binary data, as in a TLS handshake, and a truncated character are not. */
function isInOtherEncoding(line: string): boolean {
  const runs = line.match(/[\x80-\xff]+/g) ?? [];
  const isInvalid = (run: string): boolean => !isUtf8(Buffer.from(run, "latin1"));
  const invalid = runs.filter(isInvalid);
  return (
    !CONTROL.test(line) && (invalid.length > 2 || invalid.some((run) => isInvalid(run.replace(CUT_CHARACTER, ""))))
  );
}

/** Returns the offset of the first line in another encoding than UTF-8 that starts at or after `from`. */
export function findOtherEncoding(text: Uint8Array, from = 0): number | undefined {
  if (from >= text.length || isUtf8(text)) return undefined;
  let start = 0;
  for (const line of latin1Of(text).split("\n")) {
    if (start >= from && isInOtherEncoding(line)) return start;
    start += line.length + 1;
  }
  return undefined;
}

export const hasOtherEncoding = (sample: FormatSample): boolean =>
  wholeCharactersOf(sample).some((part) => findOtherEncoding(part) !== undefined);
