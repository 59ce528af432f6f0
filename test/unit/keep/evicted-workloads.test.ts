/** Lines can be evicted before the Kubernetes API has reported their pod, so their record has a guessed workload. */

import { expect, test } from "vitest";
import { scopeOfPath } from "../../../src/job/pods.js";
import { SegmentSet } from "../../../src/keep/segments/segment-set.js";
import { describeKeptGaps } from "../../../src/keep/serving/kept-gaps.js";
import { StreamPods } from "../../../src/keep/streams/stream-pods.js";
import { PodTable } from "../../../src/sources/model/pod-table.js";

const UID = "a698dffd-8e1b-467d-852c-73ecb1a5d4e2";
const PATH = `batch_migrate-one_${UID}/app/0.log`;

/** Returns the scopes of the note. `workload` is what the API reports by now. */
function notedScopes(recorded, workload) {
  const [table, pods] = [new PodTable(), new StreamPods()];
  if (workload !== undefined) table.set({ uid: UID, name: "batch/migrate-one", metadata: { workload, labels: {} } });
  pods.replace(table, []);
  const times = { fromMs: 1, toMs: 2, evictedMs: 3, expiresMs: 4 };
  const evictions = [{ prefix: PATH, path: PATH, pods: recorded, maxBytes: 1, ...times }];
  const request = { source: "pods", glob: "**", detail: "versions" } as const;
  return describeKeptGaps({ set: new SegmentSet(), gaps: [], evictions, pods }, request, []).map((gap) => gap.pods);
}

test("The workload from the API replaces the guess", () => {
  expect(notedScopes(scopeOfPath(PATH), "migrate")).toMatchObject([{ namespace: "batch", workload: "migrate" }]);
});

test("A wrong guess for several pods leaves only their namespace", () => {
  expect(notedScopes({ namespace: "batch", workload: "guess" }, "migrate")).toEqual([{ namespace: "batch" }]);
});

test("The recorded workload stays if the API has no record of the pod", () => {
  expect(notedScopes(scopeOfPath(PATH, "migrate"), undefined)).toMatchObject([{ workload: "migrate" }]);
});
