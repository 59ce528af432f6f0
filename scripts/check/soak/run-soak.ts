/** Starts the previous release, upgrades it, injects the planned faults and overloads, and rolls back. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { packageVersion } from "../../../src/base/package-root.js";
import { MINUTE_MS } from "../../../src/base/time-units.js";
import { Processes } from "../../../test/support/node-process.js";
import { startSeaweed, useEndpoint } from "../../../test/support/servers/seaweed.js";
import { nodeFile } from "../../../test/support/spawn-node.js";
import { ScriptError } from "../../command-line.js";
import { writePortableTree } from "../../release/package/file-trees.js";
import { nativeFiles } from "../../release/package/native-files.js";
import { makeCredentials } from "../chaos/credentials.js";
import type { Host } from "../chaos/host.js";
import { startChild } from "./children/calls.js";
import type { Client } from "./children/client.js";
import type { BucketProxy } from "./children/proxy.js";
import { Fleet, type Release } from "./fleet.js";
import { type LastingTotals, NodeLimits, runLastingOverload } from "./lasting-overload.js";
import { isDropped, SERVICE_HOST } from "./network.js";
import type { Totals } from "./outcome.js";
import { Overloads } from "./overloads.js";
import type { Plan, PlannedBlock, PlannedFault } from "./plan.js";
import type { Recorder } from "./recorder.js";
import { SAMPLE_EVERY_MS, Sampler } from "./sampler.js";
import { SideChecks } from "./side-checks.js";
import { Traffic } from "./traffic.js";
import { type Parts, Workload } from "./workload.js";

/** Long enough for the previous release to upload segments and evaluate the rules. */
const PREVIOUS_RELEASE_MS = 15_000;
/** A run that takes this much longer than planned is aborted. On a slow machine, the upgrade and the rollback take eight minutes. */
const OVERTIME_MS = 1_200_000;
/** How long to wait for the pipes of killed processes to close. */
const CLOSE_MS = 30_000;

export interface Soak {
  readonly plan: Plan;
  readonly directory: string;
  readonly host: Host;
  /** A built checkout of the previous release. */
  readonly released: string;
  readonly recorder: Recorder;
  /** Aborting it ends the run with the given reason. */
  readonly controller: AbortController;
  /** Called every minute of the full load. */
  readonly onProgress?: (totals: Totals) => void;
}

const arch = process.arch === "arm64" ? "arm64" : "x64";

/** Fills the cache of the package's native files, which cannot be downloaded from within a network namespace. */
export const downloadNativeFiles = (): ReturnType<typeof nativeFiles> => nativeFiles(arch, undefined);

/** Lays out the tarball's files, and returns the path of its `logmr-node`. */
async function installPackage(directory: string): Promise<string> {
  await writePortableTree(directory, { ...(await downloadNativeFiles()), arch, version: packageVersion() });
  return join(directory, "bin/logmr-node");
}

/** A running cluster, with everything that its load needs. */
interface Setup {
  readonly parts: Parts;
  readonly releases: Readonly<Record<"previous" | "current", Release>>;
  readonly bucket: BucketProxy;
  readonly bucketPid: number | undefined;
}

/** Chooses what the nodes run at first. */
type FirstRelease = (releases: Setup["releases"]) => Release;

async function setUp(soak: Soak, fleet: Fleet, processes: Processes, firstOf: FirstRelease): Promise<Setup> {
  const { plan, directory, released, recorder, controller } = soak;
  const onError = (error: unknown): void => controller.abort(error);
  const [packaged, seaweed] = await Promise.all([
    installPackage(join(processes.directory, "package")),
    startSeaweed(processes),
  ]);
  const bucket: BucketProxy = await startChild("soak-proxy", processes, onError);
  useEndpoint(await bucket.call("listen", seaweed.port, SERVICE_HOST), SERVICE_HOST);
  const traffic = await Traffic.open(directory, plan.nodes, processes, (line) => {
    recorder.ledger.add(line);
    recorder.tail.written(line);
    recorder.doctor.written(line);
  });
  const releases = {
    previous: { name: "the previous release", programOf: () => ["sh", nodeFile(released)] },
    current: { name: "this build", programOf: () => [packaged] },
  } as const;
  const first = firstOf(releases);
  await Promise.all(fleet.nodes.map((node) => fleet.start(node, first)));
  await fleet.converge();
  await fleet.signIn();
  await fleet.addRestricted(first);
  const client: Client = await startChild("soak-client", processes, onError);
  return {
    parts: { plan, fleet, traffic, recorder, processes, client, onError },
    releases,
    bucket,
    bucketPid: seaweed.pid,
  };
}

