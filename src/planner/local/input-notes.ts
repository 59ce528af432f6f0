/** Remarks on the files of a query for the person who asked. */

import { nameList } from "../../base/name-list.js";
import { isInferred } from "../../engine/formats/records/unify-types.js";
import { noteOnTimeless } from "../../sources/format-fields.js";
import { textOfInput } from "../../sources/local/input-format.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { isEmptyInput } from "../../sources/local/plain-input.js";

interface Reading {
  /** Those of the files, in their order. */
  readonly formats: readonly string[];
  /** What was given with `--format`. */
  readonly asked: string | undefined;
  readonly malformedFields: number;
  /** Whether `--since` or `--until` was given. */
  readonly hasTimeRange: boolean;
}

export function notesOn(
  inputs: readonly InputFile[],
  { formats, asked, malformedFields, hasTimeRange }: Reading,
): readonly string[] {
  const notes: string[] = [];
  const leftOut: string[] = [];
  const told = new Set<string>();
  for (const input of inputs) {
    leftOut.push(...(input.leftOut ?? []));
    if (input.note !== undefined) told.add(input.note);
  }
  if (leftOut.length > 0) notes.push(`Left out, because they are no text: ${nameList(leftOut)}.`);
  notes.push(...told);
  if (hasTimeRange) notes.push(...noteOnTimeless(inputs.map((input, index) => textOfInput(input, formats[index]))));
  for (const [index, input] of inputs.entries()) {
    const { path } = input;
    const format = formats[index];
    if (asked === undefined && format === "plain" && !isEmptyInput(input)) {
      notes.push(`"${path}" has no known format and is read as plain: each line is _raw.`);
    }
    // In access logs it is no surprise: strangers send any bytes.
    if (format !== undefined && input.isUtf8 !== true && isInferred(format) && !isUtf8(input.sample)) {
      notes.push(
        `"${path}" is not UTF-8: other letters show as \ufffd. Windows writes 1252: ` +
          'iconv -f WINDOWS-1252 -t UTF-8 FILE | logmr query "…" -',
      );
    }
  }
  // Of other formats it is no surprise: what strangers send as a request need not be one.
  if (malformedFields > 0 && formats.some(isInferred)) {
    const what =
      malformedFields === 1
        ? "1 value does not fit its type and is"
        : `${malformedFields} values do not fit their type and are`;
    notes.push(`${what} NULL here: --explain shows types, --format sets them.`);
  }
  return notes;
}

/** Whether text is UTF-8, but for a character that its end may cut. */
function isUtf8(text: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(text, { stream: true });
    return true;
  } catch {
    return false;
  }
}
