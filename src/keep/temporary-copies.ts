/** Describes the lines that were stored under a temporary name, and that the log itself would not have stored. */

import { DAY_MS } from "../base/time-units.js";
import type { Stream } from "./segments/segment-format.js";

/** Results name an erased copy for this long. */
const ERASED_NOTE_MS = DAY_MS;

export interface TemporaryCopy {
  readonly log: string;
  /** The path of the file before it replaced the log. Undefined if the user may not read it. */
  readonly temporary: string | undefined;
  /** Whether the log has forgotten records. Otherwise, it is `off`. */
  readonly hasForgotten: boolean;
}

/** Returns what results must report about a stream. `nowMs` is a Unix time. */
export function temporaryCopyOf(
  { log, copiedAs, erasedCopy }: Stream,
  hasFrames: boolean,
  nowMs: number,
): (TemporaryCopy & { readonly temporary: string }) | undefined {
  if (copiedAs !== undefined && hasFrames) return { log, temporary: copiedAs, hasForgotten: false };
  const isRecent = erasedCopy !== undefined && nowMs - erasedCopy.atMs < ERASED_NOTE_MS;
  return isRecent ? { log, temporary: erasedCopy.path, hasForgotten: true } : undefined;
}

/** Returns the sentences for a note or a warning. */
export function temporaryCopyText({ log, temporary, hasForgotten }: TemporaryCopy): string {
  const name = temporary === undefined ? "a temporary name" : `the temporary name "${temporary}"`;
  return hasForgotten
    ? `"${log}" has forgotten records, and a new version of it was copied under ${name}. The node erases that copy from the segments, but not from their backups.`
    : `"${log}" is off in --keep, but the lines that were copied under ${name} are stored. To remove them, run logmr forget.`;
}