async function runStages(soak: Soak, setup: Setup, workload: Workload): Promise<Totals> {
  const { plan, directory, recorder } = soak;
  const { parts, releases, bucket, bucketPid } = setup;
  const { fleet, traffic } = parts;
  const [checks, overloads] = [new SideChecks(directory, parts), await Overloads.start(directory, parts)];
  await workload.start();
  await checks.begin(workload);
  workload.every(1_000, async () => recordCrashes(fleet, recorder));
  await runPrevious(soak);
  await restartAll(soak, fleet, releases.current, checks);

  await workload.beginFullLoad();
  recorder.stage = "full load";
  recorder.event("all nodes run this build, and have the full load");
  const startMs = Date.now();
  const sampler = new Sampler(directory, parts, { ...workload.pids, bucket: bucketPid, "bucket proxy": bucket.pid });
  workload.every(SAMPLE_EVERY_MS, async () => Date.now() < startMs + plan.durationMs && sampler.record());
  const totals = (): Totals => ({ startMs, lines: traffic.lines, rotations: traffic.rotations });
  workload.every(MINUTE_MS, async () => soak.onProgress?.(totals()));
  for (const fault of plan.faults) {
    await pause(soak, startMs + fault.afterMs - Date.now());
    if (fault.kind === "overload") await overloads.run(fault);
    else if (fault.kind === "block") await block(soak, fault, fleet);
    else await inject(soak, fault, fleet, bucket);
  }
  await pause(soak, startMs + plan.durationMs - Date.now());
  await workload.endFullLoad();

  recorder.stage = "rollback";
  await restartAll(soak, fleet, releases.previous, checks);
  await checks.retireRestricted();
  await runPrevious(soak);
  await workload.finish();
  return totals();
}

export const runSoak = (soak: Soak): Promise<Totals> =>
  withCluster(
    soak,
    ({ previous }) => previous,
    (setup, workload) => runStages(soak, setup, workload),
  );

/** Runs a lasting overload on one of the releases. */
export function runOverloadedSoak(soak: Soak, release: keyof Setup["releases"]): Promise<LastingTotals> {
  const limits = new NodeLimits();
  const limited: FirstRelease = ({ [release]: { name, programOf } }) => ({
    name,
    programOf: (node) => [...limits.commandOf(node), ...programOf(node)],
  });
  return withCluster(soak, limited, async ({ parts }, workload) => {
    await workload.start();
    await new SideChecks(soak.directory, parts).begin(workload);
    workload.every(1_000, async () => recordCrashes(parts.fleet, soak.recorder));
    return await runLastingOverload(parts, workload, limits, soak.controller.signal);
  });
}

/** Stops all processes before it returns or throws. */
async function withCluster<Result>(
  soak: Soak,
  firstOf: FirstRelease,
  work: (setup: Setup, workload: Workload) => Promise<Result>,
): Promise<Result> {
  const { plan, directory, host, recorder, controller } = soak;
  const credentials = await makeCredentials(directory);
  const [processes, fleet] = [new Processes(), new Fleet(directory, host, credentials, plan)];
  const aborted = new Promise<never>((_, reject) =>
    controller.signal.addEventListener("abort", () => reject(controller.signal.reason)),
  );
  setTimeout(() => controller.abort(new Error("the run is 20 minutes overdue")), plan.durationMs + OVERTIME_MS).unref();
  let workload: Workload | undefined;
  const run = async (): Promise<Result> => {
    const setup = await setUp(soak, fleet, processes, firstOf);
    workload = new Workload(setup.parts);
    return await work(setup, workload);
  };
  try {
    return await Promise.race([run(), aborted]);
  } finally {
    workload?.close();
    recordCrashes(fleet, recorder);
    await Promise.race([Promise.all([fleet.close(), processes.close()]), sleep(CLOSE_MS)]);
  }
}

