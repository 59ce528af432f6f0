/**
 * Measures how a cluster scales: nodes that are limited to a share of a core each, so that 1, 2, 4 and 8 of them on one
 * machine show what as many machines would; fixed and growing work, shared and private files, a small and a large
 * group-by, nodes that join in mid-job; and one thread, one node and several beside tools without a cluster. Exit code 1
 * if a bar does not hold. Needs Linux and the right to make control groups.
 *
 *     npm run bench:scale -- --quick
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
import { besideEmbedded } from "./scale/local-baseline.js";
import { type Inputs, manyGroups, type Outcome, privateFiles, SIZES, sharedFiles } from "./scale/parts.js";
import { joinedReport, markdownReport, plotsOf, type ScalingReport, terminalReport } from "./scale/scaling-report.js";
import { NODES } from "./scale/series.js";
import { shareGiven } from "./scale/spare-cores.js";

const MEASUREMENTS: Readonly<Record<string, (inputs: Inputs) => Promise<Outcome>>> = {
  shared: sharedFiles,
  private: privateFiles,
  groups: manyGroups,
  doubling,
  embedded: besideEmbedded,
};
const PART_NAMES = [...Object.keys(MEASUREMENTS), "cost"];

const HELP = `Usage: npm run bench:scale -- [options]

  --quick         small logs and few trials: shows that it works, not how fast
  --only PART     ${PART_NAMES.join(", ")}; may be repeated
  --nodes N,…     sizes of the clusters (default ${SIZES}); one node is what others are told beside
  --share CORES   of a core for each of ${NODES} nodes (default 0.22)
  --trials N      trials of each median, at least (default 5)
  --size SIZE     of the log that is asked about (default 1GiB), generated and kept in .cache/bench
  --output DIR    keep the tables as scaling.md, the plots and figures.json there; figures that are there already,
                  and are not measured now, stay
`;

const WARM_UP_BYTES = 32 * 1024 ** 2;
const QUICK_SHARE = 1 / 16;
const CACHE = join(packageRoot(), ".cache/bench");

interface Options {
  readonly isQuick: boolean;
  readonly parts: readonly string[];
  readonly sizes: readonly number[];
  readonly share: number;
  readonly trials: number;
  readonly sizeBytes: number;
  readonly output: string | undefined;
}

function parseOptions(): Options {
  const values = readFlags(HELP, {
    quick: { type: "boolean", default: false },
    only: { type: "string", multiple: true },
    nodes: { type: "string", default: SIZES.join(",") },
    share: { type: "string", default: "0.22" },
    trials: { type: "string" },
    size: { type: "string", default: "1GiB" },
    output: { type: "string" },
  });
  const share = Number(values.share);
  const most = availableParallelism() / NODES;
  if (!(share > 0 && share <= most)) {
    refuse(`--share ${values.share}: ${NODES} nodes on this machine get more than 0 and up to ${most} of a core`);
  }
  const parts = values.only ?? PART_NAMES;
  const unknown = parts.find((part) => !PART_NAMES.includes(part));
  if (unknown !== undefined) refuse(`--only ${unknown}: there are ${PART_NAMES.join(", ")}`);
  const sizes = SIZES.filter((size) => values.nodes.split(",").includes(`${size}`));
  if (sizes.length !== values.nodes.split(",").length || sizes[0] !== 1) {
    refuse(`--nodes ${values.nodes}: 1 and others of ${SIZES}, separated by commas`);
  }
  const trials = wholeNumber("--trials", values.trials ?? (values.quick ? "1" : "5"), 1);
  const sizeBytes = byteSize("--size", values.size);
  return { isQuick: values.quick, parts, sizes, share, trials, sizeBytes, output: values.output };
}

/** What nodes keep lies on the disk; their logs in memory, where there is a place for that. */
interface Workspaces {
  readonly nodes: Workspace;
  readonly logs: Workspace;
}

const say = (text: string): void => void process.stderr.write(`${text} …\n`);

async function measure(options: Options, workspaces: Workspaces, groups: CpuGroups): Promise<ScalingReport> {
  const scale = options.isQuick ? QUICK_SHARE : 1;
  const log = await new BenchInputs(CACHE, Math.round(options.sizeBytes * scale)).prepare("combined");
  const warmUpBytes = Math.round(WARM_UP_BYTES * Math.max(scale, 1 / 4));
  const warmUpLog = await new BenchInputs(CACHE, warmUpBytes).prepare("combined");
  const files = cutLog(log, warmUpLog, workspaces.logs);
  const machine = { workspace: workspaces.nodes, groups, share: options.share };
  const inputs: Inputs = { machine, files, trials: options.trials, sizes: options.sizes, say };
  const given = await shareGiven(groups, options.share, NODES);
  const outcomes: Outcome[] = [];
  for (const [name, run] of Object.entries(MEASUREMENTS)) {
    if (options.parts.includes(name)) outcomes.push(await run(inputs));
  }
  let cost: readonly CostFigure[] = [];
  if (options.parts.includes("cost")) {
    const engines = installEngines(say);
    const whole = join(workspaces.logs.directory, "whole.log");
    copyFileSync(log, whole);
    cost = await costOf({ machine, log: whole, files, rounds: Math.min(options.trials, 3), engines, say });
  }
  return {
    conditions: {
      processor: `${availableParallelism()} × ${cpus()[0]?.model ?? "unknown"}`,
      "cores for each node": options.share,
      [`of which ${NODES} busy loops at once got`]: `${(100 * given).toFixed(0)} %`,
      Node: process.version,
    },
    series: outcomes.flatMap(({ series }) => series),
    bars: outcomes.flatMap(({ bars }) => bars),
    cost,
  };
}

/** Parts that were not measured now keep the figures that are there. */
function writeReport(directory: string, measured: ScalingReport, isWhole: boolean): void {
  const path = join(directory, "figures.json");
  mkdirSync(directory, { recursive: true });
  const isFirst = isWhole || !existsSync(path);
  const report = isFirst ? measured : joinedReport(JSON.parse(readFileSync(path, "utf8")) as ScalingReport, measured);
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

await run("bench:scale", main);
