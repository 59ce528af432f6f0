/** Lines can be evicted before the Kubernetes API has reported their pod. A search for their workload must still have the note. */

import { expect, test } from "vitest";
import { Evictions } from "../../../src/keep/evictions.js";
import { SegmentSet } from "../../../src/keep/segments/segment-set.js";
import { describeKeptGaps } from "../../../src/keep/serving/kept-gaps.js";
import { StreamPods } from "../../../src/keep/streams/stream-pods.js";
import { PodTable } from "../../../src/sources/model/pod-table.js";

const uidOf = (number) => `a698dffd-8e1b-467d-852c-${String(number).padStart(12, "0")}`;
const inPods = (name, number) => `batch_${name}_${uidOf(number)}/app/0.log`;
const inContainers = (name, number) => `${name}_batch_app-${String(number).padStart(64, "0")}.log`;

/**
 * Evicts each `[path, workload known by then]`, and then has the API report each `[name, number, workload]`.
 * Returns the workloads that have the note, where `*` is any. Without `reported`, the node does not read the API.
 */
function notedWorkloads(logs, reported, sources = "all") {
  const [streams, table, pods] = [new Map(), new PodTable(), new StreamPods()];
  if (reported !== undefined) pods.replace(new PodTable(), []);
  const time = { nowMs: () => 1_000, ageOf: () => 0 };
  const evictions = new Evictions(
    { streams },
    () => time,
    () => false,
    pods,
  );
  for (const [path, workload] of logs) {
    streams.set(path, { stream: { path, log: path, pod: workload && { workload, labels: {} } } });
    evictions.record([{ stream: path, segment: { startMs: 1, endMs: 2 } }], { ageMs: 1e9, maxBytes: 1 });
  }
  for (const [name, number, workload] of reported ?? [])
    table.set({ uid: uidOf(number), name: `batch/${name}`, metadata: { workload, labels: {} } });
  if (reported !== undefined) pods.replace(table, []);
  const losses = { set: new SegmentSet(), gaps: [], evictions: evictions.all, pods };
  const summaries = describeKeptGaps(
    losses,
    { source: "pods", glob: "**", detail: "versions", submitter: { sources } },
    [],
  );
  return [...new Set(summaries.map((summary) => summary.pods?.workload ?? "*"))].sort();
}

test("The note is for the workload that the API reports later", () => {
  const path = inPods("migrate-one", 1);
  const reported = [["migrate-one", 1, "migrate"]];
  expect(notedWorkloads([[path]], reported)).toEqual(["migrate"]);
  expect(notedWorkloads([[path], [path, "migrate"]], reported)).toEqual(["migrate"]);
});

test("Pods whose names suggest one workload keep their own workloads, in either order", () => {
  const logs = [[inPods("etl-1", 1)], [inPods("etl-0", 2), "etl"]];
  const reported = [
    ["etl-1", 1, "nightly"],
    ["etl-0", 2, "etl"],
  ];
  expect(notedWorkloads(logs, reported)).toEqual(["etl", "nightly"]);
  expect(notedWorkloads(logs.toReversed(), reported)).toEqual(["etl", "nightly"]);
});

test("A pod that reuses a name does not take over the note", () => {
  const reported = [
    ["runner", 1, "old"],
    ["runner", 2, "new"],
  ];
  expect(notedWorkloads([[inContainers("runner", 1), "old"]], reported)).toEqual(["old"]);
  expect(notedWorkloads([[inContainers("runner", 1)]], reported)).toEqual(["*"]);
  expect(notedWorkloads([[inPods("runner", 1)], [inPods("runner", 2)]], reported)).toEqual(["*"]);
});

test("A pod that the API has not reported may belong to any workload", () => {
  expect(notedWorkloads([[inPods("etl-1", 1)]], [])).toEqual(["*"]);
});

test("Without the API, the workload is guessed like the column", () => {
  expect(notedWorkloads([[inPods("etl-1", 1)]], undefined)).toEqual(["etl"]);
});

test("The note names a workload only to a user who may read the evicted log", () => {
  const [logs, reported] = [[[inPods("migrate-one", 1)]], [["migrate-one", 1, "migrate"]]];
  expect(notedWorkloads(logs, reported, ["pods:batch_*/**"])).toEqual(["migrate"]);
  expect(notedWorkloads(logs, reported, ["pods:batch_*/sidecar*"])).not.toContain("migrate");
  expect(notedWorkloads(logs, reported, ["pods:batch_*/app/1*"])).not.toContain("migrate");
  expect(notedWorkloads(logs, reported, ["pods:shop_*/**"])).toEqual([]);
});
