/** A one-line progress bar for a terminal. */

import { displayWidth, fitWidth, safeText } from "../../base/safe-text.js";
import { phaseText } from "../../job/status.js";
import { monotonicMs } from "../../runtime/clock.js";
import type { OutputStream } from "./standard-streams.js";
import { terminalColumns } from "./terminal-columns.js";

const BAR_CELLS = 30;
const REDRAW_MS = 100;
const CLEAR_LINE = "\r\u001b[2K";
const BYTES_PER_MB = 1_000_000;

export class ProgressBar {
  readonly #stream: OutputStream;
  #drawnAtMs = Number.NEGATIVE_INFINITY;
  #isDrawn = false;
  #remark = "";

  constructor(stream: OutputStream) {
    this.#stream = stream;
  }

  /** `totalBytes` is undefined for a stream of unknown length. `phase` says what remains. */
  update(doneBytes: number, totalBytes: number | undefined, phase = ""): void {
    const remark = phase || (totalBytes && doneBytes >= totalBytes ? phaseText({ phase: "finishing" }) : "");
    const nowMs = monotonicMs();
    // No further update may follow a change of phase.
    if (nowMs - this.#drawnAtMs < REDRAW_MS && remark === this.#remark) return;
    this.#remark = remark;
    this.#drawnAtMs = nowMs;
    this.#isDrawn = true;
    const line = `${progressText(doneBytes, totalBytes)}  ${safeText(remark)}`.trimEnd();
    const width = terminalColumns(this.#stream) - 1;
    // A line that wraps cannot be cleared, so the bar gives way to the text.
    this.#stream.write(
      CLEAR_LINE + fitWidth(displayWidth(line) > width ? line.slice(totalBytes ? BAR_CELLS + 1 : 0) : line, width),
    );
  }

  clear(): void {
    if (this.#isDrawn) this.#stream.write(CLEAR_LINE);
    this.#isDrawn = false;
  }
}

/** For example, `12.3 MB`. */
export const megabytes = (bytes: number): string => `${(bytes / BYTES_PER_MB).toFixed(1)} MB`;

export function progressText(doneBytes: number, totalBytes: number | undefined): string {
  const done = megabytes(doneBytes);
  if (totalBytes === undefined || totalBytes === 0) return done;
  const share = Math.min(1, doneBytes / totalBytes);
  const filled = Math.round(share * BAR_CELLS);
  const percent = `${Math.floor(share * 100)}`.padStart(3);
  return `${"█".repeat(filled)}${"░".repeat(BAR_CELLS - filled)} ${percent}%  ${done}`;
}
