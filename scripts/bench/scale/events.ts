/** Counts what the nodes of a cluster have done, from their metrics. */

/** Totals for all nodes. Scans, merges and pulls that were canceled do not count. */
export interface Events {
  readonly spans: number;
  readonly scans: number;
  readonly pulls: number;
  /** Includes the cuts of slices. */
  readonly merges: number;
  /** Includes the bytes of canceled scans. */
  readonly scannedBytes: number;
  /** The part of `scannedBytes` that exceeds the input, as a fraction of the input. */
  readonly rescanned: number;
  /** Merges of hash buckets that started in addition to one per bucket. Undefined if the nodes report none. */
  readonly repeatedBuckets: number | undefined;
}

/** The values of all nodes' metrics, added up by series. */
export type Totals = ReadonlyMap<string, number>;

const BUCKET_MERGES = /^logmr_bucket_merges_total\{buckets="(\d+)"/;

export function totalsOf(pages: readonly string[]): Totals {
  const totals = new Map<string, number>();
  for (const line of pages.flatMap((page) => page.split("\n")).filter((one) => one.startsWith("logmr_"))) {
    const series = line.slice(0, line.lastIndexOf(" "));
    totals.set(series, (totals.get(series) ?? 0) + Number(line.slice(series.length)));
  }
  return totals;
}

/** Returns the events of one job, given the totals before and after it. */
export function eventsBetween(before: Totals, after: Totals, job: { spans: number; bytes: number }): Events {
  const changes = [...after].map(([series, value]) => ({ series, by: value - (before.get(series) ?? 0) }));
  const sumOf = (prefix: string): number =>
    changes.reduce((sum, { series, by }) => sum + (series.startsWith(prefix) ? by : 0), 0);
  const bucketed = changes.filter(({ series, by }) => by > 0 && BUCKET_MERGES.test(series));
  const buckets = Math.max(...bucketed.map(({ series }) => Number(BUCKET_MERGES.exec(series)?.[1])));
  const scannedBytes = sumOf("logmr_scanned_bytes_total");
  return {
    spans: job.spans,
    scans: sumOf('logmr_work_duration_seconds_count{kind="scan"}'),
    merges: sumOf('logmr_work_duration_seconds_count{kind="merge"}'),
    pulls: sumOf("logmr_pull_duration_seconds_count"),
    scannedBytes,
    rescanned: Math.max(0, scannedBytes / job.bytes - 1),
    repeatedBuckets: bucketed.length === 0 ? undefined : sumOf("logmr_bucket_merges_total") - buckets,
  };
}
