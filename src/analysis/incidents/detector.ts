/** The interface of all detectors: each sends named queries through `ask`, and returns signals. */

import type { ResultTable } from "../../job/result.js";
import type { SilentOrigin } from "../anomaly/silence.js";
import type { UndatedLine } from "../calls/undated-lines.js";
import type { Target } from "../causes/target.js";
import type { Reader } from "../chain/spans.js";
import type { Counted } from "../failures/count-failures.js";
import type { ErrorKind } from "../failures/error-kinds.js";
import type { HealthyLogs } from "../failures/healthy-logs.js";
import { filesSql, type ScanScope } from "../run-named.js";
import { bucketQuery, countsOf, type Grid, rowsByBucket } from "../series/timeline.js";
import type { ValueSeries } from "../series/value-series.js";
import type { TimeWindow } from "../series/why-model.js";
import type { Gap } from "./gaps.js";
import type { Signal, SignalGroup } from "./signals.js";

export interface DetectOptions extends Pick<Target, "baseline"> {
  /** Requests that are faster than this are never slow. Infinity turns the search for slow requests off. */
  readonly minSlowMs: number;
  /** When to count single values, and to seek machines that resumed. `after-rise` needs a rise of a total. */
  readonly examinesValues: "always" | "after-rise" | "never";
  /** If given, the timeline has only the errors that these logs lack, and all of them are an incident. */
  readonly healthy?: HealthyLogs | undefined;
}

/** What the first scans have shown. */
export interface Survey extends Counted, Reader, DetectOptions {
  readonly kinds: readonly ErrorKind[];
  /** Scans once if the timeline lacks them. */
  undatedLines(): Promise<readonly UndatedLine[]>;
  /** The last buckets of the timeline, in which `values` and `gaps` were sought. */
  readonly recent: Grid;
  readonly values: readonly ValueSeries[];
  readonly gaps: readonly Gap[];
  /** The result of `reportsSql`, if callees are to be checked. */
  readonly outageReports: ResultTable | undefined;
  /** The rises of all matches. */
  readonly errorTotals: readonly Signal[];
  readonly errorRises: readonly SignalGroup[];
  readonly slowRises: readonly Signal[];
  /** The comparisons that the second scan has run. */
  readonly prefetched?: readonly Target[];
}

/** A machine or log that is silent, or was. */
export interface Outage
  extends TimeWindow,
    Pick<SilentOrigin, "value" | "share" | "condition" | "expected" | "histogram"> {
  readonly isOngoing: boolean;
  /** `node`, `host`, `directory` or `file`. */
  readonly field: string;
  readonly isMachine: boolean;
  /** Set while it is silent. */
  readonly origin?: SilentOrigin;
  /** Search text for its records. */
  readonly search: string;
}

export type Signals = Readonly<Record<"errors" | "slow", readonly SignalGroup[]> & { outages: readonly Outage[] }>;

/** Returns the lists that it changes. The queries that detectors send before they await `earlier` share one scan. */
export type Detector = (survey: Survey, earlier: Promise<Signals>) => Promise<Partial<Signals>>;

/** Counts the records that meet all conditions, in each bucket of the timeline. `scope` must contain them all. */
export async function countSeries(
  { ask, timeline, measures }: Survey,
  conditions: readonly string[],
  scope?: ScanScope,
): Promise<number[]> {
  const sql = bucketQuery(timeline.stepMs, ["count(*)"], measures.where, filesSql(scope), ...conditions);
  const { table } = await ask(sql, scope);
  return countsOf(rowsByBucket(table.rows, timeline), 1);
}
