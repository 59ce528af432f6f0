import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import type { JobEffect, JobInput } from "../../../src/cluster/job/job-events.js";
import { announcementFor } from "../../../src/cluster/job/job-messages.js";
import { mergeRecords, runningRecord } from "../../../src/cluster/job/job-record.js";
import { manifestDigest } from "../../../src/job/manifest.js";
import { NO_COUNTERS } from "../../../src/job/result.js";
import { manifestOf, requestOf, viewOf } from "./cluster-cores.js";
import { coreOf, JOB, kinds, RESULT, submitted } from "./job-node.js";

describe("The outcome of a job", () => {
  const finish = (node: ReturnType<typeof submitted>): readonly JobEffect[] =>
    node.step({
      kind: "root-done",
      jobId: JOB,
      manifestDigest: node.record().manifestDigest,
      result: RESULT,
      counters: NO_COUNTERS,
    });

  it("is shown only once two replicas are durable; until then clients see it running", () => {
    const node = submitted();
    node.step({ kind: "ask", what: "result", caller: 5, jobId: JOB });
    finish(node);
    expect(node.core.shownRecord(JOB)?.state).toBe("RUNNING");
    node.stored(node.record());
    expect(node.core.shownRecord(JOB)?.state).toBe("RUNNING");
    const effects = node.copied(node.record(), "c");
    expect(node.core.shownRecord(JOB)?.state).toBe("COMPLETED");
    expect(effects).toContainEqual(expect.objectContaining({ kind: "ended", caller: 5 }));
    expect(effects).toContainEqual(
      expect.objectContaining({ kind: "publish", message: expect.objectContaining({ state: "COMPLETED" }) }),
    );
  });

  it("does not come from a root of a superseded manifest", () => {
    const node = submitted();
    const stale = manifestDigest(manifestOf([2], { nowMs: 99 }));
    node.step({ kind: "root-done", jobId: JOB, manifestDigest: stale, result: RESULT, counters: NO_COUNTERS });
    expect(node.record().state).toBe("RUNNING");
  });

  it("from another plan does not change the visible status", () => {
    const node = submitted();
    const status = node.core.statuses()[0];
    if (status === undefined) throw new Error("job not found");
    const shown = node.record().manifest;
    const other = manifestOf([3], { nowMs: 99 });
    const ended = { ...runningRecord(other), state: "COMPLETED" as const, coverage: 1, result: RESULT };
    node.step({ kind: "replicate", caller: 9, record: ended });
    expect(node.record().manifest).toBe(other);
    expect(node.core.manifestOf(status)).toBe(shown);
    node.stored(ended);
    node.copied(ended, "c");
    expect(node.core.shownRecord(JOB)?.state).toBe("COMPLETED");
    expect(node.core.manifestOf(status)).toBeUndefined();
  });

  it("that is not visible yet is not sent in reply to another, or two nodes would reply forever", () => {
    const node = submitted();
    const rank0 = { ...runningRecord(manifestOf([2])), state: "COMPLETED" as const, coverage: 1, result: RESULT };
    node.step({ kind: "ask", what: "cancel", caller: 5, jobId: JOB });
    node.stored(node.record());
    node.copied(node.record(), "c");
    node.step({ kind: "replicate", caller: 9, record: rank0 });
    expect([node.record().state, node.core.shownRecord(JOB)?.state]).toEqual(["COMPLETED", "CANCELLED"]);
    const message = announcementFor(JOB, { ...node.record(), state: "CANCELLED" });
    const replies = (): readonly string[] => kinds(node.step({ kind: "message", from: nodeId("b"), message }));
    expect(replies()).not.toContain("send");
    node.stored(node.record());
    node.copied(node.record(), "c");
    expect(replies()).toContain("send");
  });

  it("is set by canceling, and a later completion still wins", () => {
    const node = submitted();
    const rank0 = { ...runningRecord(manifestOf([2])), state: "COMPLETED" as const, coverage: 1, result: RESULT };
    node.step({ kind: "ask", what: "cancel", caller: 5, jobId: JOB });
    expect(node.record().state).toBe("CANCELLED");
    node.step({ kind: "replicate", caller: 9, record: rank0 });
    expect(node.record().state).toBe("COMPLETED");
  });

  it("is set at the deadline, naming the unreadable files", () => {
    const node = coreOf(viewOf("a", "a z!"));
    node.submit();
    node.planned({ node: "z" });
    node.at(59_999);
    expect(node.record().state).toBe("RUNNING");
    node.at(60_000);
    expect(node.record()).toMatchObject({ state: "FAILED", failure: { code: "DEADLINE" } });
    expect(node.record().failure?.message).toContain("60 s passed while no member could read web:f0");
  });

  it("is set at the deadline on every node if none may run its code", () => {
    const node = coreOf(viewOf("a", "a b"));
    const manifest = manifestOf([2]);
    const record = runningRecord({ ...manifest, request: { ...manifest.request, code: {} } });
    node.step({ kind: "loaded", records: [record], memory: undefined });
    node.at(59_999);
    expect(node.record().state).toBe("RUNNING");
    node.at(60_000);
    expect(node.record().failure?.message).toContain("and no member can run the job");
  });

  it("is not set at the deadline while the job makes progress", () => {
    const node = coreOf(viewOf("a", "a z!"));
    node.submit();
    node.planned({ node: "z" });
    node.at(50_000);
    node.step({ kind: "progress", jobId: JOB, doneBytes: 1, doneSpans: 0 });
    node.at(109_999);
    expect(node.record().state).toBe("RUNNING");
    node.at(110_000);
    expect(node.record().state).toBe("FAILED");
  });
});

