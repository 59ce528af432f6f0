/** One Bash session per page. Its commands run in sequence and share a directory with the sample logs. */

import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { temporaryDirectory } from "../support/directories.js";
import { environment } from "../support/spawn-node.js";
import { quoted } from "./page-steps.js";
import { writeSampleLogs } from "./sample-logs.js";

export interface Outcome {
  /** Standard output and standard error, interleaved. */
  readonly output: string;
  /** Undefined if the command did not exit. */
  readonly code: number | undefined;
}

/** A command that takes longer is considered hung. On an idle machine, each takes under half a minute. */
const LONGEST_COMMAND_MS = 240_000;
/** The limit for a whole page. In the gate, a slow machine can take eight times as long as an idle one. */
export const LONGEST_MS = 900_000;
const SYSTEM_LOGS = {
  "var/log/nginx": ["access.log", "error.log"],
  "var/log/app": ["app.log"],
  "mnt/logs/web": ["access.log"],
};
/** Directories on the manual's machines, which the test maps into its own directory. */
const SYSTEM_FOLDERS = /(?<![\w./-])\/(?=(?:var|mnt|srv|etc)\/)/g;
const NETWORK = /\b10\.0\.0\.(?=\d)/g;
const LOOPBACK = /\b(?:localhost|127\.0\.0\.1)(?=:\d)/g;
/** Separates the outputs of two commands, and carries the exit code of the first. */
const MARK = /\n%% (\d+) %%\n/;

let sessions = 0;

/** Addresses that no other test or local node uses. All of 127.0.0.0/8 is loopback. */
function ownNetwork(): string {
  sessions += 1;
  return `127.${1 + (process.pid % 250)}.${sessions}`;
}

/** Runs the commands, and stops any processes that they started. */
export async function runCommands(commands: readonly string[]): Promise<readonly Outcome[]> {
  const root = realpathSync(temporaryDirectory("docs"));
  const network = ownNetwork();
  const home = join(root, "home");
  writeSampleLogs(home);
  for (const [folder, names] of Object.entries(SYSTEM_LOGS)) writeSampleLogs(join(root, folder), names);
  const here = (text: string): string =>
    text.replace(SYSTEM_FOLDERS, `${root}/`).replace(NETWORK, `${network}.`).replace(LOOPBACK, `${network}.1`);
  const asOnPage = (text: string): string =>
    text
      .replaceAll("\r\n", "\n")
      .replaceAll(`${root}/`, "/")
      .replaceAll(`${network}.1:`, "127.0.0.1:")
      .replaceAll(`${network}.`, "10.0.0.");
  try {
    const script = commands
      .map((command) => `eval ${quoted(here(command))}\nprintf '\\n%%%% %d %%%%\\n' $?`)
      .join("\n");
    const output = await runScript(script, root, network);
    return outcomesOf(asOnPage(output), commands.length);
  } finally {
    rmSync(root, { recursive: true, force: true, maxRetries: 5 });
  }
}

function runScript(script: string, root: string, network: string): Promise<string> {
  const shown = join(root, "output");
  for (const folder of ["machines", "node_modules", "etc", "srv"]) mkdirSync(join(root, folder));
  symlinkSync(packageRoot(), join(root, "node_modules/logmr"), "dir");
  const env = {
    ...environment(),
    PATH: [join(packageRoot(), "test/docs/bin"), process.env.PATH].join(delimiter),
    HOME: join(root, "home"),
    TZ: "UTC",
    DOCS_ROOT: root,
    DOCS_OUTPUT: shown,
    DOCS_NETWORK: network,
    DOCS_DIST: join(builtFile("bin/logmr.js"), ".."),
  };
  const output = openSync(shown, "a");
  const shell = spawn("bash", ["-c", script], {
    cwd: env.HOME,
    env,
    stdio: ["ignore", output, output],
    detached: true,
  });
  const endAll = (): void => {
    try {
      if (shell.pid !== undefined) process.kill(-shell.pid, "SIGKILL");
    } catch {
      // All of them have exited.
    }
  };
  const pageTimer = setTimeout(endAll, LONGEST_MS);
  const commandTimer = setTimeout(endAll, LONGEST_COMMAND_MS);
  let parts = 1;
  const progress = setInterval(() => {
    const partsNow = readFileSync(shown, "utf8").split(MARK).length;
    if (partsNow > parts) commandTimer.refresh();
    parts = partsNow;
  }, 5000);
  return new Promise<string>((resolve, reject) => {
    shell.once("error", reject);
    shell.once("exit", () => {
      endAll();
      resolve(readFileSync(shown, "utf8"));
    });
  }).finally(() => {
    clearTimeout(pageTimer);
    clearTimeout(commandTimer);
    clearInterval(progress);
    closeSync(output);
  });
}

function outcomesOf(output: string, count: number): readonly Outcome[] {
  const parts = output.split(MARK);
  return Array.from({ length: count }, (_, index) => {
    const code = parts[2 * index + 1];
    return { output: parts[2 * index] ?? "", code: code === undefined ? undefined : Number(code) };
  });
}
