import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { JobCore } from "../../../src/cluster/job/job-core.js";
import type { JobEffect } from "../../../src/cluster/job/job-events.js";
import { announcementFor, decodeJobMessage, encodeJobMessage } from "../../../src/cluster/job/job-messages.js";
import { type JobRecord, mergeRecords, runningRecord } from "../../../src/cluster/job/job-record.js";
import { decodeRetentionState, encodeRetentionState } from "../../../src/cluster/job/retention-state.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { jobIdOf } from "../../../src/job/request.js";
import { NO_COUNTERS } from "../../../src/job/result.js";
import { manifestOf, viewOf } from "./cluster-cores.js";
import { coreOf, JOB, kinds, PROTOCOL, RESULT } from "./job-node.js";

describe("A finished job", () => {
  const DAY_MS = PROTOCOL.retentionMs;
  const ended = (): JobRecord => ({
    ...runningRecord(manifestOf([2])),
    state: "COMPLETED",
    coverage: 1,
    result: RESULT,
  });
  const kept = () => {
    const node = coreOf(viewOf("a", "a"));
    node.step({ kind: "loaded", records: [ended()], memory: undefined });
    node.at(0);
    return node;
  };
  const knowing = (record: JobRecord) => {
    const node = coreOf(viewOf("a", "a b c"));
    node.step({ kind: "fetched", jobId: JOB, from: nodeId("b"), outcome: record });
    node.step({ kind: "replicate", caller: 1, record });
    return node;
  };
  const retired = { kind: "retired" as const, jobId: JOB, manifestDigest: ended().manifestDigest };

  it("is kept for a day, then deleted from disk and memory", () => {
    const node = kept();
    expect(kinds(node.at(DAY_MS - 1))).not.toContain("delete");
    expect(node.at(DAY_MS)).toContainEqual({ kind: "delete", jobId: JOB });
    expect(node.core.statuses()).toEqual([]);
  });

  it("has no end time after a restart if its record has none", () => {
    expect(kept().core.statuses()).toMatchObject([{ state: "COMPLETED", ended: null }]);
  });

  it("is not accepted again afterward, and nodes that still have it are notified", () => {
    const node = kept();
    node.at(DAY_MS);
    const effects = node.step({ kind: "replicate", caller: 9, record: ended() });
    expect(effects).toEqual([
      { kind: "confirm", caller: 9, durable: "declined" },
      { kind: "publish", message: retired },
    ]);
    const other = kept();
    expect(other.step({ kind: "message", from: nodeId("a"), message: retired })).toContainEqual({
      kind: "delete",
      jobId: JOB,
    });
  });

  describe("with two outcomes, canceled on one node and completed on the others,", () => {
    const cancelled = (): JobRecord => ({
      ...runningRecord(manifestOf([2])),
      state: "CANCELLED",
      failure: { code: "CANCELLED", message: "the job was cancelled" },
    });
    it("rejects a replica with the lower outcome, and announces the higher one", () => {
      expect(knowing(ended()).step({ kind: "replicate", caller: 9, record: cancelled() })).toEqual([
        { kind: "confirm", caller: 9, durable: "declined" },
        { kind: "publish", message: expect.objectContaining({ kind: "announce", state: "COMPLETED" }) },
      ]);
    });

    it("accepts a replica with the higher outcome", () => {
      const node = knowing(cancelled());
      node.step({ kind: "replicate", caller: 9, record: ended() });
      expect(node.record().state).toBe("COMPLETED");
      expect(node.stored(ended())).toContainEqual({ kind: "confirm", caller: 9, durable: true });
    });

    it("fetches the higher outcome from the node that announces it, and shows it", () => {
      const node = knowing(cancelled());
      const received = node.step({ kind: "message", from: nodeId("c"), message: announcementFor(JOB, ended()) });
      expect(received).toEqual([{ kind: "fetch", from: nodeId("c"), jobId: JOB }]);
      node.step({ kind: "fetched", jobId: JOB, from: nodeId("c"), outcome: ended() });
      expect(node.core.shownRecord(JOB)?.state).toBe("COMPLETED");
    });

    it("keeps announcing a higher outcome that replaced a visible one, immediately when members join", () => {
      const node = knowing(cancelled());
      node.step({ kind: "replicate", caller: 9, record: ended() });
      node.stored(ended());
      node.copied(ended(), "b");
      const isTold = (effects: readonly JobEffect[]): boolean =>
        effects.some((effect) => effect.kind === "publish" && effect.message.kind === "announce");
      const { antiEntropyMs } = PROTOCOL;
      expect([0, 1, antiEntropyMs, 2 * antiEntropyMs, 3 * antiEntropyMs].map((ms) => isTold(node.at(ms)))).toEqual([
        true,
        false,
        true,
        false,
        true,
      ]);
      node.step({ kind: "view", view: viewOf("a", "a b c d"), joined: true });
      expect(isTold(node.at(3 * antiEntropyMs + 1))).toBe(true);
    });

    it("sends the higher outcome to a node that announces the lower one", () => {
      const received = knowing(ended()).step({
        kind: "message",
        from: nodeId("c"),
        message: announcementFor(JOB, cancelled()),
      });
      expect(received).toEqual([
        { kind: "send", to: nodeId("c"), message: expect.objectContaining({ state: "COMPLETED" }) },
      ]);
    });
  });

  describe("INCOMPLETE on both sides of a partition, each missing a different file,", () => {
    const without = (file: number): JobRecord => ({
      ...runningRecord(manifestOf([2, 2])),
      state: "INCOMPLETE",
      coverage: 0.5,
      missing: [file],
      result: { encoded: () => new Uint8Array([file]), sizeBytes: 1 },
    });
    const [one, other] = [without(0), without(1)];
    const stays = mergeRecords(one, other);
    const goes = stays === one ? other : one;

    it("converges on one result", () => {
      expect(mergeRecords(other, one)).toBe(stays);
      expect(knowing(goes).step({ kind: "replicate", caller: 9, record: stays })).toContainEqual(
        expect.objectContaining({ kind: "store", record: stays }),
      );
    });

    it("rejects a replica of the other result, and announces its own", () => {
      expect(knowing(stays).step({ kind: "replicate", caller: 9, record: goes })).toEqual([
        { kind: "confirm", caller: 9, durable: "declined" },
        { kind: "publish", message: announcementFor(JOB, stays) },
      ]);
    });

    it("fetches the other result from the node that announces it", () => {
      const message = announcementFor(JOB, stays);
      expect(kinds(knowing(goes).step({ kind: "message", from: nodeId("c"), message }))).toEqual(["fetch"]);
      expect(kinds(knowing(stays).step({ kind: "message", from: nodeId("c"), message }))).toEqual([]);
    });
  });

  it("answers waiting clients before it is dropped because it expired on other nodes", () => {
    const node = coreOf(viewOf("a", "a b c"));
    node.step({ kind: "loaded", records: [runningRecord(manifestOf([2]))], memory: undefined });
    node.step({ kind: "ask", what: "result", caller: 5, jobId: JOB });
    const { manifestDigest } = retired;
    node.step({ kind: "root-done", jobId: JOB, manifestDigest, result: RESULT, counters: NO_COUNTERS });
    const received = node.step({ kind: "message", from: nodeId("b"), message: retired });
    expect(received).toContainEqual(expect.objectContaining({ kind: "ended", caller: 5 }));
    expect(node.core.statuses()).toEqual([]);
  });

  it("is accepted when it runs again under the same key", () => {
    const node = kept();
    node.at(DAY_MS);
    const hears = (record: JobRecord) =>
      kinds(
        node.step({ kind: "message", from: nodeId("b"), message: { ...announcementFor(JOB, record), isNew: true } }),
      );
    expect(hears(runningRecord(manifestOf([2])))).toEqual([]);
    expect(hears(runningRecord(manifestOf([2], { nowMs: DAY_MS })))).toEqual(["fetch"]);
  });

  it("may run again under the same key, with a separate record", () => {
    const node = kept();
    node.at(DAY_MS);
    const again = { ...ended(), ...runningRecord(manifestOf([2], { nowMs: DAY_MS })) };
    node.step({ kind: "replicate", caller: 9, record: again });
    expect(node.record().state).toBe("RUNNING");
    expect(node.step({ kind: "message", from: nodeId("b"), message: retired })).toEqual([]);
    expect(node.record().state).toBe("RUNNING");
  });

  it("is dropped sooner if it was only fetched for a client, without deleting anything", () => {
    const node = coreOf(viewOf("a", "a b"));
    node.step({ kind: "ask", what: "result", caller: 3, jobId: JOB });
    node.step({ kind: "fetched", jobId: JOB, from: nodeId("b"), outcome: ended() });
    node.at(0);
    node.at(PROTOCOL.fetchedMs - 1);
    expect(node.core.statuses()).toHaveLength(1);
    expect(kinds(node.at(PROTOCOL.fetchedMs))).not.toContain("delete");
    expect(node.core.statuses()).toEqual([]);
  });

  it("stays cached if it was only fetched for a client, even if a peer's outcome has another plan", () => {
    const node = coreOf(viewOf("a", "a b c"));
    node.step({ kind: "ask", what: "result", caller: 3, jobId: JOB });
    node.step({ kind: "fetched", jobId: JOB, from: nodeId("b"), outcome: ended() });
    const message = announcementFor(JOB, {
      ...ended(),
      ...runningRecord(manifestOf([2], { nowMs: 99 })),
      state: "COMPLETED",
    });
    const received = node.step({ kind: "message", from: nodeId("c"), message });
    expect(kinds(received)).toContain("fetch");
    expect(node.core.shownRecord(JOB)?.state).toBe("COMPLETED");
  });

  it("keeps its last persisted age across a restart", () => {
    const node = kept();
    const { persistAgesMs } = PROTOCOL;
    expect(kinds(node.at(persistAgesMs - 1))).not.toContain("remember-jobs");
    const [written] = node.at(persistAgesMs).filter((effect) => effect.kind === "remember-jobs");
    const memory = decodeRetentionState(
      encodeRetentionState(written?.memory ?? { ages: new Map(), tombstones: new Map() }),
    );
    const next = coreOf(viewOf("a", "a"));
    next.step({ kind: "loaded", records: [ended()], memory });
    next.at(0);
    expect(kinds(next.at(DAY_MS - persistAgesMs - 1))).not.toContain("delete");
    expect(kinds(next.at(DAY_MS - persistAgesMs))).toContain("delete");
  });

  it("is not accepted again after a restart of a node on which it expired", () => {
    const [written] = [...kept().at(DAY_MS)].filter((effect) => effect.kind === "remember-jobs");
    const memory = decodeRetentionState(
      encodeRetentionState(written?.memory ?? { ages: new Map(), tombstones: new Map() }),
    );
    const next = coreOf(viewOf("a", "a"));
    next.step({ kind: "loaded", records: [], memory });
    expect(next.step({ kind: "replicate", caller: 9, record: ended() })).toEqual([
      { kind: "confirm", caller: 9, durable: "declined" },
      { kind: "publish", message: retired },
    ]);
  });

  it("is evicted, oldest first, when a node has too many", () => {
    const core = new JobCore(viewOf("a", "a"), true, protocolWith({ endedJobs: 2 }));
    const end = (key: string, nowMs: number): readonly JobEffect[] => {
      const record = { ...ended(), ...runningRecord(manifestOf([2], { key })), state: "CANCELLED" as const };
      core.step(nowMs, { kind: "loaded", records: [record], memory: undefined });
      return core.step(nowMs, { kind: "tick" });
    };
    expect([...end("one", 1), ...end("two", 2)]).toEqual([]);
    expect(end("three", 3)).toEqual([{ kind: "delete", jobId: jobIdOf("one") }]);
    expect(core.statuses().map((job) => job.id)).toEqual([jobIdOf("three"), jobIdOf("two")]);
  });

  it("is evicted when results take too much memory, except for the newest", () => {
    const core = new JobCore(viewOf("a", "a"), true, protocolWith({ endedResultBytes: 5 }));
    for (const [nowMs, key] of ["one", "two"].entries()) {
      const record = { ...ended(), manifest: manifestOf([2], { key }) };
      core.step(nowMs, { kind: "loaded", records: [record], memory: undefined });
      core.step(nowMs, { kind: "tick" });
    }
    expect(core.statuses().map((job) => job.id)).toEqual([jobIdOf("two")]);
  });

  it("is measured without being encoded, since its rows may be in use", () => {
    const core = new JobCore(viewOf("a", "a"), true, protocolWith({ endedResultBytes: 5 }));
    let encodings = 0;
    const result = {
      sizeBytes: 0,
      encoded: () => {
        encodings += 1;
        return new Uint8Array(100);
      },
    };
    core.step(0, { kind: "loaded", records: [{ ...ended(), result }], memory: undefined });
    core.step(1, { kind: "tick" });
    expect([encodings, core.statuses().length]).toEqual([0, 1]);
  });

  it.each(["", "null", "7", '{"ages":7,"tombstones":[["a"],[1,2],null]}'])(
    "has a retention state that ignores malformed data: %s",
    (text) => {
      const memory = decodeRetentionState(new TextEncoder().encode(text));
      expect([memory.ages.size, memory.tombstones.size]).toEqual([0, 0]);
    },
  );

  it("has a retirement message that round-trips, and ignores a malformed one", () => {
    expect(decodeJobMessage(encodeJobMessage(retired))).toEqual(retired);
    expect(decodeJobMessage(new TextEncoder().encode('{"kind":"retired","jobId":7}'))).toBeUndefined();
  });
});
