/**
 * Applies time summaries to a request with `Seek.sinceMs`, such as a search, which needs nothing from before that time. Its scan
 * may parse few lines, so a first pass reads only the times of the text that no scan has summarized.
 */

import { groupBy } from "../../../base/group-by.js";
import { maySkip } from "../../../base/skip-steps.js";
import type { MapPlan } from "../../../engine/plan.js";
import { datedLimitsOf, hasZoneMap, timesPlanOf } from "../../../engine/plan-time.js";
import { bytesOf } from "../../../job/byte-ranges.js";
import type { Manifest, ManifestFile, ScanHeader } from "../../../job/manifest.js";
import { NO_COUNTERS } from "../../../job/result.js";
import type { ByteRange } from "../../../job/tree.js";
import { isGrowing } from "../../../planner/manifest-files.js";
import type { ScanRange, ZoneStats } from "../../../ports/executor.js";
import { reducedTo } from "../needed-ranges.js";
import type { Remaining } from "../remaining.js";
import { ALL_TIMES, type Block, type Bounds, blockOf, boundsOf, isOutside, newBlocksIn, without } from "./blocks.js";
import { readingOf, timedBlocks } from "./readings.js";
import { rangeKeyOf, ScannedFiles } from "./scanned-files.js";
import type { SummarizedFile, TimeSummaries } from "./time-summaries.js";

/** Less unknown text takes no longer to search than to summarize. */
const MIN_PASS_BYTES = 2 ** 20;

/** Decides which blocks a request with `Seek.sinceMs` does not need. */
export class OldBlocks {
  readonly timesPlan: MapPlan;
  readonly sinceMs: number;
  readonly #summaries: TimeSummaries;
  readonly #request: ScanHeader["request"];
  readonly #limits: Bounds;

  /** Returns undefined unless the request needs nothing from before some time. */
  static of(summaries: TimeSummaries, { request }: Pick<ScanHeader, "request">, map: MapPlan): OldBlocks | undefined {
    const timesPlan = timesPlanOf(map);
    const { sinceMs, bisects = false } = request.seek ?? {};
    if (sinceMs === undefined || bisects || timesPlan === undefined) return undefined;
    return new OldBlocks(summaries, request, timesPlan, sinceMs, boundsOf(datedLimitsOf(map)));
  }

  constructor(
    summaries: TimeSummaries,
    request: ScanHeader["request"],
    timesPlan: MapPlan,
    sinceMs: number,
    limits: Bounds,
  ) {
    this.#summaries = summaries;
    this.#request = request;
    this.timesPlan = timesPlan;
    this.sinceMs = sinceMs;
    this.#limits = limits;
  }

