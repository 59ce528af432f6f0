/** One request to one node for a vertex, with its latest progress report and scan rate. */

import type { NodeId } from "../../../base/ids.js";
import type { View } from "../../member.js";
import type { Protocol } from "../../protocol.js";
import type { Measure } from "../lateness/pace.js";
import { PaceWindow } from "../lateness/pace-window.js";
import type { Pull, VertexProgress } from "../reduction-events.js";

/** The state needed to evaluate an attempt. */
export interface Moment {
  readonly nowMs: number;
  readonly view: View;
  /** Members that are known to be alive. */
  readonly alive: ReadonlySet<NodeId>;
  readonly protocol: Protocol;
}

/** A scan measurement and the node that it came from. */
export interface SpanMeasure extends Measure {
  readonly node: NodeId;
}

/** Minimum window for measuring a scan rate: two progress reports. */
const PACE_MS = 1000;

export class Attempt {
  readonly node: NodeId;
  /** Undefined for a local attempt. */
  readonly pull: Pull | undefined;
  /** This attempt takes over a span that is queued on a busy node. */
  readonly isMove: boolean;
  /** When the request was sent, or when the span was last reported as queued. */
  startedAtMs: number;
  heardAtMs: number;
  advancedAtMs: number;
  /** The scan is so slow that the vertex is treated as unassigned. */
  isVerySlow = false;
  /** The latest report, if any. */
  progress: VertexProgress | undefined;
  #pace: PaceWindow;

  constructor(node: NodeId, pull: Pull | undefined, isMove: boolean, nowMs: number) {
    this.node = node;
    this.pull = pull;
    this.isMove = isMove;
    this.startedAtMs = nowMs;
    this.heardAtMs = nowMs;
    this.advancedAtMs = nowMs;
    this.#pace = new PaceWindow(nowMs, PACE_MS);
  }

  /** Records a progress report. Returns false if it arrived out of order. */
  hear(progress: VertexProgress, nowMs: number): boolean {
    const { isWaiting, activity, doneBytes } = progress;
    const before = this.progress;
    this.heardAtMs = nowMs;
    // A scan that has started is never queued again.
    if (isWaiting && before?.isWaiting === false) return false;
    if (activity !== before?.activity || doneBytes !== before.doneBytes) this.advancedAtMs = nowMs;
    // Time in the queue does not count toward the scan rate.
    if (isWaiting || (before?.isWaiting === true && doneBytes === 0)) {
      this.startedAtMs = nowMs;
      this.#pace = new PaceWindow(nowMs, PACE_MS);
    } else {
      this.#pace.heard(nowMs, doneBytes);
    }
    this.progress = progress;
    return true;
  }

  /** Returns the current scan rate, once the scan has run for `minMs`. */
  measure(leastMs: number): SpanMeasure | undefined {
    const progress = this.progress;
    if (progress === undefined || progress.isWaiting) return undefined;
    const pace = this.#pace.pace(this.heardAtMs, progress.doneBytes);
    if (pace === undefined || this.heardAtMs - this.startedAtMs < leastMs) return undefined;
    return { node: this.node, doneBytes: progress.doneBytes, pace };
  }

  /** Tests whether the node has been silent for `silenceMs`, has stalled, or is not known to be alive. */
  isOverdue({ nowMs, protocol, alive }: Moment, silenceMs: number): boolean {
    if (nowMs - this.advancedAtMs >= protocol.pullStallMs) return true;
    if (this.pull === undefined) return false;
    if (nowMs - this.heardAtMs >= silenceMs) return true;
    return !alive.has(this.node);
  }
}
