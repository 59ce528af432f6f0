/**
 * Excludes the incomplete last line that a buffered writer leaves in a log. Groups that include it cannot be updated
 * incrementally, so every refresh would read all logs again.
 */

import type { InputFile } from "./input-file.js";

/** Smaller inputs are read again just as quickly. */
const LARGE_LIVE_BYTES = 8 * 1024 * 1024;
/** The last line of a file that has been idle this long is treated as complete. */
const QUIET_MS = 60_000;
const NEWLINE = 0x0a;

/** `wallMs` is the current time in milliseconds since the epoch. Throws an InputError if a file is gone. */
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
