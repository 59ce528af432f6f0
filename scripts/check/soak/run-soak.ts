/** Starts the previous release, upgrades it under load, injects the planned faults, and rolls back. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../src/base/message-of.js";
import { packageVersion } from "../../../src/base/package-root.js";
import { Processes } from "../../../test/support/node-process.js";
import { type OutageProxy, startOutageProxy } from "../../../test/support/servers/outage-proxy.js";
import { startSeaweed, useEndpoint } from "../../../test/support/servers/seaweed.js";
import { nodeFile } from "../../../test/support/spawn-node.js";
import { writePortableTree } from "../../release/package/file-trees.js";
import { nativeFiles } from "../../release/package/native-files.js";
import { NODE_NAMES } from "../chaos/arena.js";
import { makeCredentials } from "../chaos/credentials.js";
import { openLoopback } from "../chaos/loopback-host.js";
import { Fleet } from "./fleet.js";
import { type Plan, type PlannedFault, STEADY_NODE } from "./plan.js";
import type { Recorder } from "./recorder.js";
import type { Totals } from "./report.js";
import { Traffic } from "./traffic.js";
import { usageOf } from "./usage.js";
import { Workload } from "./workload.js";

/** Long enough for the previous release to upload segments and evaluate the rules. */
const PREVIOUS_RELEASE_MS = 15_000;
const BETWEEN_RESTARTS_MS = 3_000;
const SAMPLE_EVERY_MS = 5_000;
/** A run that takes this much longer than planned is aborted. On a slow machine, the upgrade and the rollback take eight minutes. */
const OVERTIME_MS = 1_200_000;
/** How long to wait for the pipes of killed processes to close. */
const CLOSE_MS = 30_000;

export interface Soak {
  readonly plan: Plan;
  readonly directory: string;
  /** A built checkout of the previous release. */
  readonly released: string;
  readonly recorder: Recorder;
  /** Aborting it ends the run with the given reason. */
  readonly controller: AbortController;
}

/** Lays out the tarball's files, and returns the path of its `logmr-node`. */
async function installPackage(directory: string): Promise<string> {
  const arch = process.arch === "arm64" ? "arm64" : "x64";
  await writePortableTree(directory, { ...(await nativeFiles(arch, undefined)), arch, version: packageVersion() });
  return join(directory, "bin/logmr-node");
}

/** Stops all processes before it returns or throws. */
export async function runSoak(soak: Soak): Promise<Totals> {
  const { plan, directory, released, recorder, controller } = soak;
  const [host, credentials] = [await openLoopback(NODE_NAMES.length), await makeCredentials(directory)];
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
    const bucket = await startOutageProxy(seaweed.port);
    useEndpoint(bucket.port);
    const traffic = await Traffic.open(directory, processes, (line) => {
      recorder.ledger.add(line);
      recorder.tail.written(line);
      recorder.doctor.written(line);
    });
    const previous = [process.execPath, nodeFile(released)];
    await Promise.all(fleet.nodes.map((node) => fleet.start(node, previous)));
    await fleet.converge();
    await fleet.signIn();
    workload = new Workload({ plan, fleet, traffic, recorder, processes, onError: (error) => controller.abort(error) });
    await workload.start();
    workload.every(1_000, async () => recordCrashes(fleet, recorder));
    await runPrevious(soak);
    await restartAll(soak, fleet, "upgrading", [packaged]);
    await workload.beginFullLoad();
    recorder.event("all nodes are upgraded, and have the full load");
    const startMs = Date.now();
    const { pid, dataDir, index } = fleet.node(STEADY_NODE);
    workload.every(
      SAMPLE_EVERY_MS,
      async () =>
        Date.now() < startMs + plan.durationMs &&
        usageOf(pid, dataDir, host.addressesOf(index).http, credentials.client).then(
          (usage) => {
            recorder.usage.push(usage);
            recorder.append("usage", usage);
          },
          (error: unknown) => recorder.event(`cannot sample ${STEADY_NODE}: ${messageOf(error)}`),
        ),
    );
    for (const fault of plan.faults) {
      await pause(soak, startMs + fault.afterMs - Date.now());
      await inject(soak, fault, fleet, bucket);
    }
    await pause(soak, startMs + plan.durationMs - Date.now());
    await workload.endFullLoad();
    await restartAll(soak, fleet, "rolling back", previous);
    await runPrevious(soak);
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

function recordCrashes({ nodes }: Fleet, recorder: Recorder): void {
  for (const { node, code, lastLines } of nodes.flatMap((one) => one.takeUnexpectedExits()))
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
    await pause(soak, BETWEEN_RESTARTS_MS);
  }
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
