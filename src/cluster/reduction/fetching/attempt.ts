/** One request to one node for a vertex, with its latest progress report and scan rate. */

import type { NodeId } from "../../../base/ids.js";
import type { View } from "../../member.js";
import type { Protocol } from "../../protocol.js";
import type { Pull, VertexProgress } from "../reduction-events.js";
import { RateWindow } from "../speeds/rate-window.js";
import type { Measurement } from "../speeds/slowness.js";
import type { PeerContacts } from "./peer-contacts.js";

/** The state needed to evaluate an attempt. */
export interface AttemptContext {
  readonly nowMs: number;
  readonly view: View;
  /** Members that are known to be alive. */
  readonly alive: ReadonlySet<NodeId>;
  readonly protocol: Protocol;
  readonly contacts: PeerContacts;
  /** See `own-lag.ts`. */
  readonly patienceMs: number;
}

/** Tests whether a node is alive, or is suspected although it still answers pulls. */
export const isResponsive = (node: NodeId, { alive, contacts, nowMs, protocol, patienceMs }: AttemptContext): boolean =>
  alive.has(node) || nowMs - contacts.heardAtMs(node) < protocol.pullSilenceMs + patienceMs;

/** A scan measurement and the node that it came from. */
export interface SpanMeasurement extends Measurement {
  readonly node: NodeId;
}

/** Minimum window for measuring a scan rate: two progress reports. */
const RATE_WINDOW_MS = 1000;
/** A reply waits behind those of other pulls for at most this many stall timeouts, in case its request was lost. */
const MAX_QUEUED_STALLS = 10;

export class Attempt {
  readonly node: NodeId;
  /** Undefined for a local attempt. */
  readonly pull: Pull | undefined;
  /** This attempt takes over a span that is queued on a busy node. */
  readonly isMove: boolean;
  /** When the request was sent, or when the span was last reported as queued. */
  startedAtMs: number;
  reportedAtMs: number;
  advancedAtMs: number;
  /** The scan is so slow that the vertex is treated as unassigned. */
  isVerySlow = false;
  /** The latest report, if any. */
  progress: VertexProgress | undefined;
  #rate: RateWindow;

  constructor(node: NodeId, pull: Pull | undefined, isMove: boolean, nowMs: number) {
    this.node = node;
    this.pull = pull;
    this.isMove = isMove;
    this.startedAtMs = nowMs;
    this.reportedAtMs = nowMs;
    this.advancedAtMs = nowMs;
    this.#rate = new RateWindow(nowMs, RATE_WINDOW_MS);
  }

  /** Records a progress report. Returns false if it arrived out of order. */
  update(progress: VertexProgress, nowMs: number): boolean {
    const { isWaiting, activity, doneBytes } = progress;
    const before = this.progress;
    this.reportedAtMs = nowMs;
    // A scan that has started is never queued again.
    if (isWaiting && before?.isWaiting === false) return false;
    if (activity !== before?.activity || doneBytes !== before.doneBytes) this.advancedAtMs = nowMs;
    // Time in the queue does not count toward the scan rate.
    if (isWaiting || (before?.isWaiting === true && doneBytes === 0)) {
      this.startedAtMs = nowMs;
      this.#rate = new RateWindow(nowMs, RATE_WINDOW_MS);
    } else {
      this.#rate.record(nowMs, doneBytes);
    }
    this.progress = progress;
    return true;
  }

  /** Returns the current scan rate, once the scan has run for `minMs`. */
  measure(minMs: number): SpanMeasurement | undefined {
    const progress = this.progress;
    if (progress === undefined || progress.isWaiting) return undefined;
    const rate = this.#rate.rate(this.reportedAtMs, progress.doneBytes);
    if (rate === undefined || this.reportedAtMs - this.startedAtMs < minMs) return undefined;
    return { node: this.node, doneBytes: progress.doneBytes, rate };
  }

  /** Tests whether the node has been silent for `silenceMs`, has stalled, or is not known to be alive. */
  isOverdue(context: AttemptContext, silenceMs: number): boolean {
    const { nowMs, protocol, alive, patienceMs } = context;
    if (nowMs - this.advancedAtMs >= protocol.pullStallMs + patienceMs) return true;
    if (this.pull === undefined) return false;
    if (nowMs - this.reportedAtMs >= silenceMs + patienceMs) return true;
    return patienceMs > 0 ? !isResponsive(this.node, context) : !alive.has(this.node);
  }

  /** Like {@link isOverdue}, for a bucket or a slice. These queue on the connection, so the peer's other replies count too. */
  isShuffleOverdue(context: AttemptContext, silenceMs: number): boolean {
    const { protocol, contacts } = context;
    const nowMs = context.nowMs - context.patienceMs;
    const stalledMs = nowMs - this.advancedAtMs;
    if (this.pull === undefined || this.node === context.view.self) return stalledMs >= protocol.pullStallMs;
    if (!isResponsive(this.node, context) || stalledMs >= MAX_QUEUED_STALLS * protocol.pullStallMs) return true;
    const sinceDataMs = nowMs - contacts.receivedAtMs(this.node);
    return (
      Math.min(stalledMs, sinceDataMs) >= protocol.pullStallMs ||
      Math.min(nowMs - this.reportedAtMs, sinceDataMs) >= silenceMs
    );
  }
}
