import { mkdtempSync, readdirSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { JobId } from "../../../src/base/ids.js";
import { OutOfMemoryGuard } from "../../../src/node/out-of-memory-guard.js";
import { availableCpus, availableMemoryBytes, type ReadText } from "../../../src/runtime/cgroup-limits.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const reading =
  (files: Readonly<Record<string, string>>): ReadText =>
  (path) =>
    files[path] ?? "";

const V2 = {
  "/proc/self/cgroup": "0::/pod/container\n",
  "/proc/self/mountinfo": "30 23 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n",
};

describe("cgroup limits", () => {
  test("v2 limits of an ancestor apply", () => {
    const read = reading({
      ...V2,
      "/sys/fs/cgroup/pod/container/memory.max": "max\n",
      "/sys/fs/cgroup/pod/container/cpu.max": "max 100000\n",
      "/sys/fs/cgroup/pod/memory.max": "300000000\n",
      "/sys/fs/cgroup/pod/cpu.max": "50000 100000\n",
    });
    expect([availableMemoryBytes(read), availableCpus(read)]).toEqual([300_000_000, 1]);
  });

  test("v1 limits apply in a container that has only its own cgroup mounted", () => {
    const read = reading({
      "/proc/self/cgroup": "4:memory:/docker/ab\n2:cpu,cpuacct:/docker/ab\n1:cpuset:/\n",
      "/proc/self/mountinfo": [
        "40 35 0:33 /docker/ab /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory",
        "41 35 0:34 /docker/ab /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct",
      ].join("\n"),
      "/sys/fs/cgroup/memory/memory.limit_in_bytes": "200000000\n",
      "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "100000\n",
      "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
    });
    expect([availableMemoryBytes(read), availableCpus(read)]).toEqual([200_000_000, 1]);
  });

  test.each([{}, { ...V2, "/sys/fs/cgroup/pod/cpu.max": "max 100000\n" }])("the machine is the default", (files) => {
    const read = reading(files);
    expect([availableMemoryBytes(read), availableCpus(read)]).toEqual([totalmem(), availableParallelism()]);
  });
});

describe("after an unclean exit", () => {
  const root = temporaryDirectory("oom");
  afterAll(() => removeDirectory(root));
  const [JOB, OTHER] = ["job" as JobId, "other" as JobId];
  const guardIn = (directory: string, bootId: string, oomKills: number, limit = "1000000"): OutOfMemoryGuard => {
    const kernel = { "/proc/sys/kernel/random/boot_id": bootId, "/proc/vmstat": `pgfault 9\noom_kill ${oomKills}\n` };
    const read = reading({ ...V2, ...kernel, "/sys/fs/cgroup/pod/memory.max": limit });
    return new OutOfMemoryGuard(directory, "web-1", { error: () => undefined }, read);
  };

  test.each([
    ["fails after an OOM kill", "a", 4, "1000000", expect.stringContaining("web-1 ran out of memory")],
    ["resumes after kill -9", "a", 3, "1000000", undefined],
    ["resumes after a reboot", "b", 4, "1000000", undefined],
    ["resumes if the node was using little memory", "a", 4, "max", undefined],
  ])("a running job %s", (_, bootId, oomKills, limit, reason) => {
    const directory = mkdtempSync(join(root, "node-"));
    const before = guardIn(directory, "a", 3, limit);
    before.begin(JOB);
    const after = guardIn(directory, bootId, oomKills, limit);
    expect([after.begin(JOB), after.begin(OTHER)]).toEqual([reason, undefined]);
    for (const guard of [before, after]) guard.close();
    expect(readdirSync(directory)).toEqual([]);
  });
});
