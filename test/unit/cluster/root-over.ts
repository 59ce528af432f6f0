/** A node that computes a job's root, with span progress supplied by the test. */

import { nodeId, type VertexKey } from "../../../src/base/ids.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { ReductionCore } from "../../../src/cluster/reduction/reduction-core.js";
import type {
  Pull,
  ReductionEffect,
  VertexFailure,
  VertexProgress,
} from "../../../src/cluster/reduction/reduction-events.js";
import type { Manifest } from "../../../src/job/manifest.js";
import { viewOf } from "./cluster-cores.js";

export type PullEffect = Extract<ReductionEffect, { kind: "pull" }>;

export const WORKING: VertexProgress = { doneBytes: 0, queuedBytes: 0, isWaiting: false, activity: 0 };
export const WAITING: VertexProgress = { doneBytes: 0, queuedBytes: 50, isWaiting: true, activity: 0 };

/**
 * The root of a job over one file, on a node outside the ring, so that every span is pulled from a peer with one
 * thread.
 */
export function rootOver(manifest: Manifest, members: string) {
  const values = new Set<VertexKey>();
  const view = viewOf("a", members);
  const core = new ReductionCore(
    { ...view, self: nodeId("z") },
    {
      protocol: protocolWith(),
      scanSlots: 0,
      failFast: false,
      hasValue: (key) => values.has(key),
      sizeOf: () => undefined,
      finishOf: () => undefined,
      bucketBytesOf: () => 1,
      topKOrderOf: () => undefined,
      firstRowsOf: () => undefined,
      executorActivity: () => 0,
    },
  );
  let nowMs = 0;
  const pullsOf = (effects: readonly ReductionEffect[]): readonly PullEffect[] =>
    effects.filter((effect) => effect.kind === "pull");
  const first = pullsOf(core.step(0, { kind: "work", manifest, root: true, isNew: false }));
  return {
    first,
    hear: (pull: Pull, progress: VertexProgress): readonly ReductionEffect[] =>
      core.step(nowMs, { kind: "pull-progress", pull, progress }),
    done: (pull: Pull, isFound = false): readonly ReductionEffect[] =>
      core.step(nowMs, { kind: "pull-done", pull, isFound }),
    refused: (pull: Pull, failure: VertexFailure): readonly PullEffect[] =>
      pullsOf(core.step(nowMs, { kind: "pull-failed", pull, failure, detail: "web:access.log" })),
    at: (ms: number): readonly PullEffect[] => {
      nowMs = ms;
      return pullsOf(core.step(nowMs, { kind: "tick" }));
    },
    tick: (ms: number): readonly ReductionEffect[] => {
      nowMs = ms;
      return core.step(nowMs, { kind: "tick" });
    },
    wait: (ms: number): void => {
      nowMs = ms;
    },
    /** One of the members reports event loop lag. */
    lags: (degraded: string): readonly PullEffect[] => {
      const demoted = view.members.map((known) => (known.id === degraded ? { ...known, demoted: true } : known));
      return pullsOf(core.step(nowMs, { kind: "view", view: { self: nodeId("z"), members: demoted } }));
    },
    join: (members2: string): readonly PullEffect[] => {
      const next = { ...viewOf("a", members2), self: nodeId("z") };
      return pullsOf(core.step(nowMs, { kind: "view", view: next }));
    },
  };
}