describe("The deadline of a job with more finished spans but no more bytes", () => {
  /** Both files are 1 MiB. */
  const withDone = (doneBytes: number) => {
    const node = coreOf(viewOf("a", "a z!"));
    node.submit();
    node.planned({ node: "z" });
    node.step({ kind: "progress", jobId: JOB, doneBytes, doneSpans: 0 });
    node.at(50_000);
    node.step({ kind: "progress", jobId: JOB, doneBytes, doneSpans: 1 });
    node.at(60_000);
    return node.record().state;
  };

  it("passes while spans remain to be scanned, since a new root only discovers finished work", () => {
    expect(withDone(2 ** 20)).toBe("FAILED");
  });

  it("is extended once all are scanned, since merging is progress", () => {
    expect(withDone(2 ** 21)).toBe("RUNNING");
  });
});

describe("The deadline of a job that allows an incomplete result", () => {
  const atDeadline = () => {
    const node = coreOf(viewOf("a", "a z!"));
    const request = requestOf({ allowIncomplete: true });
    node.submit(request);
    node.planned({ node: "z", request });
    return { ...node, effects: node.at(60_000) };
  };
  const covered = (
    { step, record }: ReturnType<typeof atDeadline>,
    result: Extract<JobInput, { kind: "root-covered" }>["answer"],
    missing: readonly number[],
  ) => step({ kind: "root-covered", jobId: JOB, manifestDigest: record().manifestDigest, answer: result, missing });

  it("makes the root collect what is available, once", () => {
    const node = atDeadline();
    expect(kinds(node.effects)).toContain("cover");
    expect(kinds(node.at(61_000))).not.toContain("cover");
    expect(node.record().state).toBe("RUNNING");
  });

  it("ends it as INCOMPLETE, with the byte coverage and the affected files", () => {
    const node = atDeadline();
    covered(node, { result: RESULT, counters: NO_COUNTERS, doneBytes: 2 ** 19 }, [0]);
    expect(node.record()).toMatchObject({ state: "INCOMPLETE", coverage: 0.25, missing: [0] });
    node.stored(node.record());
    const status = node.step({ kind: "ask", what: "status", caller: 4, jobId: JOB });
    expect(status).toContainEqual(
      expect.objectContaining({
        status: expect.objectContaining({ state: "INCOMPLETE", missing: ["web:f0"], holders: 0, holdersTotal: 1 }),
      }),
    );
  });

  it("fails it, naming the files, if nothing is available", () => {
    const node = atDeadline();
    covered(node, undefined, [0]);
    expect(node.record()).toMatchObject({ state: "FAILED", failure: { code: "DEADLINE" } });
    expect(node.record().failure?.message).toContain("web:f0");
  });
});

describe("The deadline of a job with all holders present that requires a complete result", () => {
  const atDeadline = () => {
    const node = coreOf(viewOf("a", "a"));
    node.submit();
    node.planned();
    return { ...node, effects: node.at(60_000) };
  };
  const identity = ({ record }: ReturnType<typeof atDeadline>) => ({
    kind: "root-covered" as const,
    jobId: JOB,
    manifestDigest: record().manifestDigest,
  });
  const result = { result: RESULT, counters: NO_COUNTERS, doneBytes: 2 ** 20 };

  it("collects what is available, and fails the job naming the missing files", () => {
    const node = atDeadline();
    expect(kinds(node.effects)).toContain("cover");
    expect(node.record().state).toBe("RUNNING");
    node.step({ ...identity(node), answer: result, missing: [0] });
    expect(node.record()).toMatchObject({ state: "FAILED", failure: { code: "DEADLINE" }, result: null });
    expect(node.record().failure?.message).toContain("60 s passed before any member had read all of web:f0");
  });

  it("completes the job if everything was collected", () => {
    const node = atDeadline();
    node.step({ ...identity(node), answer: result, missing: [] });
    expect(node.record()).toMatchObject({ state: "COMPLETED", coverage: 1 });
  });
});

describe("A job whose plan is missing a holder", () => {
  const lacking = {
    holders: 4,
    parts: [{ source: "web", node: nodeId("z"), holder: "z", paths: ["*.log"], bytes: null }],
  };

  it("ends as INCOMPLETE even though its root is complete, and always names what is missing", () => {
    const node = coreOf(viewOf("a", "a"));
    node.submit();
    node.step({ kind: "planned", jobId: JOB, outcome: { ...manifestOf([2]), lacking } });
    const status = node.step({ kind: "ask", what: "status", caller: 4, jobId: JOB });
    const missing = { missing: ["web:*.log"], holders: 3, holdersTotal: 4, absentHolders: ["z"] };
    expect(status).toContainEqual(expect.objectContaining({ status: expect.objectContaining(missing) }));
    const { manifestDigest: digest } = node.record();
    const result = { result: RESULT, counters: NO_COUNTERS };
    node.step({ kind: "root-done", jobId: JOB, manifestDigest: digest, ...result });
    expect(node.record()).toMatchObject({ state: "INCOMPLETE", coverage: 0.75 });
  });

  it("is superseded by a complete plan of the same job", () => {
    const complete = runningRecord(manifestOf([2]));
    const incomplete = runningRecord({ ...manifestOf([2]), lacking });
    expect(mergeRecords(complete, incomplete)).toBe(complete);
    expect(mergeRecords(incomplete, complete)).toBe(complete);
  });
});
