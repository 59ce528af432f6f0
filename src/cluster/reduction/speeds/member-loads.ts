/** The queue length and throughput of each member, from its latest progress reports. */

import type { NodeId } from "../../../base/ids.js";
import type { View } from "../../member.js";
import type { VertexProgress } from "../reduction-events.js";
import { RateWindow } from "./rate-window.js";
import { medianOf, VERY_SLOW_SHARE } from "./slowness.js";

/** How long a report stays valid. A node that serves pulls reports more often than this. */
const BUSY_MS = 2000;

/** A node's rate is trusted after it has reported a queue for this long. */
const MIN_MS = 2000;

/** How long a node stays classified as slow, since it then gets little work to be measured by. */
const SLOW_MS = 30_000;

/** Minimum number of other nodes needed for a comparison. */
const MIN_OTHERS = 3;

interface Queue {
  readonly queuedBytes: number;
  readonly scannedBytes: number;
  readonly reportedAtMs: number;
  readonly window: RateWindow;
}

/**
 * `slow`: nodes that are degraded or run below a quarter of the median rate. `fast`: nodes known to be faster. The rest
 * are unknown. Without this classification, the last spans of a job could move from one slow node to the next.
 */
export interface SpeedClasses {
  readonly slow: ReadonlySet<NodeId>;
  readonly fast: ReadonlySet<NodeId>;
}

const ALL_UNKNOWN: SpeedClasses = { slow: new Set(), fast: new Set() };

export class MemberLoads {
  /** The last reported queue of each node. */
  readonly #waiting = new Map<NodeId, { readonly bytes: number; readonly reportedAtMs: number }>();
  readonly #queues = new Map<NodeId, Queue>();
  /** The last measured throughput of each node. */
  readonly #rates = new Map<NodeId, { readonly rate: number; readonly atMs: number }>();
  #speedClasses: { readonly view: View; readonly atMs: number; readonly speedClasses: SpeedClasses } | undefined;

  report(node: NodeId, progress: VertexProgress, nowMs: number): void {
    this.#waiting.set(node, { bytes: progress.queuedBytes, reportedAtMs: nowMs });
    // For a queued span, `activity` is the total number of bytes that its node has scanned.
    if (progress.isWaiting) this.#reportQueue(node, progress.queuedBytes, progress.activity, nowMs);
    else if (progress.queuedBytes === 0) this.#queues.delete(node);
  }

  #reportQueue(node: NodeId, queuedBytes: number, scannedBytes: number, nowMs: number): void {
    const last = this.#queues.get(node);
    const known = last !== undefined && nowMs - last.reportedAtMs < BUSY_MS ? last : undefined;
    // The report arrived out of order, or the node restarted and its old entry will soon expire.
    if (known !== undefined && scannedBytes < known.scannedBytes) return;
    const window = known?.window ?? new RateWindow(nowMs, MIN_MS, scannedBytes);
    window.record(nowMs, scannedBytes);
    this.#queues.set(node, { queuedBytes, scannedBytes, reportedAtMs: nowMs, window });
    const rate = window.rate(nowMs, scannedBytes);
    if (rate !== undefined) this.#rates.set(node, { rate, atMs: nowMs });
  }

  /** Estimates whether a node still has a queue, assuming `rate` bytes per millisecond since its last report. */
  isBusy(node: NodeId, rate: number, nowMs: number): boolean {
    const report = this.#recentReport(node, nowMs);
    return report !== undefined && report.bytes > rate * (nowMs - report.reportedAtMs);
  }

  /** Returns the bytes queued on a node, or undefined without a recent report. */
  waitingAt(node: NodeId, nowMs: number): number | undefined {
    return this.#recentReport(node, nowMs)?.bytes;
  }

  #recentReport(node: NodeId, nowMs: number): { readonly bytes: number; readonly reportedAtMs: number } | undefined {
    const report = this.#waiting.get(node);
    return report === undefined || nowMs - report.reportedAtMs >= BUSY_MS ? undefined : report;
  }

  speedClasses(view: View, nowMs: number): SpeedClasses {
    if (this.#speedClasses?.view !== view || this.#speedClasses.atMs !== nowMs) {
      this.#speedClasses = { view, atMs: nowMs, speedClasses: this.#classify(view, nowMs) };
    }
    return this.#speedClasses.speedClasses;
  }

  #classify(view: View, nowMs: number): SpeedClasses {
    if (this.#rates.size === 0 && !view.members.some(({ demoted }) => demoted === true)) return ALL_UNKNOWN;
    const lagging = view.members.flatMap(({ id, demoted }) => (demoted === true ? [id] : []));
    const rates = view.members.flatMap(({ id, threads }) => {
      const known = this.#rates.get(id);
      return known === undefined || nowMs - known.atMs >= SLOW_MS ? [] : [{ id, rate: known.rate / threads }];
    });
    if (rates.length <= MIN_OTHERS) return { slow: new Set(lagging), fast: new Set() };
    const minRate = VERY_SLOW_SHARE * medianOf(rates.map(({ rate }) => rate));
    const slow = new Set([...lagging, ...rates.flatMap(({ id, rate }) => (rate < minRate ? [id] : []))]);
    return { slow, fast: new Set(rates.flatMap(({ id }) => (slow.has(id) ? [] : [id]))) };
  }

  /** Returns a node's queued bytes and its rate in bytes per millisecond, if both are known. */
  queueOf(node: NodeId, nowMs: number): { readonly bytes: number; readonly rate: number } | undefined {
    const queue = this.#queues.get(node);
    if (queue === undefined || nowMs - queue.reportedAtMs >= BUSY_MS) return undefined;
    const rate = queue.window.rate(queue.reportedAtMs, queue.scannedBytes);
    return rate === undefined ? undefined : { bytes: queue.queuedBytes, rate };
  }
}
