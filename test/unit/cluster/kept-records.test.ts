import { beforeEach, describe, expect, it, vi } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { JobCore } from "../../../src/cluster/job/job-core.js";
import type { JobEffect } from "../../../src/cluster/job/job-events.js";
import { type JobRecord, runningRecord } from "../../../src/cluster/job/job-record.js";
import { ReplicaFlowControl } from "../../../src/cluster/job/replica-flow-control.js";
import { ReplicaOffers } from "../../../src/cluster/job/replica-offers.js";
import { INCARNATIONS_PER_GENERATION, type View } from "../../../src/cluster/member.js";
import { type Protocol, protocolWith } from "../../../src/cluster/protocol.js";
import { jobIdOf } from "../../../src/job/request.js";
import { RULES_SUBMITTER } from "../../../src/job/submitter.js";
import { manifestOf, memberOf, viewOf } from "./cluster-cores.js";
import { PROTOCOL } from "./job-node.js";

type Replicate = Extract<JobEffect, { kind: "replicate" }>;

// These tests cover what is sent once a peer is known to lack a record. test/sim/restart-repair.test.ts covers the offers before that.
beforeEach(() => {
  const offer = vi.spyOn(ReplicaOffers.prototype, "add").mockReturnValue(false);
  return () => offer.mockRestore();
});

const ended = (key: string, changes = {}): JobRecord => ({
  ...runningRecord({ ...manifestOf([2], { key }), ...changes }),
  state: "CANCELLED",
  failure: { code: "CANCELLED", message: "the job was cancelled" },
});

const together = viewOf("a", "a b");
/** The other member updates its record. */
const busy: View = { ...together, members: [memberOf("a"), { ...memberOf("b", "alive", 2), demoted: true }] };
/** The other member was away, and may have lost its disk. */
const back: View = { ...together, members: [memberOf("a"), memberOf("b", "alive", INCARNATIONS_PER_GENERATION)] };

/** A node with `jobs` finished jobs, each replicated to the other member. */
function nodeWith(jobs: number, changes: Partial<Protocol> = {}) {
  const core = new JobCore(together, true, protocolWith(changes));
  let nowMs = 0;
  const copies = (effects: readonly JobEffect[]): readonly Replicate[] =>
    effects.filter((effect) => effect.kind === "replicate");
  const node = {
    core,
    at: (ms: number): readonly Replicate[] => {
      nowMs = ms;
      return copies(core.step(nowMs, { kind: "tick" }));
    },
    sees: (view: View): readonly Replicate[] => copies(core.step(nowMs, { kind: "view", view, joined: true })),
    answers: ({ jobId, version, to, incarnation }: Replicate, durable = true): readonly Replicate[] =>
      copies(core.step(nowMs, { kind: "replicated", jobId, version, to, incarnation, durable })),
  };
  const records = Array.from({ length: jobs }, (_, index) => ended(`job ${index}`));
  core.step(-10_000, { kind: "loaded", records, memory: undefined });
  for (let copied = node.at(2000); copied.length > 0; copied = copied.flatMap((copy) => node.answers(copy)));
  return node;
}

/** Ticks, confirms every replica, and returns their number. */
function sentBetween(node, fromMs: number, toMs: number): number {
  let sent = 0;
  for (let ms = fromMs; ms <= toMs; ms += 100)
    for (let copied = node.at(ms); copied.length > 0; copied = copied.flatMap((copy) => node.answers(copy)))
      sent += copied.length;
  return sent;
}

describe.each([
  ["a search", { mayDropHolders: true }],
  ["a rule", { request: { ...manifestOf([2]).request, submitter: { name: RULES_SUBMITTER, sources: "all" } } }],
])("The job of %s", (_, changes) => {
  function nodeThatReceived(record: JobRecord) {
    const node = nodeWith(0);
    const effects = node.core.step(2000, { kind: "replicate", caller: 1, record });
    const { jobId, version } = effects.find(({ kind }) => kind === "store");
    node.core.step(2000, { kind: "stored", jobId, version, durable: true });
    expect(sentBetween(node, 2000, 5000)).toBe(1);
    return node;
  }

  it("is replicated once it has finished, but not again when a member returns", () => {
    const node = nodeThatReceived(ended("job", changes));
    expect(node.sees(back).length + sentBetween(node, 5000, 10_000)).toBe(0);
    expect(node.core.backlog().underReplicatedJobs).toBe(0);
  });

  it("is replicated again while it runs", () => {
    const node = nodeThatReceived(runningRecord(ended("job", changes).manifest));
    expect(node.sees(back).length + sentBetween(node, 5000, 10_000)).toBe(1);
  });

  it("is replicated again if it has a durability", () => {
    const { request } = ended("job", changes).manifest;
    const node = nodeThatReceived(ended("job", { ...changes, request: { ...request, durability: 2 } }));
    expect(node.sees(back).length + sentBetween(node, 5000, 10_000)).toBe(1);
  });

  it("is not replicated after a restart", () => {
    const core = new JobCore(viewOf("a", "a"), true, protocolWith());
    core.step(0, { kind: "loaded", records: [ended("job", changes), ended("query")], memory: undefined });
    const effects = [
      ...core.step(0, { kind: "view", view: together, joined: true }),
      ...core.step(2000, { kind: "tick" }),
    ];
    expect(effects.filter(({ kind }) => kind === "replicate")).toMatchObject([{ jobId: jobIdOf("query") }]);
    expect(core.shownRecord(jobIdOf("job"))?.state).toBe("CANCELLED");
  });
});

