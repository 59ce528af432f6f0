/** Compares two failures by their clocks, and by the traces in which both of their services failed. */

import { groupBy } from "../../base/group-by.js";
import type { Services } from "../failures/services.js";
import { sum } from "../series/statistics.js";
import type { Step } from "./chain-model.js";
import { spanTree } from "./span-tree.js";
import type { Span } from "./spans.js";

/** The clocks of two machines are assumed to differ by up to this much, unless a cluster has measured more. */
export const ASSUMED_SKEW_MS = 2000;

export interface Clues {
  readonly failures: readonly Step[];
  readonly spans: readonly Span[];
  readonly skewMs: number;
  readonly services: Services;
}

/** Positive if the first failure is closer to the origin, negative if the second is, and 0 if this test cannot tell. */
export type Test<Item> = (one: Item, other: Item) => number;

export const either =
  <Item>(precedes: (one: Item, other: Item) => boolean): Test<Item> =>
  (one, other) =>
    Number(precedes(one, other)) - Number(precedes(other, one));

export const byClock = ({ skewMs, services }: Pick<Clues, "skewMs" | "services">): Test<Step> =>
  either((one, other) => {
    const roundingMs = one.timeMs % 1000 === 0 ? 999 : 0;
    return other.timeMs - one.timeMs > roundingMs + (services.sharesClock(one, other) ? 0 : skewMs);
  });

/** Each trace in which both services failed has a vote. Parents and durations do not depend on clocks. */
export function byTraces({ failures, spans, skewMs, services }: Clues): Test<Step> {
  const { ancestorsOf } = spanTree(spans);
  const keyOf = ({ trace, service }: Step | Span): string => `${trace} ${service}`;
  const parts = new Map(
    [...groupBy(spans, keyOf)].map(([key, own]) => {
      const callers = new Set(own.flatMap((span) => ancestorsOf(span).map(({ service }) => service)));
      const lengthsMs = own.map(({ durationMs = 0, timeMs }) => Math.max(durationMs, timeMs - own[0].timeMs));
      const isTimed = own.some(({ durationMs }) => durationMs);
      return [key, { callers, startMs: own[0].timeMs, lengthMs: Math.max(...lengthsMs), isTimed }];
    }),
  );
  const byParents = either<Step>((one, other) => parts.get(keyOf(one))?.callers.has(other.service) === true);
  const byLength = either<Step>((one, other) => {
    const [inner, outer] = [parts.get(keyOf(one)), parts.get(keyOf(other))];
    if (inner === undefined || inner.isTimed !== outer?.isTimed || inner.lengthMs === 0) return false;
    // Work that only follows, as after a queue, is not a call.
    return (
      inner.lengthMs < outer.lengthMs &&
      (inner.isTimed || Math.abs(inner.startMs - outer.startMs) <= outer.lengthMs + skewMs)
    );
  });
  const firsts = groupBy(
    failures.filter(({ trace }) => trace !== undefined),
    keyOf,
  );
  const ofService = groupBy(firsts.values(), ([{ service }]) => service);
  return (left, right) => {
    const pairs = (ofService.get(left.service) ?? []).flatMap(([one]) => {
      const other = firsts.get(keyOf({ ...one, service: right.service }))?.[0];
      return other === undefined ? [] : { one, other };
    });
    for (const test of [byParents, byLength, byClock({ skewMs, services })]) {
      const votes = pairs.map(({ one, other }) => test(one, other)).filter(Boolean);
      if (2 * Math.abs(sum(votes)) > votes.length) return sum(votes);
    }
    return 0;
  };
}
