/**
 * The steps by which a holder leaves text out of a scan, in the order in which they apply. Each asks {@link maySkip} first, and reports
 * what it has left out to {@link countSkipped}. If a line is missing, disabling the steps one at a time shows which has lost it.
 * The table in docs/internals/search-path.md is generated from this one.
 */

export interface SkipStepDefinition {
  /** A noun phrase for the manual. */
  readonly skips: string;
  /** When it applies. */
  readonly condition: string;
  readonly thread: "main" | "table" | "scan";
  /** The file in `src` that decides. */
  readonly code: string;
}

export const SKIP_STEPS = {
  seeking: {
    skips:
      "files that were last modified a day before the range, and with `--seek`, the older part of a file, found by binary search",
    condition: "a search or a page has a start time",
    thread: "table",
    code: "planner/seek-offsets.ts",
  },
  "substring-index": {
    skips: "compressed files and kept frames without the needles",
    condition: "the filter has needles, and the query may use indexes and joins no other source",
    thread: "main",
    code: "planner/holder/search-indexes.ts",
  },
  "block-filters": {
    skips: "blocks of plain files without the needles",
    condition: "the same, in a small query that is not repeated like a rule",
    thread: "table",
    code: "node/small/narrow-to-blocks.ts",
  },
  "pod-filter": {
    skips: "the logs of pods and containers that the filter excludes",
    condition: "the filter tests a column that follows from the path or from a pod's metadata",
    thread: "main",
    code: "node/driver/excluded-pods.ts",
  },
  "time-summary": {
    skips: "blocks and kept frames that a scan has found to be outside the range",
    condition: "the query has a time range",
    thread: "main",
    code: "node/driver/times/time-summaries.ts",
  },
  prefilter: {
    skips:
      "the parsing of records without the needles. They are still read, and their size is estimated from their number",
    condition: "the filter has needles, and the query need not count the lines that fail to parse",
    thread: "scan",
    code: "engine/operators/line-prefilter.ts",
  },
} as const satisfies Record<string, SkipStepDefinition>;

export type SkipStep = keyof typeof SKIP_STEPS;

export const SKIP_STEP_NAMES = Object.keys(SKIP_STEPS) as readonly SkipStep[];

/** What the threads of a node share. */
export interface SkipState {
  readonly disabled: readonly SkipStep[];
  /** The bytes of each step, in the order of the table. */
  readonly counters: BigInt64Array;
}

let state: SkipState | undefined;

/** Applies to the calling thread. Without it, every step is enabled, and nothing is counted. */
export function useSkipState(shared: SkipState | undefined): void {
  state = shared;
}

export const maySkip = (step: SkipStep): boolean => state?.disabled.includes(step) !== true;

export function countSkipped(step: SkipStep, bytes: number): void {
  if (state !== undefined && bytes > 0)
    Atomics.add(state.counters, SKIP_STEP_NAMES.indexOf(step), BigInt(Math.round(bytes)));
}

/** Returns the total of all threads. */
export const skippedBytesOf = (step: SkipStep): number =>
  state === undefined ? 0 : Number(Atomics.load(state.counters, SKIP_STEP_NAMES.indexOf(step)));
