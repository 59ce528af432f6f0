/** The files that a vertex is made of: where its ranges are read, and whether they are still what the manifest says. */

import { assert } from "../../base/assert.js";
import type { VertexFailure } from "../../cluster/reduction/reduction-events.js";
import { fileName } from "../../job/lacking.js";
import { type Manifest, type ManifestFile, treeShapeOf } from "../../job/manifest.js";
import { eachScanRange, type Vertex } from "../../job/tree.js";
import type { ScanRange } from "../../ports/executor.js";
import type { OpenedFile, SourceCatalog } from "../../ports/source-catalog.js";

export interface FileProblem {
  readonly failure: VertexFailure;
  readonly detail: string;
}

/** Where a range lies in which file of the manifest. */
type FileRange = Pick<ScanRange, "fileIndex" | "start" | "end">;
/** `index`: the place of the range among those of the vertex. */
type Take = (opened: OpenedFile, file: ManifestFile, range: FileRange, index: number) => void;

export class VertexFiles {
  readonly #catalog: SourceCatalog;
  readonly #ownName: string;

  /** `ownName`: this node's. */
  constructor(catalog: SourceCatalog, ownName: string) {
    this.#catalog = catalog;
    this.#ownName = ownName;
  }

  /** What to scan for a vertex; `done` is called once, with the first problem if there is one. */
  open(manifest: Manifest, vertex: Vertex, done: (opened: readonly ScanRange[] | FileProblem) => void): void {
    const ranges: ScanRange[] = [];
    const take: Take = (opened, file, { fileIndex, start, end }, index) => {
      const { format, scanSize, node } = file;
      const nodeName = node === null ? null : this.#ownName;
      const { locator, encoding } = opened;
      const range = { locator, format, scanSize, fileName: fileName(file), nodeName, start, end, fileIndex };
      ranges[index] = encoding === undefined ? range : { ...range, encoding };
    };
    this.check(manifest, vertex, (problem) => done(problem ?? ranges), take);
  }

  /** The same without the ranges, for those that were opened before. */
  check(manifest: Manifest, vertex: Vertex, done: (problem: FileProblem | undefined) => void, take?: Take): void {
    let count = 0;
    // One more until all were asked for.
    let waiting = 1;
    let isOver = false;
    const finish = (problem?: FileProblem): void => {
      if (!isOver) done(problem);
      isOver = true;
    };
    const settle = (): void => {
      waiting -= 1;
      if (waiting === 0) finish();
    };
    eachScanRange(treeShapeOf(manifest), vertex, (fileIndex, start, end) => {
      const file = manifest.files[fileIndex];
      assert(file !== undefined, `the manifest has a file ${fileIndex}`);
      const index = count;
      count += 1;
      waiting += 1;
      this.#catalog.open(file, (outcome) => {
        if (typeof outcome === "string") {
          finish({ failure: outcome, detail: fileName(file) });
          return;
        }
        take?.(outcome, file, { fileIndex, start, end }, index);
        settle();
      });
    });
    settle();
  }
}
