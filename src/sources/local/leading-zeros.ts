/** Local logs that start with NUL bytes. */

import { readSync } from "node:fs";
import { SAMPLE_BYTES } from "../file-heads.js";
import type { FileVersion } from "../files/file-version.js";
import { endOfHole } from "../files/leading-hole.js";
import { fileLocator } from "../open-reader.js";
import type { InputFile } from "./input-file.js";
import { END_BYTES } from "./plain-input.js";

/** Returns the text after the leading NUL bytes of an open file as an input. */
export function inputBehindZeros(path: string, descriptor: number, version: FileVersion): InputFile {
  const start = endOfHole(descriptor, version.size);
  const size = version.size - start;
  const read = (position: number, length: number): Uint8Array => {
    const bytes = new Uint8Array(length);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, length, position));
  };
  return {
    path,
    size,
    mtimeMs: version.mtimeMs,
    version,
    locator: fileLocator(path, { start, end: version.size }),
    sample: read(start, Math.min(SAMPLE_BYTES, size)),
    isSampleWhole: size <= SAMPLE_BYTES,
    ...(size > SAMPLE_BYTES && { end: read(version.size - END_BYTES, END_BYTES) }),
  };
}
