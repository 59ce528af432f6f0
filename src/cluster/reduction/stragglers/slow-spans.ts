/**
 * Speculative execution. A slow scan is duplicated on another node in these cases:
 *
 * - It runs below half the rate of its siblings, and little work is duplicated so far ({@link MAX_DUPLICATE_FRACTION}).
 * - It runs below a quarter of the rate of healthy nodes. Little is wasted then, so no limit applies, and a third node
 *   is tried if the second is just as slow.
 * - No other rates are known, and the scan takes very long.
 *
 * A run is split instead, and only in the second case. In the others, it hands over its spans by itself: see long-runs.ts.
 *
 * A scan that has just started or is nearly done is left alone, so a healthy job scans everything once.
 */

import type { NodeId } from "../../../base/ids.js";
import { lazy } from "../../../base/lazy.js";
import { isRun } from "../../../job/tree.js";
import type { Attempt, SpanMeasurement } from "../fetching/attempt.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { ReductionState } from "../reduction-state.js";
import { isSlow, isVerySlow } from "../speeds/slowness.js";
import { type IdleThreads, takeoverCandidates } from "./takeover-candidates.js";

/** Fraction of a vertex's bytes that may be scanned twice. One duplicate span is always allowed. */
const MAX_DUPLICATE_FRACTION = 0.1;

/** With this many other rates known, measurements override a node's own report that it is degraded. */
const MIN_CONCLUSIVE_RATES = 3;

export class SlowSpans {
  readonly #state: ReductionState;
  readonly #request: (fetch: VertexFetch, node: NodeId) => void;
  readonly #split: (fetch: VertexFetch) => void;

  constructor(
    state: ReductionState,
    request: (fetch: VertexFetch, node: NodeId) => void,
    split: (fetch: VertexFetch) => void,
  ) {
    this.#split = split;
    this.#state = state;
    this.#request = request;
  }

  /** Records the rate of a running scan. */
  recordRate(fetch: VertexFetch): void {
    const { rates, protocol } = this.#state;
    const measurement = fetch.measure(protocol.rateWindowMs);
    if (measurement !== undefined) rates.record(fetch.work, measurement.node, measurement.rate);
  }

  /** Duplicates the slow scans among `siblings`, preferably on `idle` threads. */
  duplicateSlow(siblings: readonly VertexFetch[], idle: () => IdleThreads): void {
    const { protocol } = this.#state;
    const rates = lazy(() => siblings.flatMap((sibling) => sibling.measure(protocol.rateWindowMs)?.rate ?? []));
    for (const fetch of siblings) {
      if (fetch.isDone) continue;
      for (const attempt of fetch.attempts) attempt.isVerySlow = this.#isVerySlow(fetch, attempt);
      if (!this.#isAnotherNeeded(fetch, siblings, rates)) continue;
      if (isRun(fetch.vertex)) {
        const canMove = firstOf(takeoverCandidates(fetch, this.#state)) !== undefined;
        if (canMove && fetch.attempts.some((attempt) => attempt.isVerySlow)) this.#split(fetch);
        continue;
      }
      const other = idle().nodeFor(fetch) ?? firstOf(takeoverCandidates(fetch, this.#state));
      if (other === undefined) continue;
      idle().take(other);
      this.#request(fetch, other);
    }
  }

  /** Tests whether all nodes working on the vertex are slow. */
  #isAnotherNeeded(fetch: VertexFetch, siblings: readonly VertexFetch[], rates: () => readonly number[]): boolean {
    let live = 0;
    let healthy: Attempt | undefined;
    for (const attempt of fetch.attempts) {
      if (!fetch.isLive(attempt, this.#state)) continue;
      live += 1;
      if (attempt.isVerySlow) continue;
      if (healthy !== undefined) return false;
      healthy = attempt;
    }
    if (healthy === undefined) return live > 0;
    return live === 1 && this.#isSlow(fetch, healthy, siblings, rates);
  }

  #isSlow(
    fetch: VertexFetch,
    attempt: Attempt,
    siblings: readonly VertexFetch[],
    rates: () => readonly number[],
  ): boolean {
    const measurement = fetch.measureOf(attempt, this.#state.protocol.rateWindowMs);
    if (measurement === undefined || !isSlow(measurement, fetch.bytes, rates())) return false;
    const allBytes = siblings.reduce((sum, { bytes }) => sum + bytes, 0);
    const duplicatedBytes = siblings.reduce((sum, sibling) => sum + sibling.extraBytes(this.#state), 0);
    return duplicatedBytes === 0 || duplicatedBytes + fetch.bytes <= MAX_DUPLICATE_FRACTION * allBytes;
  }

  /**
   * Tests whether the scan is far slower than healthy nodes. If few rates are known, a degraded node also qualifies.
   */
  #isVerySlow(fetch: VertexFetch, attempt: Attempt): boolean {
    const { rates, alive, healthy, view, protocol, patienceMs } = this.#state;
    const measurement = fetch.measureOf(attempt, protocol.rateWindowMs) ?? this.#estimate(fetch, attempt);
    if (measurement === undefined) return false;
    const others = rates.matching(fetch.work, (id) => id !== attempt.node && healthy.has(id));
    // A node that lags may be in an overloaded cluster, where rates vary widely and no other node is faster.
    const isLagging = patienceMs > 0 || (alive.has(view.self) && !healthy.has(view.self));
    const isInconclusive = isLagging && others.length < Math.min(MIN_CONCLUSIVE_RATES, Math.max(1, alive.size - 1));
    // It may also be the only slow node, and the only one that watches its own scans.
    if (isInconclusive && !(attempt.node === view.self && this.#isLong(attempt, fetch, measurement))) return false;
    if (isVerySlow(measurement, fetch.bytes, others)) return true;
    if (isRun(fetch.vertex)) return false;
    if (others.length === 0 && this.#isLong(attempt, fetch, measurement)) return true;
    return others.length < MIN_CONCLUSIVE_RATES && !healthy.has(attempt.node) && this.#takesLong(fetch, measurement);
  }

  /** Once most owners of runs are idle, a local scan that is too young to measure is judged by the one before it, unless it is faster. */
  #estimate(fetch: VertexFetch, { node, progress, startedAtMs }: Attempt): SpanMeasurement | undefined {
    const { jobs, view, rates, nowMs } = this.#state;
    if (node !== view.self || !fetch.isSpan || fetch.isSplit || progress?.isWaiting !== false) return undefined;
    const rate = rates.at(fetch.work, node);
    if (rate === undefined || !jobs.get(fetch.context.manifest.jobId)?.idleReports?.areMostIdle) return undefined;
    const { doneBytes } = progress;
    return { node, doneBytes, rate: Math.max(rate, doneBytes / Math.max(1, nowMs - startedAtMs)) };
  }

  /** Tests whether the scan has run for a long time and is far from done. */
  #isLong({ startedAtMs }: Attempt, { bytes }: VertexFetch, { doneBytes, rate }: SpanMeasurement): boolean {
    const { nowMs, protocol } = this.#state;
    const longMs = protocol.pullStallMs;
    return nowMs - startedAtMs >= longMs && bytes - doneBytes > rate * longMs;
  }

  #takesLong({ bytes }: VertexFetch, { doneBytes, rate }: SpanMeasurement): boolean {
    const remainingBytes = bytes - doneBytes;
    return remainingBytes > bytes / 2 || remainingBytes > rate * this.#state.protocol.pullStallMs;
  }
}

function firstOf<Item>([item]: Iterable<Item>): Item | undefined {
  return item;
}
