import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, test, vi } from "vitest";
import type { ManifestFile } from "../../../src/job/manifest.js";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import type { OpenedFile, OpenOutcome } from "../../../src/ports/source-catalog.js";
import { DirectoryCatalog } from "../../../src/sources/catalog/directory-catalog.js";
import { MAX_PINNED_FILES } from "../../../src/sources/files/descriptor-path.js";
import { GENERATIONS_FILE } from "../../../src/sources/table/file-generations.js";
import { catalog, clock, closeAfterTest, describeGlob, logs, parent } from "./catalog-fixture.js";

const TEXT = "level=info msg=one\nlevel=warn msg=two\n";
const path = (name = "a.log"): string => join(logs, name);

async function listed(glob = "a.log"): Promise<readonly ManifestFile[]> {
  const files = await describeGlob(glob, "web", "sizes");
  return files.map((file) => ({ ...file, source: "web", node: null, spanDigests: [] }));
}

const open = (file: ManifestFile | undefined): Promise<OpenOutcome> =>
  new Promise((resolve) => (file === undefined ? resolve("not-holder") : catalog.open(file, resolve)));

async function opened(file: ManifestFile | undefined): Promise<OpenedFile> {
  const outcome = await open(file);
  if (typeof outcome === "string") throw new Error(outcome);
  return outcome;
}

describe("the detail sizes", () => {
  test("describes what versions does, without digests or stored state", async () => {
    writeFileSync(path(), TEXT.repeat(LEAF_BYTES / 16));
    const sizes = await describeGlob("*", "web", "sizes");
    expect(existsSync(join(parent, GENERATIONS_FILE))).toBe(false);
    const versions = await describeGlob("*");
    expect(versions[0]?.leafDigests).toHaveLength(3);
    const listedVersion = expect.objectContaining({ kind: "file", offset: versions[0]?.size });
    expect(sizes).toEqual(versions.map((file) => ({ ...file, leafDigests: [], generation: undefined, listedVersion })));
  });

  test.runIf(process.platform === "linux")("opens the same file after an append and a rotation", async () => {
    writeFileSync(path(), TEXT);
    const [file] = await listed();
    appendFileSync(path(), "more\n");
    renameSync(path(), path("a.log.1"));
    writeFileSync(path(), "new\n");
    const { locator } = await opened(file);
    rmSync(path("a.log.1"));
    expect([readFileSync(locator.path, "utf8"), (await opened(file)).locator]).toEqual([`${TEXT}more\n`, locator]);
  });

  test.each([
    ["truncated", ""],
    ["truncated and longer than before", TEXT.toUpperCase().repeat(2)],
  ])("notices a file that is %s, before or after its scan", async (_, text) => {
    writeFileSync(path(), TEXT);
    const [file] = await listed();
    await opened(file);
    writeFileSync(path(), text);
    expect(await open(file)).toBe("input-changed");
  });

  test.each([0, 999])("notices an append that hides an edit of part %i of 1000", async (edited) => {
    writeFileSync(path(), TEXT.repeat(1000));
    const [file] = await listed();
    writeFileSync(path(), TEXT.repeat(edited) + TEXT.toUpperCase() + TEXT.repeat(1000));
    expect(await open(file)).toBe("input-changed");
  });

  test.runIf(process.platform === "linux")(
    "reports the rotation of a file that a scan has opened by its path",
    async () => {
      for (let index = 0; index < MAX_PINNED_FILES; index += 1) writeFileSync(path(`${index}.log`), `${index}\n`);
      writeFileSync(path(), TEXT);
      utimesSync(path(), 5000, 5000);
      const file = (await listed("*.log")).find(({ path }) => path === "a.log");
      expect(await open(file)).not.toHaveProperty("lease");
      renameSync(path(), path("a.log.1"));
      writeFileSync(path(), TEXT.toUpperCase());
      await listed("a.log.1");
      const { locator, hasMoved } = await opened(file);
      expect([readFileSync(locator.path, "utf8"), hasMoved]).toEqual([TEXT, true]);
    },
  );

  test("opens more files than it holds open, and notices if those are replaced", async () => {
    for (let index = 0; index < MAX_PINNED_FILES + 3; index += 1) writeFileSync(path(`${index}.log`), `${index}\n`);
    const all = await listed("*.log");
    const files = await Promise.all(all.map(opened));
    const byPath = files.filter(({ lease }) => lease === undefined);
    expect(byPath.length).toBeGreaterThanOrEqual(3);
    for (const { locator } of byPath) {
      writeFileSync(path("new"), readFileSync(locator.path));
      renameSync(path("new"), locator.path);
    }
    const areChanged = (await Promise.all(all.map(open))).map((outcome) => outcome === "input-changed");
    expect(areChanged).toEqual(files.map((file) => byPath.includes(file)));
  });
});

describe("the threads that list a directory", () => {
  /** Returns how many threads the listing has started. */
  async function threadsFor(glob: string): Promise<number> {
    const onThread = vi.fn();
    process.on("worker", onThread);
    const files = await listed(glob).finally(() => process.off("worker", onThread));
    expect(files).toMatchObject([{ path: glob }]);
    expect(await open(files[0])).toHaveProperty("locator");
    return onThread.mock.calls.length;
  }

  test("are one for plain files, and a second for compressed ones", async () => {
    writeFileSync(path(), TEXT);
    writeFileSync(path("b.gz"), gzipSync(TEXT));
    expect([await threadsFor("a.log"), await threadsFor("b.gz")]).toEqual([1, 1]);
  });

  test("do not include the keeper's, if the directory is shared", async () => {
    writeFileSync(path("b.gz"), gzipSync(TEXT));
    catalog.watchGaps([], true);
    expect([await threadsFor("b.gz"), catalog.thread.isRunning]).toEqual([1, false]);
    expect(await describeGlob("b.gz")).toMatchObject([{ encoding: "gzip", leafDigests: [expect.any(String)] }]);
  });

  test("repeat a listing that a change of settings has interrupted", async () => {
    writeFileSync(path(), TEXT);
    const files = listed();
    await catalog.thread.stop();
    expect(await files).toMatchObject([{ path: "a.log", size: TEXT.length }]);
  });
});

test("A listing survives a crash of the thread that it shares with a keeper, and says that gaps are unknown", async () => {
  writeFileSync(path(), TEXT);
  const own = closeAfterTest(new DirectoryCatalog([{ name: "web", shared: false, directory: logs }], clock, parent));
  process.once("worker", (thread) => void thread.terminate());
  own.watchGaps(
    [{ source: "web", scope: { directory: logs, linkTargets: [] }, requested: undefined, isKept: false }],
    true,
  );
  const listing = await new Promise((resolve) => own.describe({ source: "web", glob: "*", detail: "sizes" }, resolve));
  expect(listing).toMatchObject({
    files: [{ path: "a.log", size: TEXT.length }],
    notes: [{ text: expect.stringContaining("Gaps") }],
  });
});
