/** A node stores the columns of its kept logs, answers the same with or without them, and deletes them with their text. */

import { randomBytes } from "node:crypto";
import { appendFileSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { BlockFile } from "../../../src/sources/kept/block-file.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { KeepCluster, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { type Finished, runClient } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";

const KEEP = ["--keep", "web=7d", ...QUICKLY];
const ADDRESS = "ada@example.com";
/** They fill three blocks. */
const LINES = 40_000;
const BY_USER = "SELECT user, count(*) AS n FROM 'web:' GROUP BY 1 ORDER BY 1";
const USERS = [
  { user: ADDRESS, n: 1 },
  { user: "guest", n: LINES - 1 },
];

let cluster: KeepCluster;
beforeAll(() => loadZstd());
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

function lineOf(n: number): string {
  const [time, level] = [new Date(Date.UTC(2026, 2, 2) + n * 1000), n % 200 === 0 ? "error" : "info"];
  const fields = { user: n === 100 ? ADDRESS : "guest", ms: n === 21_111 ? 1.5 : n % 7, msg: "paid ".repeat(36) };
  return `${JSON.stringify({ time, level, ...fields })}\n${n === 22_222 ? "not a record\n" : ""}`;
}

const TEXT = Array.from({ length: LINES }, (_, n) => lineOf(n)).join("");

function blocksOn(node: string): readonly string[] {
  const root = join(cluster.directory, node, "columns");
  try {
    const names = readdirSync(root, { recursive: true, encoding: "utf8" });
    return names.flatMap((name) => (/\/.*\.[0-9a-f]{16}$/.test(name) ? join(root, name) : [])).sort();
  } catch {
    return [];
  }
}

const untilBlocks = (node: string, count: number): Promise<boolean> =>
  until(
    () => blocksOn(node).length === count,
    () => [blocksOn(node), cluster.node(node).log()],
  );

/** Whether the decompressed columns contain the address, for someone who has no key. */
const hasAddress = (node: string): boolean =>
  blocksOn(node).some((path) => {
    const file = BlockFile.open(path);
    const columns = [...(file?.columns() ?? [])].map(([key]) => Buffer.from(file?.read(key)?.bytes ?? []));
    file?.close();
    return columns.some((bytes) => bytes.includes(ADDRESS));
  });

async function keepLog(flags: readonly string[], beforeRemoval?: () => Promise<unknown>): Promise<void> {
  writeFileSync(join(cluster.logs("a"), "app.log"), TEXT);
  await cluster.start("a", flags);
  await cluster.poll("a");
  await beforeRemoval?.();
  rmSync(join(cluster.logs("a"), "app.log"));
  await cluster.poll("a");
}

/** Waits until the segments have the whole log. The last block of a log that is removed sooner may be built from a part of it. */
const untilCommitted = (): Promise<boolean> =>
  eventually(async () => {
    const archive = new SegmentArchive(
      { remote: new DirectoryStore(join(cluster.keptIn("a"), "web/a")) },
      () => undefined,
    );
    await archive.sync(false);
    const seen = archive.set.segments.reduce((sum, { textBytes }) => sum + textBytes, 0);
    return { found: seen === TEXT.length || undefined, seen };
  });

/** Each run starts at another time before the log, so that no cached result applies. */
let runs = 0;
function run(...words: readonly string[]): ReturnType<KeepCluster["run"]> {
  runs += 1;
  return cluster.run("a", [...words, "--since", new Date(Date.UTC(2026, 2, 1) + runs * 1000).toISOString()]);
}

function damage(path: string, share: number): void {
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.fill(7, Math.floor(bytes.length * share), Math.floor(bytes.length * (share + 0.1))));
}

test("Output, notes and exit codes are the same with absent, present and damaged columns", async () => {
  await keepLog(KEEP);
  await untilBlocks("a", 3);
  const answers = async (...flags: readonly string[]): Promise<unknown> =>
    [
      await run("query", "SELECT _level, sum(ms), max(_time) FROM 'web:' GROUP BY 1 ORDER BY 1", "--strict", ...flags),
      await run("search", "ms:1.5", "web:", ...flags),
    ].map(({ code, stdout, stderr }) => ({ code, stdout, stderr: stderr.replace(/ in [\d.]+ m?s/, "") }));
  const expected = await answers("--no-index");
  expect(expected).toMatchObject([{ code: 3 }, { code: 0, stdout: lineOf(21_111) }]);
  for (let round = 0; round < 2; round += 1) expect(await answers()).toEqual(expected);
  for (const [index, path] of blocksOn("a").entries()) damage(path, 0.44 * index);
  expect(await answers()).toEqual(expected);
});

test("After a restart, the first count reads no text, unless it has --no-index", async () => {
  await keepLog(KEEP, untilCommitted);
  await untilBlocks("a", 3);
  await cluster.kill("a");
  for (const path of segmentsIn(cluster.keptIn("a"))) if (statSync(path).size > 10_000) damage(path, 0.3);
  await cluster.start("a", KEEP);
  expect(await cluster.rows("a", BY_USER)).toEqual(USERS);
  expect((await run("query", BY_USER, "--no-index")).stderr).toContain("is damaged");
});

/** Kills node a, and has node b answer for it. Returns the flags of both. */
async function queryStandIn(): Promise<readonly string[]> {
  const flags = [...KEEP, "--keep-in", join(cluster.directory, "shared")];
  await keepLog(flags);
  await cluster.start("b", flags);
  await cluster.converge();
  await untilBlocks("a", 3);
  await cluster.run("a", ["forget", "nothing", "web:", "--yes"]);
  await untilBlocks("a", 3);
  await cluster.kill("a");
  await eventually(async () => {
    const seen = await cluster.run("b", ["query", BY_USER, "--allow-incomplete"]);
    return { found: seen.stdout.includes(ADDRESS) || undefined, seen };
  });
  return flags;
}

