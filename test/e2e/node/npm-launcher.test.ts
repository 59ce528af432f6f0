/** Runs `logmr-node` through a symbolic link, as npm installs it. */

import { spawnSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes } from "../../support/node-process.js";
import { until } from "../../support/polling.js";
import { environment, freeListeners, nodeFile } from "../../support/spawn-node.js";

const processes = new Processes();
const command = join(processes.directory, "logmr node");
symlinkSync(nodeFile(), command);

afterAll(() => processes.close());

test.runIf(process.platform === "linux").each([
  [undefined, "32768"],
  ["65536", "65536"],
])("Given the mmap threshold %s, the node runs with %s and receives signals", async (given, expected) => {
  const flags = [...freeListeners(), "--threads", "1", "--data-dir", join(processes.directory, `$data ${expected}`)];
  const node = await processes.command(command, flags, { MALLOC_MMAP_THRESHOLD_: given, MALLOC_ARENA_MAX: undefined });
  const read = (file: string): string[] => readFileSync(`/proc/${node.process.pid}/${file}`, "utf8").split("\0");
  expect(read("environ")).toContain(`MALLOC_MMAP_THRESHOLD_=${expected}`);
  expect(read("environ")).toContain("MALLOC_ARENA_MAX=1");
  const nodeFlags = ["--max-semi-space-size=2", "--v8-pool-size=1"];
  expect(read("cmdline")).toEqual([expect.stringMatching(/node$/), ...nodeFlags, command, ...flags, ""]);
  node.process.kill("SIGHUP");
  await until(() => node.log().includes("Reloaded the configuration"), node.log);
  node.process.kill("SIGTERM");
  expect(await node.ended).toBe(0);
});

test("An invalid setting exits with code 2", () => {
  const { status, stderr } = spawnSync(command, ["--threads", "many"], { env: environment(), encoding: "utf8" });
  expect([status, stderr]).toEqual([2, expect.stringMatching(/^logmr-node: .*--threads/)]);
});
