/**
 * The best answer that can be had when a job's deadline has passed. It is merged from the largest vertices whose files all have
 * a reader. If one of them does not come in time, its children take its place. A span that does not come is left out.
 */

import type { VertexKey } from "../../base/ids.js";
import { childrenOf, filesOf, spansOf, type Vertex } from "../../job/tree.js";
import type { Attempt } from "./fetching/attempt.js";
import { VertexFetch } from "./fetching/vertex-fetch.js";
import type { JobContext } from "./job-context.js";
import { MAX_LOSSES, refetched } from "./lost-values.js";
import type { ReductionState } from "./reduction-state.js";

export class Cover {
  readonly context: JobContext;
  readonly #state: ReductionState;
  readonly #missing: Vertex[] = [];
  #fetches: readonly VertexFetch[];
  /** When each fetch is given up. */
  readonly #untilMs = new WeakMap<VertexFetch, number>();
  #losses = 0;
  isOver = false;

  constructor(context: JobContext, state: ReductionState) {
    this.context = context;
    this.#state = state;
    this.#fetches = this.#timed(this.#readable(context.root).map((vertex) => this.#fetchOf(vertex)));
  }

  get fetches(): readonly VertexFetch[] {
    return this.#fetches;
  }

  get isComplete(): boolean {
    return this.#fetches.every((fetch) => fetch.isDone);
  }

  /** Replaces the fetches that are late by their children. Returns the late ones, which the caller has to end. */
  giveUp(): readonly VertexFetch[] {
    const late = this.#fetches.filter((fetch) => !fetch.isDone && this.#isLate(fetch));
    if (late.length === 0) return [];
    const children = late.flatMap(({ vertex }) => this.#below(vertex)).flatMap((child) => this.#readable(child));
    const others = this.#fetches.filter((fetch) => !late.includes(fetch));
    this.#fetches = this.#timed([...others, ...children.map((vertex) => this.#fetchOf(vertex))]);
    return late;
  }

  /** Fetches lost values again, with a new deadline. Returns the old fetches, which the caller has to end. */
  refetch(lost: readonly VertexKey[]): readonly VertexFetch[] | "too-often" {
    this.#losses += 1;
    if (this.#losses > MAX_LOSSES) return "too-often";
    const ended = this.#fetches.filter((fetch) => lost.includes(fetch.key));
    this.#fetches = this.#timed(refetched(this.#fetches, lost));
    this.isOver = false;
    return ended;
  }

  #fetchOf(vertex: Vertex): VertexFetch {
    return new VertexFetch(this.context, vertex, undefined);
  }

  /** The same fetches; those that are new begin now. */
  #timed(fetches: readonly VertexFetch[]): readonly VertexFetch[] {
    const { nowMs, options } = this.#state;
    for (const fetch of fetches) {
      if (!this.#untilMs.has(fetch)) this.#untilMs.set(fetch, nowMs + options.protocol.coverMs);
    }
    return fetches;
  }

  /** A span has until its deadline, unless all holders refuse it. A higher vertex is late as soon as it stands still. */
  #isLate(fetch: VertexFetch): boolean {
    const { nowMs, view, options } = this.#state;
    const { attempts, bytes } = fetch;
    if (attempts.length === 0 && options.hasValue(fetch.key)) return false;
    if (nowMs >= (this.#untilMs.get(fetch) ?? 0)) return true;
    if (fetch.isSpan) return attempts.length === 0 && fetch.candidates(view).every((node) => fetch.isRefusedBy(node));
    // Whoever has all of it is merging, and says nothing new meanwhile.
    const isStill = ({ advancedAtMs, progress }: Attempt): boolean =>
      nowMs - advancedAtMs >= options.protocol.coverStillMs && (progress?.doneBytes ?? 0) < bytes;
    return attempts.length > 0 && attempts.every(isStill);
  }

  get doneBytes(): number {
    return this.#fetches.reduce((sum, fetch) => sum + this.context.bytesOf(fetch.vertex), 0);
  }

  /** Files of the manifest that lack at least one span. */
  get missingFiles(): readonly number[] {
    const files = new Set<number>();
    for (const span of this.#missing) {
      const { first, end } = filesOf(this.context.shape, span);
      for (let file = first; file < end; file += 1) files.add(file);
    }
    return [...files].sort((left, right) => left - right);
  }

  /** The largest vertices at or below this one that are here, or whose spans all have somebody who can read them. */
  #readable(vertex: Vertex): readonly Vertex[] {
    if (this.#state.options.hasValue(this.context.keyOf(vertex))) return [vertex];
    const placement = this.context.placement(this.#state.view);
    const spans = spansOf(this.context.shape, vertex);
    if (spans.every((span) => placement.candidatesOf(span).length > 0)) return [vertex];
    return this.#below(vertex).flatMap((child) => this.#readable(child));
  }

  #below(vertex: Vertex): readonly Vertex[] {
    if (!this.context.isSpan(vertex)) return childrenOf(this.context.shape, vertex);
    this.#missing.push(vertex);
    return [];
  }
}
