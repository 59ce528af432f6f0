import { describe, expect, it } from "vitest";
import { jobIdOf } from "../../src/job/request.js";
import { inMemory, type ResultTable } from "../../src/job/result.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";
import { oracleTable } from "./oracle.js";
import { submitJob } from "./submit-job.js";

const tableOf = (job: FinishedJob | undefined): ResultTable | undefined => job?.table && inMemory(job.table);

const FILES = [{ source: "web", path: "f0", node: null, sizeBytes: 90 * LEAF_BYTES }];

describe("A long job in a healthy cluster", () => {
  it("scans every span once, even though spans are queued for far longer than the stall timeout", () => {
    const cluster = new FaultFreeCluster(FILES, 4000);
    const first = cluster.start("a");
    for (const name of ["b", "c"]) cluster.start(name, "a");
    cluster.time.runUntil(1000);
    const result = submitJob(first);
    cluster.time.runUntil(300_000, () => result() !== undefined);
    expect(tableOf(result())).toEqual(oracleTable(FILES));
    expect(cluster.scans).toHaveLength(90);
    expect(new Set(cluster.scans.map(({ range }) => range)).size).toBe(90);
    expect(cluster.wastedMs).toBeLessThan(100);
  });

  it("splits its last large spans across nodes, and still reads every byte once", () => {
    const files = [{ source: "web", path: "f0", node: null, sizeBytes: 96 * LEAF_BYTES }];
    const cluster = new FaultFreeCluster(files, 200, {}, 1);
    const first = cluster.start("a");
    cluster.start("b", "a");
    cluster.time.runUntil(8000);
    const result = submitJob(first);
    cluster.time.runUntil(300_000, () => result() !== undefined);
    expect(tableOf(result())).toEqual(oracleTable(files));
    expect(cluster.wastedMs).toBe(0);
    // Six spans of 3.2 s would take four threads 6.4 s; all of the work divided by four is 4.8 s.
    expect(cluster.time.nowMs).toBeLessThan(8000 + 6000);
  });

  it("keeps every thread of many nodes busy until nearly the end", () => {
    const idleMs = ["f", "g", "h", "i"].map((name) => {
      const files = Array.from({ length: 24 }, (_, file) => {
        return { source: "web", path: `${name}${file}`, node: null, sizeBytes: 42 * LEAF_BYTES };
      });
      const cluster = new FaultFreeCluster(files, 200, {}, 1);
      const first = cluster.start("a");
      for (const other of ["b", "c", "d", "e", "f", "g", "h"]) cluster.start(other, "a");
      cluster.time.runUntil(10_000);
      const result = submitJob(first);
      cluster.time.runUntil(300_000, () => result() !== undefined);
      expect(tableOf(result())).toEqual(oracleTable(files));
      const lastBeganMs = Math.max(...cluster.scans.map(({ atMs }) => atMs)) - 10_000;
      return lastBeganMs - (24 * 42 * 200) / 16;
    });
    // A span takes 3.2 s. Subtract the work per thread, for 16 threads.
    expect(Math.max(...idleMs)).toBeLessThan(1000);
  });

  it("merges many groups by hash bucket, with equally little waste and soon after the last scan", () => {
    const cluster = new FaultFreeCluster(FILES, 100, { inlineBytes: 1, partBytes: 1000 });
    const first = cluster.start("a");
    for (const name of ["b", "c", "d"]) cluster.start(name, "a");
    cluster.time.runUntil(8000);
    const result = submitJob(first);
    cluster.time.runUntil(300_000, () => result() !== undefined);
    expect(tableOf(result())).toEqual(oracleTable(FILES));
    expect(cluster.scans).toHaveLength(90);
    expect(cluster.wastedMs).toBeLessThan(100);
    expect(cluster.time.nowMs - Math.max(...cluster.scans.map(({ atMs }) => atMs))).toBeLessThan(1000);
  });

  it("uses a node that joins mid-job within two seconds of a stable view, and still scans every span once", () => {
    const cluster = new FaultFreeCluster(FILES, 1000);
    const first = cluster.start("a");
    cluster.start("b", "a");
    cluster.time.runUntil(1000);
    const result = submitJob(first);
    cluster.time.runUntil(6000);
    cluster.start("c", "a");
    cluster.time.runUntil(300_000, () => result() !== undefined);
    expect(tableOf(result())).toEqual(oracleTable(FILES));
    const byJoined = cluster.scans.filter(({ node }) => node === "c");
    expect(byJoined[0]?.atMs).toBeLessThan(8000);
    expect(byJoined.length).toBeGreaterThan(15);
    expect(cluster.scans).toHaveLength(90);
    expect(cluster.wastedMs).toBeLessThan(100);
  });

  it("completes on nodes with full disks, which scan every span once and report zero replicas", () => {
    const cluster = new FaultFreeCluster(FILES, 10);
    const first = cluster.start("a");
    const second = cluster.start("b", "a");
    for (const { disk } of [first, second]) disk.isFull = true;
    cluster.time.runUntil(1000);
    const result = submitJob(first);
    cluster.time.runUntil(60_000, () => result() !== undefined);
    expect(tableOf(result())).toEqual(oracleTable(FILES));
    expect(result()?.status).toMatchObject({ state: "COMPLETED", copies: 0 });
    expect(cluster.scans).toHaveLength(90);
  });

  it("shows its outcome when one of two disks stores it, and a second replica once the other does", () => {
    const cluster = new FaultFreeCluster(FILES, 10);
    const first = cluster.start("a");
    const second = cluster.start("b", "a");
    second.disk.isFull = true;
    cluster.time.runUntil(1000);
    const result = submitJob(first);
    cluster.time.runUntil(60_000, () => result() !== undefined);
    expect(result()?.status).toMatchObject({ state: "COMPLETED", copies: 1 });
    second.disk.isFull = false;
    const copies = () => first.driver?.jobs()[0]?.copies;
    cluster.time.runUntil(cluster.time.nowMs + 10_000, () => copies() === 2);
    expect(copies()).toBe(2);
  });

  it("that no disk could store is served and stored by a node that joins later", () => {
    const cluster = new FaultFreeCluster(FILES, 10);
    const first = cluster.start("a");
    first.disk.isFull = true;
    const result = submitJob(first);
    cluster.time.runUntil(60_000, () => result() !== undefined);
    expect(result()?.status).toMatchObject({ state: "COMPLETED", copies: 0 });
    const second = cluster.start("b", "a");
    cluster.time.runUntil(cluster.time.nowMs + 1000);
    let reported: FinishedJob | undefined;
    second.driver?.result(jobIdOf("job"), (job) => {
      reported = job;
    });
    const isKept = (): boolean => second.disk.recordOf(jobIdOf("job")) !== undefined;
    cluster.time.runUntil(cluster.time.nowMs + 10_000, () => reported !== undefined && isKept());
    expect(tableOf(reported)).toEqual(oracleTable(FILES));
    expect(isKept()).toBe(true);
    expect(first.driver?.jobs()).toMatchObject([{ state: "COMPLETED", copies: 1 }]);
  });

  it("rescans only the spans in progress when a node is killed and restarted", () => {
    const cluster = new FaultFreeCluster(FILES, 1000);
    const node = cluster.start("a");
    cluster.time.runUntil(100);
    submitJob(node);
    cluster.time.runUntil(20_500);
    const before = cluster.scans.length;
    expect(before).toBeGreaterThan(20);
    node.crash();
    node.start();
    let result: FinishedJob | undefined;
    node.driver?.result(jobIdOf("job"), (job) => {
      result = job;
    });
    cluster.time.runUntil(300_000, () => result !== undefined);
    expect(tableOf(result)).toEqual(oracleTable(FILES));
    expect(cluster.scans).toHaveLength(90);
    expect(new Set(cluster.scans.map(({ range }) => range)).size).toBe(90);
  });
});
