/**
 * Logs that are being written, without the line that is not finished. Programs that write in blocks leave half a line at the end.
 * Groups that have counted it cannot grow, and all of the logs would be read again.
 */

import type { InputFile } from "./input-file.js";

/** Smaller logs are read again as quickly. */
const LARGE_LIVE_BYTES = 8 * 1024 * 1024;
/** A file that was not written for so long ends as it is. */
const QUIET_MS = 60_000;
const NEWLINE = 0x0a;

/** `wallMs`: now, in milliseconds since 1970. Throws an InputError for a file that is gone. */
export function withWholeLines(inputs: readonly InputFile[], wallMs: number): readonly InputFile[] {
  if (inputs.reduce((sum, { size = 0 }) => sum + size, 0) < LARGE_LIVE_BYTES) return inputs;
  return inputs.map((input) => (wallMs - input.mtimeMs < QUIET_MS ? upToLastNewline(input) : input));
}

function upToLastNewline(input: InputFile): InputFile {
  const { path, locator, size, mtimeMs, version, knownFormat } = input;
  if (size === undefined || input.encoding !== undefined || locator.within !== undefined) return input;
  const { sample, isSampleWhole, end } = input;
  const last = end ?? sample;
  const wholeBytes = last.lastIndexOf(NEWLINE) + 1;
  if (wholeBytes === 0 || wholeBytes === last.length) return input;
  const kept = { path, locator, mtimeMs, version, sample, isSampleWhole, end, ...(knownFormat && { knownFormat }) };
  return { ...kept, size: size - (last.length - wholeBytes) };
}
