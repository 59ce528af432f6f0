/** Finds nodes that can take over a span. */

import type { NodeId } from "../../../base/ids.js";
import type { Member } from "../../member.js";
import { fullView } from "../../member.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { ReductionState } from "../reduction-state.js";

/** Yields the other healthy holders of a span: fast nodes first, slow nodes last. */
export function* takeoverCandidates(fetch: VertexFetch, state: ReductionState): Iterable<NodeId> {
  const { view, loads, nowMs } = state;
  const { slow, fast } = loads.speedClasses(view, nowMs);
  const members = new Map(view.members.map((member) => [member.id, member]));
  const isOther = (node: NodeId): boolean => {
    const member = members.get(node);
    return member !== undefined && isHealthy(member);
  };
  const others = fetch.otherCandidates(state).filter(isOther);
  yield* others.filter((node) => fast.has(node));
  yield* others.filter((node) => !fast.has(node) && !slow.has(node));
  yield* others.filter((node) => slow.has(node));
}

const isHealthy = ({ state, demoted }: Member): boolean => state === "alive" && demoted !== true;

/** Estimates how many more spans each healthy member could start immediately. */
export class IdleThreads {
  readonly #state: ReductionState;
  readonly #fast: ReadonlySet<NodeId>;
  readonly #threads: Map<NodeId, number>;

  constructor(state: ReductionState, fetches: readonly VertexFetch[]) {
    const { view, loads, rates, nowMs, tasks, options } = state;
    this.#state = state;
    const { slow, fast } = loads.speedClasses(view, nowMs);
    this.#fast = fast;
    const idle = fullView(view).members.filter((member) => {
      return isHealthy(member) && !slow.has(member.id) && !loads.isBusy(member.id, rates.lastOf(member.id), nowMs);
    });
    this.#threads = new Map(idle.map(({ id, threads }) => [id, threads]));
    for (const fetch of fetches) {
      if (!fetch.isSpan || fetch.isDone) continue;
      for (const { node } of fetch.liveAttempts(state)) this.take(node);
    }
    const ownSpans = [...tasks.values()].filter((task) => task.isSpan).length;
    this.#threads.delete(view.self);
    const isSelfIdle = ownSpans < options.scanSlots && idle.some(({ id }) => id === view.self);
    if (isSelfIdle) this.#threads.set(view.self, options.scanSlots - ownSpans);
  }

  get isAny(): boolean {
    return this.#threads.size > 0;
  }

  /** Returns an idle holder of the span, preferably a fast one. */
  nodeFor(fetch: VertexFetch, predicate: (node: NodeId) => boolean = () => true): NodeId | undefined {
    if (!this.isAny) return undefined;
    const placement = fetch.context.placement(this.#state.view);
    const source = fetch.file?.source ?? "";
    const isFree = (node: NodeId): boolean =>
      this.has(node) &&
      !this.#state.hasOwnWork(node, fetch.context) &&
      placement.mayAssist(node, source) &&
      predicate(node);
    if (![...this.#threads.keys()].some(isFree)) return undefined;
    const others = fetch.otherCandidates(this.#state);
    return others.find((node) => this.#fast.has(node) && isFree(node)) ?? others.find(isFree);
  }

  has(node: NodeId): boolean {
    return this.#threads.has(node);
  }

  /** Marks one of the node's threads as busy. */
  take(node: NodeId): void {
    const left = (this.#threads.get(node) ?? 0) - 1;
    if (left > 0) this.#threads.set(node, left);
    else this.#threads.delete(node);
  }
}
