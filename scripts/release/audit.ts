/**
 * Checks the bundled packages for known vulnerabilities. They are development dependencies, so `npm audit --omit=dev`
 * ignores them, while a plain audit also fails for tools that are not shipped.
 */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { readFlags, run, ScriptError } from "../command-line.js";
import { advisoriesOf } from "./package/advisories.js";
import { inProject } from "./package/tools.js";

const HELP = `Usage: npm run tool -- audit

Lists the advisories for all shipped packages, and fails if one is high or critical.
`;

const read = (path: string): string => readFileSync(inProject(path), "utf8");

/** Returns the lock file's keys for the bundled packages and LMDB's addons. */
function shippedDirectories(): readonly string[] {
  const bundled: readonly { readonly directory: string }[] = JSON.parse(read("dist/bundled-packages.json"));
  const { packages } = JSON.parse(read("package-lock.json"));
  const addons = Object.keys(packages[""].optionalDependencies).map((name) => `node_modules/${name}`);
  const directories = [...bundled.map(({ directory }) => directory), ...addons];
  const unknown = directories.find((directory) => !(directory in packages));
  if (unknown !== undefined) throw new ScriptError(`${unknown} is bundled, but not in package-lock.json: run npm ci`);
  return directories;
}

await run("audit", async () => {
  readFlags(HELP, {});
  const directories = shippedDirectories();
  // The exit code covers all packages. The log level overrides that of `npm run --silent`.
  const { stdout, error } = spawnSync("npm", ["audit", "--json", "--include=dev", "--loglevel=warn"], {
    cwd: inProject("."),
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (error !== undefined) throw new ScriptError(`cannot run npm audit: ${error.message}`);
  const advisories = advisoriesOf(stdout, directories);
  for (const { name, severity, title, url } of advisories) {
    process.stdout.write(`${name} (${severity}): ${title} ${url}\n`);
  }
  process.stdout.write(`Advisories for ${directories.length} shipped packages: ${advisories.length}\n`);
  if (advisories.some(({ severity }) => severity === "high" || severity === "critical")) {
    throw new ScriptError("upgrade the packages that have a high or critical advisory, and run: npm run lock");
  }
});
