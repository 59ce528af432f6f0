/** Narrows the ranges of a span to the parts that seeking and the filter leave. */

import type { MapPlan } from "../../engine/plan.js";
import { joinsLines, matchingRanges } from "../../engine/plan-ranges.js";
import { bytesOf, intersect, union } from "../../job/byte-ranges.js";
import { type Manifest, seekOffsetOf } from "../../job/manifest.js";
import { NO_COUNTERS } from "../../job/result.js";
import type { ByteRange } from "../../job/tree.js";
import type { ScanRange } from "../../ports/executor.js";
import type { Remaining } from "./remaining.js";
import type { FileParts } from "./vertex-files.js";

/** Smaller gaps between two ranges are read too, unless a range is cheap to enter. */
const MIN_SKIPPED_BYTES = 4 * 2 ** 20;

/** A range of an object or a kept log costs a request or a whole frame. */
const isCheapToEnter = ({ locator, format }: ScanRange): boolean => locator.kind === "file" && !joinsLines(format);

/**
 * Returns undefined if the job must account for every line. The filter narrows only a scan of `records()`, because the
 * others count the unparsed lines of all files. It does not narrow a shared scan, whose plans have different filters.
 */
export function neededRanges(manifest: Manifest, map: MapPlan, all: readonly ScanRange[]): Remaining | undefined {
  if (manifest.request.seek === undefined && map.withUnparsed !== true) return undefined;
  const filter = map.withUnparsed === true && map.also === undefined ? map.filter : null;
  const ranges = all.flatMap((range): readonly ScanRange[] => {
    const file = manifest.files[range.fileIndex];
    const start = Math.max(range.start, file === undefined ? 0 : seekOffsetOf(manifest, file));
    // A stream can only be read as a whole, and its offsets are those of its decoded text.
    if (range.encoding !== undefined || range.locator.kind === "stdin") {
      const mayMatch = matchingRanges(filter, { ...range, start: 0, end: Number.POSITIVE_INFINITY }).length > 0;
      return start < range.end && mayMatch ? [range] : [];
    }
    const parts = intersect(matchingRanges(filter, range), [{ start, end: range.end }]);
    const joined = parts.length < 2 || isCheapToEnter(range) ? parts : union(parts, MIN_SKIPPED_BYTES);
    return joined.map((part) => ({ ...range, ...part }));
  });
  return { ranges, passedOver: { counters: NO_COUNTERS, coverageBytes: bytesOf(all) - bytesOf(ranges) } };
}

/** Leaves out the parts of kept logs that have expired, or that planning has ruled out. */
export function withinParts(remaining: Remaining, parts: FileParts): Remaining {
  if (parts.size === 0) return remaining;
  const ranges = remaining.ranges.flatMap(
    (range) =>
      parts
        .get(range.fileIndex)
        ?.flatMap(({ scanSize, ...part }) =>
          intersect([part], [range]).map((own) => ({ ...range, ...own, scanSize })),
        ) ?? range,
  );
  return reducedTo(remaining, ranges);
}

/** Leaves out the blocks that lack the needles. `byFile` has the ranges that are left of each file, unless all of it is. */
export function withinBlocks(remaining: Remaining, byFile: readonly (readonly ByteRange[] | undefined)[]): Remaining {
  if (byFile.length === 0) return remaining;
  const ranges = remaining.ranges.flatMap((range) =>
    intersect(byFile[range.fileIndex] ?? [range], [range]).map((own) => ({ ...range, ...own })),
  );
  return reducedTo(remaining, ranges);
}

/** Counts the input that `ranges` no longer have as covered. */
export function reducedTo(remaining: Remaining, ranges: readonly ScanRange[]): Remaining {
  const { counters = NO_COUNTERS, coverageBytes = 0 } = remaining.passedOver ?? {};
  return {
    ranges,
    passedOver: { counters, coverageBytes: coverageBytes + bytesOf(remaining.ranges) - bytesOf(ranges) },
  };
}
