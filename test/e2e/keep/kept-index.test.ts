/** Searches of kept logs skip the frames that the indexes of their segments rule out. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { KeepCluster, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { eventually } from "../../support/polling.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());

const RECORDS = 100_000;
const idOf = (n: number): string =>
  [1, 2, 3]
    .map((salt) => (Math.imul(n + salt, 0x9e37_79b1 + 2 * salt * n) >>> 0).toString(16).padStart(8, "0"))
    .join("");
const timeOf = (n: number): string => new Date(Date.UTC(2026, 2, 2) + n * 1000).toISOString();
const java = (n: number): string =>
  `${timeOf(n)} ERROR request ${idOf(n)} failed\n\tat shop.Orders.pay(${idOf(n + RECORDS)})\n`;
/** The runtime has split the ID. */
const cri = (n: number): string =>
  `${timeOf(n)} stdout P order ${idOf(n + 2 * RECORDS).slice(0, 12)}\n${timeOf(n)} stdout F ${idOf(n + 2 * RECORDS).slice(12)} paid\n`;
const logOf = (line: (n: number) => string): string => Array.from({ length: RECORDS }, (_, n) => line(n)).join("");

async function search(
  node: string,
  text: string,
  ...flags: readonly string[]
): Promise<{ readonly stdout: string; readonly bytes: number; readonly skippedBytes: number }> {
  const { stdout, stderr } = await cluster.run(node, ["search", text, "web:", "--stats", ...flags]);
  return { stdout, ...JSON.parse(stderr.trim().split("\n").at(-1) ?? "") };
}

test("A search reads only the frames around its matches, also through a stand-in, and all frames if the indexes are damaged", async () => {
  const shared = join(cluster.directory, "shared");
  // A sixteenth of the size ends a merged segment.
  const flags = ["--keep", "web=7d:24MiB", "--keep-in", shared, ...QUICKLY];
  const logs = { "java.log": logOf(java), "pod.log": logOf(cri) };
  const totalBytes = logs["java.log"].length + logs["pod.log"].length;
  for (const [name, text] of Object.entries(logs)) writeFileSync(join(cluster.logs("a"), name), text);
  await cluster.start("a", flags);
  await cluster.start("b", flags);
  await cluster.poll("a");
  for (const name of Object.keys(logs)) rmSync(join(cluster.logs("a"), name));
  await eventually(async () => {
    const seen = await search("b", "absent-everywhere");
    return {
      found: (seen.bytes + seen.skippedBytes === totalBytes && seen.skippedBytes > totalBytes * 0.9) || undefined,
      seen,
    };
  });

  const cases = [
    [idOf(7), java(7)],
    [`${idOf(30_000)} ${idOf(30_000 + RECORDS).slice(4, 20)}`, java(30_000)],
    [idOf(2 * RECORDS + 20_000), cri(20_000)],
  ] as const;
  for (const [text, record] of cases) {
    const { stdout, bytes, skippedBytes } = await search("b", text);
    expect([stdout, bytes + skippedBytes, skippedBytes > 0]).toEqual([record, totalBytes, true]);
  }
  expect(await search("b", idOf(7), "--no-index")).toMatchObject({
    stdout: java(7),
    bytes: totalBytes,
    skippedBytes: 0,
  });
  expect((await search("b", idOf(7), "-C", "1")).stdout).toBe(java(6) + java(7) + java(8));

  await cluster.kill("a");
  await eventually(async () => {
    const seen = await search("b", idOf(7)).catch(String);
    return { found: (typeof seen === "object" && seen.stdout === java(7) && seen.skippedBytes > 0) || undefined, seen };
  });
  // A node keeps small indexes in memory, where they would stay intact.
  await cluster.kill("b");
  await cluster.start("b", flags);
  await eventually(async () => {
    const seen = await search("b", idOf(7), "--no-index").catch(String);
    return { found: (typeof seen === "object" && seen.stdout === java(7)) || undefined, seen };
  });
  for (const path of segmentsIn(shared)) {
    const bytes = readFileSync(path);
    const index = bytes.indexOf("LMRI\x01\0", 0, "latin1");
    if (index >= 0) writeFileSync(path, bytes.fill(0, index + 20, index + 60));
  }
  expect(await search("b", idOf(7))).toMatchObject({ stdout: java(7), skippedBytes: 0 });
});

test("Eight digits of an ID in single-line records are found in a small part of the text", async () => {
  const own = new KeepCluster();
  onTestFinished(() => own.close());
  const line = (n: number): string =>
    `${JSON.stringify({ time: timeOf(n), id: idOf(n).slice(8), msg: "the order was paid ".repeat(12) })}\n`;
  const [path, text] = [join(own.logs("a"), "app.log"), logOf(line)];
  writeFileSync(path, text);
  await own.start("a", ["--keep", "web=7d:4MiB", ...QUICKLY]);
  await own.poll("a");
  rmSync(path);
  const find = async (word: string): Promise<{ readonly stdout: string; readonly bytes: number }> => {
    const { stdout, stderr } = await own.run("a", ["search", word, "web:", "--stats"]);
    return { stdout, ...JSON.parse(stderr.trim().split("\n").at(-1) ?? "") };
  };
  const { bytes: unindexedBytes } = await eventually(async () => {
    const seen = await find("absent-everywhere");
    return { found: seen.bytes < text.length / 4 ? seen : undefined, seen };
  });
  const numbers = [0, 20_011, 40_022, 60_033, RECORDS - 1];
  let readBytes = 0;
  for (const n of numbers) {
    const { stdout, bytes } = await find(idOf(n).slice(16));
    expect(stdout).toContain(line(n));
    readBytes += bytes - unindexedBytes;
  }
  expect(readBytes / numbers.length / text.length).toBeLessThan(0.15);
});
