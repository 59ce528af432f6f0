import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { ManifestFile } from "../../../src/job/manifest.js";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import type { OpenedFile, OpenOutcome } from "../../../src/ports/source-catalog.js";
import { DirectoryCatalog } from "../../../src/sources/catalog/directory-catalog.js";
import { MAX_PINNED_FILES } from "../../../src/sources/files/pinned-files.js";
import { GENERATIONS_FILE } from "../../../src/sources/table/file-generations.js";
import { catalog, clock, describeGlob, logs, parent } from "./catalog-fixture.js";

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
    expect(sizes).toEqual(versions.map((file) => ({ ...file, leafDigests: [], generation: expect.any(String) })));
  });

  test.runIf(process.platform === "linux")("opens the same file after an append and a rotation", async () => {
    writeFileSync(path(), TEXT);
    const [file] = await listed();
    appendFileSync(path(), "more\n");
    renameSync(path(), path("a.log.1"));
    writeFileSync(path(), "new\n");
    const { locator, isIntact } = await opened(file);
    rmSync(path("a.log.1"));
    expect([readFileSync(locator.path, "utf8"), isIntact?.()]).toEqual([`${TEXT}more\n`, true]);
  });

  test.each([
    ["truncated", ""],
    ["truncated and longer than before", TEXT.toUpperCase().repeat(2)],
  ])("notices a file that is %s, before or after its scan", async (_, text) => {
    writeFileSync(path(), TEXT);
    const [file] = await listed();
    const { isIntact } = await opened(file);
    writeFileSync(path(), text);
    expect([isIntact?.(), await open(file)]).toEqual([false, "input-changed"]);
  });

  test("opens more files than it holds open, and notices if those are replaced", async () => {
    for (let index = 0; index < MAX_PINNED_FILES + 3; index += 1) writeFileSync(path(`${index}.log`), `${index}\n`);
    const files = await Promise.all((await listed("*.log")).map(opened));
    const byPath = files.filter(({ lease }) => lease === undefined);
    expect(files.every(({ isIntact }) => isIntact?.())).toBe(true);
    expect(byPath.length).toBeGreaterThanOrEqual(3);
    for (const { locator } of byPath) {
      writeFileSync(path("new"), readFileSync(locator.path));
      renameSync(path("new"), locator.path);
    }
    expect(byPath.some(({ isIntact }) => isIntact?.())).toBe(false);
  });
});

describe("the threads that list a directory", () => {
  /** Returns how many threads the listing has started. */
  async function threadsFor(glob: string): Promise<number> {
    const onThread = vi.fn();
    process.on("worker", onThread);
    const files = await listed(glob).finally(() => process.off("worker", onThread));
    expect(files).toMatchObject([{ path: glob }]);
    expect((await opened(files[0])).isIntact?.()).toBe(true);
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
  const own = new DirectoryCatalog([{ name: "web", shared: false, directory: logs }], clock, parent);
  onTestFinished(() => own.close());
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
