/**
 * Follows the installation commands of docs/install.md. Builds the packages into release/, and installs the tarball and
 * the npm package under a temporary home directory. Also renders the chart with the `helm` commands of the manual, so it
 * needs helm.
 *
 *     npm run tool -- check-install
 */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { type Step, stepsOf } from "../../test/docs/page-steps.js";
import { matches } from "../../test/docs/shown-output.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { choice, readFlags, run, ScriptError } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-install [options]

  --only PART    run one part: packages or helm
`;
const INSTALL = "docs/install.md";
const HELM_PAGES = [INSTALL, "docs/upgrades.md", "docs/sign-in.md", "docs/encryption.md"];
/** Precedes the output of each command. */
const MARK = "%% next command %%\n";

const read = (page: string): string => readFileSync(join(packageRoot(), page), "utf8");

/** Returns the commands under a heading of the installation guide. */
function stepsUnder(heading: string): readonly Step[] {
  const section = read(INSTALL)
    .split(/^## /m)
    .find((text) => text.startsWith(`${heading}\n`));
  const steps = stepsOf(INSTALL, section ?? "");
  if (steps.length === 0) throw new ScriptError(`${INSTALL} has no commands under "${heading}"`);
  return steps;
}

/** Runs the commands in one shell. Throws if one fails, or prints something other than the page shows. */
function follow(title: string, steps: readonly Step[], variables: NodeJS.ProcessEnv = {}): void {
  const commands = steps.map(({ command }) => `printf %s '${MARK}'\n${command}`);
  const script = ["set -eo pipefail", "exec 2>&1", ...commands].join("\n");
  const { status, stdout } = spawnSync("bash", ["-c", script], {
    cwd: packageRoot(),
    env: { ...process.env, ...variables },
    encoding: "utf8",
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  const outputs = stdout.split(MARK).slice(1);
  const differs = ({ output }: Step, index: number): boolean =>
    output !== undefined && !matches(output.lines.join("\n"), outputs[index] ?? "");
  const failed = status === 0 ? steps.findIndex(differs) : outputs.length - 1;
  if (status !== 0 || failed >= 0) {
    throw new ScriptError(`${title}: exit code ${status} after:\n$ ${steps[failed]?.command}\n${outputs[failed]}`);
  }
  console.log(`${title}: as documented`);
}

const forThisMachine = (step: Step): Step =>
  process.arch === "x64" ? step : { ...step, command: step.command.replaceAll("x64", process.arch) };

function checkPackages(): void {
  follow("Build the packages", stepsUnder("Build the packages").map(forThisMachine));
  for (const method of ["Tarball", "npm"]) {
    const home = temporaryDirectory("install");
    // An installation that was already on the PATH must not pass for this one.
    const isOwn = {
      page: INSTALL,
      line: 0,
      command: '[[ $(command -v logmr) = "$HOME"/* ]]',
      output: undefined,
      notRun: undefined,
    };
    try {
      follow(method, [...stepsUnder(method).map(forThisMachine), isOwn], {
        HOME: home,
        npm_config_userconfig: process.env.npm_config_userconfig ?? join(homedir(), ".npmrc"),
        npm_config_cache: process.env.npm_config_cache ?? join(homedir(), ".npm"),
      });
    } finally {
      removeDirectory(home);
    }
  }
}

/** `helm template` takes the same values as `install` and `upgrade`, but has no earlier release to reuse. */
const asTemplate = (command: string): string =>
  command
    .replace(/ (?:install|upgrade) /, " template --kube-version 1.30.0 ")
    .replace(/ --(?:reset-then-)?reuse-values/, "");

function checkHelm(): void {
  for (const page of HELM_PAGES) {
    const steps = stepsOf(page, read(page)).filter(({ command }) => command.startsWith("helm "));
    if (steps.length === 0) throw new ScriptError(`${page} has no helm command`);
    const rendering = steps.map((step) => ({ ...step, command: asTemplate(step.command) }));
    follow(`helm in ${page}`, rendering, { IMAGE: "example.org/team/logmr", FINGERPRINT: "a".repeat(32) });
  }
}

const flags = readFlags(HELP, { only: { type: "string" } });

await run("check-install", async () => {
  const parts = Object.entries({ packages: checkPackages, helm: checkHelm });
  for (const [, check] of choice("--only", flags.only, parts, ([name]) => name)) check();
});
