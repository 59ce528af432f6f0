/**
 * Measures the CPU time of idle nodes, and how soon they detect a frozen one. The cluster is secured. A baseline build
 * runs at the same time. Needs /proc.
 *
 *     npm run tool -- bench-idle --baseline ../logmr-0.1.0
 */

import { type ChildProcess, execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface, type Interface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { assert } from "../../src/base/assert.js";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { freeListeners, nodeFile, spawnNode } from "../../test/support/spawn-node.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { Workspace } from "../demo/lib/workspace.js";
import { environment, timeText } from "./local/measure.js";

const HELP = `Usage: npm run tool -- bench-idle [options]

  --baseline DIR   also measure the built checkout in DIR
  --nodes N        nodes per cluster (default 5)
  --settle N       seconds to wait before measuring; V8 compacts its heap once, after 100 s (default 150)
  --seconds N      seconds to measure (default 120)
  --freezes N      times to freeze a node (default 10)
`;

const DETECTION_TIMEOUT_MS = 60_000;

interface IdleNode {
  readonly name: string;
  readonly child: ChildProcess;
  readonly log: Interface;
}

async function startCluster(workspace: Workspace, root: string, label: string, size: number): Promise<IdleNode[]> {
  const directory = join(workspace.directory, label);
  const logs = join(directory, "logs");
  mkdirSync(logs, { recursive: true });
  const options = { cwd: directory, env: environment() };
  execFileSync(process.execPath, [builtFile("bin/logmr.js"), "cluster", "init"], { ...options, stdio: "ignore" });
  const nodes: IdleNode[] = [];
  const seed: string[] = [];
  for (let index = 0; index < size; index += 1) {
    const name = `node-${index}`;
    const listeners = freeListeners();
    const flags = [...listeners, ...seed, "--name", name, "--data-dir", name, "--trust", "cluster.json"];
    const command = [process.execPath, nodeFile(root)];
    const { process: child, ready } = spawnNode([...flags, "--logs", `web=${logs}`], { ...options, command });
    workspace.adopt(child);
    assert(child.stderr !== null, "the node's log is piped");
    const log = createInterface(child.stderr);
    const { listen } = await ready;
    if (index === 0) seed.push("--join", listen);
    nodes.push({ name, child, log });
  }
  return nodes;
}

/** Returns the mean CPU time and number of times scheduled per node, over all threads. */
function usage(nodes: readonly IdleNode[]): { readonly cpuMs: number; readonly wakeUps: number } {
  let [cpuNs, wakeUps] = [0, 0];
  for (const { child } of nodes) {
    for (const thread of readdirSync(`/proc/${child.pid}/task`)) {
      const [ns, , slices] = readFileSync(`/proc/${child.pid}/task/${thread}/schedstat`, "utf8").split(" ");
      cpuNs += Number(ns);
      wakeUps += Number(slices);
    }
  }
  return { cpuMs: cpuNs / 1e6 / nodes.length, wakeUps: wakeUps / nodes.length };
}

/** Resolves when every other node has logged that `subject` is in this state. */
function untilLogged(nodes: readonly IdleNode[], subject: IdleNode, state: string): Promise<unknown> {
  const logged = ({ log }: IdleNode): Promise<void> =>
    new Promise((done) => {
      const check = (line: string): void => {
        if (!line.includes(`"member":"${subject.name}"`) || !line.includes(`"state":"${state}"`)) return;
        log.off("line", check);
        done();
      };
      log.on("line", check);
    });
  const timeout = setTimeout(DETECTION_TIMEOUT_MS, undefined, { ref: false }).then(() => {
    throw new ScriptError(`${subject.name} was not reported as ${state}`);
  });
  return Promise.race([Promise.all(nodes.filter((node) => node !== subject).map(logged)), timeout]);
}

/** Returns, for each freeze, the time until all other nodes have declared a frozen node dead. */
async function detectionSeconds(nodes: readonly IdleNode[], freezes: number): Promise<readonly number[]> {
  const times: number[] = [];
  for (let freeze = 0; freeze < freezes; freeze += 1) {
    const frozen = nodes[freeze % nodes.length];
    if (frozen === undefined) break;
    const startedMs = performance.now();
    frozen.child.kill("SIGSTOP");
    await untilLogged(nodes, frozen, "dead");
    times.push((performance.now() - startedMs) / 1000);
    frozen.child.kill("SIGCONT");
    await untilLogged(nodes, frozen, "alive");
    // Lets local health recover. The jitter keeps freezes from recurring at the same phase of the probes.
    await setTimeout(10_000 + 4_000 * Math.random());
  }
  return times;
}

async function measure(
  workspace: Workspace,
  roots: Readonly<Record<string, string>>,
  { size, settle, seconds, freezes }: Readonly<Record<"size" | "settle" | "seconds" | "freezes", number>>,
): Promise<void> {
  const clusters = await Promise.all(
    Object.entries(roots).map(async ([label, root]) => ({
      label,
      nodes: await startCluster(workspace, root, label, size),
    })),
  );
  await setTimeout(settle * 1000);
  const started = clusters.map((cluster) => ({ ...cluster, before: usage(cluster.nodes) }));
  await setTimeout(seconds * 1000);
  for (const { label, nodes, before } of started) {
    const { cpuMs, wakeUps } = usage(nodes);
    const percent = ((cpuMs - before.cpuMs) / seconds / 10).toFixed(2);
    console.log(
      `${label}: ${percent}% of a core, ${Math.round((wakeUps - before.wakeUps) / seconds)} wake-ups per second`,
    );
  }
  const reportDetection = async ({ label, nodes }: (typeof clusters)[number]): Promise<void> =>
    console.log(`${label}: a frozen node is dead after ${timeText(await detectionSeconds(nodes, freezes), 1)}`);
  if (freezes > 0) await Promise.all(clusters.map(reportDetection));
}

await run("bench-idle", async () => {
  const flags = readFlags(HELP, {
    baseline: { type: "string" },
    nodes: { type: "string", default: "5" },
    settle: { type: "string", default: "150" },
    seconds: { type: "string", default: "120" },
    freezes: { type: "string", default: "10" },
  });
  if (!existsSync("/proc/self/schedstat")) throw new ScriptError("this benchmark needs Linux, because it reads /proc");
  const [size, seconds] = [wholeNumber("--nodes", flags.nodes, 2), wholeNumber("--seconds", flags.seconds, 1)];
  const [settle, freezes] = [wholeNumber("--settle", flags.settle, 0), wholeNumber("--freezes", flags.freezes, 0)];
  onSignals();
  const workspace = new Workspace(tmpdir());
  const roots = { current: packageRoot(), ...(flags.baseline !== undefined && { baseline: resolve(flags.baseline) }) };
  await measure(workspace, roots, { size, settle, seconds, freezes }).finally(() => workspace.clear());
});
