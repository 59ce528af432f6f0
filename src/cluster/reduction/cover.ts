/**
 * The best result available after a job's deadline, merged from the largest vertices whose files are all readable. A
 * vertex that does not arrive in time is replaced by its children, and a span that does not arrive is omitted.
 */

import type { VertexKey } from "../../base/ids.js";
import { childrenOf, filesOf, spansOf, type Vertex } from "../../job/tree.js";
import { isBlockedIn, type View } from "../member.js";
import type { Protocol } from "../protocol.js";
import type { Attempt } from "./fetching/attempt.js";
import { VertexFetch } from "./fetching/vertex-fetch.js";
import type { JobContext } from "./job-context.js";
import { MAX_LOSSES, refetched } from "./lost-values.js";

/** The part of `ReductionState` that a cover reads. */
interface CoverState {
  readonly view: View;
  readonly nowMs: number;
  readonly options: {
    readonly protocol: Protocol;
    readonly hasValue: (key: VertexKey) => boolean;
    readonly latestView?: () => View;
  };
}

export class Cover {
  readonly context: JobContext;
  readonly #state: CoverState;
  readonly #missing: Vertex[] = [];
  #fetches: readonly VertexFetch[];
  /** The deadline of each fetch. */
  readonly #untilMs = new WeakMap<VertexFetch, number>();
  #losses = 0;
  isOver = false;

  constructor(context: JobContext, state: CoverState) {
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

  /** Replaces late fetches with their children. Returns the late fetches, which the caller must end. */
  replaceLate(): readonly VertexFetch[] {
    const late = this.#fetches.filter((fetch) => !fetch.isDone && this.#isLate(fetch));
    if (late.length === 0) return [];
    const children = late.flatMap(({ vertex }) => this.#below(vertex)).flatMap((child) => this.#readable(child));
    const others = this.#fetches.filter((fetch) => !late.includes(fetch));
    this.#fetches = this.#timed([...others, ...children.map((vertex) => this.#fetchOf(vertex))]);
    return late;
  }

  /** Refetches lost values with a new deadline. Returns the old fetches, which the caller must end. */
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

  /** Sets the deadline of each new fetch, and returns its argument. */
  #timed(fetches: readonly VertexFetch[]): readonly VertexFetch[] {
    const { nowMs, options } = this.#state;
    for (const fetch of fetches) {
      if (!this.#untilMs.has(fetch)) this.#untilMs.set(fetch, nowMs + options.protocol.coverMs);
    }
    return fetches;
  }

  /**
   * A span is late at its deadline, or when all holders refuse it. A higher vertex is also late as soon as it stalls.
   * Neither waits for holders that are blocked.
   */
  #isLate(fetch: VertexFetch): boolean {
    const { nowMs, view, options } = this.#state;
    const { attempts, bytes } = fetch;
    if (attempts.length === 0 && options.hasValue(fetch.key)) return false;
    if (nowMs >= (this.#untilMs.get(fetch) ?? 0)) return true;
    if (this.#isBlocked(fetch.vertex) && !options.hasValue(fetch.key)) return true;
    if (fetch.isSpan) return attempts.length === 0 && fetch.candidates(view).every((node) => fetch.isRefusedBy(node));
    // A node that has all the children is merging, and reports no progress meanwhile.
    const isStalled = ({ advancedAtMs, progress }: Attempt): boolean =>
      nowMs - advancedAtMs >= options.protocol.coverStallMs && (progress?.doneBytes ?? 0) < bytes;
    return attempts.length > 0 && attempts.every(isStalled);
  }

  /** Tests whether this node can call no holder of some span at or below the vertex. */
  #isBlocked(vertex: Vertex): boolean {
    const latest = this.#state.options.latestView?.();
    if (latest?.obstacles === undefined) return false;
    const placement = this.context.placement(this.#state.view);
    return spansOf(this.context.shape, vertex).some((span) =>
      placement.candidatesOf(span).every((node) => isBlockedIn(latest, node)),
    );
  }

  get doneBytes(): number {
    return this.#fetches.reduce((sum, fetch) => sum + this.context.bytesOf(fetch.vertex), 0);
  }

  /** Indexes of the files with at least one missing span. */
  get missingFiles(): readonly number[] {
    const files = new Set<number>();
    for (const span of this.#missing) {
      const { first, end } = filesOf(this.context.shape, span);
      for (let file = first; file < end; file += 1) files.add(file);
    }
    return [...files].sort((left, right) => left - right);
  }

  /** Returns the largest vertices at or below this one that are available locally or whose spans all have a holder. */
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
