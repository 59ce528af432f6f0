/**
 * Speculative execution. A slow scan is duplicated on another node in these cases:
 *
 * - It runs below half the rate of its siblings, and little work is duplicated so far ({@link EXTRA_SHARE}).
 * - It runs below a quarter of the rate of healthy nodes. Little is wasted then, so no limit applies, and a third node
 *   is tried if the second is just as slow.
 * - No other rates are known, and the scan takes very long.
 *
 * A scan that has just started or is nearly done is left alone, so a healthy job scans everything once.
 */

import type { NodeId } from "../../../base/ids.js";
import type { Attempt, SpanMeasure } from "../fetching/attempt.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { ReductionState } from "../reduction-state.js";
import { isSlow, isVerySlow } from "./pace.js";
import { type IdleThreads, otherPlaces } from "./span-places.js";

/** Fraction of a vertex's bytes that may be scanned twice. One duplicate span is always allowed. */
const EXTRA_SHARE = 0.1;

/** With this many other rates known, measurements override a node's own report that it is degraded. */
const TELLING_OTHERS = 3;

export class SlowSpans {
  readonly #state: ReductionState;
  readonly #ask: (fetch: VertexFetch, node: NodeId) => void;

  constructor(state: ReductionState, ask: (fetch: VertexFetch, node: NodeId) => void) {
    this.#state = state;
    this.#ask = ask;
  }

  /** Records the rate of a running scan. */
  notePace(fetch: VertexFetch): void {
    const { paces, protocol } = this.#state;
    const measure = fetch.measure(protocol.paceMs);
    if (measure !== undefined) paces.note(fetch.work, measure.node, measure.pace);
  }

  /** Duplicates the slow scans among `siblings`, preferably on `idle` threads. */
  double(siblings: readonly VertexFetch[], idle: () => IdleThreads): void {
    const { protocol } = this.#state;
    let known: readonly number[] | undefined;
    const paces = (): readonly number[] => {
      known ??= siblings.flatMap((sibling) => sibling.measure(protocol.paceMs)?.pace ?? []);
      return known;
    };
    for (const fetch of siblings) {
      if (fetch.isDone) continue;
      for (const attempt of fetch.attempts) attempt.isVerySlow = this.#isVerySlow(fetch, attempt);
      if (!this.#isAnotherNeeded(fetch, siblings, paces)) continue;
      const other = idle().placeFor(fetch) ?? firstOf(otherPlaces(fetch, this.#state));
      if (other === undefined) continue;
      idle().take(other);
      this.#ask(fetch, other);
    }
  }

  /** Tests whether all nodes working on the vertex are slow. */
  #isAnotherNeeded(fetch: VertexFetch, siblings: readonly VertexFetch[], paces: () => readonly number[]): boolean {
    let heard = 0;
    let hopeful: Attempt | undefined;
    for (const attempt of fetch.attempts) {
      if (!fetch.isHeardOf(attempt, this.#state)) continue;
      heard += 1;
      if (attempt.isVerySlow) continue;
      if (hopeful !== undefined) return false;
      hopeful = attempt;
    }
    if (hopeful === undefined) return heard > 0;
    return heard === 1 && this.#isSlow(fetch, hopeful, siblings, paces);
  }

  #isSlow(
    fetch: VertexFetch,
    attempt: Attempt,
    siblings: readonly VertexFetch[],
    paces: () => readonly number[],
  ): boolean {
    const measure = fetch.measureOf(attempt, this.#state.protocol.paceMs);
    if (measure === undefined || !isSlow(measure, fetch.bytes, paces())) return false;
    const allBytes = siblings.reduce((sum, { bytes }) => sum + bytes, 0);
    const twiceBytes = siblings.reduce((sum, sibling) => sum + sibling.extraBytes(this.#state), 0);
    return twiceBytes === 0 || twiceBytes + fetch.bytes <= EXTRA_SHARE * allBytes;
  }

  /**
   * Tests whether the scan is far slower than healthy nodes. If few rates are known, a degraded node also qualifies.
   */
  #isVerySlow(fetch: VertexFetch, attempt: Attempt): boolean {
    const { paces, prompt, protocol } = this.#state;
    const measure = fetch.measureOf(attempt, protocol.paceMs);
    if (measure === undefined) return false;
    const others = paces.ofThose(fetch.work, (id) => id !== attempt.node && prompt.has(id));
    if (isVerySlow(measure, fetch.bytes, others)) return true;
    if (others.length === 0 && this.#isLong(attempt, fetch, measure)) return true;
    return others.length < TELLING_OTHERS && !prompt.has(attempt.node) && this.#takesLong(fetch, measure);
  }

  /** Tests whether the scan has run long and still has long to go. */
  #isLong({ startedAtMs }: Attempt, { bytes }: VertexFetch, { doneBytes, pace }: SpanMeasure): boolean {
    const { nowMs, protocol } = this.#state;
    const longMs = protocol.pullStallMs;
    return nowMs - startedAtMs >= longMs && bytes - doneBytes > pace * longMs;
  }

  #takesLong({ bytes }: VertexFetch, { doneBytes, pace }: SpanMeasure): boolean {
    const leftBytes = bytes - doneBytes;
    return leftBytes > bytes / 2 || leftBytes > pace * this.#state.protocol.pullStallMs;
  }
}

function firstOf<Item>(items: Iterable<Item>): Item | undefined {
  for (const item of items) return item;
  return undefined;
}
