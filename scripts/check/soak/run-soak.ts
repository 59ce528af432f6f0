/** Starts the previous release, upgrades it under load, injects the planned faults, and rolls back. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../src/base/message-of.js";
import { packageVersion } from "../../../src/base/package-root.js";
import { Processes } from "../../../test/support/node-process.js";
import { type OutageProxy, startOutageProxy } from "../../../test/support/servers/outage-proxy.js";
import { startSeaweed, useEndpoint } from "../../../test/support/servers/seaweed.js";
import { nodeFile } from "../../../test/support/spawn-node.js";
import { ScriptError } from "../../command-line.js";
import { writePortableTree } from "../../release/package/file-trees.js";
import { nativeFiles } from "../../release/package/native-files.js";
import { makeCredentials } from "../chaos/credentials.js";
import type { Host } from "../chaos/host.js";
import { Fleet } from "./fleet.js";
import { isDropped, SERVICE_HOST } from "./network.js";
import { NewFeatures } from "./new-features.js";
import { type Plan, type PlannedBlock, type PlannedFault, STEADY_NODE } from "./plan.js";
import type { Recorder } from "./recorder.js";
import type { Totals } from "./report.js";
import { Traffic } from "./traffic.js";
import { usageOf } from "./usage.js";
import { Workload } from "./workload.js";

/** Long enough for the previous release to upload segments and evaluate the rules. */
const PREVIOUS_RELEASE_MS = 15_000;
const BETWEEN_RESTARTS_MS = 2_000;
/** The retirement of the restricted node starts this long before the full load ends. */
const RETIREMENT_MS = 10_000;
const SAMPLE_EVERY_MS = 5_000;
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
}

const arch = process.arch === "arm64" ? "arm64" : "x64";

/** Fills the cache of the package's native files, which cannot be downloaded from within a network namespace. */
export const downloadNativeFiles = (): ReturnType<typeof nativeFiles> => nativeFiles(arch, undefined);

/** Lays out the tarball's files, and returns the path of its `logmr-node`. */
async function installPackage(directory: string): Promise<string> {
  await writePortableTree(directory, { ...(await downloadNativeFiles()), arch, version: packageVersion() });
  return join(directory, "bin/logmr-node");
}

/** Stops all processes before it returns or throws. */
export async function runSoak(soak: Soak): Promise<Totals> {
  const { plan, directory, host, released, recorder, controller } = soak;
  const credentials = await makeCredentials(directory);
  const [processes, fleet] = [new Processes(), new Fleet(directory, host, credentials, plan)];
  const aborted = new Promise<never>((_, reject) =>
    controller.signal.addEventListener("abort", () => reject(controller.signal.reason)),
  );
  setTimeout(() => controller.abort(new Error("the run is 20 minutes overdue")), plan.durationMs + OVERTIME_MS).unref();
  let workload: Workload | undefined;
  const run = async (): Promise<Totals> => {
    const [packaged, seaweed] = await Promise.all([
      installPackage(join(processes.directory, "package")),
      startSeaweed(processes),
    ]);
    const bucket = await startOutageProxy(seaweed.port, SERVICE_HOST);
    useEndpoint(bucket.port, SERVICE_HOST);
    const traffic = await Traffic.open(directory, processes, (line) => {
      recorder.ledger.add(line);
      recorder.tail.written(line);
      recorder.doctor.written(line);
    });
    const previous = [process.execPath, nodeFile(released)];
    await Promise.all(fleet.nodes.map((node) => fleet.start(node, previous)));
    await fleet.converge();
    await fleet.signIn();
    const parts = { plan, fleet, traffic, recorder, processes, onError: (error: unknown) => controller.abort(error) };
    workload = new Workload(parts);
    await workload.start();
    workload.every(1_000, async () => recordCrashes(fleet, recorder));
    await runPrevious(soak);
    await restartAll(soak, fleet, "upgrading", [packaged, ...fleet.newFlags]);
    const features = new NewFeatures(directory, parts);
    const begun = features.begin(workload, [packaged]).catch(parts.onError);
    await workload.beginFullLoad();
    recorder.event("all nodes are upgraded, and have the full load");
    const startMs = Date.now();
    workload.every(SAMPLE_EVERY_MS, async () => Date.now() < startMs + plan.durationMs && sampleUsage(fleet, recorder));
    await begun;
    for (const fault of plan.faults) {
      await pause(soak, startMs + fault.afterMs - Date.now());
      await (fault.kind === "block" ? block(soak, fault, fleet) : inject(soak, fault, fleet, bucket));
    }
    await pause(soak, startMs + plan.durationMs - RETIREMENT_MS - Date.now());
    await features.end();
    await pause(soak, startMs + plan.durationMs - Date.now());
    await workload.endFullLoad();
    recorder.ledger.isRollingBack = true;
    const maskedReads: Promise<void>[] = [];
    await restartAll(soak, fleet, "rolling back", previous, (index) => {
      // The requests enter at each node in turn, and so at both releases.
      maskedReads.push(features.readMasked(3 * index));
    });
    await Promise.all([runPrevious(soak), ...maskedReads]);
    await workload.finish();
    return { startMs, lines: traffic.lines, rotations: traffic.rotations };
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

async function sampleUsage(fleet: Fleet, recorder: Recorder): Promise<void> {
  const node = fleet.node(STEADY_NODE);
  try {
    const usage = usageOf(node.pid, node.dataDir, await fleet.scrape(node));
    recorder.usage.push(usage);
    recorder.append("usage", usage);
  } catch (error) {
    recorder.event(`cannot sample ${STEADY_NODE}: ${messageOf(error)}`);
  }
}

function recordCrashes({ nodes, restricted }: Fleet, recorder: Recorder): void {
  for (const { node, code, lastLines } of [...nodes, restricted].flatMap((one) => one.takeUnexpectedExits()))
    recorder.found({ kind: "crash", atMs: Date.now(), text: `${node} ended with ${code}`, evidence: lastLines });
}

async function runPrevious(soak: Soak): Promise<void> {
  soak.recorder.event("all nodes run the previous release");
  await pause(soak, PREVIOUS_RELEASE_MS);
}

async function restartAll(
  soak: Soak,
  fleet: Fleet,
  action: "upgrading" | "rolling back",
  program: readonly string[],
  onRestarted?: (index: number) => void,
): Promise<void> {
  const { recorder, controller } = soak;
  for (const node of fleet.nodes) {
    recorder.event(`${action} ${node.name}`);
    const outage = recorder.ledger.beginOutage(node.name, Date.now());
    await node.leave();
    controller.signal.throwIfAborted();
    await fleet.start(node, program);
    outage.toMs = Date.now();
    await fleet.converge();
    onRestarted?.(node.index);
    if (node !== fleet.nodes.at(-1)) await pause(soak, BETWEEN_RESTARTS_MS);
  }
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
  bucket: OutageProxy,
): Promise<void> {
  const { recorder } = soak;
  const { verb, begin, end } = {
    kill: { verb: "killing", begin: () => fleet.node(target).kill(), end: () => fleet.start(fleet.node(target)) },
    freeze: { verb: "freezing", begin: () => fleet.node(target).pause(), end: () => fleet.node(target).resume() },
    bucket: { verb: "disconnecting the", begin: () => bucket.setDown(true), end: () => bucket.setDown(false) },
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
