/** Measures how much of a core a busy process keeps while a node scans on it. */

import { spawn } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { DEFAULT_LOG_OPTIONS } from "../../test/support/logs/generator/log-generator.js";
import { writeLogFile } from "../../test/support/logs/generator/write-log.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { type LocalNode, runLogmr, startNode } from "../demo/lib/commands.js";
import { Workspace } from "../demo/lib/workspace.js";
import { type CpuGroup, CpuGroups } from "./scale/cpu-groups.js";
import { pinToCpus } from "./scale/cpus.js";

const HELP = `Usage: npm run tool -- bench-neighbor [--seconds N]

Run a busy loop and a scanning node on one core, with systemd's default CPU weight and with that of logmr's unit. Needs root.

  --seconds N   measure each weight for at least this long (default: 5)
`;

const flags = readFlags(HELP, { seconds: { type: "string", default: "5" } });
const seconds = wholeNumber("--seconds", flags.seconds, 1);

/** The weight of system.slice, user.slice and any other unit that does not set one. */
const DEFAULT_WEIGHT = 100;
const MIN_SHARE = 0.8;
const LOG_BYTES = 64 * 2 ** 20;
/** Several clients keep the node busy while one of them starts or prints its result. */
const CLIENTS = 3;

let queries = 0;

/** Each query is different, so that none is answered from the cache. */
async function queryUntil(endMs: number, node: LocalNode): Promise<void> {
  do {
    queries += 1;
    const sql = `SELECT count(DISTINCT url) FROM 'web:*' WHERE _raw !~ '[a-z]+[0-9]{${queries + 2}}x'`;
    await runLogmr(["query", sql, "--node", node.grpc]);
  } while (performance.now() < endMs);
}

/** Returns the fractions of the core that the busy process and the node get. */
async function measure(workspace: Workspace, parent: CpuGroup, node: LocalNode, weight: number): Promise<number[]> {
  const groups = [parent.createChild("neighbor", DEFAULT_WEIGHT), parent.createChild("node", weight)] as const;
  const busy = spawn("sh", ["-c", "while :; do :; done"], { stdio: "ignore" });
  workspace.adopt(busy);
  try {
    for (const one of [busy, node]) pinToCpus([one]);
    groups[0].adopt(busy.pid ?? 0);
    groups[1].adopt(node.pid);
    const startMs = performance.now();
    const before = groups.map((group) => group.cpuSeconds());
    await Promise.all(Array.from({ length: CLIENTS }, () => queryUntil(startMs + seconds * 1000, node)));
    const elapsed = (performance.now() - startMs) / 1000;
    return groups.map((group, index) => (group.cpuSeconds() - (before[index] ?? 0)) / elapsed);
  } finally {
    busy.kill("SIGKILL");
    await node.kill();
    for (const group of groups) group.remove();
  }
}

await run("bench-neighbor", async () => {
  const unit = readFileSync(join(packageRoot(), "deploy/systemd/logmr-node.service"), "utf8");
  const unitWeight = Number(/^CPUWeight=(\d+)$/m.exec(unit)?.[1] ?? DEFAULT_WEIGHT);
  const cgroups = CpuGroups.open(`logmr-neighbor-${process.pid}`);
  const workspace = new Workspace(tmpdir());
  onSignals();
  const logs = join(workspace.directory, "logs");
  mkdirSync(logs);
  await writeLogFile(
    join(logs, "access.log"),
    { ...DEFAULT_LOG_OPTIONS, length: { bytes: LOG_BYTES } },
    () => undefined,
  );
  try {
    // The parent has the highest weight, so that the machine's other processes do not affect the result.
    const parent = cgroups.create("parent");
    for (const weight of [DEFAULT_WEIGHT, unitWeight]) {
      const node = await startNode(workspace, { name: `weight-${weight}`, logs, threads: 2 });
      const shares = await measure(workspace, parent, node, weight);
      const [neighbor, own] = shares.map((share) => `${(share * 100).toFixed(1)}%`);
      process.stdout.write(`CPUWeight=${weight}: the busy process got ${neighbor} of the core, and the node ${own}\n`);
      if (weight === unitWeight && (shares[0] ?? 0) < MIN_SHARE) throw new ScriptError("the target is 80% or more");
    }
  } finally {
    cgroups.clear();
  }
});
