import { execFileSync } from "node:child_process";
import { mkdirSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient, runNode } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
const logs = join(processes.directory, "logs");
const small = join(processes.directory, "small");
const DISK_BYTES = 4 * 1024 * 1024;

/** A 4 MiB disk, if this user can mount one. */
function mountSmallDisk(): boolean {
  mkdirSync(small);
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", small], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

const isMounted = mountSmallDisk();
afterAll(async () => {
  if (isMounted) execFileSync("umount", ["--lazy", small]);
  await processes.close();
});

/** Fills the small disk completely. */
function fillDisk(): void {
  for (let file = 0; ; file += 1) {
    const { bavail, bsize } = statfsSync(small);
    if (bavail === 0) return;
    writeFileSync(join(small, `filler-${file}`), Buffer.alloc(bavail * bsize));
  }
}

test.skipIf(!isMounted)(
  "A node with a full disk still answers queries, reports zero replicas, serves its peers, and can restart",
  async () => {
    mkdirSync(logs);
    const line = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
    writeFileSync(join(logs, "access.log"), line.repeat(50_000));
    const flags = ["--shared-logs", `web=${logs}`, "--threads", "1"];
    const full = await processes.node([...flags, "--data-dir", join(small, "data")]);
    const runQuery = async (sql: string, node: string): Promise<unknown> => {
      const { code, stdout, stderr } = await runClient(["query", sql, "--node", node, "--output", "json"]);
      expect({ code, stderr }).toMatchObject({ code: 0 });
      return JSON.parse(stdout);
    };
    const copiesOf = async (job: string, node: string): Promise<number> =>
      (JSON.parse((await runClient(["status", job, "--node", node, "--output", "json"])).stdout) as { copies: number })
        .copies;
    expect(await runQuery("SELECT count(*) AS n FROM 'web:*.log'", full.grpc)).toEqual([{ n: 50_000 }]);

    fillDisk();
    const bytes = "SELECT sum(bytes) AS b, count(DISTINCT url) AS u FROM 'web:*.log'";
    expect(await runQuery(bytes, full.grpc)).toEqual([{ b: 350_000, u: 1 }]);
    const alone = await runClient([
      "submit",
      "SELECT max(status) AS s FROM 'web:*.log'",
      "--node",
      full.grpc,
      "--wait",
    ]);
    expect({ code: alone.code, stderr: alone.stderr }).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^logmr: job [0-9a-f]{20} is running but is not stored yet.*--durability N/),
    });
    const wanted = await runClient(["submit", bytes, "--node", full.grpc, "--durability", "1", "--id", "durable"]);
    expect(wanted.code).toBe(5);
    expect(wanted.stderr).toMatch(/0 of 1 requested durable replicas.*--id durable/);

    const other = await processes.node([...flags, "--join", full.listen]);
    await eventually(async () => {
      const { stdout } = await runClient(["members", "--node", other.grpc, "--output", "json"]);
      const seen = JSON.parse(stdout || "[]") as readonly { readonly state: string }[];
      return seen.filter(({ state }) => state === "alive").length === 2 ? { found: true, seen } : { seen };
    });
    for (const node of [full, other]) {
      const sql = `SELECT min(bytes) AS b FROM 'web:*.log' WHERE url <> '${node.id}'`;
      expect(await runQuery(sql, node.grpc)).toEqual([{ b: 7 }]);
      const { stdout } = await runClient(["submit", sql, "--node", node.grpc, "--id", node.id]);
      const job = stdout.trim();
      await runClient(["result", job, "--node", node.grpc]);
      expect(await copiesOf(job, node.grpc)).toBe(1);
    }
    expect(full.process.exitCode).toBeNull();

    full.process.kill("SIGKILL");
    await full.ended;
    fillDisk();
    const again = await processes.node([...flags, "--data-dir", join(small, "data"), "--join", other.listen]);
    expect(again.id).toBe(full.id);
    expect(await runQuery("SELECT count(*) AS n FROM 'web:*.log' WHERE bytes = 7", again.grpc)).toEqual([
      { n: 50_000 },
    ]);
  },
);

test.skipIf(!isMounted)("A new node without disk space for its store fails and names the directory", async () => {
  fillDisk();
  const dataDir = join(small, "new");
  expect(await runNode(["--data-dir", dataDir])).toMatchObject({
    code: 1,
    stdout: "",
    stderr: expect.stringMatching(/cannot use the data directory .*new: ENOSPC.*--data-dir/),
  });
});
