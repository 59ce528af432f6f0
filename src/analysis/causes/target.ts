/** What a comparison is about. */

import type { Outbreak } from "../chain/chain-model.js";
import type { HealthyLogs } from "../failures/healthy-logs.js";
import type { Candidates } from "../series/sample-values.js";
import type { Baseline, TimeWindow } from "../series/why-model.js";

/** The matches in a window. */
export interface Selection {
  readonly condition: string;
  readonly window: TimeWindow;
  /** The start of the baseline period, which ends with the start of the window. */
  readonly baselineMs: number;
}

/** Returns the baseline period and the window together. */
export const comparedPeriod = ({ window, baselineMs }: Selection): TimeWindow => ({ ...window, fromMs: baselineMs });

export interface Target extends Selection {
  /** An estimate of the number of matches in the window. */
  readonly matches: number;
  /** The same for all records. */
  readonly records: number;
  /** Set if the window is a rise. It is the window's start, or the first match. */
  readonly onsetMs?: number | undefined;
  /** The start of the logs. A value that occurs between then and the baseline period is not new. */
  readonly startMs?: number | undefined;
  /** The frequent values of the matches, if they have been sampled already. With an empty list, no values are compared. */
  readonly candidates?: readonly Candidates[] | undefined;
  /** The only values of `_file` that can have matches. The default is all files. */
  readonly files?: readonly string[] | undefined;
  /** Values by which the matches were narrowed, so that all earlier matches have them too. */
  readonly narrowedTo?: readonly string[] | undefined;
  readonly baseline?: Baseline | undefined;
  /** Which chain to seek, if any. */
  readonly outbreak?: Outbreak | undefined;
  readonly healthy?: HealthyLogs | undefined;
}
