/**
 * Applies time summaries to a scan that must count every line. It adds the stored counters of the blocks that it skips, and so
 * produces the same partial as a full scan. New blocks are a by-product of the scan.
 */

import type { MapPlan } from "../../../engine/plan.js";
import { hasZoneMap, parsesAllLines, timeLimitsOf } from "../../../engine/plan-time.js";
import { type DroppedValues, droppedField, mergeDropped } from "../../../job/dropped-values.js";
import type { Manifest } from "../../../job/manifest.js";
import { addCounters, NO_COUNTERS } from "../../../job/result.js";
import type { ByteRange } from "../../../job/tree.js";
import { isGrowing } from "../../../planner/manifest-files.js";
import type { ScanRange, ZoneStats } from "../../../ports/executor.js";
import type { Remaining } from "../remaining.js";
import { type Block, blockOf, boundsOf, examplesOf, isOutside, newBlocksIn, without } from "./blocks.js";
import { countedBlocks, readingOf } from "./readings.js";
import { rangeKeyOf, ScannedFiles } from "./scanned-files.js";
import type { SummarizedFile, TimeSummaries } from "./time-summaries.js";

export class SkipAndCount {
  readonly #summaries: TimeSummaries;
  readonly #files: ScannedFiles;
  readonly #manifest: Manifest;
  readonly #map: MapPlan;
  /** The ranges that become blocks. */
  readonly #newBlocks = new Set<string>();

  constructor(summaries: TimeSummaries, manifest: Manifest, map: MapPlan) {
    this.#summaries = summaries;
    this.#files = new ScannedFiles(summaries, manifest);
    this.#manifest = manifest;
    this.#map = map;
  }

  /** Whether {@link record} needs the zones of the scan. */
  get needsZones(): boolean {
    return this.#newBlocks.size > 0;
  }

  /** Leaves out the blocks that cannot match, and divides unknown text into new ones. Its ranges must be in file order. */
  prune(all: Remaining): Remaining {
    const span = timeLimitsOf(this.#map);
    const limits = span && boundsOf(span);
    const ranges: ScanRange[] = [];
    const skipped: Block[] = [];
    // A local result quotes the first line that did not parse.
    let needsUnparsed = this.#manifest.isClusterJob !== true;
    for (const range of all.ranges) {
      const known = hasZoneMap(this.#map, range.format) ? this.#files.at(range.fileIndex) : undefined;
      if (known === undefined) {
        ranges.push(range);
        continue;
      }
      const reading = readingOf(this.#map, range.format, this.#manifest.request);
      const blocks = countedBlocks(this.#summaries.get(known, reading.time), reading).filter(
        ({ start, end }) => start >= range.start && end <= range.end,
      );
      const outside = blocks.filter((block) => {
        const isQuoted = needsUnparsed && block.unparsed > 0;
        needsUnparsed &&= !isQuoted;
        return limits !== undefined && !isQuoted && isOutside(block, limits);
      });
      skipped.push(...outside);
      for (const part of this.#partsOf(known, range, blocks, outside)) ranges.push({ ...range, ...part });
    }
    return { ranges, passedOver: skipped.length === 0 ? all.passedOver : withBlocks(all.passedOver, skipped) };
  }

  record(seen: readonly ZoneStats[]): void {
    const zones = seen.filter((zone) => this.#newBlocks.delete(rangeKeyOf(zone)));
    this.#files.add(
      this.#map,
      zones.map((zone) => ({ fileIndex: zone.fileIndex, block: blockOf(zone) })),
    );
  }

  /** Returns the parts of a range to scan, in order. A scan reports the times of each, so each new block is a part of its own. */
  #partsOf(
    { file, text }: SummarizedFile,
    range: ScanRange,
    blocks: readonly Block[],
    skipped: readonly Block[],
  ): readonly ByteRange[] {
    const unknown = parsesAllLines(this.#map, range.format) ? without(range, blocks) : [];
    const added = unknown.flatMap((gap) => newBlocksIn(gap, text.sealedSize));
    for (const part of added) this.#newBlocks.add(rangeKeyOf({ ...part, fileIndex: range.fileIndex }));
    // The growing end is not worth a separate part, because its block is valid only until the next append.
    const separate = added.filter(({ end }) => end < text.sealedSize || !isGrowing(file, this.#manifest.nowMs));
    const byStart = (left: ByteRange, right: ByteRange): number => left.start - right.start;
    return [...separate, ...without(range, [...separate, ...skipped].sort(byStart))].sort(byStart);
  }
}

function withBlocks(before: Remaining["passedOver"], blocks: readonly Block[]): Remaining["passedOver"] {
  const sumOf = (name: "lines" | "bytes" | "unparsed" | "malformedFields" | "coverageBytes"): number =>
    blocks.reduce((sum, block) => sum + block[name], 0);
  return {
    counters: addCounters(before?.counters ?? NO_COUNTERS, {
      lines: sumOf("lines"),
      bytes: sumOf("bytes"),
      unparsed: sumOf("unparsed"),
      malformedFields: sumOf("malformedFields"),
      ...droppedField(
        blocks.reduce<readonly DroppedValues[]>((all, block) => mergeDropped(all, examplesOf(block)), []),
      ),
    }),
    coverageBytes: (before?.coverageBytes ?? 0) + sumOf("coverageBytes"),
  };
}
