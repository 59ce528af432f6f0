/** Bugs in the state machines of gateways and restricted nodes. */

import { GatewayCore } from "../../src/cluster/links/gateway-core.js";
import { UplinksCore } from "../../src/cluster/links/uplinks-core.js";
import type { UplinksInput } from "../../src/cluster/links/uplinks-events.js";
import { type Mutation, type NamedMutation, replaceMethod } from "./mutation.js";
import { WITH_RESTRICTED } from "./search-simulation.js";
import { CALM } from "./sim-options.js";

const QUIET = { ...CALM, ...WITH_RESTRICTED, firewall: "none", nodes: 5 } as const;

type GatewayStep = GatewayCore<unknown>["step"];

const gatewayWith = (step: (original: GatewayStep) => GatewayStep): Mutation => ({
  patch: () =>
    replaceMethod(
      GatewayCore<unknown>,
      "step",
      (original) =>
        function (this: GatewayCore<unknown>, ...given) {
          return step(original.bind(this))(...given);
        },
    ),
});

const uplinksIgnoring = (isIgnored: (input: UplinksInput) => boolean): Mutation => ({
  patch: () =>
    replaceMethod(
      UplinksCore,
      "step",
      (step) =>
        function (this: UplinksCore, now, random, input) {
          return step.call(this, now, random, isIgnored(input) ? { kind: "tick" } : input);
        },
    ),
});

export const LINK_MUTATIONS: { readonly [name: string]: NamedMutation } = {
  "a gateway does not suspect a member whose link has closed": {
    ...gatewayWith(
      (step) =>
        (...given) =>
          step(...given).map((effect) => (effect.kind === "update" ? { ...effect, unlinked: [] } : effect)),
    ),
    options: { ...QUIET, restrictedOutages: 3 },
    found: /is down, but \w+ lists it as alive/,
    withinSeeds: 20,
  },
  "a gateway admits a clone that is linked to no gateway of the original": {
    ...gatewayWith(
      (step) =>
        (...given) =>
          step(...given).map((effect) => {
            if (effect.kind !== "update") return effect;
            const records = effect.records.map(({ restricted: { sources = [], gateways = [] } = {}, ...record }) => ({
              ...record,
              restricted: { sources, gateways },
            }));
            return { ...effect, records };
          }),
    ),
    options: { ...QUIET, clones: 1 },
    found: /two processes are linked/,
    withinSeeds: 20,
  },
  "a restricted node does not replace a lost link": {
    ...uplinksIgnoring(({ kind }) => kind === "lost"),
    options: { ...QUIET, gatewayCrashes: 2 },
    found: /has \d of 3 links/,
    withinSeeds: 10,
  },
  "a restricted node ignores the cluster's time": {
    ...uplinksIgnoring((input) => input.kind === "message" && input.message.kind === "clock"),
    options: { ...QUIET, skewMs: 86_400_000 },
    found: /does not report the clock/,
    withinSeeds: 5,
  },
};
