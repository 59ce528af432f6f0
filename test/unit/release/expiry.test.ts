/** Makes the code that imitates a release expire. See docs/internals/testing.md#starting-the-next-release. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot, packageVersion } from "../../../src/base/package-root.js";
import { FEATURES } from "../../../src/job/features.js";
import { PREVIOUS_RELEASE, PREVIOUS_REVISION, RELEASE, SETTLED_IN_JOBS } from "../../../src/job/releases.js";
import { OLDER_RELEASES } from "./older-releases.js";

test("the package is at this release or, until that is published, at the previous one", () => {
  expect([PREVIOUS_RELEASE, RELEASE]).toContain(packageVersion().replace(/^(\d+\.\d+).*/, "$1"));
});

test("the previous release is the adjacent one, and every job records it", () => {
  const [major = 0, minor = 0] = PREVIOUS_RELEASE.split(".").map(Number);
  expect([`${major}.${minor + 1}`, `${major + 1}.0`]).toContain(RELEASE);
  expect(SETTLED_IN_JOBS).toHaveProperty([PREVIOUS_REVISION], 1);
});

test("no switch outlives the release that introduced it", () => {
  const expired = Object.entries(FEATURES).filter(([, { release }]) => release !== RELEASE);
  expect(Object.fromEntries(expired), "delete these switches and their old branches").toEqual({});
});

const SOURCE_ROOT = join(packageRoot(), "src");
const sources = readdirSync(SOURCE_ROOT, { recursive: true, encoding: "utf8" })
  .map((path) => path.replaceAll("\\", "/"))
  .filter((path) => /\.tsx?$/.test(path) && !/^generated\/|^job\/(features|releases)\.ts$/.test(path))
  .map((path) => ({ path, text: readFileSync(join(SOURCE_ROOT, path), "utf8") }));

/** As in "version 0.3", "releases up to 0.4", "a node of 0.2" and `version = "0.1"`. */
const NAMED_RELEASE = /\b(?:versions?|releases?|nodes?)(?:[\s*/="]|\b(?:of|before|up|to|since|from)\b)+(\d+\.\d+)\b/gi;
const isOlder = (release: string): boolean => release.localeCompare(PREVIOUS_RELEASE, "en", { numeric: true }) < 0;

test("a file names a release that can no longer share work only for stored data or an old client", () => {
  const naming = sources.filter(({ text }) =>
    [...text.matchAll(NAMED_RELEASE)].some(([, release]) => isOlder(release)),
  );
  const listed = Object.values(OLDER_RELEASES).flat();
  expect(naming.map(({ path }) => path).sort(), "delete the code, or update older-releases.ts").toEqual(listed.sort());
});

test("every switch is in use, and only the table of releases names a release's revision", () => {
  expect(Object.keys(FEATURES).filter((name) => !sources.some(({ text }) => text.includes(name)))).toEqual([]);
  expect(sources.filter(({ text }) => /["`]release:\d/.test(text)).map(({ path }) => path)).toEqual([]);
});
