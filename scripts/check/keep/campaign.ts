/**
 * Writes to three nodes that keep their logs, while the logs are rotated and deleted, each node is killed, and the bucket is
 * down. At the end, one node is destroyed with its disk. Then every line is accounted for.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Gap } from "../../../src/job/gaps.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { openDestination } from "../../../src/keep/stores/destination.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import type { KeepCluster } from "../../../test/support/clusters/keep-cluster.js";
import { eventually } from "../../../test/support/polling.js";
import { configureLogrotate, rotatedLogsIn } from "./logrotate.js";
import { TimedWriter, type Write } from "./timed-writer.js";

const NODES = ["web-1", "web-2", "web-3"] as const;
const [SURVIVOR, , DESTROYED] = NODES;
const ROTATE_EVERY_MS = 4_000;
const POD_MS = 8_000;
/** How long a killed node stays down, without its startup. */
const DOWN_MS = 3_000;
const QUERY_EVERY_MS = 2_000;

export interface Campaign {
  readonly cluster: KeepCluster;
  /** The value of `--keep-in`. */
  readonly destination: string;
  /** Starts or ends an outage of the destination, which lasts a fifth of the time. */
  readonly setDown: (isDown: boolean) => void;
  readonly linesPerSecond: number;
  readonly durationMs: number;
  readonly delayMs: number;
}

export interface Outcome {
  readonly written: number;
  readonly rotations: number;
  /** The queries during the faults that returned a result, and the errors of the others. */
  readonly answered: number;
  readonly failures: readonly string[];
  /** Summed over all queries. */
  readonly repeated: number;
  /** Where lines were repeated, or lost outside the gaps. */
  readonly findings: readonly string[];
  /** These exclude the last lines of the destroyed node. */
  readonly lost: number;
  readonly lostOutsideGaps: number;
  /** Lost from a log without `copytruncate`, although its node was running. */
  readonly lostUndisturbed: number;
  /** How much is missing from the end of the destroyed node's logs, and whether a result says so. */
  readonly destroyedMs: number;
  readonly isLossReported: boolean;
}

interface FileRow {
  readonly _node: string;
  readonly _file: string;
  readonly lines: number;
  readonly first: number;
}

interface Downtime {
  readonly node: string;
  readonly fromMs: number;
  readonly toMs: number;
}

export async function runCampaign(campaign: Campaign): Promise<Outcome> {
  const { cluster, destination, linesPerSecond, durationMs, delayMs } = campaign;
  // The age is short, so that segments are merged during the run, and long enough for none to expire.
  const age = `web=${Math.max(480, Math.ceil(durationMs / 250))}s`;
  const flags = ["--keep", age, "--keep-in", destination, "--keep-delay", `${delayMs}ms`, "--keep-min-free", "0"];
  for (const node of NODES) await cluster.start(node, flags);
  await cluster.converge();
  for (const node of NODES) await cluster.poll(node);
  const writers = new Map(
    NODES.map((node) => [node, new TimedWriter(cluster.logs(node), linesPerSecond / NODES.length)]),
  );
  const running = { isOver: false, nodes: new Set<string>(NODES) };
  try {
    const [rotating, querying] = [rotate(cluster, writers, running), query(cluster, running)];
    const downtimes = await injectFaults(campaign, flags, running.nodes).finally(() => {
      running.isOver = true;
    });
    const [rotations, queries] = await Promise.all([rotating, querying]);
    const destroyedAtMs = Date.now();
    for (const writer of writers.values()) writer.stop();
    await cluster.kill(DESTROYED);
    for (const path of [cluster.logs(DESTROYED), join(cluster.directory, DESTROYED)]) rmSync(path, { recursive: true });
    const { repeated, findings, ...losses } = await account(campaign, writers, downtimes, destroyedAtMs);
    const written = [...writers.values()].reduce((sum, { count }) => sum + count, 0);
    return {
      written,
      rotations,
      ...queries,
      ...losses,
      repeated: queries.repeated + repeated,
      findings: [...queries.findings, ...findings],
    };
  } finally {
    for (const writer of writers.values()) writer.stop();
  }
}

async function injectFaults(
  { cluster, durationMs, setDown }: Campaign,
  flags: readonly string[],
  nodes: Set<string>,
): Promise<Downtime[]> {
  const startMs = Date.now();
  const until = (share: number): Promise<void> => sleep(Math.max(0, startMs + share * durationMs - Date.now()));
  // The second node is killed during the outage.
  const outage = until(0.3).then(async () => {
    setDown(true);
    await sleep(durationMs / 5);
    setDown(false);
  });
  const downtimes: Downtime[] = [];
  for (const [index, node] of NODES.entries()) {
    await until(0.15 + 0.25 * index);
    const fromMs = Date.now();
    nodes.delete(node);
    await cluster.kill(node);
    await sleep(DOWN_MS);
    await cluster.start(node, flags);
    await cluster.poll(node);
    nodes.add(node);
    downtimes.push({ node, fromMs, toMs: Date.now() });
  }
  await Promise.all([outage, until(1)]);
  return downtimes;
}

/** Returns the number of rotations. Only two rotated files remain of each log. */
async function rotate(
  cluster: KeepCluster,
  writers: ReadonlyMap<string, TimedWriter>,
  running: { isOver: boolean },
): Promise<number> {
  const logs = NODES.flatMap((node) => rotatedLogsIn(cluster.logs(node)));
  const logrotate = configureLogrotate(cluster.directory, logs, 2);
  let rotations = 0;
  for (await sleep(ROTATE_EVERY_MS); !running.isOver; await sleep(ROTATE_EVERY_MS)) {
    await logrotate();
    rotations += 1;
    for (const writer of writers.values()) {
      if (rotations % (POD_MS / ROTATE_EVERY_MS) === 0) writer.replacePod();
      else writer.reopen();
    }
  }
  return rotations;
}

