/** Times the commands that people run first, on directories of small logs. Detection and startup dominate them. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../src/base/package-root.js";
import { type Contender, isPresent } from "./contenders.js";
import { FORMAT_NAMES, PHRASE, prepareEverydayLogs } from "./everyday-logs.js";
import { BenchError, median, runInterleaved, runOnce, spreadText } from "./measure.js";
import { textTable } from "./text-table.js";

export interface EverydayOptions {
  readonly runs: number;
  readonly threads: number;
  /** Another build of logmr. */
  readonly baseline: string | undefined;
  /** Replaces the generated machines. It has one directory per machine, and the second one has the phrase. */
  readonly machines: string | undefined;
}

interface Task {
  readonly title: string;
  /** The first one is logmr. */
  readonly contenders: readonly Contender[];
  /** Runs only once, because it takes seconds. */
  readonly isSlow?: boolean;
}

/** Medians in seconds. */
export interface EverydayTime {
  readonly task: string;
  readonly program: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The elapsed time of each run. */
  readonly runSeconds: readonly number[];
}

const RECENT_MS = 15 * 60_000;

const countLines = (output: string): string => String(output.split("\n").length - 1);
/** For a program whose output is not comparable. */
const noAnswer = (): string => "";

const filesIn = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile());

function tasksFor(logs: string, options: EverydayOptions): readonly Task[] {
  const { threads, baseline, machines = join(logs, "machines") } = options;
  const logmr = (name: string, args: readonly string[], root = packageRoot()): Contender => ({
    name,
    command: process.execPath,
    args: [join(root, "dist/bin/logmr.js"), ...args, "--threads", String(threads)],
    answerOf: args[0] === "search" && !args.includes("-C") ? countLines : noAnswer,
  });
  const released = (args: readonly string[], name = "baseline"): readonly Contender[] =>
    baseline === undefined ? [] : [logmr(name, args, baseline)];
  const both = (...args: readonly string[]): readonly Contender[] => [logmr("logmr", args), ...released(args)];
  const machine = join(machines, readdirSync(machines).sort()[1] ?? "");
  const phrase = ["search", `"${PHRASE}"`];
  const lnav = [`HOME=${logs}`, "lnav", "-n", "-c", `:filter-in ${PHRASE}`, ...filesIn(machine)];
  const peers: readonly Contender[] = [
    ...(isPresent("rg")
      ? [{ name: "rg -z", command: "rg", args: ["-zi", PHRASE, machine], answerOf: countLines }]
      : []),
    ...(isPresent("lnav") ? [{ name: "lnav", command: "env", args: lnav, answerOf: countLines }] : []),
    { name: "an empty Node", command: process.execPath, args: ["-e", "0"], answerOf: noAnswer },
  ];
  const endMs = Math.max(...filesIn(machines).map((path) => statSync(path).mtimeMs));
  const since = new Date(endMs - RECENT_MS).toISOString();
  const [twelve, many] = [join(logs, "twelve"), join(logs, "many")];
  const hundred = (format: string): readonly string[] => ["search", "2026 OR :", join(twelve, `${format}.log`)];
  return [
    { title: "a phrase on one machine", contenders: [...both(...phrase, machine), ...peers] },
    {
      title: "a phrase in one of twelve small logs",
      contenders: [...both(...phrase, twelve), logmr("--format plain", [...phrase, twelve, "--format", "plain"])],
    },
    {
      title: "errors of 15 minutes on three machines",
      contenders: both("search", "level:error", "--since", since, machines),
    },
    {
      title: "search in 100 records",
      contenders: [
        ...FORMAT_NAMES.map((format) => logmr(format, hundred(format))),
        ...released(hundred("access"), "baseline, access"),
      ].map((contender) => ({ ...contender, answerOf: noAnswer })),
    },
    {
      title: "why on three machines",
      contenders: [...both("why", machines), ...released(["why", "--slow", machines], "baseline --slow")],
      isSlow: true,
    },
    {
      title: "one match in each of 20,000 files",
      contenders: [
        logmr("search", ["search", "needle", many]),
        logmr("search -C 1", ["search", "needle", "-C", "1", many]),
        logmr("why", ["why", many]),
      ],
      isSlow: true,
    },
  ];
}

/** Throws a {@link BenchError} if the programs print different numbers of lines. */
function measureTask({ title, contenders, isSlow = false }: Task, runs: number): readonly EverydayTime[] {
  // This warms the page cache.
  if (!isSlow && contenders[0] !== undefined) runOnce(contenders[0]);
  const measured = [...runInterleaved(contenders, isSlow ? 1 : runs)];
  const answers = measured.flatMap(([name, [run]]) => (run?.answer ? [{ name, lines: run.answer }] : []));
  if (new Set(answers.map(({ lines }) => lines)).size > 1)
    throw new BenchError(`"${title}": the results differ: ${JSON.stringify(answers)}`);
  return measured.map(([program, own]) => ({
    task: title,
    program,
    seconds: median(own.map(({ seconds }) => seconds)),
    cpuSeconds: median(own.map(({ cpuSeconds }) => cpuSeconds)),
    runSeconds: own.map(({ seconds }) => seconds),
  }));
}

/** A task that fails is reported and left out, and sets the exit code. */
export function measureEveryday(options: EverydayOptions, log: (text: string) => void): readonly EverydayTime[] {
  const logs = join(packageRoot(), ".cache/bench/everyday");
  prepareEverydayLogs(logs);
  for (const tool of ["rg", "lnav"]) if (!isPresent(tool)) log(`skipped: ${tool} is not installed here`);
  return tasksFor(logs, options).flatMap((task) => {
    log(`${task.title} …`);
    try {
      return measureTask(task, options.runs);
    } catch (error) {
      if (!(error instanceof BenchError)) throw error;
      log(`FAILED, and left out of the table: ${error.message}`);
      process.exitCode = 1;
      return [];
    }
  });
}

/** Each task is a heading, followed by its programs and their time relative to the first. */
export function everydayTable(times: readonly EverydayTime[]): string {
  const milliseconds = (seconds: number): string => `${(seconds * 1000).toFixed(0)} ms`;
  const rows = times.flatMap((time) => {
    const { task, program, seconds, cpuSeconds } = time;
    const first = times.find((other) => other.task === task) ?? time;
    const row = [
      `  ${program}`,
      milliseconds(seconds) + spreadText(time.runSeconds),
      milliseconds(cpuSeconds),
      `${(seconds / first.seconds).toFixed(2)} ×`,
    ];
    return time === first ? [[task], row] : [row];
  });
  return textTable(["everyday logs", "elapsed", "CPU", "relative"], rows);
}
