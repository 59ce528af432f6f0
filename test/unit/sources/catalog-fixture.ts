/** Gives each test of the importing file a new directory of logs, and a catalog that offers it as "web". */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach } from "vitest";
import type { ManifestFile } from "../../../src/job/manifest.js";
import { foldDigests, spanRangeLevel } from "../../../src/job/vertex-key.js";
import type { DescribeRequest, FileDescription } from "../../../src/ports/source-catalog.js";
import { DirectoryCatalog } from "../../../src/sources/catalog/directory-catalog.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

export let parent = "";
export let logs = "";
export let catalog: DirectoryCatalog;

/** An hour after all writes in the tests, unless a test overrides it. */
let wallMs = 0;
export const clock = { nowMs: () => 0, wallMs: () => wallMs };

export function setWallMs(timeMs: number): void {
  wallMs = timeMs;
}

beforeEach(() => {
  parent = temporaryDirectory("catalog");
  logs = join(parent, "logs");
  mkdirSync(join(logs, "deep/deeper"), { recursive: true });
  wallMs = Date.now() + 3_600_000;
  catalog = new DirectoryCatalog([{ name: "web", shared: true, directory: logs }], clock, parent);
});

const others: DirectoryCatalog[] = [];

/** The threads of a catalog write to `parent`, so it must be closed before that is removed. `onTestFinished` would be too late. */
export function closeAfterTest(other: DirectoryCatalog): DirectoryCatalog {
  others.push(other);
  return other;
}

afterEach(async () => {
  await Promise.all([catalog, ...others.splice(0)].map((one) => one.close()));
  removeDirectory(parent);
});

export const describeGlob = (
  glob: string,
  source = "web",
  detail: DescribeRequest["detail"] = "versions",
  from = catalog,
): Promise<readonly FileDescription[]> =>
  new Promise((resolve) => from.describe({ source, glob, detail }, ({ files }) => resolve(files)));

export const catalogAt = (nowMs: () => number): DirectoryCatalog =>
  closeAfterTest(new DirectoryCatalog([{ name: "web", shared: true, directory: logs }], { ...clock, nowMs }, parent));

export async function manifestFileOf(path: string, spanLevel = 0): Promise<ManifestFile> {
  const [file] = await describeGlob(path);
  if (file === undefined) throw new Error(`no ${path}`);
  const { leafDigests, problem: _none, ...rest } = file;
  const level = spanRangeLevel({ kind: "range", level: spanLevel }, file.scanSize);
  return { ...rest, source: "web", node: null, spanDigests: foldDigests(leafDigests, level) };
}
