/** The state of each source that this node keeps. */

import { Gauge, Registry } from "prom-client";
import { HOUR_MS } from "../../../base/time-units.js";
import type { KeeperStatus } from "../../../keep/keeper-status.js";

const PAUSES = ["disk-full", "spool-full", "starting"] as const satisfies readonly KeeperStatus["pause"][];
/** Retention deletes whole segments, which cover up to an hour. */
const EVICTING_MS = 2 * HOUR_MS;

/**
 * Returns a registry for one scrape, because each caller sees only its own sources. A keeper without a watermark counts as
 * behind since `startMs`. Times are in Unix milliseconds.
 */
export function keepMetrics(statuses: readonly KeeperStatus[], startMs: number, nowMs: number): Registry {
  const registry = new Registry();
  const registers = [registry];
  const gauge = (name: string, help: string, value: (status: KeeperStatus) => number): void => {
    const metric = new Gauge({ name, help, labelNames: ["source"], registers });
    for (const status of statuses) metric.set({ source: status.source }, value(status));
  };
  const secondsSince = (timeMs: number): number => Math.max(0, nowMs - timeMs) / 1000;
  gauge("logmr_keep_watermark_age_seconds", "Age of the time up to which all lines are kept.", ({ watermarkMs }) =>
    // Until the first backlog has been copied, the watermark is 0.
    secondsSince(watermarkMs || startMs),
  );
  gauge("logmr_keep_delay_seconds", "The value of --keep-delay.", ({ delayMs }) => delayMs / 1000);
  gauge("logmr_keep_oldest_age_seconds", "Age of the oldest kept line.", ({ oldestMs }) =>
    secondsSince(oldestMs ?? nowMs),
  );
  gauge("logmr_keep_stored_bytes", "Size of this node's segments.", ({ storedBytes }) => storedBytes);
  gauge("logmr_keep_spool_bytes", "Size of the segments that await their upload.", ({ spoolBytes }) => spoolBytes);
  gauge("logmr_keep_gaps", "Intervals in which the kept logs may lack lines.", ({ gaps }) => gaps.length);
  gauge("logmr_keep_failing", "1 if writing, uploading or deleting segments fails.", ({ problems }) =>
    Number(problems.length > 0),
  );
  gauge(
    "logmr_keep_evicting",
    "1 if a size limit or a lack of disk space has deleted lines before their age limit in the last two hours.",
    ({ evictedMs = 0 }) => Number(nowMs - evictedMs < EVICTING_MS),
  );
  const help = "1 if keeping is paused for this reason.";
  const paused = new Gauge({ name: "logmr_keep_paused", help, labelNames: ["source", "reason"], registers });
  for (const { source, pause } of statuses)
    for (const reason of PAUSES) paused.set({ source, reason }, Number(reason === pause));
  return registry;
}
