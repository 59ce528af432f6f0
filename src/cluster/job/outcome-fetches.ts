/**
 * Decides when to fetch an outcome of one job that peers have announced. Each declined replica and each beacon of a lagging
 * root causes announcements, and fetching a large result for all of them would overload the nodes.
 */

import type { NodeId } from "../../base/ids.js";

interface Fetch {
  /** Undefined once the announced version has arrived. */
  from: NodeId | undefined;
  atMs: number;
  /** The peers that have announced the same version since. They are asked if this fetch fails. */
  readonly fallbacks: Set<NodeId>;
}

export class OutcomeFetches {
  readonly #byVersion = new Map<string, Fetch>();

  /** Returns whether to fetch `version` now. It is not fetched again within `pauseMs`, unless the fetch fails. */
  begin(version: string, from: NodeId, nowMs: number, pauseMs: number): boolean {
    const known = this.#byVersion.get(version);
    if (known !== undefined && nowMs - known.atMs < pauseMs) {
      known.fallbacks.add(from);
      return false;
    }
    this.#byVersion.set(version, { from, atMs: nowMs, fallbacks: new Set() });
    return true;
  }

  /** Records that a peer has replied with the version `received`, or with none. Returns the peers to ask next. */
  end(from: NodeId, received: string | undefined, nowMs: number): readonly NodeId[] {
    const next: NodeId[] = [];
    for (const [version, fetch] of this.#byVersion) {
      if (version === received) fetch.from = undefined;
      if (fetch.from !== from) continue;
      const [fallback] = fetch.fallbacks;
      if (fallback === undefined) this.#byVersion.delete(version);
      else {
        fetch.fallbacks.delete(fallback);
        fetch.from = fallback;
        fetch.atMs = nowMs;
        next.push(fallback);
      }
    }
    return next;
  }
}
