import { rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { formatByteSize } from "../../../src/base/byte-size.js";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { eventually } from "../../support/polling.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());

const ARCHIVE = gzipSync(numberedLines(5000, 6000));
const MODIFIED = new Date("2026-03-05T00:00:00Z");

function write(path: string, text: string | Buffer): void {
  writeFileSync(join(cluster.logs("a"), path), text);
  utimesSync(join(cluster.logs("a"), path), MODIFIED, MODIFIED);
}

beforeAll(async () => {
  const trace = "\tat com.example.Shop.pay(Shop.java:12)\n".repeat(300);
  write("app.log.3", numberedLines(0, 1000));
  write("app.log.1", numberedLines(1000, 2000));
  write("app.log", "");
  write("java.log", `2026-03-02 10:00:00 INFO started\n2026-03-02 11:00:00 ERROR failed\n${trace}`);
  write("notes.txt", "no timestamps\n");
  await cluster.start("a", ["--keep", "web=100y", ...QUICKLY]);
  // The listing is requested from a node that holds none of the files.
  await cluster.start("b");
  await cluster.converge();
  writeFileSync(join(cluster.logs("b"), "app.log.2.gz"), ARCHIVE);
  utimesSync(join(cluster.logs("b"), "app.log.2.gz"), MODIFIED, MODIFIED);
  await cluster.poll("a");
  rmSync(join(cluster.logs("a"), "app.log.3"));
}, 120_000);

const table = async (...flags: readonly string[]): Promise<string[]> => {
  const { stdout } = await cluster.run("b", ["sources", "--output", "table", ...flags]);
  return stdout
    .trimEnd()
    .split("\n")
    .slice(2)
    .map((line) => line.replace(/ {2,}/g, "|"));
};

test("The table has a row for each log on each node, and the totals of each source", async () => {
  const lines = await table();
  expect(lines.slice(0, -2).sort()).toEqual([
    `web|app.log.2.gz|1|${formatByteSize(ARCHIVE.length)}|2026-03-02 01:23:20|2026-03-05 00:00:00|json|b`,
    `web|app.log|3|${formatByteSize(numberedLines(0, 2000).length)}|2026-03-02 00:00:00|2026-03-02 00:33:19|json|a`,
    expect.stringMatching(/^web.java.log.1.11.5 KiB.2026-03-02 10:00:00.2026-03-02 11:00:00.\S+.a$/),
    "web|notes.txt|1|14 B|2026-03-05 00:00:00|plain|a",
  ]);
  expect(lines.at(-1)).toMatch(
    /^web: \S+ KiB in 6 files \(83.8 KiB from kept logs\), from 2026-03-02 00:00:00 to 2026-03-05 00:00:00 UTC$/,
  );
});

test("JSON and --files list every file", async () => {
  expect(await table("--files")).toHaveLength(6);
  expect(JSON.parse((await cluster.run("b", ["sources"])).stdout)).toContainEqual({
    ...{ name: "web", path: "app.log-20260305T000000Z", bytes: numberedLines(0, 1000).length, holders: ["a"] },
    ...{ format: expect.stringMatching(/^json/), shared: false, tailBytes: 0, kept: true },
    ...{ firstTime: "2026-03-02T00:00:00.000Z", lastTime: "2026-03-02T00:16:39.000Z" },
  });
});

test("The keeper reports its state as metrics", async () => {
  await eventually(async () => {
    const seen = await (await fetch(`http://${cluster.node("a").http}/metrics`)).text();
    const isReported = [/^logmr_keep_stored_bytes{source="web"} [1-9]/m, /^logmr_keep_paused{.*"starting"} 0/m];
    return { ...(isReported.every((series) => series.test(seen)) && { found: true }), seen };
  });
});
