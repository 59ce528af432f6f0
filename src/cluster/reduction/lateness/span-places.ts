/** Finds nodes that can take over a span. */

import type { NodeId } from "../../../base/ids.js";
import type { Member } from "../../member.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { ReductionState } from "../reduction-state.js";

/** Yields the other healthy holders of a span: fast nodes first, slow nodes last. */
export function* otherPlaces(fetch: VertexFetch, state: ReductionState): Iterable<NodeId> {
  const { view, loads, nowMs } = state;
  const { slow, well } = loads.grades(view, nowMs);
  const members = new Map(view.members.map((member) => [member.id, member]));
  const isOther = (node: NodeId): boolean => {
    const member = members.get(node);
    return member !== undefined && isWell(member);
  };
  const others = fetch.othersToAsk(state).filter(isOther);
  yield* others.filter((node) => well.has(node));
  yield* others.filter((node) => !well.has(node) && !slow.has(node));
  yield* others.filter((node) => slow.has(node));
}

const isWell = ({ state, demoted }: Member): boolean => state === "alive" && demoted !== true;

/** Estimates how many more spans each healthy member could start immediately. */
export class IdleThreads {
  readonly #state: ReductionState;
  readonly #known: ReadonlySet<NodeId>;
  readonly #threads: Map<NodeId, number>;

  constructor(state: ReductionState, fetches: readonly VertexFetch[]) {
    const { view, loads, paces, nowMs, tasks, options } = state;
    this.#state = state;
    const { slow, well } = loads.grades(view, nowMs);
    this.#known = well;
    const idle = view.members.filter((member) => {
      return isWell(member) && !slow.has(member.id) && !loads.isBusy(member.id, paces.lastOf(member.id), nowMs);
    });
    this.#threads = new Map(idle.map(({ id, threads }) => [id, threads]));
    for (const fetch of fetches) {
      if (!fetch.isSpan || fetch.isDone) continue;
      for (const { node } of fetch.heardOf(state)) this.take(node);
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
  placeFor(fetch: VertexFetch, isMeant: (node: NodeId) => boolean = () => true): NodeId | undefined {
    if (!this.isAny) return undefined;
    const isFree = (node: NodeId): boolean => this.has(node) && isMeant(node);
    const others = fetch.othersToAsk(this.#state);
    return others.find((node) => this.#known.has(node) && isFree(node)) ?? others.find(isFree);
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
