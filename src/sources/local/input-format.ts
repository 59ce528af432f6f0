/** The formats of local files. Detection is memoized, because each query of a report needs the same result. */

import type { ByteReader } from "../../engine/byte-reader.js";
import { directiveOf, formatFrom } from "../../engine/formats/changing-format.js";
import { type FormatSample, resolveFormat } from "../../engine/formats/detect-format.js";
import { keyedSpecOf } from "../../engine/formats/records/record-keys.js";
import { findDirectives } from "../find-directives.js";
import type { TextOfFormat } from "../format-fields.js";
import { isOneShot, openReader } from "../open-reader.js";
import { type KeySample, sampleKeys } from "../sample-keys.js";
import type { InputFile } from "./input-file.js";
import { isEmptyInput } from "./plain-input.js";

/** `requested` overrides detection. Throws a FormatError if it is unknown or does not fit the file. */
export function formatOfInput(input: InputFile, nowMs: number, requested: string | undefined): string {
  const known = input.knownFormat;
  if (known !== undefined && known.asked === requested) return known.format;
  const { format } = resolveFormat(requested, sampleOf(input, nowMs));
  // Standard input has no mtime, so the year of its timestamps depends on the current time.
  if (input.mtimeMs !== 0) noteFormat(input, requested, format);
  return format;
}

/** Memoizes the format of an input. */
export function noteFormat(input: InputFile, requested: string | undefined, format: string): void {
  input.knownFormat = { asked: requested, format };
}

/** Explains why an input has its format. */
export const formatReason = (input: InputFile, nowMs: number, requested: string | undefined): string =>
  resolveFormat(requested, sampleOf(input, nowMs)).reason();

function sampleOf({ sample, isSampleWhole, end, mtimeMs }: InputFile, nowMs: number): FormatSample {
  return { bytes: sample, isWhole: isSampleWhole, ...(end && { end }), referenceMs: mtimeMs || nowMs };
}

export const textOfInput = (input: InputFile, format: string): TextOfFormat => ({
  path: input.path,
  format,
  isEmpty: isEmptyInput(input),
});

/** Returns the format with the changes that directives such as `#Fields:` make anywhere in the file. */
export function formatThroughout(input: InputFile, format: string): string {
  const directive = directiveOf(format);
  if (directive === undefined) return format;
  return readPastSample(input, (reader) => formatFrom(format, findDirectives(reader, directive))) ?? format;
}

/** Adds the keys found in about `maxBytes` of a JSON or logfmt file to its format. */
export function keySampleOf(input: InputFile, format: string, maxBytes: number): KeySample {
  const size = input.encoding === undefined ? input.size : undefined;
  const sample = keyedSpecOf(format) && readPastSample(input, (reader) => sampleKeys(reader, size, format, maxBytes));
  return sample ?? { format, isWhole: false };
}

/** Returns undefined if the sample is the whole input, and for standard input, which can be read only once. */
function readPastSample<Result>(input: InputFile, read: (reader: ByteReader) => Result): Result | undefined {
  const { path, size = 0, locator, encoding } = input;
  if (input.isSampleWhole || isOneShot(input)) return undefined;
  const reader = openReader({ locator, ...(encoding && { encoding }), scanSize: size, fileName: path });
  try {
    return read(reader);
  } finally {
    reader.close();
  }
}
