/** What counts as a small query, and how many of them a node works on. */

import type { MapPlan } from "../../engine/plan.js";
import { parsesAllLines } from "../../engine/plan-time.js";
import { costOf } from "../../planner/choose-spans.js";
import type { ScanRange } from "../../ports/executor.js";
import type { AdmissionLimits } from "../../runtime/admission/admission.js";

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

/** A scan that reads nothing for this long is stuck, as on a hung disk. A job then takes over, because it can drop the holder. */
export const MAX_STUCK_MS = 20_000;
/** After this long, a job starts although a holder is still storing its lists. */
export const MAX_STORE_MS = 5_000;
/** A holder that has not listed its files by then counts as missing, as when a call for a job times out. */
export const MAX_TASK_MS = 60_000;
/** A listing that works through new files gets more time, up to this much. Any source's new files count, so it needs a limit. */
export const MAX_LISTING_MS = 540_000;
/** Partials stay in memory on their way up. A job merges larger ones by hash bucket. */
export const MAX_PARTIAL_BYTES = 4 * MIB;
/** The partials of all restricted nodes that one node calls for a request. Each gets an equal share. */
export const MAX_RESTRICTED_BYTES = 16 * MAX_PARTIAL_BYTES;

/** The JSON of what each request repeats: the SQL, joined tables, formats and the results of subqueries. */
export const MAX_HEADER_CHARACTERS = 256 * 1024;

/** The number of other nodes that one node calls for a request. */
export const FAN_OUT = 16;

/** The queries that clients have sent to this node. Rules have a limit of their own. */
export const QUERY_LIMITS: AdmissionLimits = { slots: 4, maxWaiting: 256, maxWaitMs: 20_000 };
/** The time over which a burst arrives. Commands take longer than the requests of a console, because each starts a process. */
export const BURST_MS = { console: 3_000, command: 10_000 };
/**
 * The tasks that wait on this node show how many searches the whole cluster has admitted. It admits no more beyond these numbers.
 * The higher one applies if it has no search running, so that a flood on another node leaves it a share.
 */
export const MAX_BACKLOG = { running: 1, idle: 3 };
/** While a query has run for `ms`, new searches get only `slots`. More would wait on the slowest holder, and delay all others. */
export const WHILE_SLOW = { ms: 2_000, slots: 2 };
/**
 * While the cluster is short of CPU time, it starts one query or job of a user at a time. Each further one would delay the others by
 * seconds. After a query, the next one of the same search has `pauseMs` to arrive. Work that has run for `longMs` has much to read
 * or waits for a node, and no longer holds up the rest. New work waits only briefly, so that its answer is still in time.
 */
export const UNDER_STRAIN = { pauseMs: 1_000, longMs: 30_000, maxWaitMs: 4_000 };
/** The queries that wait for a few slow holders without a slot. */
export const MAX_STALLED = 64;
/** The tasks that this node runs as a holder. A second slot lists files while the first one scans. Their searches were admitted. */
export const HOLDER_LIMITS: AdmissionLimits = { slots: 2, maxWaiting: 256, maxWaitMs: Number.POSITIVE_INFINITY };
