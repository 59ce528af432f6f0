/**
 * Injected bugs in computing vertices: which node to pull from, what to merge, which bytes to count, and when a value
 * is still valid.
 */

import { digestOf } from "../../src/base/digest.js";
import type { VertexKey } from "../../src/base/ids.js";
import { Placement } from "../../src/cluster/placement/placement.js";
import { Cover } from "../../src/cluster/reduction/cover.js";
import { VertexFetch } from "../../src/cluster/reduction/fetching/vertex-fetch.js";
import { vertexName } from "../../src/job/tree.js";
import { VertexKeys } from "../../src/job/vertex-key.js";
import type { OpenOutcome } from "../../src/ports/source-catalog.js";
import { type NamedMutation, replaceGetter, replaceMethod, replacing } from "./mutation.js";
import { ONE_BROKEN_LINK } from "./record-mutations.js";
import { CALM, type SimOptions } from "./sim-options.js";

const NEVER_MS = Number.POSITIVE_INFINITY;

const WRONG_VALUE =
  /wrong value|conflicting value|wrong result|merges a partial of|has no result|previewed .* (over \d+ bytes but reports|with extra lines)/;
/** Enough files and leaves for a tree of several levels. */
const NO_FAULTS: Partial<SimOptions> = { ...CALM, nodes: 5, files: 3, maxFileLeaves: 40 };

export const ENGINE_MUTATIONS: { readonly [name: string]: NamedMutation } = {
  "a result with values that did not fit their types": {
    decorate: (ports) => ({ ...ports, planner: replacing(ports.planner, { widen: () => undefined }) }),
    options: { ...NO_FAULTS, lateTypes: 1 },
    found: /did not fit/,
    withinSeeds: 10,
  },
  "no retry on another node": {
    protocol: { pullSilenceMs: NEVER_MS, pullStallMs: NEVER_MS },
    options: { ...ONE_BROKEN_LINK, loss: 0.2, hasPrivateFiles: false },
    found: /has no result/,
    withinSeeds: 200,
  },
  "no fallback owner": {
    patch: () =>
      replaceMethod(
        Placement,
        "candidatesOf",
        (candidatesOf) =>
          function onlyOwner(this: Placement, vertex) {
            return candidatesOf.call(this, vertex).slice(0, 1);
          },
      ),
    options: { ...ONE_BROKEN_LINK, hasPrivateFiles: false, files: 4, maxFileLeaves: 40, nodes: 3 },
    found: /has no result/,
    withinSeeds: 200,
  },
  "no duplication of slow spans": {
    protocol: { rateWindowMs: NEVER_MS },
    options: { ...CALM, nodes: 3, files: 2, maxFileLeaves: 40, jobs: 3, slowNodes: 2, calmMs: 100 },
    found: /has no result/,
    withinSeeds: 400,
  },
  "retrying elsewhere by elapsed time": {
    patch: () =>
      replaceMethod(
        VertexFetch,
        "applyProgress",
        (received) =>
          function asSilent(this: VertexFetch, attempt, progress, nowMs) {
            const unwanted = received.call(this, attempt, progress, nowMs);
            attempt.advancedAtMs = attempt.startedAtMs;
            return unwanted;
          },
      ),
    protocol: { pullStallMs: 1000 },
    // Two jobs that wait for one span may legitimately move it to two nodes.
    options: { ...NO_FAULTS, jobs: 1, maxFileLeaves: 20 },
    found: /no fault occurred, but/,
    withinSeeds: 400,
  },
  "a child merged twice": {
    decorate: (ports) => ({
      ...ports,
      executor: replacing(ports.executor, {
        merge: (map, partials, events) => ports.executor.merge(map, [...partials, ...partials.slice(0, 1)], events),
      }),
    }),
    options: NO_FAULTS,
    found: WRONG_VALUE,
    withinSeeds: 20,
  },
  "a slice counted twice in a bucket": {
    decorate: (ports) => ({
      ...ports,
      executor: replacing(ports.executor, {
        merge: (map, partials, events, first) => {
          const twice = first === undefined ? partials : [...partials, ...partials.slice(0, 1)];
          return ports.executor.merge(map, twice, events, first);
        },
      }),
    }),
    options: { ...NO_FAULTS, inlineBytes: 1 },
    found: WRONG_VALUE,
    withinSeeds: 20,
  },
  "a bucket counted twice": {
    decorate: (ports) => ({
      ...ports,
      exchange: replacing(ports.exchange, {
        pull: (from, request, events) => {
          const { want } = request;
          if (want?.kind !== "part") return ports.exchange.pull(from, request, events);
          const first = { ...want, part: { ...want.part, prefix: 0 } };
          return ports.exchange.pull(from, { ...request, want: first }, events);
        },
      }),
    }),
    options: { ...NO_FAULTS, inlineBytes: 1 },
    found: WRONG_VALUE,
    withinSeeds: 20,
  },
  "an omitted child": {
    decorate: (ports) => ({
      ...ports,
      executor: replacing(ports.executor, {
        merge: (map, partials, events) => ports.executor.merge(map, partials.slice(1), events),
      }),
    }),
    options: NO_FAULTS,
    found: WRONG_VALUE,
    withinSeeds: 20,
  },
  "a line at a range border counted twice": {
    decorate: (ports) => ({
      ...ports,
      executor: replacing(ports.executor, {
        scan: ({ work, map, ranges }, events) => {
          const longer = ranges.map((range) => (range.end < range.scanSize ? { ...range, end: range.end + 1 } : range));
          return ports.executor.scan({ work, map, ranges: longer }, events);
        },
      }),
    }),
    options: NO_FAULTS,
    found: WRONG_VALUE,
    withinSeeds: 20,
  },
  "input not checked again after the scan": {
    decorate: (ports) => {
      const opened = new Map<unknown, OpenOutcome>();
      return {
        ...ports,
        catalog: replacing(ports.catalog, {
          open: (file, done) => {
            const known = opened.get(file);
            if (known !== undefined) return done(known);
            ports.catalog.open(file, (found) => {
              if (typeof found !== "string") opened.set(file, found);
              done(found);
            });
          },
        }),
      };
    },
    options: { ...NO_FAULTS, rewrites: 2 },
    found: WRONG_VALUE,
    withinSeeds: 200,
  },
  "keys that ignore the content": {
    patch: () =>
      replaceMethod(VertexKeys, "keyOf", () => (vertex) => digestOf(vertexName(vertex)) as string as VertexKey),
    options: { ...NO_FAULTS, rewrites: 2, jobs: 3 },
    found: WRONG_VALUE,
    withinSeeds: 100,
  },
  "a node that does not decline another version": {
    saysAnyVersion: true,
    options: { otherVersions: 2, hasPrivateFiles: false, nodes: 6, newIssuers: 0 },
    // The node that would finish the job checks the version again, and fails it.
    found: /ended FAILED: the job was planned by another version/,
    withinSeeds: 20,
  },
  "a cover that does not name what is missing": {
    patch: () => replaceGetter(Cover, "missingFiles", () => []),
    options: { ...CALM, nodes: 5, files: 4, gone: 1, hasPrivateFiles: true, calmMs: 1000 },
    found: /wrong result|without naming a file|coverage/,
    withinSeeds: 100,
  },
  "unverified checksums": {
    disk: { isTrusting: true },
    options: { bitFlips: 6, crashes: 4, tornWrites: 0.5 },
    found: /checksum|wrong|copies|no result|lost|views|no host|saw n\d+ at \d+ and then/,
    withinSeeds: 200,
  },
};
