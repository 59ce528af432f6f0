/** A run is opened as one range, but its scan can end after any of them. */

import { type Manifest, treeShapeOf } from "../../job/manifest.js";
import { isRun, prefixOf, scanRangesOf, type Vertex, withoutRun } from "../../job/tree.js";
import { vertexKeysOf } from "../../job/vertex-key.js";
import type { ScanRange, ScanStop } from "../../ports/executor.js";

/** Divides the range of a run into one for each span. */
export function rangesBySpan(manifest: Manifest, vertex: Vertex, opened: readonly ScanRange[]): readonly ScanRange[] {
  if (!isRun(vertex)) return opened;
  const spans = withoutRun(vertex).flatMap((span) => scanRangesOf(treeShapeOf(manifest), span));
  return opened.flatMap((range) => spans.map(({ start, end }) => ({ ...range, start, end })));
}

/** Returns the places between the spans of a run, given all of its {@link rangesBySpan}. */
export function stopsOf(manifest: Manifest, vertex: Vertex, ranges: readonly ScanRange[]): readonly ScanStop[] {
  if (!isRun(vertex)) return [];
  return ranges.slice(0, -1).map(({ end }, index) => ({
    spans: index + 1,
    end,
    key: vertexKeysOf(manifest).keyOf(prefixOf(vertex, index + 1)),
  }));
}
