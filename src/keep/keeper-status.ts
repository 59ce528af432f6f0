import type { Gap } from "../job/gaps.js";

export interface RuleStatus {
  readonly glob: string;
  /** The retention that is in effect. `maxBytes` is undefined for no limit. */
  readonly ageMs: number;
  readonly maxBytes: number | undefined;
  readonly storedBytes: number;
  /** Whether the glob has neither files nor stored lines on this node. */
  readonly isUnmatched: boolean;
}

/** The state of one kept source on one node. Times are Unix milliseconds. */
export interface KeeperStatus {
  readonly source: string;
  /** The rule of the source, whose glob is empty, and then those of its globs. */
  readonly rules: readonly RuleStatus[];
  /** New lines are committed at least this often. */
  readonly delayMs: number;
  /** The earliest time of a kept record. Undefined if nothing is kept. */
  readonly oldestMs: number | undefined;
  /** The size of the segments. */
  readonly storedBytes: number;
  /** Everything that was written before this time is at the destination, or in a gap. Undefined before the first commit. */
  readonly watermarkMs: number | undefined;
  /** The size of the segments that await their upload. */
  readonly spoolBytes: number;
  /** Why nothing is being copied. Until then, the logs themselves are the buffer. */
  readonly pause: "disk-full" | "spool-full" | "starting" | undefined;
  /** The current failures to write, upload or delete. Each reason is a sentence. */
  readonly problems: readonly { readonly task: string; readonly reason: string }[];
  /** When a size limit last deleted lines early, if it has. */
  readonly evictedMs?: number | undefined;
  /** Within the retained segments, oldest first. */
  readonly gaps: readonly Gap[];
}