  blocksOf(known: SummarizedFile): readonly Block[] {
    const { time } = readingOf(this.timesPlan, known.file.format, this.#request);
    return timedBlocks(this.#summaries.get(known, time));
  }

  /** A search places a record without a time next to the closest dated ones, which may be in the neighboring blocks. */
  needless(blocks: readonly Block[], { scanSize }: ManifestFile): readonly Block[] {
    const isOld = (block: Block | undefined): boolean =>
      block !== undefined && block.minMs <= block.maxMs && block.maxMs < this.sinceMs;
    return blocks.filter((block, index) => {
      if (!block.hasUndated) return isOld(block) || isOutside(block, this.#limits);
      const [before, after] = [blocks[index - 1], blocks[index + 1]];
      const followsOld = block.start === 0 || (before?.end === block.start && isOld(before));
      const precedesOld = block.end >= scanSize || (after?.start === block.end && isOld(after));
      return isOld(block) && followsOld && precedesOld;
    });
  }
}

/** What a summary says about a plain file for a request with `Seek.sinceMs`. */
export interface OldPrefix {
  /** The request needs no record that starts before this offset. */
  readonly end: number;
  /** How much of the file no scan has summarized. */
  readonly unknownBytes: number;
}

/** Returns a function that finds the {@link OldPrefix} of a file, or undefined if summaries do not apply to it. */
export function oldPrefixes(
  summaries: TimeSummaries,
  header: ScanHeader,
  map: MapPlan,
): (file: ManifestFile) => OldPrefix | undefined {
  const old = maySkip("time-summary") ? OldBlocks.of(summaries, header, map) : undefined;
  return (file) => {
    const known = old && hasZoneMap(old.timesPlan, file.format) ? summaries.identify(file) : undefined;
    if (old === undefined || known === undefined) return undefined;
    const blocks = old.blocksOf(known);
    const [first] = without({ start: 0, end: file.scanSize }, old.needless(blocks, file));
    return { end: first?.start ?? file.scanSize, unknownBytes: file.scanSize - bytesOf(blocks) };
  };
}

export class SkipOld {
  readonly #old: OldBlocks;
  readonly #files: ScannedFiles;
  readonly #nowMs: number;

  constructor(summaries: TimeSummaries, manifest: Manifest, old: OldBlocks) {
    this.#old = old;
    this.#files = new ScannedFiles(summaries, manifest);
    this.#nowMs = manifest.nowMs;
  }

  /** The plan of the first pass. */
  get timesPlan(): MapPlan {
    return this.#old.timesPlan;
  }

  /** Leaves out the blocks that are known to be needless, and finds the ranges that a first pass should summarize. */
  prune(all: Remaining): { readonly remaining: Remaining; readonly unknown: readonly ScanRange[] } {
    const [ranges, unknown]: [ScanRange[], ScanRange[]] = [[], []];
    for (const [fileIndex, ofFile] of groupBy(all.ranges, (range) => range.fileIndex)) {
      const [first] = ofFile;
      const known = first && hasZoneMap(this.timesPlan, first.format) ? this.#files.at(fileIndex) : undefined;
      const blocks = known === undefined ? [] : this.#old.blocksOf(known);
      const needless = known === undefined ? [] : this.#old.needless(blocks, known.file);
      for (const range of ofFile) for (const part of without(range, needless)) ranges.push({ ...range, ...part });
      if (first === undefined || known === undefined) continue;
      for (const part of this.#unknownParts(known, blocks, ofFile)) unknown.push({ ...first, ...part });
    }
    const isWorthPass = bytesOf(unknown) >= MIN_PASS_BYTES || unknown.some(({ encoding }) => encoding !== undefined);
    // Only one thread can read an archive, so the others should not run out of work before it starts.
    unknown.sort((left, right) => Number(left.encoding === undefined) - Number(right.encoding === undefined));
    return { remaining: reducedTo(all, ranges), unknown: isWorthPass ? unknown : [] };
  }

  /** Takes the result of the first pass. A range without times, as one that contradicts its format, is not summarized again. */
  record(unknown: readonly ScanRange[], seen: readonly ZoneStats[]): void {
    const found = new Map(seen.map((zone) => [rangeKeyOf(zone), zone]));
    const blocks = unknown.map(({ fileIndex, start, end }) => {
      const zone = found.get(rangeKeyOf({ fileIndex, start, end }));
      const unbounded = { start, end, ...ALL_TIMES, ...NO_COUNTERS, hasUndated: true, coverageBytes: 0 };
      return { fileIndex, block: zone === undefined ? unbounded : blockOf(zone) };
    });
    this.#files.add(this.timesPlan, blocks);
  }

  #unknownParts(
    { file, text }: SummarizedFile,
    blocks: readonly Block[],
    needed: readonly ByteRange[],
  ): readonly ByteRange[] {
    const whole = { start: 0, end: file.scanSize };
    // An archive that was written within the range would probably be decoded twice.
    if (file.encoding !== undefined) return blocks.length === 0 && file.mtimeMs < this.#old.sinceMs ? [whole] : [];
    const isLasting = ({ end }: ByteRange): boolean => end < text.sealedSize || !isGrowing(file, this.#nowMs);
    const isMostlyNeeded = (part: ByteRange): boolean => 2 * bytesOf(without(part, needed)) <= part.end - part.start;
    return without(whole, blocks)
      .flatMap((gap) => newBlocksIn(gap, text.sealedSize))
      .filter((part) => isLasting(part) && isMostlyNeeded(part));
  }
}