test("A stand-in deletes its columns when another node has deleted their segments", async () => {
  await queryStandIn();
  expect(hasAddress("b")).toBe(true);
  for (const path of segmentsIn(join(cluster.directory, "shared"))) rmSync(path, { force: true });
  await eventually(async () => {
    await cluster.run("b", ["query", BY_USER, "--allow-incomplete"]);
    return { found: blocksOn("b").length === 0 || undefined, seen: blocksOn("b") };
  });
});

test("Columns answer only for the files that a user may read", async () => {
  const logs = cluster.logs("a");
  writeFileSync(join(logs, "app.log"), TEXT);
  writeFileSync(join(logs, "public.log"), lineOf(1));
  const node = await cluster.start("a", [...KEEP, "--new-cluster"]);
  const as = (user: string, ...words: readonly string[]): Promise<Finished> =>
    runClient(words, {
      XDG_CONFIG_HOME: join(cluster.directory, user),
      XDG_DATA_HOME: join(cluster.directory, "none"),
    });
  for (const [user, sources] of Object.entries({ all: "web", some: "web:public*" })) {
    const grant = ["--user", user, "--roles", "read,submit", "--sources", sources];
    const token = await runClient(["cluster", "token", "--data-dir", join(cluster.directory, "a"), ...grant]);
    expect(await as(user, "login", node.listen, "--token", token.stdout.trim())).toMatchObject({ code: 0 });
  }
  await as("all", "sources");
  rmSync(join(logs, "app.log"));
  await as("all", "sources");
  await untilBlocks("a", 3);
  expect([hasAddress("a"), (await as("all", "query", BY_USER)).stdout.includes(ADDRESS)]).toEqual([true, true]);
  expect(await as("some", "query", BY_USER)).toMatchObject({ code: 0, stdout: '{"user":"guest","n":1}\n' });
  const named = (file: string): Promise<Finished> => as("some", "query", BY_USER.replace("web:", `web:${file}`));
  const { stderr } = await named("absent.log");
  expect(await named("app.log")).toEqual({ code: 3, stdout: "", stderr: stderr.replaceAll("absent.log", "app.log") });
});

test("forget deletes the columns of the holder and of a former stand-in", async () => {
  await cluster.start("a", await queryStandIn());
  await cluster.converge();
  expect(["a", "b"].map(hasAddress)).toEqual([true, true]);
  expect(await cluster.run("a", ["forget", ADDRESS, "web:", "--yes"])).toMatchObject({ code: 0 });
  expect(["a", "b"].map(hasAddress)).toEqual([false, false]);
  expect(await cluster.rows("a", BY_USER)).toEqual(USERS.slice(1));
  await untilBlocks("a", 2);
  expect(hasAddress("a")).toBe(false);
});

test("Columns are deleted when the key changes, are encrypted, and are deleted when nothing is kept", async () => {
  await keepLog(KEEP);
  await untilBlocks("a", 3);
  expect(hasAddress("a")).toBe(true);
  await cluster.kill("a");
  const key = join(cluster.directory, "key");
  writeFileSync(key, randomBytes(32).toString("hex"), { mode: 0o600 });
  await cluster.start("a", [...KEEP, "--encryption-key-file", key]);
  await untilBlocks("a", 3);
  const stored = blocksOn("a").map((path) => readFileSync(path, "latin1"));
  expect([hasAddress("a"), stored.join().includes("scanSize")]).toEqual([false, false]);
  expect(await cluster.rows("a", BY_USER)).toEqual(USERS);
  // A scan replaces a block that it cannot read.
  expect(blocksOn("a").map((path) => readFileSync(path, "latin1"))).toEqual(stored);
  await cluster.kill("a");
  await cluster.start("a", ["--encryption-key-file", key]);
  await untilBlocks("a", 0);
});

test("Retention deletes the columns with their text", async () => {
  await keepLog(["--keep", "web=7d:1MiB", ...QUICKLY]);
  await until(
    () => hasAddress("a"),
    () => blocksOn("a"),
  );
  await eventually(async () => {
    appendFileSync(
      join(cluster.logs("a"), "noise.log"),
      randomBytes(150_000)
        .toString("base64")
        .replace(/.{100}/g, "$&\n"),
    );
    await cluster.poll("a");
    return { found: !hasAddress("a") || undefined, seen: blocksOn("a") };
  });
  expect((await cluster.run("a", ["search", ADDRESS, "web:"])).stdout).toBe("");
});

test("Columns give way when the disk is too full for keeping", async () => {
  await keepLog(KEEP);
  await untilBlocks("a", 3);
  await cluster.kill("a");
  await cluster.start("a", ["--keep", "web=7d", "--keep-min-free", "99"]);
  await untilBlocks("a", 0);
  expect([await cluster.rows("a", BY_USER), blocksOn("a")]).toEqual([USERS, []]);
});

test("The newest matches of a long time range are found without a full scan", async () => {
  await keepLog(KEEP);
  const { stdout, stderr } = await run("search", "level:error", "web:", "-n", "12", "--stats");
  expect(stdout).toBe(Array.from({ length: 12 }, (_, at) => lineOf(LINES - 200 * (12 - at))).join(""));
  expect(JSON.parse(stderr.trim().split("\n").at(-1) ?? "").bytes).toBeLessThan(TEXT.length / 4);
});