async function query(
  cluster: KeepCluster,
  running: { isOver: boolean; nodes: ReadonlySet<string> },
): Promise<Pick<Outcome, "answered" | "failures" | "repeated" | "findings">> {
  let [answered, repeated] = [0, 0];
  const [failures, findings]: [string[], string[]] = [[], []];
  for (let turn = 0; !running.isOver; turn += 1) {
    await sleep(QUERY_EVERY_MS);
    // A query fails if a file is truncated while it runs, so most leave that log out.
    const glob = turn % 4 === 3 ? "**" : "{create*,compress*,pods/**}";
    const sql = `SELECT _node, _file, count(*) AS lines, min(n) AS first FROM 'web:${glob}' GROUP BY ALL`;
    const node = [...running.nodes][turn % running.nodes.size] ?? SURVIVOR;
    const { code, stdout, stderr } = await cluster.run(node, [
      "query",
      sql,
      "--allow-incomplete",
      "--deadline",
      "5s",
      "--output",
      "json",
    ]);
    if (code !== 0 && code !== 4) failures.push(stderr.trim().split("\n").at(-1) ?? "");
    else {
      answered += 1;
      // Two files with the same text start with the same line.
      const seen = new Map<string, FileRow>();
      for (const row of JSON.parse(stdout) as FileRow[]) {
        const other = seen.get(`${row._node} ${row.first}`);
        seen.set(`${row._node} ${row.first}`, row);
        if (other === undefined) continue;
        repeated += Math.min(row.lines, other.lines);
        findings.push(`query ${turn} has lines twice: ${JSON.stringify([other, row])}`);
      }
    }
  }
  return { answered, failures, repeated, findings };
}

/** Returns the gaps in a node's segments, once those cover everything before `untilMs`. */
async function gapsOf(destination: string, node: string, untilMs: number): Promise<readonly Gap[]> {
  await loadZstd();
  const archive = new SegmentArchive({ remote: openDestination(destination).below(`web/${node}`) }, () => undefined);
  return await eventually(async () => {
    await archive.sync(false);
    const { segments, gaps } = archive.set;
    const seen = segments.at(-1)?.watermarkMs ?? 0;
    return { ...(seen >= untilMs && { found: gaps }), seen };
  });
}

async function account(
  { cluster, destination, delayMs }: Campaign,
  writers: ReadonlyMap<string, TimedWriter>,
  downtimes: readonly Downtime[],
  destroyedAtMs: number,
): Promise<Omit<Outcome, "written" | "rotations" | "answered" | "failures">> {
  const totals = {
    repeated: 0,
    lost: 0,
    lostOutsideGaps: 0,
    lostUndisturbed: 0,
    destroyedMs: 0,
    isLossReported: false,
  };
  const findings = new Set<string>();
  for (const [node, { writes, count }] of writers) {
    const gaps = await gapsOf(destination, node, node === DESTROYED ? 0 : destroyedAtMs);
    const words = ["query", `SELECT n FROM 'web:' WHERE _node = '${node}'`, "--allow-incomplete", "--output", "csv"];
    const { code, stdout, stderr } = await cluster.run(SURVIVOR, words);
    if (code !== 0 && code !== 4) throw new Error(`the last query exited with code ${code}: ${stderr}`);
    const seen = new Uint8Array(count);
    for (const line of stdout.trim().split("\n").slice(1)) {
      if (seen[Number(line)] !== 0) {
        totals.repeated += 1;
        findings.add(`${node} has lines twice in ${writes.find(({ end }) => end > Number(line))?.path}`);
      }
      seen[Number(line)] = 1;
    }
    const lostIn = ({ first, end }: Write): number => seen.subarray(first, end).filter((isSeen) => isSeen === 0).length;
    // The note's time is rounded down to a second.
    const keptUntilMs = Date.parse(new RegExp(`${node} is down, and included up to (\\S+Z)`).exec(stderr)?.[1] ?? "");
    if (node === DESTROYED) totals.isLossReported = keptUntilMs > 0;
    for (const write of writes) {
      const { kind, path, atMs } = write;
      const lost = lostIn(write);
      if (lost === 0) continue;
      if (node === DESTROYED && atMs >= keptUntilMs) {
        totals.destroyedMs = Math.max(totals.destroyedMs, destroyedAtMs - atMs);
        continue;
      }
      const isIn = ({ fromMs, toMs }: Pick<Gap, "fromMs" | "toMs">, earlyMs = 0): boolean =>
        fromMs - earlyMs <= atMs && atMs <= toMs;
      totals.lost += lost;
      if (!gaps.some((gap) => isIn(gap) && (gap.path?.startsWith(path) ?? true))) {
        totals.lostOutsideGaps += lost;
        findings.add(
          `${node} lost lines of ${path} at ${new Date(atMs).toISOString().slice(11, 19)}, outside the gaps`,
        );
      }
      // A crash loses what has been read since the last commit, if the file is gone by the restart.
      const wasDown = downtimes.some((downtime) => downtime.node === node && isIn(downtime, 2 * delayMs + POD_MS));
      if (kind !== "copytruncate" && !wasDown) totals.lostUndisturbed += lost;
    }
  }
  return { ...totals, findings: [...findings] };
}
