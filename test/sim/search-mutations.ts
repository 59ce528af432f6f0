/** Bugs in small queries and in the client's snapshot. */

import { SnapshotMachine } from "../../src/client/remote/snapshot-machine.js";
import { NOTHING_SCANNED } from "../../src/node/small/combine-replies.js";
import { HolderTree } from "../../src/node/small/holder-tree.js";
import { type Mutation, type NamedMutation, replaceMethod } from "./mutation.js";
import { WITH_SEARCHES } from "./search-simulation.js";
import { CALM } from "./sim-options.js";

/** Callers assume that a live member can be called, and wait for its replica without a limit. */
const ALIVE_MEANS_REACHABLE: Mutation = {
  protocol: { durabilityMs: Number.POSITIVE_INFINITY },
  decorate: ({ memberCheck: _, ...ports }) => ports,
};

export const SEARCH_MUTATIONS: { readonly [name: string]: NamedMutation } = {
  "a result waits for a replica behind a firewall": {
    ...ALIVE_MEANS_REACHABLE,
    options: { ...CALM, ...WITH_SEARCHES, firewall: "only-gossip" },
    found: /has not ended/,
    withinSeeds: 10,
  },
  "no member relays the calls in a blocked direction": {
    ...ALIVE_MEANS_REACHABLE,
    options: { ...CALM, ...WITH_SEARCHES, firewall: "one-direction", nodes: 3, otherVersions: 0 },
    found: /another member reaches each holder|has not ended/,
    withinSeeds: 20,
  },
  "a failed scan of a small query counts as empty": {
    patch: () =>
      replaceMethod(
        HolderTree,
        "ask",
        (ask) =>
          function (this: HolderTree, request, terms, done, lifetime) {
            const hidden: typeof done = (reply) =>
              done(
                request.action === "scan" && reply.scan === "unscanned" ? { ...reply, scan: NOTHING_SCANNED } : reply,
              );
            ask.call(this, request, terms, hidden, lifetime);
          },
      ),
    options: { ...CALM, ...WITH_SEARCHES, firewall: "none", crashes: 4 },
    found: /has a wrong result/,
    withinSeeds: 20,
  },
  "a small query waits forever for a silent holder": {
    patch: () =>
      replaceMethod(
        HolderTree,
        "ask",
        (ask) =>
          function (this: HolderTree, request, terms, done, lifetime) {
            ask.call(
              this,
              request,
              terms,
              (reply) => reply.holders.length === request.tasks.length && done(reply),
              lifetime,
            );
          },
      ),
    options: { ...CALM, ...WITH_SEARCHES, firewall: "none", crashes: 4 },
    found: /has not ended/,
    withinSeeds: 20,
  },
  "each query of a snapshot lists the files again": {
    patch: () =>
      replaceMethod(
        SnapshotMachine,
        "replied",
        (replied) =>
          function (this: SnapshotMachine, reply) {
            replied.call(this, { ...reply, state: undefined });
          },
      ),
    options: { ...CALM, ...WITH_SEARCHES, firewall: "none", appends: 6 },
    found: /has a wrong result/,
    withinSeeds: 20,
  },
};
