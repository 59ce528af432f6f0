/** Opens the files of a vertex, and verifies that they still match the manifest. */

import type { VertexFailure } from "../../cluster/reduction/reduction-events.js";
import { arrivalsWithin } from "../../job/arrivals.js";
import { fileAt, type Manifest, type ManifestFile, treeShapeOf } from "../../job/manifest.js";
import { NO_PSEUDONYM_KEY, type PseudonymKeyOf, scanMaskOf } from "../../job/masks.js";
import { fileName } from "../../job/missing-input.js";
import { usesIndexes } from "../../job/request.js";
import { eachScanRange, type Vertex } from "../../job/tree.js";
import type { ScanRange } from "../../ports/executor.js";
import type { OpenedFile, OpenOutcome, SourceCatalog } from "../../ports/source-catalog.js";
import type { ExcludedPods } from "./excluded-pods.js";

export interface FileProblem {
  readonly failure: VertexFailure;
  readonly detail: string;
}

/** `OpenedFile.parts` by file index, for the files that have them. */
export type FileParts = ReadonlyMap<number, NonNullable<OpenedFile["parts"]>>;

/** A byte range of a manifest file. */
type FileRange = Pick<ScanRange, "fileIndex" | "start" | "end">;
/** `index` is the range's position among those of the vertex. */
type Take = (opened: OpenedFile, file: ManifestFile, range: FileRange, index: number) => void;

export class VertexFiles {
  readonly #catalog: SourceCatalog;
  readonly #localName: string;
  readonly #keyOf: PseudonymKeyOf | undefined;
  readonly #excluded: Pick<ExcludedPods, "has">;

  /** `localName` is the name of this node. The `excluded` files are neither opened nor verified. */
  constructor(catalog: SourceCatalog, localName: string, excluded: Pick<ExcludedPods, "has">, keyOf?: PseudonymKeyOf) {
    this.#keyOf = keyOf;
    this.#excluded = excluded;
    this.#catalog = catalog;
    this.#localName = localName;
  }

  /** Resolves the ranges to scan. Calls `done` once, with the ranges or the first problem. */
  open(
    manifest: Manifest,
    vertex: Vertex,
    done: (opened: readonly ScanRange[] | FileProblem, parts: FileParts) => void,
    onOpened: (opened: OpenedFile) => void,
  ): void {
    const ranges: ScanRange[] = [];
    const parts = new Map<number, NonNullable<OpenedFile["parts"]>>();
    const mask = scanMaskOf(manifest.request.format, this.#keyOf);
    if (mask === "no-key") {
      done({ failure: "failed", detail: `${this.#localName} ${NO_PSEUDONYM_KEY}` }, parts);
      return;
    }
    const take: Take = (opened, file, { fileIndex, start, end }, index) => {
      onOpened(opened);
      const { format, scanSize, node } = file;
      const { locator, encoding, origin } = opened;
      const { node: nodeName, zone } = origin ?? { node: node === null ? null : this.#localName, zone: file.zone };
      if (opened.parts !== undefined) parts.set(fileIndex, opened.parts);
      const arrivals = arrivalsWithin(file, { start, end });
      const range = { locator, format, scanSize, fileName: fileName(file), nodeName, start, end, fileIndex };
      ranges[index] = {
        ...range,
        ...(locator.columns && !usesIndexes(manifest.request) && { locator: { ...locator, columns: undefined } }),
        ...(opened.bundled && { bundled: opened.bundled }),
        ...(encoding && { encoding }),
        ...(file.pod && { pod: file.pod }),
        ...(file.grewAtMs !== undefined && { grewAtMs: file.grewAtMs }),
        ...(arrivals && { arrivals }),
        ...(file.clauses && { clauses: file.clauses }),
        ...(zone !== undefined && { nodeZone: zone }),
        ...(encoding === "gzip" && manifest.request.allowIncomplete && { mayBeCut: true }),
        ...(origin?.isRestricted && manifest.request.allowIncomplete && { mayBeSkipped: true }),
        ...(mask && { mask }),
        ...(encoding === "parquet" && manifest.isClusterJob && { zoneBytes: scanSize }),
      };
    };
    this.#visit(manifest, vertex, (problem) => done(problem ?? ranges, parts), take, false);
  }

  /** Verifies the files without collecting their ranges. */
  check(manifest: Manifest, vertex: Vertex, done: (problem: FileProblem | undefined) => void, take?: Take): void {
    this.#visit(manifest, vertex, done, take, true);
  }

  #visit(
    manifest: Manifest,
    vertex: Vertex,
    done: (problem: FileProblem | undefined) => void,
    take: Take | undefined,
    isCheck: boolean,
  ): void {
    let count = 0;
    // The extra count keeps `done` from running before all files have been requested.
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
      if (this.#excluded.has(manifest, fileIndex)) return;
      const file = fileAt(manifest, fileIndex);
      const index = count;
      count += 1;
      waiting += 1;
      const onOpened = (outcome: OpenOutcome): void => {
        if (typeof outcome === "string") {
          finish({ failure: outcome, detail: fileName(file) });
          return;
        }
        take?.(outcome, file, { fileIndex, start, end }, index);
        settle();
      };
      this.#catalog.open(file, onOpened, isCheck);
    });
    settle();
  }
}
