/** Dates the lines that a reader holds back because their record may continue. The watermark must not pass them. */

import type { FileReader } from "./file-reader.js";
import type { TrackedFile } from "./tracked-file.js";

interface Poll {
  readonly wallMs: number;
  readonly size: number;
}

export class HeldLines {
  /** The latest poll that saw each size of a file, from the last one whose text is all copied. */
  #polls = new Map<FileReader, readonly Poll[]>();

  #lastPollMs = 0;

  /**
   * Call when all other lines of the poll at `wallMs` are copied. Returns a Unix time in milliseconds before which no held line
   * was written, or undefined if none is known yet.
   */
  copiedUntilMs(files: readonly TrackedFile[], wallMs: number): number | undefined {
    const before = this.#polls;
    this.#polls = new Map();
    let untilMs = wallMs;
    for (const file of files) {
      const { reader, stat, fingerprint } = file;
      if (!reader?.holdsLines) continue;
      const earlier = before.get(reader) ?? [{ wallMs: this.#lastPollMs, size: 0 }];
      const polls = [...earlier.filter(({ size }) => size < stat.size), { wallMs, size: stat.size }];
      const rest = polls.slice(polls.findLastIndex(({ size }) => size <= fingerprint.offset));
      this.#polls.set(reader, rest);
      untilMs = Math.min(untilMs, rest[0]?.wallMs ?? 0);
    }
    this.#lastPollMs = wallMs;
    return untilMs || undefined;
  }
}
