/** The formats of inputs: found out once, though the questions of a report ask for them again and again. */

import { type FormatSample, resolveFormat } from "../../engine/formats/detect-format.js";
import type { TextOfFormat } from "../format-fields.js";
import type { InputFile } from "./inputs.js";
import { isEmptyInput } from "./plain-input.js";

export interface KnownFormat {
  readonly asked: string | undefined;
  readonly format: string;
}

/** `asked` overrules detection. Throws a FormatError for one that is unknown, or not that of the file. */
export function formatOfInput(input: InputFile, nowMs: number, asked: string | undefined): string {
  const found = input.knownFormat;
  if (found !== undefined && found.asked === asked) return found.format;
  const { format } = resolveFormat(asked, sampleOf(input, nowMs));
  // The year of standard input's times depends on the moment.
  if (input.mtimeMs !== 0) noteFormat(input, asked, format);
  return format;
}

/** Takes over what was found out of the same file. */
export function noteFormat(input: InputFile, asked: string | undefined, format: string): void {
  input.knownFormat = { asked, format };
}

/** Why it has that format. */
export const formatReason = (input: InputFile, nowMs: number, asked: string | undefined): string =>
  resolveFormat(asked, sampleOf(input, nowMs)).reason();

function sampleOf({ sample, isSampleWhole, end, mtimeMs }: InputFile, nowMs: number): FormatSample {
  const ends = end === undefined ? {} : { end };
  return { bytes: sample, isWhole: isSampleWhole, ...ends, referenceMs: mtimeMs || nowMs };
}

/** What decides which fields a query may name. */
export const textOfInput = (input: InputFile, format = "plain"): TextOfFormat => ({
  path: input.path,
  format,
  isEmpty: isEmptyInput(input),
});