describe("A node with many finished jobs", () => {
  it("sends nothing when a member updates its record within one generation", () => {
    const node = nodeWith(5);
    expect([node.sees(busy), node.at(5000), node.at(10_000)]).toEqual([[], [], []]);
  });

  it("sends a returning member a few records at a time, and the next after each confirmation", () => {
    const node = nodeWith(8, { concurrentResends: 3 });
    node.sees(back);
    const first = node.at(5000);
    expect(first).toHaveLength(3);
    expect(node.at(5100)).toEqual([]);
    const all = [...first];
    for (let next = first.slice(0, 1); next.length > 0; next = next.flatMap((copy) => node.answers(copy)))
      all.push(...next);
    for (const copy of first.slice(1)) all.push(...node.answers(copy));
    expect(new Set(all.map(({ jobId }) => jobId)).size).toBeGreaterThan(3);
  });

  it("eventually sends all of them, each once", () => {
    const node = nodeWith(20, { concurrentResends: 3 });
    node.sees(back);
    const sent: Replicate[] = [];
    for (let copied = node.at(5000); copied.length > 0; copied = copied.flatMap((copy) => node.answers(copy)))
      sent.push(...copied);
    expect(sent.map(({ jobId }) => jobId).sort()).toEqual(
      Array.from({ length: 20 }, (_, index) => jobIdOf(`job ${index}`)).sort(),
    );
    expect(node.at(10_000)).toEqual([]);
  });

  it("resends only a few if a member never responds", () => {
    const node = nodeWith(8, { concurrentResends: 3 });
    node.sees(back);
    const counts = [5000, 6999, 7000, 9000].map((ms) => node.at(ms).length);
    expect(counts).toEqual([3, 0, 3, 3]);
  });

  it("limits the bytes in flight per member, even for awaited records", () => {
    const core = new JobCore(together, true, protocolWith({ copiesBytes: 5000 }));
    const result = { encoded: () => new Uint8Array(4000), sizeBytes: 4000 };
    const completed = (key: string): JobRecord => ({
      ...runningRecord(manifestOf([2], { key })),
      state: "COMPLETED",
      result,
    });
    core.step(0, { kind: "loaded", records: ["one", "two", "three"].map(completed), memory: undefined });
    const tick = (nowMs: number) => core.step(nowMs, { kind: "tick" }).filter((effect) => effect.kind === "replicate");
    expect(tick(2000)).toHaveLength(1);
    expect(tick(11_999)).toEqual([]);
    const [again, ...more] = tick(12_000);
    expect(more).toEqual([]);
    const { jobId, version, to, incarnation } = again ?? expect.fail();
    const response = { kind: "replicated" as const, jobId, version, to, incarnation, durable: true };
    const next = core.step(12_001, response).filter((effect) => effect.kind === "replicate");
    expect(next).toMatchObject([{ to: nodeId("b") }]);
    expect(next[0]?.jobId).not.toBe(jobId);
  });

  it("does not resend a large record that may still be in transit, unless its own call has failed", () => {
    const copies = new ReplicaFlowControl(protocolWith());
    const [to, id] = [nodeId("b"), jobIdOf("large")];
    const begins = (nowMs: number): boolean =>
      copies.begin(to, { id, version: "", resultBytes: 20_000_000, isUrgent: true }, nowMs);
    expect([0, 10_000, 59_000, 60_000, 61_000].map(begins)).toEqual([true, false, false, true, false]);
    copies.end(to, { id, version: "older" }, true, 61_500);
    expect(begins(61_500)).toBe(false);
    copies.end(to, { id, version: "" }, false, 62_000);
    expect(begins(62_000)).toBe(true);
  });

  it("sends a large awaited record even while small ones keep arriving", () => {
    const copies = new ReplicaFlowControl(protocolWith());
    const to = nodeId("b");
    const begins = (key: string, resultBytes: number, nowMs: number): boolean =>
      copies.begin(to, { id: jobIdOf(key), version: "", resultBytes, isUrgent: true }, nowMs);
    expect(begins("small", 0, 0)).toBe(true);
    expect(begins("large", PROTOCOL.copiesBytes, 1)).toBe(true);
    expect(begins("next", 0, 2)).toBe(false);
  });

  it("backs off from a member with a full disk, until membership changes", () => {
    const node = nodeWith(100);
    let copied = node.sees(back);
    const perMinute = Array.from({ length: 6 }, (_, minute) => {
      let copies = 0;
      for (let ms = 0; ms < 60_000; ms += 250) {
        copied = [...copied, ...node.at(60_000 * minute + ms + 3000)];
        copies += copied.length;
        copied = copied.flatMap((copy) => node.answers(copy, false));
      }
      return copies;
    });
    expect(perMinute.at(-1)).toBeLessThanOrEqual(PROTOCOL.concurrentResends);
    node.sees(together);
    expect(node.sees(back).length + node.at(400_000).length).toBeGreaterThan(0);
  });

  it("resends slowly while a client waits for a job, and the rest once it is idle", () => {
    const node = nodeWith(300);
    node.sees(back);
    const submit = { kind: "submit" as const, jobId: jobIdOf("job 3"), clientKey: "job 3", caller: 7 };
    const waited = node.core.step(5000, { ...submit, request: manifestOf([2]).request });
    let sent = 0;
    const confirm = (first: readonly Replicate[]): void => {
      for (let copied = first; copied.length > 0; copied = copied.flatMap((copy) => node.answers(copy)))
        sent += copied.length;
    };
    confirm([...node.at(5000), ...waited.filter((effect) => effect.kind === "replicate")]);
    for (let ms = 5100; ms <= 10_000; ms += 100) confirm(node.at(ms));
    expect(sent).toBeGreaterThan(80);
    expect(sent).toBeLessThan(90);
    for (let ms = 15_000; ms <= 20_000; ms += 100) confirm(node.at(ms));
    expect(sent).toBe(300);
  });

  it("resends slowly while it stores the running jobs of others", () => {
    const node = nodeWith(300);
    node.sees(back);
    node.core.step(5000, { kind: "replicate", caller: 7, record: runningRecord(manifestOf([2], { key: "new" })) });
    node.core.step(5000, { kind: "replicate", caller: 8, record: ended("new") });
    expect(sentBetween(node, 5000, 10_000)).toBeLessThan(90);
    expect(sentBetween(node, 15_000, 20_000)).toBeGreaterThan(210);
  });

  it("resends slowly while it serves small queries", () => {
    const node = nodeWith(300);
    node.sees(back);
    node.core.step(5000, { kind: "small-query" });
    const first = sentBetween(node, 5000, 10_000);
    expect(first).toBeLessThan(90);
    expect(first + sentBetween(node, 15_000, 20_000)).toBe(300);
  });

  it("resends slowly after it starts", () => {
    const node = nodeWith(0);
    const records = Array.from({ length: 300 }, (_, index) => ended(`job ${index}`));
    node.sees(viewOf("a", "a"));
    node.core.step(3000, { kind: "loaded", records, memory: undefined });
    node.at(3000);
    node.sees(together);
    const first = sentBetween(node, 5000, 10_000);
    expect(first).toBeLessThan(90);
    expect(first + sentBetween(node, 15_000, 20_000)).toBe(300);
  });

  it("still sends awaited records", () => {
    const node = nodeWith(4, { concurrentResends: 1 });
    node.sees(back);
    expect(node.at(5000)).toHaveLength(1);
    const { request } = manifestOf([2]);
    const submit = { kind: "submit" as const, jobId: jobIdOf("job 3"), clientKey: "job 3", request };
    const waited = node.core.step(5000, { ...submit, caller: 7 });
    expect(waited.filter((effect) => effect.kind === "replicate")).toMatchObject([
      { to: nodeId("b"), jobId: jobIdOf("job 3") },
    ]);
  });

  it("checks some of them per tick after a membership change, and all within a few ticks", () => {
    const node = nodeWith(10, { recordsCheckedPerTick: 4 });
    const [atOnce, ...later] = [node.sees(back), ...[2100, 2200, 4100, 4200, 4300].map(node.at)];
    expect(atOnce).toEqual([]);
    expect(later.flat()).toHaveLength(10);
    expect(Math.max(...later.map((copies) => copies.length))).toBeLessThanOrEqual(4);
  });

  it("lists 1000 of them, newest first, and counts all", () => {
    const core = new JobCore(viewOf("a", "a"), true, protocolWith());
    for (const nowMs of [1, 2]) {
      const records = Array.from({ length: 600 }, (_, index) => ended(`job ${nowMs}.${index}`));
      core.step(nowMs, { kind: "loaded", records, memory: undefined });
      core.step(nowMs, { kind: "tick" });
    }
    const listed = core.statuses().map(({ id }) => id);
    expect(listed).toHaveLength(1000);
    expect(listed.slice(0, 600)).toContain(jobIdOf("job 2.0"));
    expect(listed).not.toContain(jobIdOf("job 1.0"));
    expect([...core.countByState()]).toEqual([["CANCELLED", 1200]]);
  });

  it("drops all expired ones, some per tick", () => {
    const node = nodeWith(250);
    node.at(3000);
    const { retentionMs } = protocolWith();
    const left = [3000, 3100, 3200].map((ms) => {
      node.at(retentionMs + ms);
      return node.core.statuses().length;
    });
    expect(left).toEqual([150, 50, 0]);
  });
});
