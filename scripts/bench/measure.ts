/**
 * Measures every published figure, on the Node.js that the packages ship. It runs the benchmarks in turn, and resumes after an
 * interruption.
 *
 *     npm run tool -- measure --skip soak
 */

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { builtFile, packageRoot, packageVersion } from "../../src/base/package-root.js";
import { choice, onSignals, readFlags, refuse, run, ScriptError } from "../command-line.js";
import { shippedNode } from "../release/package/native-files.js";
import { discardResult, type Program, runSteps } from "./measure/run-steps.js";
import { STEPS, type Step } from "./measure/steps.js";

const HELP = `Usage: npm run tool -- measure [options]

Takes hours, and needs an otherwise idle machine. Run it again to continue after an interruption.
The output of each step is in NAME.log. Exits with code 1 if a step has failed, or lacks what it needs.

  --list                 list the steps, and run nothing
  --only NAME,...        run only these steps
  --skip NAME,...        omit these steps
  --again NAME,...       discard the results of these steps first
  --out DIR              keep the results here (default .cache/measure/VERSION-node-VERSION)
  --node FILE            use this Node.js instead of the one that the packages ship
  --victoria-logs FILE   the VictoriaLogs program
  --nab DIR              the Numenta Anomaly Benchmark
  --loghub DIR           the samples of LogHub
`;

const TEXT = { type: "string" } as const;
const flags = readFlags(HELP, {
  list: { type: "boolean" },
  only: TEXT,
  skip: TEXT,
  again: TEXT,
  out: TEXT,
  node: TEXT,
  "victoria-logs": TEXT,
  nab: TEXT,
  loghub: TEXT,
});

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** npm changes to the package root, but a relative path is meant from the user's directory. */
const absolute = (path: string): string => resolve(process.env.INIT_CWD ?? ".", path);

function existing(flag: string, path: string): string {
  return existsSync(absolute(path)) ? absolute(path) : refuse(`--${flag} ${path} does not exist`);
}

const stepsIn = (flag: "only" | "skip" | "again"): readonly Step[] | undefined =>
  flags[flag]?.split(",").flatMap((name) => choice(`--${flag}`, name, STEPS, (step) => step.name));

/** Returns undefined if the step lacks what it needs. */
function programOf({ name, command: [tool, ...rest], needs }: Step): Program | undefined {
  const args = [builtFile(`scripts/${tool}.js`), ...rest];
  if (needs === undefined) return { name, args };
  if (needs === "root") return process.getuid?.() === 0 ? { name, args } : undefined;
  const input = flags[needs];
  return input === undefined ? undefined : { name, args: [...args, existing(needs, input)] };
}

async function nodeProgram(): Promise<string> {
  if (flags.node !== undefined) return existing("node", flags.node);
  if (process.platform !== "linux" || (process.arch !== "x64" && process.arch !== "arm64")) {
    throw new ScriptError("the packages ship no Node.js for this system; name one with --node");
  }
  return join((await shippedNode(process.arch)).nodeDirectory, "bin/node");
}

const outputOf = (program: string, ...args: readonly string[]): string =>
  execFileSync(program, args, { cwd: packageRoot(), encoding: "utf8" }).trim();

await run("measure", async () => {
  const [only, skipped, again] = [stepsIn("only") ?? STEPS, stepsIn("skip") ?? [], stepsIn("again") ?? []];
  const steps = STEPS.filter((step) => only.includes(step) && !skipped.includes(step));
  if (flags.list === true) {
    for (const { name, command } of steps) print(`${name.padEnd(18)}${command.join(" ")}`);
    return;
  }
  const programs = steps.flatMap((step) => programOf(step) ?? []);
  const omitted = steps.filter((step) => programOf(step) === undefined);
  for (const { name, needs } of omitted)
    print(`${name}: omitted, because it needs ${needs === "root" ? needs : `--${needs}`}`);

  const node = await nodeProgram();
  const build = `${packageVersion()}-node-${outputOf(node, "--version")}`;
  const directory = flags.out === undefined ? join(packageRoot(), ".cache/measure", build) : absolute(flags.out);
  print(`The results are in ${directory}.`);
  for (const { name } of again) discardResult(directory, name);
  // The packages include the code caches for their Node.js, without which commands start more slowly.
  execFileSync(node, [builtFile("bin/warm-up.js")], { stdio: ["ignore", "ignore", "inherit"] });
  const interruption = new AbortController();
  onSignals((code) => {
    process.exitCode = code;
    interruption.abort();
  });
  const results = await runSteps(programs, {
    directory,
    node,
    commit: outputOf("git", "describe", "--always", "--dirty"),
    signal: interruption.signal,
    onStart: ({ name }) => print(`${name}: running`),
    onResult: ({ name, exit, seconds, commit }) =>
      print(`${name}: ${exit === 0 ? "done" : `failed (${exit})`} in ${seconds} s, at commit ${commit}`),
  });
  if (interruption.signal.aborted) return print("Interrupted. To continue, run the command again without --again.");
  const failed = results.filter(({ exit }) => exit !== 0).map(({ name }) => name);
  if (failed.length > 0)
    throw new ScriptError(`read the logs of the failed steps, and repeat them with --again ${failed.join(",")}`);
  if (omitted.length > 0) throw new ScriptError(`not measured: ${omitted.map(({ name }) => name).join(", ")}`);
});
