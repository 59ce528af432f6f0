/** Divides a rise into two incidents if its chain has shown an unrelated fault on other machines. */

import { machineOf } from "../series/dimensions.js";
import { findRises } from "../series/find-onset.js";
import { overlaps } from "../series/time-windows.js";
import { indexAt } from "../series/timeline.js";
import { countSeries, type Survey } from "./detector.js";
import type { Explained } from "./one-headline.js";
import type { Signal, SignalGroup } from "./signals.js";
import { anyValueSql } from "./surges.js";

/** Returns the surge's own group unless both parts are rises. Scans only if there is such a fault. */
export async function splitSurge({ surge, comparison }: Explained, survey: Survey): Promise<readonly SignalGroup[]> {
  const [{ timeline, measures }, dimension, fault] = [survey, machineOf(survey.files), comparison?.unrelated];
  if (dimension === undefined || !fault?.machines.length) return [surge.group];
  const values = fault.machines.map((value) => ({ dimension, value }));
  const signalOf = async (where: string): Promise<Signal | undefined> => {
    const matches = await countSeries(survey, [measures.condition, where]);
    const rise = findRises({ ...timeline, matches }).find((one) => overlaps(one, surge.rise));
    return rise && { rise, matches, where, isStrong: true };
  };
  const where = anyValueSql(values);
  const [rest, ...parts] = await Promise.all(
    [`${where} IS NOT TRUE`, ...values.map((one) => anyValueSql([one]))].map(signalOf),
  );
  const firstMatchMs = timeline.matches.map((_, at) =>
    at === indexAt(timeline, fault.timeMs) ? fault.timeMs : Number.POSITIVE_INFINITY,
  );
  const [first, ...others] = parts.flatMap((one, at) =>
    one ? { ...one, where, firstMatchMs, value: values[at] } : [],
  );
  if (rest === undefined || first === undefined) return [surge.group];
  // A signal without a value stands for the total, from which the values of concurrent incidents are subtracted.
  return [[{ ...rest, matches: timeline.matches, firstMatchMs: timeline.firstMatchMs }], [first, ...others]];
}
