/**
 * Measures how a cluster scales from 1 to 8 nodes. Each node is limited to a fraction of a core, so that 1, 2, 4 and 8
 * nodes on one machine approximate that many machines. Covers everyday queries with and without pauses,
 * scans of shared and private files, a top-k query, a full
 * shuffle, two nodes on whole cores, nodes that join during a job, and single-machine tools. Exits with code 1 if a target is missed. Needs
 * Linux and permission to create cgroups.
 *
 *     npm run tool -- bench-scale --quick
 */

import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { byteSize, onSignals, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { Workspace } from "../demo/lib/workspace.js";
import { Inputs as BenchInputs } from "./local/inputs.js";
import { installEngines } from "./local/peers.js";
import { type CostFigure, costOf } from "./scale/cost.js";
import { CpuGroups } from "./scale/cpu-groups.js";
import { doubling } from "./scale/doubling.js";
import { cutLog, logsParent } from "./scale/input-files.js";
import { compareWithLocal } from "./scale/local-baseline.js";
import {
  type Inputs,
  manyGroups,
  type Outcome,
  privateFiles,
  SIZES,
  sharedFiles,
  shuffle,
  wholeCores,
  workloads,
} from "./scale/parts.js";
import { pauses } from "./scale/pauses.js";
import { repeat } from "./scale/repeat.js";
import { markdownReport, mergeReports, plotsOf, type ScalingReport, terminalReport } from "./scale/scaling-report.js";
import { NODES } from "./scale/series.js";
import { quotaDelivered } from "./scale/spare-cores.js";
import { surge } from "./scale/surge.js";

const MEASUREMENTS: Readonly<Record<string, (inputs: Inputs) => Promise<Outcome>>> = {
  workloads,
  pauses,
  shared: sharedFiles,
  private: privateFiles,
  groups: manyGroups,
  shuffle,
  cores: wholeCores,
  repeat,
  doubling,
  surge,
  local: compareWithLocal,
};
const PART_NAMES = [...Object.keys(MEASUREMENTS), "cost"];

const HELP = `Usage: npm run tool -- bench-scale [options]

  --quick         use small logs and few trials, as a smoke test
  --only PART     ${PART_NAMES.join(", ")}; may be repeated
  --nodes N,…     cluster sizes (default ${SIZES}); efficiency is relative to one node
  --baseline DIR  also measure the built checkout in DIR, in turns
  --bare          run the nodes without TLS, and without the memory settings of the packages
  --share CORES   fraction of a core for each of the ${NODES} nodes (default 0.22)
  --trials N      minimum number of trials per median (default 5)
  --size SIZE     size of the generated log (default 4GiB), cached in .cache/bench
  --output DIR    write scaling.md, figures.json and the plots to DIR; existing figures of parts
                  that are not measured are kept
`;

const WARM_UP_BYTES = 32 * 1024 ** 2;
const QUICK_SHARE = 1 / 64;
const CACHE = join(packageRoot(), ".cache/bench");

interface Options {
  readonly isQuick: boolean;
  readonly isBare: boolean;
  readonly parts: readonly string[];
  readonly sizes: readonly number[];
  readonly share: number;
  readonly trials: number;
  readonly sizeBytes: number;
  readonly baseline: string | undefined;
  readonly output: string | undefined;
}

function parseOptions(): Options {
  const values = readFlags(HELP, {
    quick: { type: "boolean", default: false },
    bare: { type: "boolean", default: false },
    only: { type: "string", multiple: true },
    nodes: { type: "string", default: SIZES.join(",") },
    share: { type: "string", default: "0.22" },
    trials: { type: "string" },
    size: { type: "string", default: "4GiB" },
    baseline: { type: "string" },
    output: { type: "string" },
  });
  const share = Number(values.share);
  const max = availableParallelism() / NODES;
  if (!(share > 0 && share <= max)) {
    refuse(`--share ${values.share}: must be above 0 and at most ${max} for ${NODES} nodes on this machine`);
  }
  const parts = values.only ?? PART_NAMES;
  const unknown = parts.find((part) => !PART_NAMES.includes(part));
  if (unknown !== undefined) refuse(`--only ${unknown}: must be one of ${PART_NAMES.join(", ")}`);
  const sizes = SIZES.filter((size) => values.nodes.split(",").includes(`${size}`));
  if (sizes.length !== values.nodes.split(",").length || (sizes[0] !== 1 && sizes[0] !== NODES)) {
    refuse(`--nodes ${values.nodes}: must be ${NODES}, or a comma-separated subset of ${SIZES} that includes 1`);
  }
  const trials = wholeNumber("--trials", values.trials ?? (values.quick ? "1" : "5"), 1);
  const sizeBytes = byteSize("--size", values.size);
  return {
    isQuick: values.quick,
    isBare: values.bare,
    parts,
    sizes,
    share,
    trials,
    sizeBytes,
    output: values.output,
    baseline: values.baseline,
  };
}

/** Node data is on disk. Logs are on tmpfs if it is available. */
interface Workspaces {
  readonly nodes: Workspace;
  readonly logs: Workspace;
}

const logProgress = (text: string): void => void process.stderr.write(`${text} …\n`);

async function measure(options: Options, workspaces: Workspaces, groups: CpuGroups): Promise<ScalingReport> {
  const scale = options.isQuick ? QUICK_SHARE : 1;
  const log = await new BenchInputs(CACHE, Math.round(options.sizeBytes * scale)).prepare("combined");
  const warmUpBytes = Math.round(WARM_UP_BYTES * Math.max(scale, 1 / 4));
  const warmUpLog = await new BenchInputs(CACHE, warmUpBytes).prepare("combined");
  const files = cutLog(log, warmUpLog, workspaces.logs);
  const machine = { workspace: workspaces.nodes, groups, share: options.share, isBare: options.isBare };
  const inputs: Inputs = { ...options, machine, files, logProgress };
  const delivered = await quotaDelivered(groups, options.share, NODES);
  const outcomes: Outcome[] = [];
  for (const [name, run] of Object.entries(MEASUREMENTS)) {
    if (options.parts.includes(name)) outcomes.push(await run(inputs));
  }
  let cost: readonly CostFigure[] = [];
  if (options.parts.includes("cost")) {
    const engines = installEngines(logProgress);
    const whole = join(workspaces.logs.directory, "whole.log");
    copyFileSync(log, whole);
    cost = await costOf({ machine, log: whole, files, rounds: Math.min(options.trials, 3), engines, logProgress });
  }
  return {
    conditions: {
      processor: `${availableParallelism()} × ${cpus()[0]?.model ?? "unknown"}`,
      "cores per node": options.share,
      [`share of the quota that ${NODES} concurrent busy loops got`]: `${(100 * delivered).toFixed(0)}%`,
      nodes: options.isBare ? "bare" : "with TLS and the settings of the packages",
      Node: process.version,
    },
    series: outcomes.flatMap(({ series }) => series),
    bars: outcomes.flatMap(({ bars }) => bars),
    cost,
  };
}

/** Keeps the existing figures of parts that were not measured in this run. */
function writeReport(directory: string, measured: ScalingReport, isFullRun: boolean): void {
  const path = join(directory, "figures.json");
  mkdirSync(directory, { recursive: true });
  const isFirst = isFullRun || !existsSync(path);
  const report = isFirst ? measured : mergeReports(JSON.parse(readFileSync(path, "utf8")) as ScalingReport, measured);
  writeFileSync(path, `${JSON.stringify(report, null, 2)}\n`);
  for (const [name, svg] of Object.entries(plotsOf(report))) writeFileSync(join(directory, name), svg);
  writeFileSync(join(directory, "scaling.md"), markdownReport(report));
}

async function main(): Promise<void> {
  const options = parseOptions();
  mkdirSync(CACHE, { recursive: true });
  const groups = CpuGroups.open(`logmr-scale-${process.pid}`);
  onSignals();
  process.once("exit", () => groups.clear());
  const workspaces = { nodes: new Workspace(CACHE), logs: new Workspace(logsParent(CACHE)) };
  try {
    const report = await measure(options, workspaces, groups);
    process.stdout.write(terminalReport(report));
    if (options.output !== undefined) writeReport(options.output, report, options.parts === PART_NAMES);
    process.exitCode = options.isQuick || report.bars.every(({ holds }) => holds) ? 0 : 1;
  } finally {
    groups.clear();
    workspaces.nodes.clear();
    workspaces.logs.clear();
  }
}

await run("bench-scale", main);
