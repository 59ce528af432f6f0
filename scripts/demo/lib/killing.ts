/** One run of the demo: starts three nodes, kills one during a job, and compares the result with a local query. */

import { constants, copyFileSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { ClusterView } from "./cluster-view.js";
import { DemoError, type LocalNode, runLogmr, startNode } from "./commands.js";
import { coverageBeyond, percent } from "./job-progress.js";
import type { Workspace } from "./workspace.js";

export interface DemoRun {
  readonly seed: number;
  /** The log is copied `copies` times to make the job last long enough. Hard links would be read only once. */
  readonly log: string;
  readonly copies: number;
  /** Returns the SQL for the operand of a FROM clause. */
  readonly query: (from: string) => string;
  readonly print: (text: string) => void;
}

const NODE_NAMES = ["anna", "bert", "cleo"] as const;

const POLL_MS = 20;
const MEMBERS_TIMEOUT_MS = 15_000;
/** The node is killed when the job's coverage passes a random point in this range. */
const EARLIEST_KILL = 0.1;
const LATEST_KILL = 0.5;

/** Returns whether the two results are identical. Throws a {@link DemoError} if a step fails. */
export async function runDemo(workspace: Workspace, { seed, log, copies, query, print }: DemoRun): Promise<boolean> {
  const random = new SeededRandom(seed);
  const logs = copyLogs(workspace, log, copies);
  print(`1. Three nodes start on this machine; all hold the same ${copies} log files as "web".`);
  const nodes = await startNodes(workspace, logs, print);
  const views = nodes.map((node) => new ClusterView(node));
  try {
    await waitForMembers(views, print);
    const [entryNode, victim, witness] = pickNodes(nodes, random);
    const jobId = await submit(entryNode, query("'web:*.log'"), print);
    const point = EARLIEST_KILL + ((LATEST_KILL - EARLIEST_KILL) * random.below(1000)) / 1000;
    const reached = await coverageBeyond(point, views, jobId);
    await victim.kill();
    print(`3. kill -9 of ${victim.name} (pid ${victim.pid}) while the job had covered ${percent(reached)}.`);
    const start = performance.now();
    print(`4. logmr result ${jobId} --node ${witness.grpc} (${witness.name}, which did not receive the query)`);
    const clustered = await runLogmr(["result", jobId, "--node", witness.grpc, "--output", "json"]);
    print(`   The answer came ${seconds(start)} after the kill.`);
    return await compareWithLocal(logs, query("logs"), clustered, print);
  } catch (error) {
    // The cause comes last, where it stays visible.
    for (const node of nodes) process.stderr.write(`${node.report()}\n`);
    throw error;
  } finally {
    for (const view of views) view.close();
    for (const node of nodes) await node.kill();
  }
}

function copyLogs(workspace: Workspace, log: string, copies: number): string {
  const logs = join(workspace.directory, "logs");
  mkdirSync(logs);
  for (let copy = 1; copy <= copies; copy += 1)
    copyFileSync(log, join(logs, `copy-${String(copy).padStart(3, "0")}.log`), constants.COPYFILE_FICLONE);
  return logs;
}

async function startNodes(
  workspace: Workspace,
  logs: string,
  print: (text: string) => void,
): Promise<readonly LocalNode[]> {
  const nodes: LocalNode[] = [];
  for (const name of NODE_NAMES) {
    const first = nodes[0];
    const node = await startNode(workspace, { name, logs, ...(first === undefined ? {} : { join: first.listen }) });
    nodes.push(node);
    const joined = first === undefined ? "" : ` --join ${first.listen}`;
    print(`   logmr-node --name ${name} --shared-logs web=logs --threads 1${joined}   (pid ${node.pid}, ${node.grpc})`);
  }
  return nodes;
}

async function waitForMembers(views: readonly ClusterView[], print: (text: string) => void): Promise<void> {
  const start = performance.now();
  for (;;) {
    const counts = await Promise.all(views.map((view) => view.aliveMembers()));
    if (counts.every((count) => count === views.length)) break;
    if (performance.now() - start > MEMBERS_TIMEOUT_MS) {
      throw new DemoError(`the nodes did not find each other: they see ${counts.join(", ")} members alive`);
    }
    await pause(POLL_MS);
  }
  print(`   Each sees the other two ${seconds(start)} after the last one was ready.`);
}

/** Picks three different nodes: one to receive the query, one to kill, and one to fetch the result from. */
function pickNodes(nodes: readonly LocalNode[], random: SeededRandom): readonly [LocalNode, LocalNode, LocalNode] {
  const shift = random.below(nodes.length);
  const turn = random.below(2);
  const at = (index: number): LocalNode => {
    const node = nodes[(shift + index) % nodes.length];
    if (node === undefined) throw new DemoError("three nodes were started");
    return node;
  };
  return [at(0), at(1 + turn), at(2 - turn)];
}

async function submit(entryNode: LocalNode, sql: string, print: (text: string) => void): Promise<string> {
  print(`2. logmr submit "${sql}" --node ${entryNode.grpc} (${entryNode.name})`);
  const jobId = (await runLogmr(["submit", sql, "--node", entryNode.grpc])).trim();
  print(`   The job is ${jobId}.`);
  return jobId;
}

async function compareWithLocal(
  logs: string,
  sql: string,
  clustered: string,
  print: (text: string) => void,
): Promise<boolean> {
  const files = readdirSync(logs).sort();
  print("5. The same query without a cluster: logmr query … logs/*.log");
  const local = await runLogmr(["query", sql, ...files.map((file) => join(logs, file)), "--output", "json", "--quiet"]);
  const equal = clustered === local;
  print(`   ${Buffer.byteLength(clustered)} and ${Buffer.byteLength(local)} bytes of JSON; first rows:`);
  for (const line of clustered.split("\n").slice(0, 4)) print(`     ${line}`);
  print(equal ? "   EQUAL, byte for byte." : `   NOT EQUAL. Without a cluster it is:\n${local.slice(0, 2000)}`);
  return equal;
}

const seconds = (start: number): string => `${((performance.now() - start) / 1000).toFixed(1)} s`;
