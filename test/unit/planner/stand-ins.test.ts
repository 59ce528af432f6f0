import { expect, test } from "vitest";
import { shortfallOf } from "../../../src/analysis/shortfall.js";
import { nodeId } from "../../../src/base/ids.js";
import { createEntry } from "../../../src/cluster/job/job-entry.js";
import { runningRecord } from "../../../src/cluster/job/job-record.js";
import { statusOf } from "../../../src/cluster/job/job-status.js";
import { loadNotes } from "../../../src/job/stored-notes.js";
import { COUNT, clusterOf, expectManifest, file, NOW_MS } from "./planned-cluster.js";

const SECOND_MS = NOW_MS - 60_000;

/** Plans a query while b is down. Both times are relative to a whole second. */
function planWith(watermarkMs, untilMs) {
  const kept = { files: [], watermarks: [{ keptNode: "b", timeMs: SECOND_MS + watermarkMs }] };
  const holder = { own: ["web"], keptIn: "s3://logs" };
  return clusterOf([
    { ...holder, name: "a", files: { web: [file("access.log")] }, kept },
    { ...holder, name: "b", state: "dead", silent: true },
  ]).plan(COUNT, { extent: { untilMs: SECOND_MS + untilMs } });
}

test.each([1, 545, 600, 1_000])(
  "a range that ends %d ms into the second of a dead node's watermark is incomplete",
  async (untilMs) => {
    // A line that nginx writes at 900 ms is not kept, but its timestamp is in the range.
    expect((await planWith(600, untilMs)).message).toContain("kept up to 2023-11-14T22:12:20Z");
  },
);

test.each([
  [600, 0],
  [600, -1],
  [0, 0],
  [1_000, 545],
])("with a watermark at %d ms, a range that ends at %d ms is complete", async (watermarkMs, untilMs) => {
  expect(expectManifest(await planWith(watermarkMs, untilMs)).notes ?? []).toEqual([]);
});

test.each([
  ["a", []],
  ["c", ["b"]],
])(
  "if a stands in for b, and %s fails during the query, the result includes the kept logs of %j",
  async (name, nodes) => {
    const kept = { files: [], watermarks: [{ keptNode: "b", timeMs: SECOND_MS }] };
    const { plan, planner, view } = clusterOf([
      { name: "a", own: ["web"], keptIn: "s3://logs", files: { web: [file("access.log")] }, kept },
      { name: "b", own: ["web"], keptIn: "s3://logs", state: "dead", silent: true },
      { name: "c", own: ["web"], files: { web: [file("access.log")] } },
    ]);
    const whole = expectManifest(await plan(COUNT, { allowIncomplete: true, dropsHolders: true }));
    const rest = expectManifest(planner.dropHolders(whole, [{ source: "web", node: nodeId(name), name }], view));
    const status = statusOf(createEntry(runningRecord(rest), 0), view, () => new Map());
    const { absentNodes, keptUntil = [] } = shortfallOf(status, loadNotes(status));
    expect(absentNodes).toEqual(["b", name]);
    expect(keptUntil.map(({ node }) => node)).toEqual(nodes);
  },
);

const HOUR_MS = 3_600_000;

test.each([
  ["a restricted node that has reported it", { clockSkewMs: 2 * HOUR_MS }, "kept up to 2023-11-14T22:12:20Z"],
  ["a restricted node that has not", {}, "b (restricted) is not responding"],
  ["a full node", undefined, "b (b:7401) is not responding"],
])("the clock of %s is ahead, and its watermark does not cover the time after its death", async (_, skew, message) => {
  const restricted = skew && { sources: ["web"], gateways: [], ...skew };
  const watermarks = [{ keptNode: skew ? "b@b" : "b", timeMs: SECOND_MS + 2 * HOUR_MS }];
  const holder = { own: ["web"], keptIn: "s3://logs" };
  const { plan } = clusterOf([
    { ...holder, name: "a", files: { web: [file("access.log")] }, kept: { files: [], watermarks } },
    { ...holder, name: "b", state: "dead", silent: true, restricted },
  ]);
  expect((await plan(COUNT, { extent: { untilMs: NOW_MS } })).message).toContain(message);
});
