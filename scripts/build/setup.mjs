/**
 * Installs the packages and builds, skipping each step if its inputs are unchanged. Uses only built-in modules, because
 * it runs before anything is installed.
 */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = join(dirname(fileURLToPath(import.meta.url)), "../..");

/**
 * The oldest minor version of each older line, as in `engines` of package.json. Node.js 21 and 22.2 lack
 * `process.getBuiltinModule`, and the build and test tools support neither 22.12 nor 23.
 */
const MIN_NODE_MINORS = { 20: 19, 22: 13 };
const RECOMMENDED_NODE = 24;

/** Runs a command with its output on stderr. If it fails, exits with the same code. */
export function run(command, args) {
  const isNpm = command === "npm";
  const outcome = spawnSync(command, args, {
    cwd: root,
    stdio: ["ignore", 2, 2],
    shell: isNpm && process.platform === "win32",
  });
  if (outcome.error) throw outcome.error;
  if (outcome.status !== 0) {
    process.stderr.write(`logmr: "${command} ${args.join(" ")}" failed\n`);
    process.exit(outcome.status ?? 1);
  }
}

function requireNode() {
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major >= RECOMMENDED_NODE || minor >= (MIN_NODE_MINORS[major] ?? Infinity)) return;
  const older = Object.entries(MIN_NODE_MINORS).map(([line, first]) => `${line} from ${line}.${first}`);
  process.stderr.write(
    `logmr does not support Node.js ${process.versions.node}. Install ${RECOMMENDED_NODE} or newer; ${older.join(" and ")} also work.\n`,
  );
  process.exit(1);
}

/** Calls `work` unless `stampFile` already contains `fingerprint`. */
export function once(stampFile, fingerprint, work) {
  if (existsSync(stampFile) && readFileSync(stampFile, "utf8") === fingerprint) return;
  // If the work fails halfway and its inputs are then restored, it must run again.
  rmSync(stampFile, { force: true });
  work();
  mkdirSync(dirname(stampFile), { recursive: true });
  writeFileSync(stampFile, fingerprint);
}

/** Returns a hash that changes whenever a file under one of the paths is modified. */
export function fingerprintOf(paths) {
  const hash = createHash("sha256");
  const visit = (path) => {
    const info = statSync(path);
    if (info.isDirectory()) {
      for (const name of readdirSync(path).sort()) visit(join(path, name));
    } else {
      hash.update(`${path}\0${info.size}\0${info.mtimeMs}\n`);
    }
  };
  for (const path of paths) visit(join(root, path));
  return hash.digest("hex");
}

/** Checks whether the installed packages match the lockfile, as they do after a manual `npm ci`. */
function isInstalled() {
  const noted = join(root, "node_modules/.package-lock.json");
  if (!existsSync(noted)) return false;
  const packagesOf = (path) => JSON.parse(readFileSync(path, "utf8")).packages;
  const installed = packagesOf(noted);
  return Object.entries(packagesOf(join(root, "package-lock.json"))).every(
    ([path, { version, optional }]) => path === "" || optional || installed[path]?.version === version,
  );
}

export function setUp() {
  requireNode();
  const lock = createHash("sha256")
    .update(readFileSync(join(root, "package-lock.json")))
    .digest("hex");
  once(join(root, "node_modules/.logmr-installed"), lock, () => {
    if (isInstalled()) return;
    process.stderr.write("logmr: installing packages …\n");
    run("npm", ["ci", "--no-audit", "--no-fund"]);
  });
  buildIfChanged();
}

export function buildIfChanged() {
  const inputs = [
    "src",
    "scripts",
    "test/support",
    "test/sim",
    "test/differential",
    "test/fuzz",
    "proto",
    "tsconfig.json",
    "package.json",
    "package-lock.json",
  ];
  once(join(root, "dist/.built"), fingerprintOf(inputs), () => {
    process.stderr.write("logmr: building …\n");
    run(process.execPath, [join(root, "scripts/build/build.mjs")]);
  });
}
