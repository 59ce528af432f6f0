/** Bugs that the simulator found. Each scenario reverts the fix, and has the minimal setup that reproduces it. */

import { nodeId, type VertexKey } from "../../src/base/ids.js";
import { ClusterGate } from "../../src/cluster/identity/cluster-gate.js";
import { JobTable } from "../../src/cluster/job/job-table.js";
import { FailureDetector } from "../../src/cluster/membership/failure-detector.js";
import { VertexTasks } from "../../src/cluster/reduction/computing/vertex-tasks.js";
import { VertexFetch } from "../../src/cluster/reduction/fetching/vertex-fetch.js";
import { VertexFetches } from "../../src/cluster/reduction/vertex-fetches.js";
import { FileCheckSchedule } from "../../src/node/driver/file-check-schedule.js";
import { VertexWorker } from "../../src/node/driver/vertex-worker.js";
import type { Exchange } from "../../src/ports/exchange.js";
import type { Store } from "../../src/ports/store.js";
import { type NamedMutation, replaceMethod, replacing } from "./mutation.js";
import { CALM } from "./sim-options.js";

const LOSSES = 5;

/** Every value that it claims to have is missing for the first few reads. */
function losingStore(store: Store): Store {
  const losses = new Map<VertexKey, number>();
  return replacing(store, {
    hasVertex: (key) => store.getVertex(key) !== undefined,
    getVertex: (key) => {
      const lost = (losses.get(key) ?? 0) + 1;
      losses.set(key, lost);
      return lost > LOSSES ? store.getVertex(key) : undefined;
    },
  });
}

/** Its first request for each vertex is lost. */
function forgetfulExchange(exchange: Exchange): Exchange {
  const requested = new Set<string>();
  return replacing(exchange, {
    pull: (from, request, events) => {
      if (requested.has(request.vertex)) return exchange.pull(from, request, events);
      requested.add(request.vertex);
      return () => undefined;
    },
  });
}

/** All requests for several slices at once are lost. */
const withoutSlices = (exchange: Exchange): Exchange =>
  replacing(exchange, {
    pull: (from, request, events) =>
      request.want?.kind === "slices" ? () => undefined : exchange.pull(from, request, events),
  });

/** A node counts as working once it has been asked, even if it never responded. */
const countSilentAttempts = () => replaceMethod(VertexFetch, "isLive", () => () => true);

/** Spans that take a slow node a long time. */
const SLOW = { ...CALM, maxFileLeaves: 40, jobs: 3, calmMs: 100 } as const;

const REWRITES_WITH_A_BROKEN_LINK = { rewrites: 6, grayLinks: 1, partitions: 3, calmMs: 100 } as const;

