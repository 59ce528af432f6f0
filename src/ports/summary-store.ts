/** Where time summaries outlive a process. See `node/driver/times/time-summaries.ts`. */

import type { ManifestFile } from "../job/manifest.js";

/** The text of a file, as far as a summary depends on it. */
export interface SummarizedText {
  /** Stays the same while the file is appended to or renamed, and changes when its text changes in any other way. */
  readonly id: string;
  /** Appending cannot change the records that start before this offset. It is 0 for an encoded file. */
  readonly sealedSize: number;
}

export interface SummaryStore {
  /** Whether the process ends soon, so that a summary must be saved after every scan. */
  readonly savesEveryScan: boolean;
  /** Returns undefined if the file gets no summary. Never throws, like the other methods. */
  textOf(file: ManifestFile): SummarizedText | undefined;
  load(text: SummarizedText): Uint8Array | undefined;
  /** Best effort: a lost summary is computed again. */
  save(text: SummarizedText, summary: Uint8Array): void;
}
