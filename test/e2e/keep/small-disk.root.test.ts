/** A keeper with the default settings, on a real disk of 16 MiB. */

import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { KeepCluster } from "../../support/clusters/keep-cluster.js";
import { until } from "../../support/polling.js";

const DISK_BYTES = 16 * 2 ** 20;
const cluster = new KeepCluster();
const disk = join(cluster.directory, "a");
mkdirSync(disk);
const isMounted = spawnSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", disk]).status === 0;
afterAll(async () => {
  if (isMounted) spawnSync("umount", ["--lazy", disk]);
  await cluster.close();
});

function freeBytes(): number {
  const { bavail, bsize } = statfsSync(disk);
  return bavail * bsize;
}

/** Each line takes about 100 bytes in a segment. Returns the path. */
function writeLog(name: string, lines: number): string {
  const path = join(cluster.logs("a"), `${name}.log`);
  const line = (): string => `${JSON.stringify({ time: new Date(), name, msg: randomBytes(96).toString("base64") })}\n`;
  writeFileSync(path, Array.from({ length: lines }, line).join(""));
  return path;
}

const awaitCount = (name: string, n: number): Promise<boolean> =>
  cluster.until("a", `SELECT count(*) AS n FROM 'web:@kept/**' WHERE name = '${name}'`, [{ n }]);

test.skipIf(!isMounted)(
  "A keeper leaves the last of the disk, reports what a pause loses, and catches up",
  async () => {
    const node = await cluster.start("a", ["--keep", "web=30d", "--keep-delay", "200ms"]);
    const pauses = (): number => node.log().split("Keeping is paused").length - 1;
    const filler = join(disk, "filler");
    writeFileSync(filler, Buffer.alloc(freeBytes() - Math.round(DISK_BYTES * 0.18)));
    const early = writeLog("early", 2_000);
    await awaitCount("early", 2_000);
    rmSync(early);
    expect(pauses()).toBe(0);

    let minFreeBytes = DISK_BYTES;
    const sampling = setInterval(() => {
      minFreeBytes = Math.min(minFreeBytes, freeBytes());
    }, 1);
    writeLog("burst", 60_000);
    await until(() => pauses() > 0, node.log);
    const lost = writeLog("lost", 20_000);
    await cluster.poll("a");
    rmSync(lost);
    await cluster.poll("a");
    clearInterval(sampling);
    expect(minFreeBytes).toBeGreaterThan(DISK_BYTES / 100);

    rmSync(filler);
    await awaitCount("burst", 60_000);
    await awaitCount("early", 2_000);
    const { stdout, stderr } = await cluster.run("a", ["search", "-c", "name:lost", "web:"]);
    // The node may still have had the removed file open.
    expect(stdout.trim() === "20000" || stderr.includes("keeping was paused"), `${stdout}${stderr}`).toBe(true);
  },
);
