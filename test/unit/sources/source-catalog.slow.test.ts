import { execFileSync } from "node:child_process";
import { linkSync, mkdirSync, renameSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import { DirectoryCatalog } from "../../../src/sources/catalog/directory-catalog.js";
import { clock, closeAfterTest, describeGlob, logs, manifestFileOf, parent, setWallMs } from "./catalog-fixture.js";

const pathsOf = async (glob: string): Promise<readonly string[]> =>
  (await describeGlob(glob)).filter(({ problem }) => problem === undefined).map(({ path }) => path);

describe("describing", () => {
  test("omits excluded files and directories, even when they are named, linked to or opened", async () => {
    for (const path of ["a.log", "btmp", "btmp.1", "deep/btmp", "deep/deeper/d.log"]) {
      writeFileSync(join(logs, path), "line\n");
    }
    const btmp = await manifestFileOf("btmp.1");
    const directory = join(parent, "linked-root");
    symlinkSync(logs, directory);
    const excluded = [`${directory}/btmp*`, `${logs}/deep/deeper/`];
    const excluding = new DirectoryCatalog([{ name: "web", shared: true, directory, excluded }], clock, parent);
    closeAfterTest(excluding);
    const list = (glob: string) => describeGlob(glob, "web", "versions", excluding);

    expect((await list("**")).map(({ path }) => path)).toEqual(["a.log", "deep/btmp"]);
    for (const glob of ["btmp", "deep/deeper/*", "deep/deeper/d.log"]) expect(await list(glob)).toEqual([]);
    expect(await new Promise((resolve) => excluding.open(btmp, resolve))).toBe("not-holder");
    symlinkSync("deep/deeper/d.log", join(logs, "link.log"));
    expect(await list("link.log")).toMatchObject([{ note: expect.stringContaining("to an excluded path") }]);
  });

  test("misses no file and lists none twice while logs are rotated", async () => {
    for (let index = 0; index < 300; index += 1) writeFileSync(join(logs, `a${index}.log`), "");
    for (let kept = 0; kept < 8; kept += 1) {
      writeFileSync(join(logs, "access.log"), "x".repeat(2 ** kept));
      const described = describeGlob("*");
      // They are being described around now. The result is the same whenever the rotation happens.
      await setTimeout(20);
      for (let age = kept; age > 0; age -= 1) {
        renameSync(join(logs, `access.log.${age}`), join(logs, `access.log.${age + 1}`));
      }
      renameSync(join(logs, "access.log"), join(logs, "access.log.1"));
      const bytes = (await described).reduce((sum, { size }) => sum + size, 0);
      expect(bytes).toBe(2 ** (kept + 1) - 1);
    }
  });

  test("finds files by glob, in order, and nothing that is not a regular file of the directory", async () => {
    for (const path of ["b.log", "a.log", ".hidden.log", "a.txt", "deep/c.log", "deep/deeper/d.log"]) {
      writeFileSync(join(logs, path), "line\n");
    }
    writeFileSync(join(parent, "secret.log"), "secret\n");
    symlinkSync(join(parent, "secret.log"), join(logs, "escape.log"));
    symlinkSync(parent, join(logs, "escape"));
    symlinkSync("a.log", join(logs, "z-inside.log"));
    symlinkSync("nowhere", join(logs, "dangling.log"));
    symlinkSync("loop.log", join(logs, "loop.log"));
    mkdirSync(join(logs, "directory.log"));
    execFileSync("mkfifo", [join(logs, "fifo.log")]);
    expect(await pathsOf("*.log")).toEqual(["a.log", "b.log"]);
    expect(await pathsOf("**/*.log")).toEqual(["a.log", "b.log", "deep/c.log", "deep/deeper/d.log"]);
    expect(await pathsOf("z*.log")).toEqual(["z-inside.log"]);
    expect(await pathsOf("deep/*.log")).toEqual(["deep/c.log"]);
    expect(await pathsOf("{a,deep/c}.log")).toEqual(["a.log", "deep/c.log"]);
    symlinkSync("deep", join(logs, "current"));
    expect(await pathsOf("**/c.log")).toEqual(["deep/c.log"]);
    expect(await pathsOf("current/*.log")).toEqual(["current/c.log"]);
    expect(await pathsOf("*/c.log")).toEqual(["current/c.log"]);
    expect(await pathsOf("*/secret.log")).toEqual([]);
    for (const hostile of [
      "../*",
      "deep/../*",
      "current/../../*",
      "../secret.log",
      "escape/*",
      "escape/secret.log",
      join(parent, "secret.log"),
      "",
      ".",
    ]) {
      expect(await pathsOf(hostile)).toEqual([]);
    }
    expect(await describeGlob("*", "other")).toEqual([]);
  });

  test("names links that lead outside, and follows those into another source or an allowed directory", async () => {
    for (const folder of ["pods", "other", "secret"]) {
      mkdirSync(join(parent, folder));
      writeFileSync(join(parent, folder, "0.log"), `${folder}\n`);
      symlinkSync(join(parent, folder, "0.log"), join(logs, `${folder}.log`));
    }
    const sources = [logs, join(parent, "other")].map((directory, index) => ({
      name: `${index}`,
      shared: false,
      directory,
    }));
    const allowing = new DirectoryCatalog(sources, clock, parent, [join(parent, "pods")]);
    const files = await describeGlob("*.log", "0", "versions", allowing);
    expect(files.map(({ path, size, problem }) => [path, size, problem === undefined])).toEqual([
      ["other.log", 6, true],
      ["pods.log", 5, true],
      ["secret.log", 0, false],
    ]);
    expect(files[2]?.note).toMatch(/"secret\.log" was skipped: it is a symlink to .*secret\/0\.log, outside/);
    const [, pods] = files;
    if (pods === undefined) throw new Error("no pods.log");
    const wanted = { ...pods, source: "0", node: null, spanDigests: pods.leafDigests };
    expect(await new Promise((resolve) => allowing.open(wanted, resolve))).toHaveProperty("locator");
    await allowing.close();
  });

  test("lists a file with two names once, with a note", async () => {
    writeFileSync(join(logs, "b.log"), "line\n");
    symlinkSync("b.log", join(logs, "a.log"));
    linkSync(join(logs, "b.log"), join(logs, "c.log"));
    expect(await describeGlob("*.log")).toMatchObject([
      { path: "b.log", note: expect.stringMatching(/"a\.log" was skipped.*"c\.log" was skipped/) },
    ]);
  });

  test.each([
    ["ends with a newline, just written", "one\ntwo\n", 0, { size: 8, scanSize: 8, sealedSize: 8 }],
    ["ends mid-line, just written", "one\ntw", 9_000, { size: 6, scanSize: 4, sealedSize: 4 }],
    ["ends mid-line, idle", "one\ntw", 10_000, { size: 6, scanSize: 6, sealedSize: 4 }],
    ["has no newline, idle", "one", 60_000, { size: 3, scanSize: 3, sealedSize: 0 }],
    ["has no newline, just written", "one", 0, { size: 3, scanSize: 0, sealedSize: 0 }],
    ["is empty", "", 0, { size: 0, scanSize: 0, sealedSize: 0 }],
  ])("gives the sizes of a file that %s", async (_what, content, ageMs, sizes) => {
    writeFileSync(join(logs, "a.log"), content);
    utimesSync(join(logs, "a.log"), 1_000, 1_000);
    setWallMs(1_000_000 + ageMs);
    expect(await describeGlob("a.log")).toMatchObject([{ ...sizes, mtimeMs: 1_000_000, format: "plain" }]);
  });

  test("finds the last newline of a file whose last line is longer than any block", async () => {
    writeFileSync(join(logs, "a.log"), `first\n${"x".repeat(200_000)}`);
    expect(await describeGlob("a.log")).toMatchObject([{ sealedSize: 6, scanSize: 200_006 }]);
  });

  test("has one digest per leaf, covering its first page", async () => {
    const content = Buffer.alloc(2 * LEAF_BYTES + 10, "line of a log\n");
    writeFileSync(join(logs, "a.log"), content);
    content[LEAF_BYTES + 5_000] = 0;
    writeFileSync(join(logs, "b.log"), content);
    content[LEAF_BYTES] = 0;
    writeFileSync(join(logs, "c.log"), content);
    const [a, b, c] = await describeGlob("*.log");
    expect(a?.leafDigests).toHaveLength(3);
    expect(b?.leafDigests).toEqual(a?.leafDigests);
    expect(c?.leafDigests.map((digest, leaf) => digest === a?.leafDigests[leaf])).toEqual([true, false, true]);
  });

  test("has no digests if only names are requested, and all of them for a later request for versions", async () => {
    writeFileSync(join(logs, "a.log"), Buffer.alloc(LEAF_BYTES + 10, "line of a log\n"));
    utimesSync(join(logs, "a.log"), 1_000, 1_000);
    const [named] = await describeGlob("*.log", "web", "names");
    const [version] = await describeGlob("*.log");
    expect(version?.leafDigests).toHaveLength(2);
    expect(named).toEqual({ ...version, leafDigests: [], generation: undefined });
  });

  test("detects a compressed file by content, uses the format of its text, and seals nothing", async () => {
    const line = '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7\n';
    const zipped = gzipSync(line.repeat(1_000));
    writeFileSync(join(logs, "old.log"), zipped);
    const { length: size } = zipped;
    expect(await describeGlob("old.log")).toMatchObject([
      { encoding: "gzip", format: "common", size, scanSize: size, sealedSize: 0, leafDigests: [expect.anything()] },
    ]);
  });

  test.each([
    ["a ZIP archive", Buffer.from("PK\x03\x04"), /ZIP archive/],
    ["corrupt gzip", Buffer.from([0x1f, 0x8b, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff]), /damaged/],
  ])("names a file that holds %s, instead of reading it as text", async (_what, bytes, problem) => {
    writeFileSync(join(logs, "old.log"), bytes);
    expect(await describeGlob("*.log")).toMatchObject([{ path: "old.log", problem: expect.stringMatching(problem) }]);
  });

  test.skipIf(process.getuid?.() === 0)("names an unreadable file instead of omitting it", async () => {
    writeFileSync(join(logs, "locked.log"), "line\n", { mode: 0 });
    expect(await describeGlob("*.log")).toMatchObject([
      { path: "locked.log", problem: expect.stringMatching(/opened/) },
    ]);
  });
});
