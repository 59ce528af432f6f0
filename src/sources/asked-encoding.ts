/** JSON documents are converted to JSON lines, unless `--format` names a format other than JSON. */

import { isEncoding, stepsOf } from "../job/manifest.js";
import type { FileDescription } from "../ports/source-catalog.js";

export const readsJson = (format: string | undefined): boolean => format === undefined || /^json\b/.test(format);

/** Adjusts the encoding of a description for the value of `--format`. */
export function describedFor(file: FileDescription, format: string | undefined): FileDescription {
  const { encoding, ...others } = file;
  if (encoding === undefined || readsJson(format)) return file;
  const name = stepsOf(encoding)
    .filter((step) => step !== "json" && step !== "json-member")
    .join("+");
  return isEncoding(name) ? { ...others, encoding: name } : others;
}
