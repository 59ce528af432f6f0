/** `logmr forget` on nodes that keep their logs in a shared directory. */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { searchIndex } from "../../../src/engine/front/text-index.js";
import { readFooter } from "../../../src/keep/segments/segment-format.js";
import { textOfFrame } from "../../../src/sources/kept/frame-reader.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import type { Finished } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());

const NAME = "zyxwvu.tsrqpo@example.com";
const shared = join(cluster.directory, "shared");
/** The small size makes the nodes merge their segments early. */
const FLAGS = ["--keep", "web=7d:4MiB", "--keep-in", shared, ...QUICKLY];
const json = (user: string): string =>
  `{"time":"2026-03-03T00:00:00Z","level":"info","n":-1,"msg":"login of ${user}"}\n`;
const trace = (user: string): string =>
  `2026-03-02 10:15:30,123 ERROR [main] app.Pay - failed\njava.lang.Error: ${user}\n\tat app.Pay.run(Pay.java:1)\n`;
const cri = (stream: string, rest: string): string => `2026-03-02T10:00:00.000000000Z ${stream} ${rest}\n`;

/** Enough for a merged segment. */
const DENSE = numberedLines(0, 8_000).replace(/order \d+/g, (text) => createHash("sha384").update(text).digest("hex"));

/** Returns the logs of node `a`. `matching` wraps each part that belongs to a matching record. */
const logsOf = (matching: (text: string) => string): Readonly<Record<string, string>> => ({
  "app.log": matching(json(NAME)) + DENSE + matching(json(NAME)) + numberedLines(8_000, 8_010),
  "java.log": trace("ann").repeat(50) + matching(trace(NAME)) + trace("bob"),
  "pod.log":
    cri("stdout", "F started").repeat(20) +
    matching(cri("stdout", `P login of ${NAME.slice(0, 9)}`)) +
    cri("stderr", "F warning") +
    matching(cri("stdout", `F ${NAME.slice(9)}`)),
});

async function keepAndRemove(node: string, logs: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(logs)) writeFileSync(join(cluster.logs(node), name), text);
  await cluster.start(node, FLAGS);
  await cluster.poll(node);
  for (const name of Object.keys(logs)) rmSync(join(cluster.logs(node), name));
  await cluster.poll(node);
}

/** Returns the segments on disk whose text or index has a part of the name, and the number of indexes. */
async function traces(): Promise<{ readonly paths: readonly string[]; readonly indexes: number }> {
  await loadZstd();
  const found = { paths: [] as string[], indexes: 0 };
  for (const path of [shared, cluster.keptIn("a")].flatMap(segmentsIn)) {
    const bytes = await readFile(path).catch(() => Buffer.alloc(0));
    const footer = await readFooter(bytes.length, async (start, end) => bytes.subarray(start, end));
    if (typeof footer === "string") continue;
    const texts = footer.frames.map((frame) =>
      textOfFrame(frame, bytes.subarray(frame.at, frame.at + frame.storedBytes)),
    );
    const index = footer.index && bytes.subarray(footer.index.at);
    const matches =
      index &&
      searchIndex((start, length) => index.subarray(start, start + length), { clauses: [[NAME]], joinsLines: false });
    found.indexes += Number(matches !== undefined);
    if (matches?.mayMatch() === true || texts.some((text) => text?.includes(NAME.slice(0, 9)))) found.paths.push(path);
  }
  return found;
}

test("forget removes the matching records of live and former nodes from every copy, and nothing else", async () => {
  await keepAndRemove(
    "a",
    logsOf((text) => text),
  );
  await keepAndRemove("b", { "app.log": json("ann") + json(NAME) });
  await cluster.converge();
  await eventually(async () => ({ found: (await traces()).indexes > 0 || undefined, seen: segmentsIn(shared) }));
  const run = (...words: readonly string[]): Promise<Finished> => cluster.run("a", words);
  const matches = "SELECT count(*) AS n FROM records() WHERE _raw LIKE '%zyxwvu%'";
  expect(await cluster.rows("a", matches, ["web:"])).toEqual([{ n: 5 }]);

  const preview = await run("forget", NAME, "web:", "--dry-run");
  expect(preview).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/web on a: 4 records.*web on b: 1 record,.*For example.*login of/s),
  });
  expect((await run("forget", NAME, "web:app*", "--since", "2026-03-04", "--dry-run")).stdout).toMatch(
    /^Only records at or after 2026-03-04T00:00:00\S*Z are selected\.\nNo kept records match\.\n$/,
  );
  expect(await run("forget", NAME, "web:")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("permanently removes 5 records"),
  });
  for (const words of [
    ["", "web:", "--yes"],
    [NAME, "--yes"],
    [NAME, "app.log"],
    [NAME, "wbe:"],
  ])
    expect((await run("forget", ...words)).code).toBe(2);

  cluster.node("b").process.kill("SIGTERM");
  await cluster.node("b").ended;
  await cluster.kill("b");
  expect(await run("forget", NAME, "web:", "--dry-run")).toMatchObject({
    code: 4,
    stderr: expect.stringContaining("b: is "),
  });
  expect(await run("forget", `${NAME} node:b`, "web:", "--dry-run")).toMatchObject({
    code: 4,
    stdout: "No matches were found, but the search was incomplete.\n",
  });
  expect((await run("members", "retire", "b", "--yes")).code).toBe(0);
  const indexes = join(cluster.directory, "a", "index");
  mkdirSync(indexes, { recursive: true });
  expect(await run("forget", NAME, "web:", "--yes")).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /Removed 5 records from the kept logs, and cleared.*does not change the original log files/s,
    ),
  });
  // Building the indexes of compressed files again can take hours.
  expect(existsSync(indexes)).toBe(true);

  expect(await traces()).toEqual({ paths: [], indexes: expect.toSatisfy((count: number) => count > 0) });
  expect((await run("jobs", "--output", "json")).stdout).not.toContain("zyxwvu");
  const expectRest = async (): Promise<void> => {
    expect(await cluster.rows("a", matches, ["web:"])).toEqual([{ n: 0 }]);
    for (const [name, text] of Object.entries(logsOf(() => "")))
      expect((await run("search", "node:a", `web:${name}`)).stdout).toBe(text);
    expect((await run("search", "node:b", "web:")).stdout).toBe(json("ann"));
  };
  await expectRest();
  await cluster.kill("a");
  await cluster.start("a", FLAGS);
  expect(await cluster.rows("a", "SELECT count(*) AS n FROM records()", ["web:"])).toEqual([
    { n: 8_010 + 51 + 21 + 1 },
  ]);
});
