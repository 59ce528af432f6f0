/** Summarizes the gaps of one node for the planner, which merges those of all nodes into one note. */

import { definedOnly } from "../../base/defined-only.js";
import { compileGlob } from "../../base/glob.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";
import type { Gap } from "../segments/segment-format.js";
import { overlaps } from "./describe-kept.js";

/** Returns one entry if the request covers any gaps, and otherwise none. */
export function describeGaps(all: readonly Gap[], { glob, extent }: DescribeRequest): readonly FileDescription[] {
  const { matches } = compileGlob(glob);
  const relevant = all.filter(
    ({ path, fromMs, toMs }) => overlaps([fromMs, toMs], extent) && (path === undefined || matches(path)),
  );
  if (relevant.length === 0) return [];
  const latest = relevant.reduce((left, right) => (right.toMs >= left.toMs ? right : left));
  const gaps = {
    count: relevant.length,
    kinds: [...new Set(relevant.map(({ kind }) => kind))],
    fromMs: relevant.reduce((min, { fromMs }) => Math.min(min, fromMs), latest.fromMs),
    latestFromMs: latest.fromMs,
    toMs: latest.toMs,
    ...definedOnly({ latestPath: latest.path }),
  };
  // A planner of release 0.2 ignores `gaps`, and shows this instead.
  const note = "The kept logs have gaps, so lines may be missing.";
  return [{ ...unreadableFile("(gaps)", note), note, isKept: true, gaps }];
}
