/** What counts as a small query, and how many of them a node works on. */

import type { MapPlan } from "../../engine/plan.js";
import { parsesAllLines } from "../../engine/plan-time.js";
import { costOf } from "../../planner/choose-spans.js";
import type { ScanRange } from "../../ports/executor.js";
import type { AdmissionLimits } from "./admission.js";

const MIB = 2 ** 20;

/** A holder reads at most this much plain text of one list, which takes one thread a few tenths of a second. */
const MAX_SCAN_BYTES = 128 * MIB;
/** A job that is repeated reads only the ends of the files, and costs about as much as scanning this much. */
const REPEATED_JOB = { bytes: 32 * MIB, bytesPerFile: 2 * MIB };

/** A search for needles parses few lines. */
const NEEDLE_COST = 1 / 4;

/** Whether a holder reads these ranges of a list of `files` itself, rather than leave them to a job. */
export function isSmallScan(ranges: readonly ScanRange[], map: MapPlan, files: number, isRepeated: boolean): boolean {
  const costs = ranges.map(({ start, end, encoding, locator }) =>
    costOf(end - start, { encoding, isKept: locator.kind === "kept" }),
  );
  const cost = costs.reduce((sum, one) => sum + one, 0);
  if (isRepeated) return cost <= Math.min(MAX_SCAN_BYTES, REPEATED_JOB.bytes + files * REPEATED_JOB.bytesPerFile);
  if (cost <= MAX_SCAN_BYTES) return true;
  const parsed = new Set(
    [...new Set(ranges.map(({ format }) => format))].filter((format) => parsesAllLines(map, format)),
  );
  const isSearched = ({ format, encoding, locator }: ScanRange): boolean =>
    !parsed.has(format) && encoding === undefined && locator.kind !== "kept";
  return (
    ranges.reduce((sum, range, at) => sum + (costs[at] ?? 0) * (isSearched(range) ? NEEDLE_COST : 1), 0) <=
    MAX_SCAN_BYTES
  );
}

/** A job shows its progress, and replaces a holder that stalls. */
export const MAX_SCAN_MS = 5_000;
/** That time is multiplied by the number of tasks that share the holder, up to this factor, because a job would add to their load. */
export const MAX_SCAN_STRETCH = 4;
/** A holder that has not listed its files by then counts as missing, as when a call for a job times out. */
export const MAX_TASK_MS = 60_000;
/** Partials stay in memory on their way up. A job merges larger ones by hash bucket. */
export const MAX_PARTIAL_BYTES = 4 * MIB;
/** The partials of all restricted nodes that one node calls for a request. Each gets an equal share. */
export const MAX_RESTRICTED_BYTES = 16 * MAX_PARTIAL_BYTES;

/** The JSON of what each request repeats: the SQL, joined tables, formats and the results of subqueries. */
export const MAX_HEADER_CHARACTERS = 256 * 1024;

/** The number of other nodes that one node calls for a request. */
export const FAN_OUT = 16;

/** The queries that clients have sent to this node. */
export const QUERY_LIMITS: AdmissionLimits = { slots: 4, maxWaiting: 256, maxWaitMs: 20_000, slotMs: 2_000 };
/** The requests that this node serves as a holder. A second slot lists files while the first one scans. */
export const HOLDER_LIMITS: AdmissionLimits = { slots: 2, maxWaiting: 256, maxWaitMs: 20_000, slotMs: 2_000 };
