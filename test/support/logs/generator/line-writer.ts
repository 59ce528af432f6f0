/** The interface shared by the writers of all log formats. */

import type { ByteCanvas } from "./byte-canvas.js";
import type { HttpResponse } from "./responses.js";
import type { Session } from "./session.js";

/** A request to write. For a request that is not HTTP, `foreign` is its index in `FOREIGN_REQUESTS`. */
export interface LogEvent {
  readonly session: Session;
  readonly response: HttpResponse;
  readonly timeMs: number;
  readonly foreign: number | null;
}

export interface LineWriter {
  /** Writes a line without its newline. */
  write(event: LogEvent): void;
  /** The last line becomes unparsable if everything before this offset is removed. */
  readonly headEnd: number;
  /** The last line becomes unparsable if it is truncated at or before this offset. */
  readonly requiredEnd: number;
}

export const DAY_MS = 86_400_000;

/** Writes `HH:MM:SS`. */
export function writeTimeOfDay(canvas: ByteCanvas, dayMs: number): void {
  const seconds = Math.floor(dayMs / 1000);
  canvas.padded(Math.floor(seconds / 3600), 2);
  canvas.byte(0x3a);
  canvas.padded(Math.floor(seconds / 60) % 60, 2);
  canvas.byte(0x3a);
  canvas.padded(seconds % 60, 2);
}
