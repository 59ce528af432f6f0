/** The queue length and throughput of each member, from its latest progress reports. */

import type { NodeId } from "../../../base/ids.js";
import type { View } from "../../member.js";
import type { VertexProgress } from "../reduction-events.js";
import { medianOf, VERY_SLOW_SHARE } from "./pace.js";
import { PaceWindow } from "./pace-window.js";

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
  readonly heardAtMs: number;
  readonly window: PaceWindow;
}

/**
 * `slow`: nodes that are degraded or run below a quarter of the median rate. `fast`: nodes known to be faster. The rest
 * are unknown. Without this classification, the last spans of a job could move from one slow node to the next.
 */
export interface Grades {
  readonly slow: ReadonlySet<NodeId>;
  readonly well: ReadonlySet<NodeId>;
}

const ALL_UNKNOWN: Grades = { slow: new Set(), well: new Set() };

export class MemberLoads {
  /** The last reported queue of each node. */
  readonly #waiting = new Map<NodeId, { readonly bytes: number; readonly heardAtMs: number }>();
  readonly #queues = new Map<NodeId, Queue>();
  /** The last measured throughput of each node. */
  readonly #paces = new Map<NodeId, { readonly pace: number; readonly atMs: number }>();
  #grades: { readonly view: View; readonly atMs: number; readonly grades: Grades } | undefined;

  heard(node: NodeId, progress: VertexProgress, nowMs: number): void {
    this.#waiting.set(node, { bytes: progress.queuedBytes, heardAtMs: nowMs });
    // For a queued span, `activity` is the total number of bytes that its node has scanned.
    if (progress.isWaiting) this.#heardQueue(node, progress.queuedBytes, progress.activity, nowMs);
    else if (progress.queuedBytes === 0) this.#queues.delete(node);
  }

  #heardQueue(node: NodeId, queuedBytes: number, scannedBytes: number, nowMs: number): void {
    const last = this.#queues.get(node);
    const known = last !== undefined && nowMs - last.heardAtMs < BUSY_MS ? last : undefined;
    // The report arrived out of order, or the node restarted and its old entry will soon expire.
    if (known !== undefined && scannedBytes < known.scannedBytes) return;
    const window = known?.window ?? new PaceWindow(nowMs, MIN_MS, scannedBytes);
    window.heard(nowMs, scannedBytes);
    this.#queues.set(node, { queuedBytes, scannedBytes, heardAtMs: nowMs, window });
    const pace = window.pace(nowMs, scannedBytes);
    if (pace !== undefined) this.#paces.set(node, { pace, atMs: nowMs });
  }

  /** Estimates whether a node still has a queue, assuming `rate` bytes per millisecond since its last report. */
  isBusy(node: NodeId, pace: number, nowMs: number): boolean {
    const heard = this.#heardOfLate(node, nowMs);
    return heard !== undefined && heard.bytes > pace * (nowMs - heard.heardAtMs);
  }

  /** Returns the bytes queued on a node, or undefined without a recent report. */
  waitingAt(node: NodeId, nowMs: number): number | undefined {
    return this.#heardOfLate(node, nowMs)?.bytes;
  }

  #heardOfLate(node: NodeId, nowMs: number): { readonly bytes: number; readonly heardAtMs: number } | undefined {
    const heard = this.#waiting.get(node);
    return heard === undefined || nowMs - heard.heardAtMs >= BUSY_MS ? undefined : heard;
  }

  grades(view: View, nowMs: number): Grades {
    if (this.#grades?.view !== view || this.#grades.atMs !== nowMs) {
      this.#grades = { view, atMs: nowMs, grades: this.#findGrades(view, nowMs) };
    }
    return this.#grades.grades;
  }

  #findGrades(view: View, nowMs: number): Grades {
    if (this.#paces.size === 0 && !view.members.some(({ demoted }) => demoted === true)) return ALL_UNKNOWN;
    const lagging = view.members.flatMap(({ id, demoted }) => (demoted === true ? [id] : []));
    const paces = view.members.flatMap(({ id, threads }) => {
      const known = this.#paces.get(id);
      return known === undefined || nowMs - known.atMs >= SLOW_MS ? [] : [{ id, pace: known.pace / threads }];
    });
    if (paces.length <= MIN_OTHERS) return { slow: new Set(lagging), well: new Set() };
    const leastPace = VERY_SLOW_SHARE * medianOf(paces.map(({ pace }) => pace));
    const slow = new Set([...lagging, ...paces.flatMap(({ id, pace }) => (pace < leastPace ? [id] : []))]);
    return { slow, well: new Set(paces.flatMap(({ id }) => (slow.has(id) ? [] : [id]))) };
  }

  /** Returns a node's queued bytes and its rate in bytes per millisecond, if both are known. */
  queueOf(node: NodeId, nowMs: number): { readonly bytes: number; readonly pace: number } | undefined {
    const queue = this.#queues.get(node);
    if (queue === undefined || nowMs - queue.heardAtMs >= BUSY_MS) return undefined;
    const pace = queue.window.pace(queue.heardAtMs, queue.scannedBytes);
    return pace === undefined ? undefined : { bytes: queue.queuedBytes, pace };
  }
}
