/** When each instance of a service logged, according to the first scan. */

import { groupsOf } from "../../base/group-by.js";
import type { Callee } from "../calls/topology.js";
import type { LogSpan } from "../series/buckets.js";
import { sum } from "../series/statistics.js";
import type { Survey } from "./detector.js";

/** The last record of an instance is this near to the first call that fails. */
const NEAR_MS = 15_000;
/** By chance, an instance lacks this many records with a probability of e^-12. */
const MIN_MISSING = 12;

export interface Instance extends Callee, LogSpan {
  readonly records: number;
}

export function instancesOf({ timeline, services }: Survey): readonly Instance[] {
  const parts = timeline.origins.flatMap((part) => {
    const writer = services.writerOf([part.file, part.node]);
    return part.records > 0 ? { ...part, service: writer.service, instance: services.instanceOf(writer) } : [];
  });
  return groupsOf(parts, ({ service, instance }) => `${service}\n${instance}`).map((own) => ({
    ...own[0],
    records: sum(own.map(({ records }) => records)),
    firstMs: own.reduce((ms, { firstMs }) => Math.min(ms, firstMs), own[0].firstMs),
    lastMs: own.reduce((ms, { lastMs }) => Math.max(ms, lastMs), own[0].lastMs),
  }));
}

interface Outage {
  /** The time of the first failed call, and the end of the logs. */
  readonly firstMs: number;
  readonly endMs: number;
  readonly callee: Callee | undefined;
  /** Whether the callee logs its starts, so that its silence shows that it has not started again. */
  readonly hasAnnounced: boolean;
}

/** Returns an instance that stopped logging when the calls began to fail, unless a new one has replaced it. */
export function silentInstance(instances: readonly Instance[], outage: Outage): Instance | undefined {
  const { firstMs, endMs, callee, hasAnnounced } = outage;
  return instances.find((one) => {
    if (one.instance === undefined || one.lastMs > firstMs + NEAR_MS / 3) return false;
    if (callee && (callee.service !== one.service || (callee.instance ?? one.instance) !== one.instance)) return false;
    if (
      instances.some(
        (heir) =>
          heir !== one &&
          heir.service === one.service &&
          heir.firstMs > firstMs - 20 * NEAR_MS &&
          heir.firstMs > one.firstMs + NEAR_MS,
      )
    )
      return false;
    const missing = (one.records * (endMs - firstMs)) / Math.max(NEAR_MS, one.lastMs - one.firstMs);
    return hasAnnounced || (missing >= MIN_MISSING && one.lastMs >= firstMs - NEAR_MS);
  });
}
