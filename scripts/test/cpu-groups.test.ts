import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { CpuGroup, CpuGroupError, CpuGroups } from "../bench/scale/cpu-groups.js";

let root = "";
beforeEach(() => {
  root = temporaryDirectory("groups");
});
afterEach(() => removeDirectory(root));

const read = (...path: string[]): string => readFileSync(join(root, ...path), "utf8");

describe("A cgroup v1 group", () => {
  const groupOf = (): CpuGroup =>
    new CpuGroup({ quotaDir: join(root, "cpu/nodes-a"), usageDir: join(root, "cpuacct/nodes-a"), version: 1 });

  it("can be limited to a quota per period, and unlimited again", () => {
    const group = groupOf();
    group.limit(0.2);
    expect([read("cpu/nodes-a/cpu.cfs_quota_us"), read("cpu/nodes-a/cpu.cfs_period_us")]).toEqual(["4000", "20000"]);
    group.limit(undefined);
    expect(read("cpu/nodes-a/cpu.cfs_quota_us")).toBe("-1");
  });

  it("adds processes to both of its hierarchies, and counts their usage", () => {
    const group = groupOf();
    group.adopt(4711);
    expect(group.procsFiles.map((path) => readFileSync(path, "utf8"))).toEqual(["4711", "4711"]);
    writeFileSync(join(root, "cpuacct/nodes-a/cpuacct.usage"), "2500000000\n");
    expect(group.cpuSeconds()).toBe(2.5);
  });
});

describe("A cgroup v2 group", () => {
  const groupOf = (): CpuGroup => {
    const directory = join(root, "nodes-a");
    return new CpuGroup({ quotaDir: directory, usageDir: directory, version: 2 });
  };

  it("can be limited to a quota per period, and unlimited again", () => {
    const group = groupOf();
    group.limit(0.2);
    expect(read("nodes-a/cpu.max")).toBe("4000 20000");
    group.limit(undefined);
    expect(read("nodes-a/cpu.max")).toBe("max 20000");
  });

  it("counts what its processes used", () => {
    const group = groupOf();
    writeFileSync(join(root, "nodes-a/cpu.stat"), "usage_usec 1250000\nuser_usec 1000000\nsystem_usec 250000\n");
    expect(group.cpuSeconds()).toBe(1.25);
  });
});

describe("The location for new groups", () => {
  it("is undefined without a cpu controller", () => {
    const mounts = `proc /proc proc rw 0 0\ncgroup ${root} cgroup rw,memory 0 0\n`;
    expect(() => CpuGroups.open("nodes", mounts)).toThrow(
      expect.objectContaining({ code: "no-controller" }) as CpuGroupError,
    );
  });

  it("is undefined in a v2 hierarchy without the cpu controller", () => {
    writeFileSync(join(root, "cgroup.controllers"), "memory pids\n");
    expect(() => CpuGroups.open("nodes", `cgroup2 ${root} cgroup2 rw 0 0\n`)).toThrow(CpuGroupError);
  });

  it("names the directory that is not writable", () => {
    const file = join(root, "no-directory");
    writeFileSync(file, "");
    const mounts = `cgroup ${file} cgroup rw,cpu,cpuacct 0 0\n`;
    expect(() => CpuGroups.open("nodes", mounts)).toThrow(`cannot create cgroups in ${file}`);
  });

  it("is v1 if that has the controllers, regardless of v2", () => {
    for (const name of ["cpu", "cpuacct", "unified"]) mkdirSync(join(root, name));
    writeFileSync(join(root, "unified/cgroup.controllers"), "cpu\n");
    const mounts = ["cpu", "cpuacct"].map((name) => `cgroup ${join(root, name)} cgroup rw,${name} 0 0`);
    // Unlike a real cgroup, a plain directory keeps its files, so the probe cannot be removed.
    expect(() => CpuGroups.open("nodes", [...mounts, `cgroup2 ${root}/unified cgroup2 rw 0 0`].join("\n"))).toThrow(
      CpuGroupError,
    );
    expect(existsSync(join(root, "cpu/nodes-probe/cpu.cfs_quota_us"))).toBe(true);
    expect(existsSync(join(root, "unified/nodes-probe"))).toBe(false);
  });
});
