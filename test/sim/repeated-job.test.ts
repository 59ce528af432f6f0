import { describe, expect, it } from "vitest";
import type { Protocol } from "../../src/cluster/protocol.js";
import { inMemory } from "../../src/job/result.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";
import { oracleTable } from "./oracle.js";
import { submitJob } from "./submit-job.js";

/**
 * Starts three nodes over one shared file, and runs a job while one of them is slow. `repeat` runs the job under several keys,
 * so that its root changes, and returns the number of scans that were started.
 */
function afterFirstJob(leaves: number, spanLevel = 0, protocol: Partial<Protocol> = {}) {
  const files = [{ source: "web", path: "f0", node: null, sizeBytes: leaves * LEAF_BYTES }];
  const cluster = new FaultFreeCluster(files, 200, protocol, spanLevel);
  const nodes = [cluster.start("a"), cluster.start("b", "a"), cluster.start("c", "a")] as const;
  const { time } = cluster;
  time.runUntil(8000);
  const run = (clientKey: string): void => {
    const result = submitJob(nodes[0], clientKey);
    time.runUntil(time.nowMs + 60_000, () => result() !== undefined);
    const table = result()?.table;
    expect(table && inMemory(table)).toEqual(oracleTable(files));
    time.runUntil(time.nowMs + 200);
  };
  nodes[1].process.slowness = 3;
  run("first");
  nodes[1].process.slowness = 1;
  const repeat = (): number => {
    const before = cluster.startedScans;
    for (const clientKey of ["w", "x", "y", "z"]) run(clientKey);
    return cluster.startedScans - before;
  };
  return { nodes, time, repeat };
}

describe("A repeated job over a shared source starts no scan", () => {
  it.each([
    ["spans moved to idle nodes", 90, 0, {}],
    ["spans were split", 112, 1, {}],
    ["spans were split, and their parents were too large to merge", 112, 1, { inlineBytes: 1, partBytes: 1000 }],
  ])("after %s", (_name, leaves, spanLevel, protocol) => {
    expect(afterFirstJob(leaves, spanLevel, protocol).repeat()).toBe(0);
  });

  it("while a node is degraded, so that its spans have other owners", () => {
    const { nodes, time, repeat } = afterFirstJob(90, 0, { degradedLagMs: 0, demotionMs: 60_000 });
    nodes[2].process.freeze();
    time.runUntil(time.nowMs + 800);
    nodes[2].process.thaw();
    time.runUntil(time.nowMs + 2000);
    expect(nodes[0].driver?.view().members).toContainEqual(expect.objectContaining({ id: "c", demoted: true }));
    expect(repeat()).toBe(0);
  });
});

it("A repeated job is exact if a node that has cached spans has just crashed", () => {
  const { nodes, repeat } = afterFirstJob(112, 1, { inlineBytes: 1, partBytes: 1000 });
  nodes[2].crash();
  expect(repeat()).toBeGreaterThan(0);
});