export const SCENARIOS: { readonly [name: string]: NamedMutation } = {
  "a pull that arrives before its job's announcement makes another node scan": {
    decorate: (ports) => ({
      ...ports,
      exchange: replacing(ports.exchange, {
        pull: (from, request, events) =>
          ports.exchange.pull(from, request, {
            onProgress: (progress) => events.onProgress(progress),
            onPartial: (...given) => events.onPartial(...given),
            onLocations: (...given) => events.onLocations?.(...given),
            onFailure: (failure, detail) =>
              events.onFailure(failure === "unknown-job" ? "unreachable" : failure, detail),
          }),
      }),
    }),
    options: { ...CALM, nodes: 5, files: 3, maxFileLeaves: 40, jobs: 3 },
    found: /no fault occurred, but/,
    withinSeeds: 100,
  },
  "types are widened after the deadline, and input not yet reread is omitted": {
    patch: () =>
      replaceMethod(
        JobTable,
        "restart",
        (restartJob) =>
          function coverAtOnce(this: JobTable, nowMs, entry, manifest) {
            restartJob.call(this, nowMs, entry, manifest);
            if (!entry.isOverdue || !entry.rootHere) return;
            this.effects.push({ kind: "cover", jobId: entry.id, record: entry.record });
            entry.covering = true;
          },
      ),
    options: { ...CALM, nodes: 2, files: 3, maxFileLeaves: 40, jobs: 2, hasPrivateFiles: true, gone: 1, lateTypes: 1 },
    found: /but every node could read/,
    withinSeeds: 300,
  },
  "a member whose first record arrives after its disconnection is considered alive": {
    patch: () => {
      const putBack = [
        replaceMethod(FailureDetector, "hasJustDisconnected", () => () => false),
        // The gate also drops messages from unknown, unconnected peers.
        replaceMethod(
          ClusterGate,
          "step",
          (step) =>
            function letAllIn(this: ClusterGate, nowMs, input) {
              return input.kind === "message" ? [{ kind: "pass", input }] : step.call(this, nowMs, input);
            },
        ),
      ];
      return () => {
        for (const restore of putBack) restore();
      };
    },
    options: { ...CALM, nodes: 2, files: 1, jobs: 1, gone: 1, slowTailMs: 400, calmMs: 0, faultsEndMs: 120 },
    found: /views disagree/,
    withinSeeds: 400,
  },
  "a straggler restarts a job that has expired everywhere else": {
    patch: () => replaceMethod(JobTable, "isRetired", () => () => false),
    options: { ...CALM, nodes: 6, retentionMs: 3000, crashes: 4, partitions: 2, pauses: 2, faultsEndMs: 20_000 },
    found: /resurrected job \w+ after it expired/,
    withinSeeds: 200,
  },
  "a child's value that the store lost before its merge fails the job": {
    patch: () =>
      replaceMethod(
        VertexTasks,
        "childrenLost",
        () =>
          function giveUp(this: VertexTasks, key) {
            this.failed(key, "failed", "lost");
          },
      ),
    decorate: (ports) => ({ ...ports, store: losingStore(ports.store) }),
    options: { ...CALM, nodes: 2, jobs: 3, files: 3, maxFileLeaves: 40, appends: 1 },
    found: /ended FAILED: lost/,
    withinSeeds: 100,
  },
  "a higher vertex fails only if all nodes agree, and some cannot reach the holder that changed": {
    patch: () =>
      replaceMethod(
        VertexFetch,
        "verdict",
        (verdict) =>
          function asOfSpans(this: VertexFetch, view, failFast) {
            const { isSpan } = this;
            Object.assign(this, { isSpan: true });
            const found = verdict.call(this, view, failFast);
            Object.assign(this, { isSpan });
            return found;
          },
      ),
    options: { ...CALM, nodes: 3, files: 2, maxFileLeaves: 40, rewrites: 2, grayLinks: 1, calmMs: 100 },
    found: /has no result/,
    withinSeeds: 400,
  },
  "a node that saw the input change waits for nodes that cannot reach a holder": {
    patch: () => {
      const putBack = [
        replaceMethod(VertexFetch, "shouldCheckLocally", () => () => false),
        replaceMethod(
          VertexFetch,
          "verdict",
          (verdict) =>
            function likeAnyOther(this: VertexFetch, view, failFast) {
              return verdict.call(this, { ...view, self: nodeId("nobody") }, failFast);
            },
        ),
      ];
      return () => {
        for (const restore of putBack) restore();
      };
    },
    options: {
      ...CALM,
      nodes: 7,
      files: 2,
      maxFileLeaves: 40,
      jobs: 3,
      inlineBytes: 170,
      ...REWRITES_WITH_A_BROKEN_LINK,
    },
    found: /has no result/,
    withinSeeds: 20,
  },
  "the puller of a split span waits for every holder to report that its file changed": {
    patch: () =>
      replaceMethod(
        VertexFetches,
        "attemptFailed",
        (attemptFailed) =>
          function asOfPeers(this: VertexFetches, fetch, attempt, failure, detail) {
            Object.assign(attempt, { pull: attempt.pull ?? Number.NaN });
            attemptFailed.call(this, fetch, attempt, failure, detail);
          },
      ),
    options: { ...SLOW, nodes: 3, files: 4, rewrites: 6, grayLinks: 1, calmMs: 3000, faultsEndMs: 9900 },
    found: /has no result/,
    withinSeeds: 200,
  },
  "a slow span is not duplicated because a previously asked node has not responded": {
    patch: countSilentAttempts,
    decorate: (ports) => ({ ...ports, exchange: forgetfulExchange(ports.exchange) }),
    options: { ...SLOW, nodes: 3, files: 2, slowNodes: 2, faultsEndMs: 4000 },
    found: /has no result/,
    withinSeeds: 400,
  },
  "slices whose batch request is lost are never requested separately": {
    patch: () => replaceMethod(VertexFetch, "isBatchFailed", () => () => false),
    decorate: (ports) => ({ ...ports, exchange: withoutSlices(ports.exchange) }),
    options: { ...CALM, nodes: 3, files: 2, maxFileLeaves: 40, inlineBytes: 1 },
    found: /has no result/,
    withinSeeds: 20,
  },
  "a slow node reads a large span of a truncated file to its end": {
    patch: () => replaceMethod(FileCheckSchedule, "isDue", () => () => false),
    options: { ...SLOW, nodes: 3, files: 1, truncations: 2, slowNodes: 2 },
    found: /has no result/,
    withinSeeds: 400,
  },
  "a root's value that the store lost fails the job": {
    patch: () =>
      replaceMethod(
        VertexWorker,
        "finish",
        (finish) =>
          function giveUp(this: VertexWorker, key, manifest, events) {
            const onLost = (): void => events.onFailed(new Error("lost"));
            finish.call(this, key, manifest, { ...events, onLost });
          },
      ),
    options: { ...CALM, nodes: 2, jobs: 3, brokenDisks: 8, maxFileLeaves: 1, files: 1, calmMs: 100 },
    found: /ended FAILED: lost/,
    withinSeeds: 400,
  },
};
