/** `logmr index`, and the indexes that nodes build in the background. */

import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());
const at = (path: string): string => join(processes.directory, path);

const LINES = 2_000;
const idOf = (day: number, line: number): string =>
  `${"xyz".charAt(day - 1).repeat(6)}-${String(line).padStart(6, "0")}`;
const lineOf = (day: number, line: number): string =>
  `{"time":"2026-03-0${day}T10:00:00Z","order":"${idOf(day, line)}","msg":"paid"}\n`;
const textOf = (day: number): string => Array.from({ length: LINES }, (_, line) => lineOf(day, line)).join("");
const DAY_BYTES = textOf(1).length;

/** Without compression, the archives of all days have the same size. */
function writeArchive(path: string, day: number): void {
  writeFileSync(at(path), gzipSync(textOf(day), { level: 0 }));
  utimesSync(at(path), 1.8e9 - 1e8, 1.8e9 - 1e8);
}

function writeLogs(directory: string): string {
  mkdirSync(at(directory));
  for (const day of [1, 2, 3]) writeArchive(`${directory}/shop-${day}.log.gz`, day);
  return at(directory);
}

/** Returns the output of a command, and how many days of text it read and skipped. */
async function measured(words: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<object> {
  const { code, stdout, stderr } = await runClient([...words, "--stats"], variables);
  const { bytes, skippedBytes } = JSON.parse(stderr.trim().split("\n").at(-1) ?? "");
  return { code, stdout, read: bytes / DAY_BYTES, skipped: skippedBytes / DAY_BYTES };
}

describe("logmr index", () => {
  const variables = { XDG_CACHE_HOME: at("cache") };
  const indexes = at("cache/logmr/index");
  const logs = writeLogs("local");
  const search = (text: string, ...flags: readonly string[]): Promise<object> =>
    measured(["search", text, logs, ...flags], variables);
  const found = { code: 0, stdout: lineOf(2, 77) };

  test("indexes the compressed files once, privately", async () => {
    writeFileSync(at("plain.log"), "text\n");
    const first = await runClient(["index", logs, at("plain.log")], variables);
    expect(first).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("Indexed 3 files."),
      stderr: expect.stringContaining("plain.log"),
    });
    expect((await runClient(["index", logs], variables)).stdout).toContain("Indexed 0 files; 3 were already indexed");
    expect(readdirSync(indexes).map((name) => statSync(join(indexes, name)).mode & 0o777)).toEqual([
      0o600, 0o600, 0o600,
    ]);
  });

  test("lets a search read only the files that may match, unless --no-index is given", async () => {
    expect(await search(idOf(2, 77))).toEqual({ ...found, read: 1, skipped: 2 });
    expect(await search(`order:${idOf(2, 77)}`, "-n", "5")).toEqual({ ...found, read: 1, skipped: 2 });
    expect(await search(idOf(2, 77), "--no-index")).toEqual({ ...found, read: 3, skipped: 0 });
    expect(await search("absent-everywhere")).toMatchObject({ stdout: "", read: 0, skipped: 3 });
  });

  test("does not keep a query from counting unparsed lines, or from testing the file name", async () => {
    const count = (rest: string): Promise<object> =>
      measured(["query", `SELECT count(*) AS n ${rest}`, logs], variables);
    expect(await count(`WHERE "order" = '${idOf(2, 77)}'`)).toMatchObject({ stdout: '{"n":1}\n', read: 3 });
    expect(await count(`FROM records() WHERE "order" = '${idOf(2, 77)}'`)).toMatchObject({
      stdout: '{"n":1}\n',
      read: 1,
    });
    expect(await count("FROM records() WHERE _file LIKE '%shop-2.log%'")).toMatchObject({ stdout: `{"n":${LINES}}\n` });
  });

  test("follows a renamed file, but not one that was replaced with the same size and time", async () => {
    renameSync(at("local/shop-1.log.gz"), at("local/shop-4.log.gz"));
    expect(await search(idOf(2, 77))).toEqual({ ...found, read: 1, skipped: 2 });
    const edited = textOf(3).replace(idOf(3, 1000), "edited-needle");
    writeFileSync(at("local/shop-3.log.gz"), gzipSync(edited, { level: 0 }));
    utimesSync(at("local/shop-3.log.gz"), 1.8e9 - 1e8, 1.8e9 - 1e8);
    expect(await search("edited-needle")).toMatchObject({ stdout: expect.stringContaining("edited-needle"), read: 1 });
  });

  test("reads the files whose index is damaged, and builds those again", async () => {
    for (const name of readdirSync(indexes))
      writeFileSync(join(indexes, name), readFileSync(join(indexes, name)).fill(0, 20));
    expect(await search(idOf(2, 77))).toEqual({ ...found, read: 3, skipped: 0 });
    expect((await runClient(["index", logs], variables)).stdout).toContain("Indexed 3 files.");
  });

  test("reports a damaged file after indexing the others, and leaves it to be reported by searches", async () => {
    const broken = writeLogs("broken");
    writeFileSync(at("broken/cut.log.gz"), gzipSync(textOf(1).repeat(4), { level: 0 }).subarray(0, 400_000));
    const { code, stdout, stderr } = await runClient(["index", broken], variables);
    expect([code === 0, stdout, stderr]).toEqual([
      false,
      expect.stringContaining("already indexed"),
      expect.stringContaining("cut.log.gz"),
    ]);
    expect(await runClient(["search", "absent-everywhere", broken], variables)).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("cut.log.gz"),
    });
  });

  test.each([
    ["web:", "nodes index their sources in the background"],
    ["-", "standard input cannot be indexed"],
  ])("refuses %s", async (input, message) => {
    expect(await runClient(["index", input], variables)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
  });
});

