/**
 * Injects seeded faults into a cluster of real processes. The faults are kills, freezes, cut and slow links, blocked ports, full and
 * corrupt disks, and changing logs. Every result must be exact or correctly marked as incomplete. At the first violation,
 * prints a command to replay it and exits with code 1.
 *
 *     npm run tool -- chaos --schedules 100 --seed 1
 */

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { EXIT_AFTER_SIGNAL, onSignals, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { NODE_NAMES } from "./chaos/arena.js";
import { Campaign, summaryOf } from "./chaos/campaign.js";
import { cpuSeconds } from "./chaos/cpu-seconds.js";
import { enterNamespaces, insideDirectory, namespaceProblem, onOuterEnd } from "./chaos/enter-namespaces.js";
import { FAULT_KINDS } from "./chaos/faults.js";
import type { Host } from "./chaos/host.js";
import { CHAOS_SIZES, Inputs } from "./chaos/inputs.js";
import { openLoopback } from "./chaos/loopback-host.js";
import { openNamespaces } from "./chaos/namespace-host.js";

const HELP = `Usage: npm run tool -- chaos [options]

  --schedules N    number of schedules; schedule i uses the seed S + i (default 1)
  --seed S         seed for the queries and faults (default 1)
  --lives N        number of schedules per cluster (default 10)
  --nodes N        number of nodes, from 3 to ${NODE_NAMES.length} (default ${NODE_NAMES.length})
  --only KINDS     comma-separated kinds of fault: ${FAULT_KINDS.map(({ kind }) => kind).join(", ")}
  --credentials X  yes or no: whether clusters are secured (default: every other cluster)
  --loopback       run all nodes on 127.0.0.1, without link or disk faults
  --go-on          continue on a fresh cluster after a violation
  --keep           keep the work directory
`;

const CACHE = join(packageRoot(), ".cache/chaos");
/** A marker file that prevents removal of the work directory. */
const KEPT = "kept";

/** A run with at least this many schedules must exercise every kind of fault. */
const COVERING_SCHEDULES = 50;

const print = (text: string): void => void process.stdout.write(`${text}\n`);

function parseOptions() {
  const values = readFlags(HELP, {
    schedules: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
    lives: { type: "string", default: "10" },
    nodes: { type: "string", default: `${NODE_NAMES.length}` },
    only: { type: "string" },
    credentials: { type: "string" },
    loopback: { type: "boolean", default: false },
    "go-on": { type: "boolean", default: false },
    keep: { type: "boolean", default: false },
  });
  const only = values.only?.split(",").map((kind) => kind.trim());
  const unknown = only?.find((kind) => !FAULT_KINDS.some((known) => known.kind === kind));
  if (unknown !== undefined) {
    refuse(`--only ${unknown}: must be one of ${FAULT_KINDS.map(({ kind }) => kind).join(", ")}`);
  }
  const { credentials } = values;
  if (credentials !== undefined && credentials !== "yes" && credentials !== "no") {
    refuse(`--credentials ${credentials}: must be yes or no`);
  }
  const nodes = wholeNumber("--nodes", values.nodes, 3);
  if (nodes > NODE_NAMES.length) refuse(`--nodes ${nodes}: must be at most ${NODE_NAMES.length}`);
  return {
    nodes,
    schedules: wholeNumber("--schedules", values.schedules, 1),
    seed: wholeNumber("--seed", values.seed, 0),
    schedulesPerCluster: wholeNumber("--lives", values.lives, 1),
    only,
    credentials: credentials === undefined ? undefined : credentials === "yes",
    loopback: values.loopback,
    continueOnViolation: values["go-on"],
    keep: values.keep,
  };
}

type Options = ReturnType<typeof parseOptions>;

/** Returns the selected kinds of fault that the host supports. */
const kindsOf = ({ only }: Options, { links }: Host): readonly string[] =>
  FAULT_KINDS.filter(({ needs }) => links !== undefined || needs.every((need) => need === "processes"))
    .map(({ kind }) => kind)
    .filter((kind) => only === undefined || only.includes(kind));

/** Returns true if no schedule had a violation. Writes {@link KEPT} if the directory should be kept. */
async function runCampaign(options: Options, directory: string): Promise<boolean> {
  const { schedules, seed, schedulesPerCluster, only, credentials, continueOnViolation, loopback, keep } = options;
  const names = NODE_NAMES.slice(0, options.nodes);
  const host =
    insideDirectory() === undefined
      ? await openLoopback(names.length + 1)
      : await openNamespaces(join(directory, "net"), names.length + 1);
  const inputs = await Inputs.create(CACHE, join(directory, "logs"), names, CHAOS_SIZES);
  const onlyFlag = only === undefined ? "" : ` --only "${only.join(",")}"`;
  const replayFlags = `${onlyFlag} --nodes ${names.length}${loopback ? " --loopback" : ""}`;
  const campaign = new Campaign(directory, host, inputs, {
    ...{ seed, schedules, schedulesPerCluster, only, credentials, continueOnViolation, print, replayFlags },
    nodes: names.length,
  });
  const kinds = kindsOf(options, host);
  if (kinds.length === 0) refuse("the faults in --only need network namespaces");
  const printSummary = async (): Promise<void> => {
    await campaign.close();
    print(`\n${summaryOf(campaign.reports, kinds, cpuSeconds())}`);
  };
  const endEarly = (code: number): void => void printSummary().finally(() => process.exit(code));
  onSignals(endEarly);
  if (insideDirectory() !== undefined) onOuterEnd(() => endEarly(EXIT_AFTER_SIGNAL.SIGINT));
  try {
    const holds = await campaign.run();
    if (keep || !holds) writeFileSync(join(directory, KEPT), "");
    await printSummary();
    const exercised = new Set(campaign.reports.flatMap(({ faults }) => faults));
    const missed = schedules < COVERING_SCHEDULES ? [] : kinds.filter((kind) => !exercised.has(kind));
    if (missed.length > 0) print(`never exercised: ${missed.join(", ")}`);
    return holds && missed.length === 0;
  } finally {
    await campaign.close();
  }
}

async function main(): Promise<number> {
  const options = parseOptions();
  const inside = insideDirectory();
  if (inside !== undefined) return (await runCampaign(options, inside)) ? 0 : 1;
  mkdirSync(CACHE, { recursive: true });
  const directory = mkdtempSync(join(CACHE, "run-"));
  process.once("exit", () => {
    if (!existsSync(join(directory, KEPT))) rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  if (!options.loopback) {
    const problem = namespaceProblem();
    if (problem === undefined) return await enterNamespaces(directory);
    print(`Namespaces are unavailable, so all nodes run on loopback without link or disk faults: ${problem}`);
  }
  return (await runCampaign(options, directory)) ? 0 : 1;
}

await run("chaos", async () => process.exit(await main()));
