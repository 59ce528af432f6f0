/** Installs the other engines on demand into a cache directory, so that they are never dependencies of logmr. */

import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../src/base/package-root.js";

const PACKAGES = { "@duckdb/node-api": "1.5.6-r.1", chdb: "3.4.0" };
/** Ships the binary for each platform as a separate package. */
const RIPGREP = { "@vscode/ripgrep": "1.18.0" };
export const ENGINES = ["duckdb", "chdb"] as const;
export type Engine = (typeof ENGINES)[number];

/** Returns each engine's runner script. If installation fails, logs the reason and returns an empty map. */
export function installEngines(logProgress: (text: string) => void): ReadonlyMap<Engine, string> {
  const directory = installPackages("peers", "DuckDB and ClickHouse", PACKAGES, logProgress);
  if (directory === undefined) return new Map();
  return new Map(
    ENGINES.map((engine) => {
      const runner = join(directory, `${engine}.mjs`);
      copyFileSync(join(packageRoot(), "scripts/bench/local/runners", `${engine}.mjs`), runner);
      return [engine, runner];
    }),
  );
}

/** Returns the path of ripgrep. If installation fails, logs the reason and returns undefined. */
export function installRipgrep(logProgress: (text: string) => void): string | undefined {
  const directory = installPackages("ripgrep", "ripgrep", RIPGREP, logProgress);
  if (directory === undefined) return undefined;
  const program = `@vscode/ripgrep-${process.platform}-${process.arch}/bin/rg`;
  const path = join(directory, "node_modules", program);
  if (existsSync(path)) return path;
  logProgress(`skipped: there is no ripgrep for ${process.platform}-${process.arch}`);
  return undefined;
}

/** Returns the directory that contains `node_modules`. If installation fails, logs the reason and returns undefined. */
function installPackages(
  folder: string,
  title: string,
  dependencies: Readonly<Record<string, string>>,
  logProgress: (text: string) => void,
): string | undefined {
  const directory = join(packageRoot(), ".cache", folder);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "package.json"), `${JSON.stringify({ private: true, dependencies }, null, 2)}\n`);
  if (Object.keys(dependencies).every((name) => existsSync(join(directory, "node_modules", name)))) return directory;
  logProgress(`installing ${title} …`);
  const { status, stderr } = spawnSync("npm", ["install", "--no-audit", "--no-fund"], {
    cwd: directory,
    encoding: "utf8",
  });
  if (status === 0) return directory;
  logProgress(`skipped: ${title} could not be installed: ${stderr.trim().split("\n").at(-1)}`);
  return undefined;
}
