/** A job that two roots have ended differently. */

import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { announcementFor } from "../../../src/cluster/job/job-messages.js";
import { failedRecord, mergeRecords, runningRecord } from "../../../src/cluster/job/job-record.js";
import { JOB, kinds, submitted } from "./job-node.js";

const failureOf = (message: string) => ({ code: "SCAN_FAILED", message }) as const;

/** A node that has ended the job with the outcome that wins or loses against `other`. */
function nodeWhoseOutcome(fate: "wins" | "loses") {
  const node = submitted();
  const running = node.record();
  const [first, second] = ["one", "two"].map((message) => failedRecord(running, failureOf(message)));
  const [own, other] =
    (mergeRecords(first, second) === first) === (fate === "wins") ? [first, second] : [second, first];
  const effects = [
    ...node.step({ kind: "root-failed", jobId: JOB, manifestDigest: own.manifestDigest, failure: own.failure }),
    ...node.stored(own),
    ...node.copied(own, "b"),
  ];
  const fetches = (from: string): boolean =>
    kinds(node.step({ kind: "message", from: nodeId(from), message: announcementFor(JOB, other) })).includes("fetch");
  const receives = (from: string, outcome) => node.step({ kind: "fetched", jobId: JOB, from: nodeId(from), outcome });
  return { ...node, effects, other, fetches, receives };
}

describe("Another outcome of a job", () => {
  it("is fetched once, however many peers announce it", () => {
    expect(["b", "b", "c"].map(nodeWhoseOutcome("loses").fetches)).toEqual([true, false, false]);
  });

  it("is not fetched again after it has lost", () => {
    const node = nodeWhoseOutcome("wins");
    expect(node.fetches("b")).toBe(true);
    node.receives("b", node.other);
    expect(node.fetches("c")).toBe(false);
  });

  it.each(["unreachable", undefined])("is fetched again after the reply %s", (outcome) => {
    const node = nodeWhoseOutcome("loses");
    node.fetches("b");
    node.receives("b", outcome);
    expect(node.fetches("c")).toBe(true);
  });

  it.each(["unreachable", "running"])("is fetched from the next peer that announced it if the first is %s", (reply) => {
    const node = nodeWhoseOutcome("loses");
    ["b", "c"].forEach(node.fetches);
    const effects = node.receives("b", reply === "running" ? runningRecord(node.other.manifest) : reply);
    expect(effects.filter(({ kind }) => kind === "fetch")).toMatchObject([{ from: "c" }]);
    expect(kinds(node.receives("c", "unreachable"))).not.toContain("fetch");
  });

  it("is fetched at most every two seconds while the job still runs here", () => {
    const node = submitted();
    const message = announcementFor(JOB, failedRecord(node.record(), failureOf("one")));
    const fetchesAt = (ms: number): boolean => {
      node.at(ms);
      return kinds(node.step({ kind: "message", from: nodeId("b"), message })).includes("fetch");
    };
    expect([0, 1_000, 2_000].map(fetchesAt)).toEqual([true, false, true]);
  });

  it("is fetched from a second peer before the node shows its own, if the first peer has frozen", () => {
    const node = submitted();
    const running = node.record();
    node.step({ kind: "root-failed", jobId: JOB, manifestDigest: running.manifestDigest, failure: failureOf("one") });
    const message = announcementFor(JOB, failedRecord(running, failureOf("two")));
    const fetches = (from: string): boolean =>
      kinds(node.step({ kind: "message", from: nodeId(from), message })).includes("fetch");
    expect(fetches("b")).toBe(true);
    node.at(2_000);
    expect(fetches("c")).toBe(true);
  });

  it("is fetched again after a minute without a reply", () => {
    const node = nodeWhoseOutcome("loses");
    node.fetches("b");
    node.at(60_000);
    expect(node.fetches("c")).toBe(true);
  });

  it("is announced repeatedly after it has won, but only the node's own outcome counts as an end", () => {
    const node = nodeWhoseOutcome("loses");
    const published = (effects) => effects.filter(({ kind }) => kind === "publish").map(({ endedJob }) => endedJob);
    expect(published(node.effects)).toEqual([JOB]);
    node.receives("b", node.other);
    expect(published([1_000, 30_000].flatMap(node.at))).toEqual([undefined, undefined]);
  });
});
