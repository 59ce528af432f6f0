/**
 * Straggler mitigation, for spans that would be late although no node has failed:
 *
 * - A span in a very long queue moves to another node (queue-balancer.ts).
 * - A span queued on a busy node moves to an idle holder.
 * - Near the end of a job, a large queued span is split, so that several nodes scan its children.
 * - A slow scan is duplicated on another node (slow-spans.ts).
 */

import type { NodeId } from "../../../base/ids.js";
import { lazy } from "../../../base/lazy.js";
import { isDivisible, isRun, LEAF_BYTES } from "../../../job/tree.js";
import type { Attempt } from "../fetching/attempt.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { ReductionState } from "../reduction-state.js";
import { queuedBytesOf } from "../root-progress.js";
import { medianOf } from "../speeds/slowness.js";
import { QueueBalancer, type Waiting } from "./queue-balancer.js";
import { SlowSpans } from "./slow-spans.js";
import { IdleThreads } from "./takeover-candidates.js";

/**
 * A span is one of the last if fewer than this many spans of its size are queued per thread. A lower value leaves
 * threads idle at the end of a job, and a higher one splits spans needlessly.
 */
const LAST_SPANS = 1.5;

/** With this many spans per thread, healthy nodes finish almost together, and splitting would cost more than it saves. */
const FINE_SPANS_PER_THREAD = 7;

export interface LateSpanActions {
  /** Requests a span from a second node. With `isMove`, the node that starts first keeps it. */
  ask(fetch: VertexFetch, node: NodeId, isMove: boolean): void;
  /** Moves a queued span to another node. */
  move(fetch: VertexFetch, from: Attempt, to: NodeId): void;
  /** Computes a queued span from its children. */
  split(fetch: VertexFetch): void;
}

export class LateSpans {
  readonly #state: ReductionState;
  readonly #actions: LateSpanActions;
  readonly #slow: SlowSpans;
  readonly #balancer: QueueBalancer;
  /** Queued bytes and threads on other nodes, computed at most once per round. */
  #elsewhere: { readonly bytes: number; readonly threads: number } | undefined;

  constructor(state: ReductionState, actions: LateSpanActions) {
    this.#state = state;
    this.#actions = actions;
    this.#slow = new SlowSpans(state, (fetch, node) => actions.ask(fetch, node, false), actions.split);
    this.#balancer = new QueueBalancer(state, actions.move);
  }

  advance(): void {
    const groups: (readonly VertexFetch[])[] = [];
    for (const { state, children } of this.#state.tasks.values()) {
      // No other node can take over the spans of listed files.
      if (state === "gathering" && children[0]?.context.manifest.expandedFrom === undefined) groups.push(children);
    }
    // In a job with a single span, the root is that span.
    for (const { root } of this.#state.jobs.values()) if (root?.isSpan === true) groups.push([root]);
    const fetches: VertexFetch[] = [];
    for (const group of groups) for (const fetch of group) if (!fetch.isDone) fetches.push(fetch);
    if (fetches.length === 0) return;
    const idle = lazy(() => new IdleThreads(this.#state, fetches));
    for (const fetch of fetches) this.#slow.recordRate(fetch);
    for (const group of groups) this.#slow.duplicateSlow(group, idle);
    this.#elsewhere = undefined;
    const waiting = this.#balancer.balance(this.#waiting(fetches), fetches);
    if (waiting.length > 0) this.#moveToIdle(waiting, idle());
  }

  #waiting(fetches: readonly VertexFetch[]): readonly Waiting[] {
    const waiting: Waiting[] = [];
    for (const fetch of fetches) {
      const attempt = fetch.isSpan ? fetch.waiting(this.#state) : undefined;
      if (attempt !== undefined) waiting.push({ fetch, attempt });
    }
    return waiting;
  }

  /** Starts with the most recently requested spans, which their nodes would scan last. */
  #moveToIdle(waiting: readonly Waiting[], idle: IdleThreads): void {
    for (const { fetch, attempt } of [...waiting].reverse()) {
      if (this.#shouldSplit(fetch)) {
        this.#actions.split(fetch);
        continue;
      }
      if (!idle.isAny || this.#isShortEnd(fetch, attempt)) continue;
      const node = idle.nodeFor(fetch, (id) => this.#isSooner(fetch, attempt, id));
      if (node === undefined) continue;
      idle.take(node);
      this.#actions.ask(fetch, node, true);
    }
  }

  /** Tests whether the span is the last few lines of a file in a job with runs. A pull would cost more than scanning them here. */
  #isShortEnd({ context, vertex, bytes }: VertexFetch, { pull }: Attempt): boolean {
    const isEnd = vertex.kind === "range" && bytes < LEAF_BYTES;
    return isEnd && pull === undefined && context.placement(this.#state.view).hasRuns;
  }

  /** Tests whether an idle but possibly slow node would finish before the busy one. */
  #isSooner({ work, bytes }: VertexFetch, { node }: Attempt, idle: NodeId): boolean {
    const { rates, loads, nowMs } = this.#state;
    const rate = rates.at(work, idle);
    const queue = loads.queueOf(node, nowMs);
    return rate === undefined || queue === undefined || bytes * queue.rate < rate * (queue.bytes + bytes);
  }

  /** Tests whether a span takes long enough to leave other threads idle. */
  #shouldSplit(fetch: VertexFetch): boolean {
    const { rates, view, options, tasks } = this.#state;
    const { context, vertex, bytes, isSplit } = fetch;
    if (isSplit || this.#waitingPerThread() > LAST_SPANS * bytes) return false;
    // A split would join the slow local scan that the queued attempt is meant to replace.
    if (tasks.get(fetch.taskKey)?.state === "working") return false;
    const rate = medianOf(rates.of(fetch.work));
    if (rate === 0 || bytes <= rate * options.protocol.splitSpanMs) return false;
    const holders = new Set(fetch.candidates(view));
    const threads = view.members.reduce((sum, { id, threads }) => sum + (holders.has(id) ? threads : 0), 0);
    const isCoarse = FINE_SPANS_PER_THREAD * threads * bytes > context.bytesOf(context.root);
    // A run that turns out to be late can still be split or stopped.
    const mayBeLate =
      !isRun(vertex) && view.members.some(({ state, demoted }) => state === "suspect" || state === "dead" || demoted);
    const isPeerDone = [...holders].some((id) => id !== view.self && !this.#state.hasOwnWork(id, context));
    const leavesThreadIdle = isPeerDone || queuedBytesOf(tasks) <= (options.scanSlots - 1) * bytes;
    return ((isCoarse && leavesThreadIdle) || mayBeLate) && holders.size > 1 && isDivisible(context.shape, vertex);
  }

  /** Returns the average queued bytes per thread, over the nodes with recent reports. */
  #waitingPerThread(): number {
    const { tasks, options } = this.#state;
    this.#elsewhere ??= this.#findElsewhere();
    const { bytes, threads } = this.#elsewhere;
    return (bytes + queuedBytesOf(tasks)) / (threads + options.scanSlots);
  }

  #findElsewhere(): { readonly bytes: number; readonly threads: number } {
    const { loads, view, nowMs } = this.#state;
    let [bytes, threads] = [0, 0];
    for (const member of view.members) {
      const waiting = member.id === view.self ? undefined : loads.waitingAt(member.id, nowMs);
      if (waiting === undefined) continue;
      bytes += waiting;
      threads += member.threads;
    }
    return { bytes, threads };
  }
}
