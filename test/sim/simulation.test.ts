import { describe, expect, it } from "vitest";
import { ClusterSimulation } from "./cluster-simulation.js";
import { simulate, WITH_RESTRICTED, WITH_SEARCHES } from "./search-simulation.js";
import { CALM } from "./sim-options.js";
import { Tally } from "./tally.js";

const SEEDS = 300;
const BATCH = 50;

const batches = Array.from({ length: SEEDS / BATCH }, (_, batch) => batch * BATCH + 1);
const tally = new Tally();

describe("A simulated cluster", () => {
  it.each(batches)("holds every invariant, from seed %i", (first) => {
    for (let seed = first; seed < first + BATCH; seed += 1) {
      const run = new ClusterSimulation(seed).run();
      const replay = `npm run sim -- --seed ${seed} --trace; trace ${run.traceHash}, ${JSON.stringify(run.options)}`;
      expect(run.failure, replay).toBeUndefined();
      tally.addAll(run.tally);
    }
  });

  it.each([
    ["full nodes", WITH_SEARCHES],
    ["restricted nodes", WITH_RESTRICTED],
  ])("answers searches over %s exactly, or names what they lack", (_, workload) => {
    for (let seed = 1; seed <= BATCH; seed += 1) {
      const run = simulate(seed, {}, workload);
      expect(run.failure, `npm run sim -- --seed ${seed}`).toBeUndefined();
      tally.addAll(run.tally);
    }
  });

  it.each([
    ["a query waits for the member list while the issuer changes", 5],
    ["a snapshot has a holder that no member has met", 120000002],
    ["a job reads a list without digests, in which a vertex has one child", 120000005],
    ["a job returns after its snapshot was listed again", 120000236],
  ])("ends every search if %s", (_, seed) => {
    expect(simulate(seed, {}, WITH_SEARCHES).failure).toBeUndefined();
  });

  it("links a restricted node to three gateways, after one that had lost its disk listed only itself", () => {
    expect(simulate(163, {}, WITH_RESTRICTED).failure).toBeUndefined();
  });

  it.each([
    ["no gateway of a restricted holder accepts connections", 349374237, {}],
    ["the members that offer to relay are blocked too", 11, {}],
    ["the cover of a job needs a blocked holder", 92, { ...CALM, searches: 1, faultsEndMs: 1000 }],
  ])("ends every query behind a firewall in time if %s", (_, seed, options) => {
    expect(simulate(seed, {}, { ...WITH_RESTRICTED, ...options }).failure).toBeUndefined();
  });

  it("applies the shorter limits behind a firewall", () => {
    const options = { ...CALM, ...WITH_SEARCHES, firewall: "only-gossip", rejects: false } as const;
    const run = simulate(1, { protocol: { blockedAfterMs: 60_000, durabilityMs: 60_000 } }, options);
    expect(run.failure).toMatch(/has not ended after (25|30)000 ms/);
  });

  it("hit every kind of fault and every failpoint, and checked results", () => {
    expect(tally.missed()).toEqual([]);
  });

  it("finishes a job whose spans only a slow node watches, although that node lags", () => {
    expect(new ClusterSimulation(1836).run().failure).toBeUndefined();
  });

  it.each([7, 77, 177])("is deterministic, event by event: seed %i", (seed) => {
    const one = new ClusterSimulation(seed).run();
    const again = new ClusterSimulation(seed).run();
    expect(again).toEqual(one);
    expect(one.traceHash).not.toBe(new ClusterSimulation(seed + 1).run().traceHash);
  });

  it("is unchanged before the time of an omitted fault", () => {
    const lines = (without: readonly string[]): readonly string[] => {
      const said: string[] = [];
      new ClusterSimulation(22, {}, { crashes: 3, without }, (line) => said.push(line)).run();
      return said;
    };
    const whole = lines([]);
    const less = lines(["crashes#2"]);
    const at = whole.findIndex((line, index) => line !== less[index]);
    expect(at).toBeGreaterThan(100);
    expect(whole[at]).toMatch(/ crash n\d$/);
  });
});
