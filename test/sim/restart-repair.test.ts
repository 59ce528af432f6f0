import { describe, expect, it } from "vitest";
import { decodeRecord } from "../../src/cluster/job/record-codec.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { jobIdOf } from "../../src/job/request.js";
import { RandomStream } from "../support/random-stream.js";
import { FaultFreeCluster } from "./fault-free-cluster.js";
import { submitJob } from "./submit-job.js";

/** Starts three nodes, so that each stores every job, and finishes some jobs. `description` applies to the last node. */
function clusterWithJobs(jobs: number, description = {}) {
  const cluster = new FaultFreeCluster([{ source: "web", path: "f0", node: null, sizeBytes: 100 }], 1);
  const { time } = cluster;
  const incarnationOf = () => (Math.floor(time.nowMs / 1000) + 1) * INCARNATIONS_PER_GENERATION;
  const nodes = [
    cluster.start("a", undefined, { incarnationOf }),
    cluster.start("b", "a", { incarnationOf }),
    cluster.start("c", "a", { incarnationOf, description }),
  ];
  time.runUntil(8000);
  const ids = Array.from({ length: jobs }, (_, index) => {
    const result = submitJob(nodes[index % 3], `job ${index}`);
    time.runUntil(time.nowMs + 60_000, () => result() !== undefined);
    return jobIdOf(`job ${index}`);
  });
  time.runUntil(time.nowMs + 20_000);
  const missing = () =>
    nodes.flatMap((node) => ids.filter((id) => !node.disk.recordOf(id)).map((id) => `${node.id} ${id}`));
  /** Returns the replicas that the disks lacked at the restart, and those that were then sent. */
  const restart = (restarted, damage = (_disk) => {}) => {
    for (const node of restarted) node.crash();
    damage(restarted[0].disk);
    const lost = new Set(missing());
    cluster.replicas.length = 0;
    time.runUntil(time.nowMs + 1000);
    for (const node of restarted) node.start();
    time.runUntil(time.nowMs + 30_000);
    expect(missing()).toEqual([]);
    expect(nodes.map(({ driver }) => driver?.backlog().underReplicatedJobs)).toEqual([0, 0, 0]);
    const sent = cluster.replicas.map(({ to, record }) => `${to} ${decodeRecord(record)?.manifest.jobId}`);
    return { lost, sent: new Set(sent) };
  };
  return { nodes, restart };
}

describe("A restart", () => {
  it("of one node or of all resends no record", () => {
    const { nodes, restart } = clusterWithJobs(12);
    expect(restart([nodes[1]]).sent.size).toBe(0);
    expect(restart(nodes).sent.size).toBe(0);
  });

  it.each([1, 2, 3])("resends exactly the records that were lost or damaged, with seed %i", (seed) => {
    const random = new RandomStream(seed, "restarts");
    const { nodes, restart } = clusterWithJobs(12);
    let repaired = 0;
    for (let round = 0; round < 8; round += 1) {
      const restarted = new Set([random.pick(nodes.slice(1)), random.pick(nodes)]);
      const { lost, sent } = restart([...restarted], (disk) => {
        if (random.chance(0.25)) disk.wipe();
        for (let flips = random.integer(0, 6); flips > 0; flips -= 1) disk.flipBits(random);
      });
      expect(sent).toEqual(lost);
      repaired += lost.size;
    }
    expect(repaired).toBeGreaterThan(0);
  });
});
