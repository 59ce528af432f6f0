/** Rows are ordered by the position of their file in the whole job. With listed files, that differs from its manifest index. */

import { ordinalOf } from "../../job/listed-files.js";
import { type Manifest, treeShapeOf } from "../../job/manifest.js";
import type { SkippedRange } from "../../job/skipped.js";
import { filesOf, type Vertex } from "../../job/tree.js";
import type { PartialHandle, ScanRange, ZoneStats } from "../../ports/executor.js";

export class FileNumbering {
  /** The files of a span are consecutive, so one difference applies to all of them. */
  readonly #shift: number;

  constructor(manifest: Manifest, span: Vertex) {
    const { first } = filesOf(treeShapeOf(manifest), span);
    this.#shift = ordinalOf(manifest, first) - first;
  }

  /** Returns the ranges as the executor needs them. */
  toJob(ranges: readonly ScanRange[]): readonly ScanRange[] {
    return this.#shift === 0 ? ranges : ranges.map((range) => ({ ...range, fileIndex: range.fileIndex + this.#shift }));
  }

  /** Returns the zones that a scan has seen, by manifest index. */
  zonesOf({ seen = [] }: PartialHandle): readonly ZoneStats[] {
    return seen.map((zone) => ({ ...zone, fileIndex: zone.fileIndex - this.#shift }));
  }

  /** Returns the ranges that a scan has skipped, by manifest index. */
  skippedOf({ skipped = [] }: PartialHandle): readonly SkippedRange[] {
    return skipped.map((range) => ({ ...range, file: range.file - this.#shift }));
  }
}
