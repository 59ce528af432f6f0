/** Installs the application's npm packages into a cache, so that they are not dependencies of this project. */

import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { packageRoot } from "../../../../src/base/package-root.js";

const CACHE = join(packageRoot(), ".cache/record-incidents/node");
export const LIBRARIES = join(CACHE, "node_modules");

const MANIFEST = JSON.stringify({
  private: true,
  dependencies: { express: "5.1.0", morgan: "1.10.0", mysql2: "3.14.1", pino: "9.7.0", winston: "3.17.0" },
});

export async function installLibraries(): Promise<void> {
  const marker = join(CACHE, "installed.json");
  if (existsSync(marker) && readFileSync(marker, "utf8") === MANIFEST) return;
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(join(CACHE, "package.json"), MANIFEST);
  await promisify(execFile)("npm", ["install", "--prefix", CACHE, "--ignore-scripts", "--no-audit", "--no-fund"]);
  writeFileSync(marker, MANIFEST);
}
