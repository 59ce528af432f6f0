/** Connects the ranges of one scan with the time summaries of their files. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { groupBy } from "../../../base/group-by.js";
import type { MapPlan } from "../../../engine/plan.js";
import { fileAt, type Manifest } from "../../../job/manifest.js";
import type { ScanRange } from "../../../ports/executor.js";
import type { Block } from "./blocks.js";
import { readingOf } from "./readings.js";
import type { SummarizedFile, TimeSummaries } from "./time-summaries.js";

export const rangeKeyOf = ({ fileIndex, start, end }: Pick<ScanRange, "fileIndex" | "start" | "end">): string =>
  `${fileIndex} ${start} ${end}`;

export class ScannedFiles {
  readonly #summaries: TimeSummaries;
  readonly #manifest: Manifest;
  readonly #files = new Map<number, SummarizedFile | undefined>();

  constructor(summaries: TimeSummaries, manifest: Manifest) {
    this.#summaries = summaries;
    this.#manifest = manifest;
  }

  /** Returns undefined if the file gets no summary. */
  at(fileIndex: number): SummarizedFile | undefined {
    return getOrCreate(this.#files, fileIndex, () => this.#summaries.identify(fileAt(this.#manifest, fileIndex)));
  }

  add(map: MapPlan, blocks: readonly { readonly fileIndex: number; readonly block: Block }[]): void {
    for (const [fileIndex, ofFile] of groupBy(blocks, (one) => one.fileIndex)) {
      const known = this.at(fileIndex);
      const sorted = ofFile.map(({ block }) => block).sort((left, right) => left.start - right.start);
      if (known) this.#summaries.add(known, readingOf(map, known.file.format, this.#manifest.request), sorted);
    }
  }
}
