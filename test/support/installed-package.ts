/** Installs packages into empty projects, as a user would. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { npmEnvironment } from "./certificates.js";

/** Matches the errors that npm prints when it cannot reach a registry. */
const OFFLINE = /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|ENOTCACHED|E403|network/;

export function run(command: string, cwd: string, ...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(command, args, {
    cwd,
    env: npmEnvironment(),
    encoding: "utf8",
    timeout: 500_000,
  });
  return { code: status, out: stdout, err: stderr };
}

/** Packs the current build into `directory` and returns the path of the tarball. */
export function pack(directory: string): string {
  const { code, out, err } = run(
    "npm",
    packageRoot(),
    "pack",
    "--json",
    "--ignore-scripts",
    "--pack-destination",
    directory,
  );
  expect(code, err).toBe(0);
  return join(directory, JSON.parse(out)[0].filename);
}

/** Creates `project` and installs `spec` into it without warnings. Calls `skip` if npm cannot reach a registry. */
export function install(project: string, spec: string, skip: (reason: string) => void): string {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), '{"private":true}');
  const { code, out, err } = run("npm", project, "install", "--no-audit", "--no-fund", "--prefer-offline", spec);
  if (code !== 0 && OFFLINE.test(err)) skip(`npm could not reach a registry: ${err.slice(0, 200)}`);
  expect(code, err).toBe(0);
  expect(out + err).not.toMatch(/warn/i);
  return project;
}
