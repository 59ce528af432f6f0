/**
 * Runs all features on real nodes, through an upgrade, faults and a rollback. A ledger of the written lines judges every answer.
 * Exits with code 1 if a target is missed. Needs Linux, nginx, logrotate, SeaweedFS's `weed` and the previous release.
 *
 *     npm run tool -- soak --minutes 90 --seed 1 --nodes 3 --lines 10 --rate 24 --spacing 6
 *     npm run tool -- soak --minutes 20 --overload current
 */

import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { MINUTE_MS } from "../../src/base/time-units.js";
import { whyNoCgroups } from "../../test/support/cgroups.js";
import { temporaryDirectory } from "../../test/support/directories.js";
import { hasSeaweed } from "../../test/support/servers/seaweed.js";
import { nodeFile } from "../../test/support/spawn-node.js";
import { onSignals, readFlags, refuse, run, ScriptError, wholeNumber } from "../command-line.js";
import { isInstalled } from "../release/package/tools.js";
import { NODE_NAMES } from "./chaos/arena.js";
import { enterNamespaces, insideDirectory, namespaceProblem, onOuterEnd } from "./chaos/enter-namespaces.js";
import { openLoopback } from "./chaos/loopback-host.js";
import { lastingRunMs } from "./soak/lasting-overload.js";
import { lastingReportOf, lastingTargetsOf } from "./soak/lasting-report.js";
import { openNetwork } from "./soak/network.js";
import type { Outcome, Totals } from "./soak/outcome.js";
import { DEFAULT_SCALE, FULL_RUN_MINUTES, MIN_NODES, type Plan, planOf } from "./soak/plan.js";
import { Recorder } from "./soak/recorder.js";
import { reportOf } from "./soak/report.js";
import { downloadNativeFiles, runOverloadedSoak, runSoak, type Soak } from "./soak/run-soak.js";
import type { Target } from "./soak/target.js";
import { targetsOf } from "./soak/targets.js";

const HELP = `Usage: npm run tool -- soak [options]

  --minutes N      how long to run between the upgrade and the rollback, without the overloads (default 90)
  --seed S         seed for the faults, requests and incidents (default 1)
  --nodes N        full nodes, from ${MIN_NODES} to ${NODE_NAMES.length}, in addition to a restricted one (default ${DEFAULT_SCALE.nodes})
  --lines N        application lines per second on each full node (default ${DEFAULT_SCALE.linesPerSecond})
  --rate N         searches per minute, with jobs and dashboard refreshes in proportion (default ${DEFAULT_SCALE.searchesPerMinute})
  --spacing N      multiplies the windows of rules, and the intervals of rules, incidents, jobs, dashboard refreshes
                   and doctor (default ${DEFAULT_SCALE.spacing})
  --released DIR   a built checkout of the previous release (default: $LOGMR_PREVIOUS_RELEASE)
  --overload WHICH instead of an upgrade and faults, give the nodes half of the CPU time that they need for --minutes;
                   they run the current or the previous release

The report, the nodes' logs and one file per finding remain in a temporary directory, whose path is printed.
The report is updated every minute, except with --overload. It shows how busy the cores were in the first ten minutes.
If that exceeds 60%, lower --nodes or raise --spacing. --lines has little effect on CPU usage.
`;

/** Runs this program again in namespaces, and exits. If they are unavailable, returns a plan for loopback. */
async function enterOrFallBack(plan: Plan, directory: string): Promise<Plan> {
  const problem = namespaceProblem();
  if (problem === undefined) {
    await downloadNativeFiles();
    process.exit(await enterNamespaces(directory));
  }
  if (plan.minutes >= FULL_RUN_MINUTES)
    throw new ScriptError(`a full run needs network namespaces (${problem}); install iproute2, and run it as root`);
  console.error(`Namespaces are unavailable, so all nodes run on loopback, and no port is blocked: ${problem}`);
  return { ...plan, faults: plan.faults.filter(({ kind }) => kind !== "block") };
}

/** Starving a node needs a cgroup. */
function withoutUnavailableStarvation(plan: Plan): Plan {
  const problem = whyNoCgroups();
  if (problem === undefined) return plan;
  if (plan.minutes >= FULL_RUN_MINUTES) throw new ScriptError(`a full run ${problem}; run it as root`);
  console.error(`No node is starved, because that ${problem}`);
  return { ...plan, faults: plan.faults.filter((fault) => fault.kind !== "overload" || fault.starved === undefined) };
}

