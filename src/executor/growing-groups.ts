/** The groups of a finished scan, which can take in what its files have gained since. */

import type { Accumulator } from "../engine/accumulator.js";
import { formatByName } from "../engine/formats/formats.js";
import { inputOrderLimit, type MapPlan } from "../engine/plan.js";
import { segmentsOf } from "../job/format-segments.js";
import type { ScanRange, ScanTask } from "../ports/executor.js";
import type { SpillFile } from "../runtime/spill-file.js";
import { isOneShot, isSameFile, isStream, openReader } from "../sources/open-reader.js";

/** Where groups wait between the pools of two queries. Whoever gives them out knows that their files have only grown. */
export interface GroupsShelf {
  take(map: MapPlan): GrowingGroups | undefined;
  put(map: MapPlan, groups: GrowingGroups): void;
}

/** Each answer leaves a few KiB behind in the memory of the kernels. */
const MAX_GROWTHS = 10_000;

export class GrowingGroups {
  readonly accumulator: Accumulator;
  readonly #space: SpillFile;
  #ranges: readonly ScanRange[];
  #growths = 0;

  /** The accumulator has all groups of the ranges, in kernels of its own; it spills to `space`. */
  constructor(accumulator: Accumulator, space: SpillFile, ranges: readonly ScanRange[]) {
    this.accumulator = accumulator;
    this.#space = space;
    this.#ranges = ranges;
  }

  /**
   * Scans what `ranges` have behind the known ones. False if the groups are not those of `ranges` then, and of no more use: a file
   * is another one, or its last record went on.
   */
  grow(ranges: readonly ScanRange[]): boolean {
    const known = this.#ranges;
    this.#growths += 1;
    if (this.#growths > MAX_GROWTHS || ranges.length !== known.length) return false;
    if (!ranges.every((range, index) => isGrown(range, known[index]))) return false;
    this.#ranges = ranges;
    return ranges.every((range, index) => this.#scanRest({ ...range, start: known[index]?.end ?? 0 }));
  }

  /** To be called after each answer. False if groups were spilled: they are lost now. */
  settle(): boolean {
    const isWhole = this.#space.length === 0;
    this.#space.close();
    return isWhole;
  }

  #scanRest(rest: ScanRange): boolean {
    if (rest.start === rest.end) return true;
    const bytesBefore = this.accumulator.counters.bytes;
    try {
      const reader = openReader(rest);
      try {
        this.accumulator.scan(reader, rest);
      } finally {
        reader.close();
      }
    } catch {
      // The scan of everything meets it again, and knows what to do.
      return false;
    }
    // A range passes over what belongs to a record before it, such as the rest of a line or of a stack trace.
    return this.accumulator.counters.bytes - bytesBefore === rest.end - rest.start;
  }
}

/** Whether groups of the task can grow: all of its lines are read, and none waits for the next one as its second half. */
export function canGrow({ map, ranges }: ScanTask): boolean {
  if (ranges.some(isOneShot)) return false;
  const formats = [...new Set(ranges.map(({ format }) => format))].flatMap(segmentsOf);
  return inputOrderLimit(map) === undefined && formats.every(({ format }) => formatByName(format).joins === undefined);
}

function isGrown(range: ScanRange, known: ScanRange | undefined): boolean {
  if (known === undefined || !isSameFile(range, known) || range.start !== known.start) return false;
  const isAlike = range.format === known.format && range.fileIndex === known.fileIndex;
  return isAlike && (isStream(range) ? range.end === known.end : range.end >= known.end);
}
