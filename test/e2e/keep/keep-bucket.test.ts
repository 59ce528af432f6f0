/** The index and `logmr forget` on segments in a real bucket. */

import { createHash } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readFooter } from "../../../src/keep/segments/segment-format.js";
import { BucketStore } from "../../../src/keep/stores/bucket-store.js";
import { textOfFrame } from "../../../src/sources/kept/frame-reader.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { type OutageProxy, startOutageProxy } from "../../support/servers/outage-proxy.js";
import { BUCKET, hasSeaweed, startSeaweed, useEndpoint } from "../../support/servers/seaweed.js";

const [cluster, servers] = [new KeepCluster(), new Processes()];
let proxy: OutageProxy | undefined;
afterAll(async () => {
  await cluster.close();
  proxy?.close();
  await servers.close();
});

const DESTINATION = `s3://${BUCKET}/kept`;
const LINES = 40_000;
const idOf = (text: string): string => createHash("md5").update(text).digest("hex");
const logOf = (node: string): string => numberedLines(0, LINES).replace(/order \d+/g, (order) => idOf(node + order));

/** Returns each object in the bucket with its text, and whether it is merged. */
async function storedSegments(): Promise<readonly { readonly text: string; readonly isMerged: boolean }[]> {
  await loadZstd();
  const store = new BucketStore(DESTINATION);
  const segments = [];
  for (const object of await store.list()) {
    const bytes = await store.read(object, 0, object.bytes);
    const footer = await readFooter(bytes.length, async (start, end) => bytes.subarray(start, end));
    if (typeof footer === "string") throw new Error(`${object.name} is ${footer}`);
    const texts = footer.frames.map((frame) =>
      textOfFrame(frame, bytes.subarray(frame.at, frame.at + frame.storedBytes)),
    );
    segments.push({ text: texts.join(""), isMerged: footer.isMerged });
  }
  return segments;
}

test.skipIf(!hasSeaweed())(
  "In a bucket, searches use the index, forget reaches a killed node's records, and an outage is an error (skipped without SeaweedFS)",
  async () => {
    proxy = await startOutageProxy((await startSeaweed(servers)).port);
    useEndpoint(proxy.port);
    for (const node of ["a", "b"]) {
      writeFileSync(join(cluster.logs(node), "app.log"), logOf(node));
      await cluster.start(node, ["--keep", "web=7d:12MiB", "--keep-in", DESTINATION, ...QUICKLY]);
      await cluster.poll(node);
      rmSync(join(cluster.logs(node), "app.log"));
    }
    await cluster.converge();
    const [own, other] = [idOf("aorder 7"), idOf("border 7")];
    await eventually(async () => {
      const segments = await storedSegments().catch(() => []);
      const isMerged = (id: string): boolean => segments.some((one) => one.isMerged && one.text.includes(id));
      const hasEnd = segments.some(({ text }) => text.includes(idOf(`border ${LINES - 1}`)));
      return { found: (isMerged(own) && isMerged(other) && hasEnd) || undefined, seen: segments.length };
    });
    const run = (...words: readonly string[]) => cluster.run("a", words);
    await cluster.kill("b");
    const found = await eventually(async () => {
      const seen = await run("search", other, "web:", "--stats");
      return { found: seen.stdout.includes(other) ? seen : undefined, seen };
    });
    expect(JSON.parse(found.stderr.trim().split("\n").at(-1) ?? "").skippedBytes).toBeGreaterThan(LINES * 100);

    const both = `${own} OR ${other}`;
    expect(await run("forget", both, "web:", "--yes")).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("b: is "),
    });
    await eventually(async () => {
      const seen = await run("members", "retire", "b", "--yes");
      return { found: seen.code === 0 || undefined, seen };
    });
    expect(await run("forget", both, "web:", "--yes")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("Removed 1 record "),
    });
    expect((await storedSegments()).filter(({ text }) => text.includes(own) || text.includes(other))).toEqual([]);
    expect(await cluster.rows("a", "SELECT count(*) AS n FROM 'web:'")).toEqual([{ n: 2 * LINES - 2 }]);

    proxy.setDown(true);
    const { code, stdout } = await run("query", "SELECT max(msg) FROM 'web:'", "--deadline", "5s");
    expect([code === 0, stdout]).toEqual([false, ""]);
    expect((await run("forget", idOf("aorder 8"), "web:", "--yes")).code).toBe(4);
  },
);
