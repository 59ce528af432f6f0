import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("caches");
afterAll(() => removeDirectory(directory));

const isCache = (path: string): boolean => path.endsWith(".cache");

/** Copies the built package without its code caches, and returns the directory of its bundles. */
function install(name: string): string {
  const root = join(directory, name);
  const filter = (path: string): boolean => !isCache(path) && !path.endsWith(join("dist", "scripts"));
  cpSync(join(packageRoot(), "dist"), join(root, "dist"), { recursive: true, filter });
  cpSync(join(packageRoot(), "package.json"), join(root, "package.json"));
  return join(root, "dist/bin");
}

const version = (bundles: string): string =>
  execFileSync(process.execPath, [join(bundles, "logmr.js"), "--version"], { encoding: "utf8" });

test("A cache that cannot be read fails no command", () => {
  const bundles = install("unreadable");
  writeFileSync(join(bundles, "warm-up.js"), "");
  for (const cache of readdirSync(join(packageRoot(), "dist/bin")).filter(isCache)) mkdirSync(join(bundles, cache));
  expect(version(bundles)).toMatch(/^\d+\.\d+/);
});

test("Commands in a row start one warm-up", async () => {
  const bundles = install("row");
  const starts = join(bundles, "starts");
  writeFileSync(join(bundles, "warm-up.js"), 'require("node:fs").appendFileSync("starts", "x");');
  version(bundles);
  await expect.poll(() => existsSync(starts), { timeout: 60_000 }).toBe(true);
  for (let run = 0; run < 4; run += 1) version(bundles);
  expect(readFileSync(starts, "utf8")).toBe("x");
});

test.skipIf(process.platform === "win32")("Every user can read the caches, whatever the umask", () => {
  const bundles = install("umask");
  writeFileSync(join(bundles, "warm-up.lock"), "");
  execFileSync("sh", ["-c", 'umask 077; exec "$@"', "sh", process.execPath, join(bundles, "warm-up.js")]);
  const caches = readdirSync(bundles).filter(isCache);
  expect(caches.map((cache) => statSync(join(bundles, cache)).mode & 0o777)).toEqual([0o644, 0o644, 0o644, 0o644]);
  expect(existsSync(join(bundles, "warm-up.lock"))).toBe(false);
});
