import { describe, expect, it, vi } from "vitest";
import { ReductionCore } from "../../src/cluster/reduction/reduction-core.js";
import { inMemory } from "../../src/job/result.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";
import { oracleTable } from "./oracle.js";
import { submitJob } from "./submit-job.js";
import { nameOf } from "./toy-sources.js";

// The version is hashed into every key, so it would act as a seed of the placement that changes with each release.
vi.mock("../../src/job/manifest.js", async (original) => ({ ...(await original()), SEMANTICS_VERSION: 11 }));

const FILES = 24;
const THREADS = 16;

/** Starts eight nodes over shared files, whose spans have 16 leaves. All times are simulated. */
function eightNodes(leaves: number, leafMs: number, protocol = {}, hasRuns = false) {
  const files = Array.from({ length: FILES }, (_, file) => {
    return { source: "web", path: `f${file}`, node: null, sizeBytes: leaves * LEAF_BYTES };
  });
  const cluster = new FaultFreeCluster(files, leafMs, protocol, 1);
  cluster.hasRuns = hasRuns;
  const nodes = [..."abcdefgh"].map((name) => cluster.start(name, name === "a" ? undefined : "a"));
  const { time } = cluster;
  const run = (clientKey: string) => {
    time.runUntil(time.nowMs + 8000);
    const [scans, bytes, startMs] = [cluster.startedScans, cluster.scannedBytes, time.nowMs];
    const result = submitJob(nodes[0], clientKey);
    time.runUntil(startMs + 60_000, () => result() !== undefined);
    expect(inMemory(result().table)).toEqual(oracleTable(files));
    return {
      scans: cluster.startedScans - scans,
      leaves: (cluster.scannedBytes - bytes) / LEAF_BYTES,
      ms: time.nowMs - startMs,
    };
  };
  return { cluster, files, nodes, run, idealMs: (FILES * leaves * leafMs) / THREADS };
}

describe("A job that is placed in runs", () => {
  it.each([
    ["small", {}],
    ["large", { inlineBytes: 1, partBytes: 1000 }],
  ])("scans each span once, and each file on one node, if its partials are %s", (_size, protocol) => {
    const { cluster, run } = eightNodes(171, 20, protocol);
    expect(run("job").scans).toBe(FILES * 11);
    expect(new Set(cluster.scans.map(({ node, range }) => `${node} ${range.split("@")[0]}`)).size).toBe(FILES);
  });

  it("scans nothing again after a ninth node joins", () => {
    const { cluster, run } = eightNodes(171, 20);
    run("first");
    cluster.start("i", "a");
    expect(["w", "x", "y", "z"].map((clientKey) => run(clientKey).scans)).toEqual([0, 0, 0, 0]);
  });

  it("scans only the changed spans after an append", () => {
    const { cluster, files, run } = eightNodes(171, 20);
    run("first");
    // This completes the last span, and adds three more.
    files[0].sizeBytes += 41 * LEAF_BYTES;
    cluster.sources.append(nameOf(files[0]), 41 * LEAF_BYTES, cluster.time.nowMs);
    expect(run("second").scans).toBe(4);
  });

  it.each([
    [43, 72],
    [171, 20],
    [171, 3],
  ])("does not wait for a node that is ten times slower (%i leaves of %i ms)", (leaves, leafMs) => {
    for (const slow of [1, 3, 5]) {
      const { cluster, nodes, run, idealMs } = eightNodes(leaves, leafMs);
      cluster.time.schedule(8000, () => {
        nodes[slow].process.slowness = 10;
      });
      expect(run("job").ms).toBeLessThan(1.5 * idealMs + 1200);
    }
  });
});

describe("A job whose spans are scanned as runs", () => {
  const LARGE = { inlineBytes: 1, partBytes: 10_000 };
  const SIZES = [
    ["small", {}],
    ["large", LARGE],
  ];

  it.each(SIZES)(
    "scans every byte once, and seals fewer than half as many partials, if its partials are %s",
    (_size, protocol) => {
      const { run } = eightNodes(171, 20, protocol, true);
      const { scans, leaves } = run("job");
      expect(leaves).toBe(FILES * 171);
      expect(scans).toBeLessThan((FILES * 11) / 2);
    },
  );

  it.each(SIZES)("scans only the changed spans after each append, and nothing after a join (%s)", (_size, protocol) => {
    const { cluster, files, run } = eightNodes(86, 20, protocol, true);
    run("first");
    const rescanned = [1, 30, 100].map((leaves) => {
      const tail = (files[0].sizeBytes / LEAF_BYTES) % 16;
      files[0].sizeBytes += leaves * LEAF_BYTES;
      cluster.sources.append(nameOf(files[0]), leaves * LEAF_BYTES, cluster.time.nowMs);
      return run(`after ${leaves}`).leaves - leaves - tail;
    });
    cluster.start("i", "a");
    // A span that is moved may start on both nodes. The cached prefix has at least five.
    expect(Math.max(...rescanned)).toBeLessThan(2 * 16);
    expect(run("last").leaves).toBe(0);
  });

  it.each(SIZES)("stops long runs, wastes nothing by that, and finds their pieces again (%s)", (_size, protocol) => {
    const { cluster, run } = eightNodes(86, 20, { ...protocol, maxRunMs: 500 }, true);
    const first = run("first");
    expect([first.scans > FILES * 3, first.leaves]).toEqual([true, FILES * 86]);
    cluster.start("i", "a");
    expect(run("second").leaves).toBe(0);
  });

  it.each([
    [10, 86, 40],
    [10, 171, 20],
    [2, 86, 40],
  ])("does not wait for a node that is %i times slower (%i leaves of %i ms)", (slowness, leaves, leafMs) => {
    for (const slow of [1, 5]) {
      const { cluster, nodes, run, idealMs } = eightNodes(leaves, leafMs, {}, true);
      cluster.time.schedule(8000, () => {
        nodes[slow].process.slowness = slowness;
      });
      expect(run("job").ms).toBeLessThan(1.5 * idealMs + 1200);
    }
  });

  it.each([1, 4, 7])("repeats only the work of a node that is killed halfway (node %i)", (victim) => {
    const { cluster, nodes, run, idealMs } = eightNodes(171, 20, LARGE, true);
    cluster.time.schedule(8000 + idealMs / 2, () => nodes[victim].crash());
    // Half of its share, and one span that is moved and starts on both nodes.
    expect(run("job").leaves).toBeLessThanOrEqual(FILES * 171 * (1 + 0.5 / 8) + 16);
  });
});

it("A long exchange of hash buckets starts no second root", () => {
  const files = [{ source: "web", path: "f0", node: null, sizeBytes: 16 * LEAF_BYTES }];
  const cluster = new FaultFreeCluster(files, 1500, { inlineBytes: 1, partBytes: 100, mergingBytes: 100 });
  const [first] = [..."abcd"].map((name) => cluster.start(name, name === "a" ? undefined : "a"));
  cluster.time.runUntil(8000);
  const step = vi.spyOn(ReductionCore.prototype, "step");
  const result = submitJob(first);
  cluster.time.runUntil(300_000, () => result() !== undefined);
  const roots = new Set(step.mock.calls.flatMap(([, input], call) => (input.root ? step.mock.contexts[call] : [])));
  step.mockRestore();
  expect(inMemory(result().table)).toEqual(oracleTable(files));
  expect(cluster.time.nowMs - cluster.scans.at(-1).atMs).toBeGreaterThan(10_000);
  expect(roots.size).toBe(1);
});
