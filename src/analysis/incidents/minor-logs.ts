/**
 * Picks the services that log too few of the durations to move the total, or to be frequent in a sample. Each gets a series and a
 * threshold of its own, which costs little, because only its files are read.
 */

import { groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import type { ScanScope } from "../run-named.js";
import type { FieldValue } from "../series/dimensions.js";
import { sum, totalCount } from "../series/statistics.js";
import { endOf } from "../series/timeline.js";
import type { Survey } from "./detector.js";
import { instancesOf } from "./instances.js";

/** A minor service has less than this share of the durations, and of the records. */
const MAX_SHARE = 0.1;
/** Fewer durations cannot show both a baseline and a rise. */
const MIN_DURATIONS = 30;
const MAX_SERVICES = 8;

export interface MinorLog extends FieldValue {
  readonly scope: ScanScope;
}

/** Returns the services with the most durations first. */
export function minorLogs(survey: Survey): readonly MinorLog[] {
  const { measures, timeline, services } = survey;
  const timed = (measures.timedFiles ?? []).map(({ file, node, count }) => ({
    ...services.writerOf([file, node]),
    count,
  }));
  const [durations, records, instances] = [totalCount(timed), sum(timeline.records), instancesOf(survey)];
  const recordsOf = (name: string): number => sum(instances.map((one) => (one.service === name ? one.records : 0)));
  return groupsOf(timed, ({ service }) => service)
    .filter((own) => totalCount(own) >= MIN_DURATIONS && totalCount(own) < MAX_SHARE * durations)
    .filter(([{ service }]) => recordsOf(service) < MAX_SHARE * records)
    .sort((left, right) => totalCount(right) - totalCount(left))
    .slice(0, MAX_SERVICES)
    .map((own) => {
      const { field, value, search } = services.describe(own[0]);
      const sql = `CASE WHEN ${services.conditionOf(own[0])} THEN ${sqlString(value)} END`;
      const files = [...new Set(own.map(({ path }) => path))];
      const scope = { fromMs: timeline.startMs, untilMs: endOf(timeline), files };
      return { dimension: { field, sql, search: () => search }, value, scope };
    });
}
