/** Jobs whose holders keep the lists of their files. All times are simulated. */

import { expect, test } from "vitest";
import { SELECTING_JOBS, SimulatedFleet } from "./simulated-fleet.js";

function costOf(members: number, filesEach: number) {
  const fleet = new SimulatedFleet({ members, filesEach });
  fleet.checkResult(fleet.run("job", {}, 10_000), []);
  return { bytes: fleet.traffic.bytes / members, requests: fleet.traffic.requests / members };
}

test("The cost of a job per member does not grow with the cluster", () => {
  const [small, large] = [costOf(5, 10), costOf(100, 50)];
  expect(large.bytes).toBeLessThan(1.5 * small.bytes);
  expect(large.requests).toBeLessThan(2.4);
});

test.each(SELECTING_JOBS)("The record of a $name does not grow with the files", (job) => {
  const [few, many] = [100, 300].map((filesEach) => {
    const fleet = new SimulatedFleet({ members: 6, filesEach });
    fleet.runSelecting(job);
    return fleet.traffic.maxRecordBytes;
  });
  expect(many).toBeLessThan(1.5 * few);
});

test("A later job of a series takes one request per holder and its replicas, and any member finds it", () => {
  const fleet = new SimulatedFleet({ members: 8, filesEach: 20 });
  const first = fleet.run("first", {}, 10_000).job.status.id;
  const second = fleet.run("second", { continues: first, series: first }, 10_000);
  fleet.checkResult(second, []);
  // Each successor gets a lookup and two versions of the record.
  expect(fleet.traffic.requests).toBe(7 + 3 * 3);
  const states = [];
  for (const { driver } of fleet.nodes) driver.status(second.job.status.id, (status) => states.push(status?.state));
  fleet.time.runUntil(fleet.time.nowMs + 3000);
  expect(states).toEqual(Array(8).fill("COMPLETED"));
});

test("A series continues on another member after its entry node has restarted", () => {
  const fleet = new SimulatedFleet({ members: 8, filesEach: 20 });
  const series = fleet.run("first", {}, 10_000).job.status.id;
  const continues = fleet.run("second", { continues: series, series }, 10_000).job.status.id;
  fleet.nodes[0].crash();
  fleet.nodes[0].start();
  fleet.time.runUntil(fleet.time.nowMs + 10_000);
  fleet.checkResult(fleet.run("third", { continues, series }, 10_000, 3), []);
});

test("A job survives the restart of all members", () => {
  const fleet = new SimulatedFleet({ members: 8, filesEach: 20 });
  for (const { id } of fleet.nodes) fleet.scanMs.set(id, 500);
  fleet.run("job", {}, 3000);
  for (const node of fleet.nodes) node.crash();
  for (const node of fleet.nodes) node.start();
  fleet.time.runUntil(fleet.time.nowMs + 5000);
  fleet.checkResult(fleet.run("job", {}, 60_000, 5), []);
  expect(fleet.scanned).toHaveLength(8 * 20);
});

test("A lost list fails the job and names its holder", () => {
  const fleet = new SimulatedFleet({ members: 20, filesEach: 5 });
  const continues = fleet.run("first", {}, 10_000).job.status.id;
  const node = fleet.nodes[9];
  node.crash();
  node.disk.wipe();
  node.start();
  const { status } = fleet.run("second", { continues }, 60_000).job;
  expect(status).toMatchObject({ state: "FAILED", hasInputChanged: true, error: expect.stringContaining(node.id) });
});

test("Members without the record list a running job, and count it toward its user's limit", () => {
  const fleet = new SimulatedFleet({ members: 10, filesEach: 5, protocol: { jobsPerUser: 1 } });
  const submitter = { name: "reader", sources: "all" } as const;
  fleet.scanMs.set(fleet.nodes[2].id, 60_000);
  fleet.run("slow", { submitter }, 10_000);
  const via = fleet.nodes.findIndex(({ driver }) => driver.jobs().length === 0);
  const { driver } = fleet.nodes[via];
  const refusals = [];
  const request = {
    sql: "SELECT count(*) FROM 'web:**'",
    allowIncomplete: false,
    deadlineMs: 1000,
    maxResultBytes: 1000,
  };
  driver.submit("another", { ...request, submitter }, ({ code }) => refusals.push(code));
  fleet.time.runUntil(fleet.time.nowMs + 1000);
  expect(refusals).toEqual(["too-many-jobs"]);
  const listed = [];
  driver.fetchRunningJobs(() => listed.push(...driver.jobs()));
  fleet.time.runUntil(fleet.time.nowMs + 1000);
  expect(listed).toMatchObject([{ state: "RUNNING", submitter: "reader" }]);
});
