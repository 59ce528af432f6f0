/** Why a call to a node had no reply, and why a result lacks a holder. */

import type { NodeId } from "../base/ids.js";

/**
 * - `unreachable`: the connection was refused, or the node is known to be blocked.
 * - `malformed`: the node replied with an error, or with something that cannot be read.
 * - `interrupted`: an established connection broke. The node may have crashed, or only missed a keepalive.
 * - `declared-dead`: the node was declared dead during the call. One that is only slow can still refute that.
 * - `timed-out`: the node did not connect or reply in time.
 */
export const CALL_FAILURES = ["unreachable", "malformed", "interrupted", "declared-dead", "timed-out"] as const;
export type CallFailure = (typeof CALL_FAILURES)[number];

export const isCallFailure = (value: unknown): value is CallFailure =>
  CALL_FAILURES.some((failure) => failure === value);

/** Of the failures of several holders, returns the one that says least about a crash. */
export const mildestOf = (failures: readonly CallFailure[]): CallFailure =>
  CALL_FAILURES.findLast((failure) => failures.includes(failure)) ?? "unreachable";

/**
 * - `not-asked`: the holder was dead or on another version when the query was planned.
 * - `late`: it was much slower than the others, and the query may omit such holders.
 * - `stalled`: it listed its files, but did not scan them.
 */
export type AbsenceCause = CallFailure | "not-asked" | "late" | "stalled";

/** A holder that a result lacks. */
export interface Absence {
  readonly source: string;
  /** Null for all holders of a shared source. */
  readonly node: NodeId | null;
  /** Undefined for a holder that the cluster does not know, and in the jobs that release 0.8 has stored. */
  readonly cause: AbsenceCause | undefined;
}
