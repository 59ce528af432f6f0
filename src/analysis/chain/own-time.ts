/** Charges the time of a trace to the spans that spent it. */

import { groupBy } from "../failures/group-by.js";
import { sum } from "../series/statistics.js";
import { parentFinder, type Span } from "./spans.js";

/** The time of a span that its children do not account for. */
export interface Charge {
  readonly span: Span;
  /** Set if the span is only a call to another service. The time was then spent between the two. */
  readonly callee: Span | undefined;
  readonly ms: number;
}

/** This holds whether timestamps mark the start or the end of a span. */
const areConcurrent = (one: Span, other: Span): boolean =>
  one.service === other.service &&
  2 * Math.abs(one.timeMs - other.timeMs) < Math.min(one.durationMs ?? 0, other.durationMs ?? 0);

/** Returns a charge for each record with a duration, in the same order. */
export function chargesOf(records: readonly Span[]): readonly Charge[] {
  const spans = records.filter(({ durationMs }) => durationMs !== undefined);
  const parentOf = parentFinder(spans);
  const children = groupBy(spans, parentOf);
  return spans.map((span) => {
    const own: readonly Span[] = children.get(span) ?? [];
    const isCall = own.length === 1 && own[0]?.service !== span.service && parentOf(span)?.service === span.service;
    // In asynchronous code, the call that a span waits for is often recorded as its sibling.
    const siblings = own.length === 0 && parentOf(span) ? (children.get(parentOf(span)) ?? []) : [];
    const awaited = siblings.filter((other) => children.has(other) && areConcurrent(span, other));
    const ms = Math.max(0, (span.durationMs ?? 0) - sum([...own, ...awaited].map(({ durationMs = 0 }) => durationMs)));
    return { span, callee: isCall ? own[0] : undefined, ms };
  });
}