const pause = ({ controller: { signal } }: Soak, durationMs: number): Promise<void> =>
  sleep(Math.max(0, durationMs), undefined, { signal });

function recordCrashes({ nodes, restricted }: Fleet, recorder: Recorder): void {
  for (const { node, code, lastLines } of [...nodes, restricted].flatMap((one) => one.takeUnexpectedExits()))
    recorder.found({ kind: "crash", atMs: Date.now(), text: `${node} ended with ${code}`, evidence: lastLines });
}

async function runPrevious(soak: Soak): Promise<void> {
  soak.recorder.event("all nodes run the previous release");
  await pause(soak, PREVIOUS_RELEASE_MS);
}

/** Stops all nodes before it starts any, as a cluster with masks and a restricted node requires. The load goes on. */
async function restartAll(soak: Soak, fleet: Fleet, release: Release, checks: SideChecks): Promise<void> {
  const { recorder, controller } = soak;
  const nodes = [...fleet.nodes, fleet.restricted];
  recorder.event(`restarting all nodes on ${release.name}`);
  const outages = nodes.map(({ name }) => recorder.ledger.beginOutage(name, Date.now()));
  await Promise.all(nodes.map((node) => node.leave()));
  controller.signal.throwIfAborted();
  await Promise.all(nodes.map((node) => fleet.start(node, release)));
  await fleet.converge();
  for (const outage of outages) outage.toMs = Date.now();
  for (const { index } of fleet.nodes) await checks.readMasked(index);
}

/** The ledger gets no outage, because another member must relay the calls. */
async function block(soak: Soak, { source, target, port, durationMs }: PlannedBlock, fleet: Fleet): Promise<void> {
  const { recorder, host } = soak;
  const [from, to] = [fleet.node(source), fleet.node(target)];
  recorder.event(`blocking the --${port} port of ${target} for ${source} for ${Math.round(durationMs / 1000)} s`);
  const period = { source, target, fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY };
  recorder.doctor.blocks.push(period);
  await host.links?.cut(from.index, to.index, port);
  const [isBlocked] = await Promise.all([isDropped(host, from.index, to[port]), pause(soak, durationMs)]);
  if (!isBlocked) throw new ScriptError(`the rule for ${to[port]} does not drop the packets of ${source}`);
  await host.links?.restore(from.index, to.index, port);
  period.toMs = Date.now();
  recorder.event(`the port of ${target} is open`);
}

async function inject(
  soak: Soak,
  { kind, target, durationMs }: PlannedFault,
  fleet: Fleet,
  bucket: BucketProxy,
): Promise<void> {
  const { recorder } = soak;
  const { verb, begin, end } = {
    kill: { verb: "killing", begin: () => fleet.node(target).kill(), end: () => fleet.start(fleet.node(target)) },
    freeze: { verb: "freezing", begin: () => fleet.node(target).pause(), end: () => fleet.node(target).resume() },
    bucket: {
      verb: "disconnecting the",
      begin: () => bucket.call("setDown", true),
      end: () => bucket.call("setDown", false),
    },
  }[kind];
  recorder.event(`${verb} ${target} for ${Math.round(durationMs / 1000)} s`);
  const outage = recorder.ledger.beginOutage(target, Date.now());
  await begin();
  const fromMs = Date.now();
  await pause(soak, durationMs);
  recorder.doctor.faults.push({ target, fromMs, toMs: Date.now() });
  await end();
  outage.toMs = Date.now();
  recorder.event(`${target} is back`);
}
