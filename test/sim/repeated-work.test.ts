import { describe, expect, it } from "vitest";
import { inMemory } from "../../src/job/result.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";
import { oracleTable } from "./oracle.js";
import { submitJob } from "./submit-job.js";

const FILES = [{ source: "web", path: "f0", node: null, sizeBytes: 16 * LEAF_BYTES }];
const BUCKETS = { inlineBytes: 1, partBytes: 500 };

/** Starts a job on four nodes. A merge or a finish takes `mergeMs` of simulated time, which includes its wait for a thread. */
function startJob(mergeMs: number, protocol = {}) {
  const cluster = new FaultFreeCluster(FILES, 100, protocol);
  cluster.mergeDelayMs = mergeMs;
  const nodes = [..."abcd"].map((name) => cluster.start(name, name === "a" ? undefined : "a"));
  cluster.time.runUntil(8000);
  const result = submitJob(nodes[0]);
  const finish = (): void => {
    cluster.time.runUntil(300_000, () => result() !== undefined);
    expect(inMemory(result().table)).toEqual(oracleTable(FILES));
  };
  return { cluster, nodes, finish };
}

describe("A healthy cluster with slow merges", () => {
  it.each([
    ["by hash bucket", BUCKETS],
    ["whole", {}],
  ])("does everything once if it merges %s", (_how, protocol) => {
    const { cluster, finish } = startJob(20_000, protocol);
    finish();
    const names = cluster.merges.map(({ name }) => name);
    expect(names.filter((name) => name.startsWith("bucket")).length > 1).toBe(protocol === BUCKETS);
    expect(names).toEqual([...new Set(names)]);
    expect(cluster.scans).toHaveLength(16);
  });

  it("replaces the owner of a bucket as soon as it is suspected, if it freezes", () => {
    const { cluster, nodes, finish } = startJob(20_000, BUCKETS);
    const isOfPeer = ({ name, node }): boolean => name.startsWith("bucket") && node !== "a";
    cluster.time.runUntil(300_000, () => cluster.merges.some(isOfPeer));
    const { node } = cluster.merges.find(isOfPeer);
    const [frozenAtMs, scans] = [cluster.time.nowMs, cluster.startedScans];
    nodes["abcd".indexOf(node)].process.freeze();
    // The new owner needs the frozen node's partials, so its spans are scanned again.
    cluster.time.runUntil(300_000, () => cluster.startedScans > scans);
    expect(cluster.time.nowMs - frozenAtMs).toBeLessThan(3500);
    finish();
  });
});

it("A cluster whose nodes all pause again and again repeats no scan", () => {
  const cluster = new FaultFreeCluster(FILES, 10_000, BUCKETS);
  const nodes = [..."abcd"].map((name) => cluster.start(name, name === "a" ? undefined : "a"));
  const { time } = cluster;
  time.runUntil(8000);
  const result = submitJob(nodes[0]);
  // The first pause is harmless, and shows each node that it lags. The others exceed the timeout for silence.
  for (const [turn, pauseMs] of [400, 1700, 1700, 1700].entries()) {
    for (const [index, { process }] of nodes.entries()) {
      const delayMs = 1000 + 3000 * turn + 100 * index;
      time.schedule(delayMs, () => process.freeze());
      time.schedule(delayMs + pauseMs, () => process.thaw());
    }
  }
  time.runUntil(300_000, () => result() !== undefined);
  expect(inMemory(result().table)).toEqual(oracleTable(FILES));
  expect(cluster.scannedBytes / LEAF_BYTES).toBeCloseTo(16, 1);
});