async function runAndJudge(
  soak: Soak,
  overload: "current" | "previous" | undefined,
): Promise<{ readonly report: string; readonly targets: readonly Target[] }> {
  if (overload === undefined) {
    const outcomeOf = (totals: Totals): Outcome => ({ ...totals, ...soak.recorder, plan: soak.plan });
    const onProgress = (totals: Totals): void =>
      writeFileSync(join(soak.directory, "report.txt"), `The run has not ended.\n\n${reportOf(outcomeOf(totals))}`);
    const outcome = outcomeOf(await runSoak({ ...soak, onProgress }));
    return { report: reportOf(outcome), targets: targetsOf(outcome) };
  }
  const outcome = { ...(await runOverloadedSoak(soak, overload)), ...soak.recorder };
  return { report: lastingReportOf(outcome), targets: lastingTargetsOf(outcome) };
}

await run("soak", async () => {
  const flags = readFlags(HELP, {
    minutes: { type: "string", default: "90" },
    seed: { type: "string", default: "1" },
    nodes: { type: "string", default: `${DEFAULT_SCALE.nodes}` },
    lines: { type: "string", default: `${DEFAULT_SCALE.linesPerSecond}` },
    rate: { type: "string", default: `${DEFAULT_SCALE.searchesPerMinute}` },
    spacing: { type: "string", default: `${DEFAULT_SCALE.spacing}` },
    released: { type: "string", default: process.env.LOGMR_PREVIOUS_RELEASE ?? "" },
    overload: { type: "string" },
  });
  const { overload } = flags;
  if (overload !== undefined && overload !== "current" && overload !== "previous")
    refuse("--overload must be current or previous.");
  const scale = {
    nodes: wholeNumber("--nodes", flags.nodes, MIN_NODES),
    linesPerSecond: wholeNumber("--lines", flags.lines, 10),
    searchesPerMinute: wholeNumber("--rate", flags.rate, 11),
    spacing: wholeNumber("--spacing", flags.spacing, 1),
  };
  if (scale.nodes > NODE_NAMES.length) refuse(`--nodes ${scale.nodes}: must be at most ${NODE_NAMES.length}`);
  const drawn = planOf(wholeNumber("--minutes", flags.minutes, 1), wholeNumber("--seed", flags.seed, 0), scale);
  const wanted =
    overload === undefined ? drawn : { ...drawn, faults: [], durationMs: lastingRunMs(drawn.minutes * MINUTE_MS) };
  const noCgroups = overload === undefined ? undefined : whyNoCgroups();
  if (noCgroups !== undefined) throw new ScriptError(`--overload ${noCgroups}; run it as root`);
  if (overload !== "current" && (flags.released === "" || !existsSync(nodeFile(flags.released))))
    refuse(
      "The soak starts on the previous release. Check it out, run npm run build there, and pass its directory as --released.",
    );
  for (const tool of ["nginx", "logrotate"]) if (!isInstalled(tool)) throw new ScriptError(`${tool} is not installed`);
  if (!hasSeaweed()) throw new ScriptError("SeaweedFS's weed is not installed");
  // In a checkout, the path of a node's admin socket could be too long.
  const directory = insideDirectory() ?? temporaryDirectory("soak");
  const isInside = insideDirectory() !== undefined;
  const plan = withoutUnavailableStarvation(isInside ? wanted : await enterOrFallBack(wanted, directory));
  const nodes = plan.nodes.length + 1;
  const host = await (isInside ? openNetwork(join(directory, "network"), nodes) : openLoopback(nodes));
  const recorder = new Recorder(directory, plan, console.error);
  recorder.event(`writing the evidence to ${directory}`);
  const controller = new AbortController();
  const interrupt = (): void => controller.abort(new ScriptError("interrupted"));
  onSignals(interrupt);
  if (isInside) onOuterEnd(interrupt);
  process.on("uncaughtException", (error) => controller.abort(error));
  const soak = { plan, directory, host, recorder, controller, released: resolve(flags.released) };
  const { report, targets } = await runAndJudge(soak, overload).finally(() =>
    process.removeAllListeners("uncaughtException"),
  );
  writeFileSync(join(directory, "report.txt"), report);
  process.stdout.write(report);
  if (targets.some(({ verdict }) => verdict === "MISSED")) process.exitCode = 1;
  else rmSync(join(directory, "logs"), { recursive: true });
});
// Requests that have timed out may still be open.
process.exit();
