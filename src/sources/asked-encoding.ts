/** Whether JSON documents are read as JSON lines: whoever asks for another format means the lines as they are. */

import { isEncoding, stepsOf } from "../job/manifest.js";
import type { FileDescription } from "../ports/source-catalog.js";

export const readsJson = (format: string | undefined): boolean => format === undefined || /^json\b/.test(format);

/** A file as it is read for a request for `format`. */
export function describedFor(file: FileDescription, format: string | undefined): FileDescription {
  const { encoding, ...others } = file;
  if (encoding === undefined || readsJson(format)) return file;
  const name = stepsOf(encoding)
    .filter((step) => step !== "json" && step !== "json-member")
    .join("+");
  return isEncoding(name) ? { ...others, encoding: name } : others;
}