test("Nodes index their archives in the background, encrypted, and searches on any node use the indexes", async () => {
  writeFileSync(at("key"), `${"ab".repeat(32)}\n`, { mode: 0o600 });
  const holder = await processes.node([
    "--logs",
    `app=${writeLogs("held")}`,
    "--threads",
    "1",
    "--data-dir",
    at("data"),
    "--encryption-key-file",
    at("key"),
  ]);
  const other = await processes.node(["--join", holder.listen, "--threads", "1"]);
  const search = (text: string, ...flags: readonly string[]): Promise<object> =>
    measured(["search", text, "app:", "--node", other.grpc, ...flags]);
  const stored = (): readonly string[] => readdirSync(at("data/index"));
  await eventually(async () => {
    const { stdout } = await runClient(["sources", "--node", other.grpc]);
    return {
      found: (stdout.includes("app") && holder.log().includes("Indexed 3 compressed files")) || undefined,
      seen: holder.log(),
    };
  });
  expect(stored().filter((name) => readFileSync(at(`data/index/${name}`)).includes("LMRI"))).toEqual([]);

  const found = { code: 0, stdout: lineOf(2, 77) };
  expect(await search(idOf(2, 77))).toEqual({ ...found, read: 1, skipped: 2 });
  expect(await search(idOf(2, 77), "--no-index")).toEqual({ ...found, read: 3, skipped: 0 });
  expect(await search(`order:${idOf(2, 77)}`, "-n", "5")).toEqual({ ...found, read: 1, skipped: 2 });
  expect(await search("absent-everywhere")).toMatchObject({ stdout: "", read: 0, skipped: 3 });
  expect(await search(idOf(2, 77), "-C", "1")).toMatchObject({
    stdout: [76, 77, 78].map((line) => lineOf(2, line)).join(""),
  });

  // A query finds the new file, which starts a pass.
  const before = stored();
  rmSync(at("held/shop-1.log.gz"));
  writeFileSync(at("held/shop-0.log.gz"), gzipSync(textOf(1)));
  expect(await search(idOf(1, 5))).toMatchObject({ stdout: lineOf(1, 5) });
  await eventually(async () => ({
    found: (stored().length === 3 && stored().some((name) => !before.includes(name))) || undefined,
    seen: stored(),
  }));
  expect(await search(idOf(2, 77))).toEqual({ ...found, read: 1, skipped: 2 });
});
