import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { numberedLines } from "../../support/clusters/keep-cluster.js";
import { untilProblems } from "../../support/doctor.js";
import { Processes, runClient } from "../../support/node-process.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());
const [logs, disk] = [join(processes.directory, "logs"), join(processes.directory, "disk")];
for (const directory of [logs, disk]) mkdirSync(directory);
const ON_SMALL_DISK = ["--mount", "sh", "-c", 'mount -t tmpfs -o size=32m tmpfs "$0" && exec "$@"', disk];

test.skipIf(spawnSync("unshare", [...ON_SMALL_DISK, "true"]).status !== 0)(
  "On a full disk, doctor reports the pause, and results name it as the cause of a loss (skipped without mounts)",
  async () => {
    writeFileSync(join(logs, "app.log"), numberedLines(0, 10));
    const flags = [
      "--name",
      "a",
      "--threads",
      "1",
      "--data-dir",
      join(disk, "data"),
      "--logs",
      `web=${logs}`,
      "--keep",
      "web=1d",
    ];
    const node = await processes.command("unshare", [
      ...ON_SMALL_DISK,
      process.execPath,
      nodeFile(),
      ...freeListeners(),
      ...flags,
    ]);
    const at = ["--node", node.grpc];
    await untilProblems(at, []);

    const filler = `/proc/${node.process.pid}/root${disk}/filler`;
    expect(() => writeFileSync(filler, Buffer.alloc(32 * 2 ** 20))).toThrow("ENOSPC");
    const { problems, keeping } = await untilProblems(at, ["keeping-paused a", "disk-low a"]);
    expect(problems[0]?.text).toContain("has 0% free, and keeping needs 5%");
    expect(keeping).toMatchObject([{ state: "paused" }]);
    writeFileSync(join(logs, "job.log"), numberedLines(10, 20));
    expect((await runClient(["sources", ...at])).stderr).toContain("Keeping is paused");
    rmSync(join(logs, "job.log"));
    const counted = { code: 0, stdout: '{"n":10}\n', stderr: expect.stringMatching(/job\.log.*keeping was paused/) };
    expect(await runClient(["query", "SELECT count(*) AS n FROM 'web:'", ...at])).toMatchObject(counted);

    rmSync(filler);
    expect((await untilProblems(at, [])).problems).toEqual([]);
    expect(await runClient(["query", "SELECT count(*) AS n FROM 'web:'", ...at])).toMatchObject(counted);
  },
);
