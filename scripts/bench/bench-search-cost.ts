/**
 * Measures a search's CPU time by thread and stage. The nodes keep logs that grow, and that cost is subtracted.
 * It also prints the bytes that each step has skipped.
 * Each build has a cluster of its own, and they take turns. Exits with code 1 if an answer is wrong. Needs Linux.
 */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { formatByteSize } from "../../src/base/byte-size.js";
import { packageRoot } from "../../src/base/package-root.js";
import { MINUTE_MS } from "../../src/base/time-units.js";
import { cpuSecondsOf, memoryBytesOf } from "../../test/support/process-usage.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { printRow, printStages, totalsOf } from "./cpu-cost/breakdown.js";
import { type ThreadCost, ThreadProbe } from "./cpu-cost/thread-probe.js";
import { LiveCluster } from "./live/live-cluster.js";
import { ACTIONS, LiveLogs } from "./live/live-logs.js";
import { ConsoleSearches } from "./overload/console-searches.js";

const HELP = `Usage: npm run tool -- bench-search-cost [options]

  --baseline DIR  another built checkout to measure in turns with this one
  --nodes N       the size of each cluster (default 3)
  --files N       the growing files of each node (default 50)
  --searches N    the number of searches (default 30)
  --every N       the seconds between them (default 1)
  --word          search for a common word and a level, instead of an ID
  --command       search with logmr search, instead of through a console
  --stages        repeat the searches with a profiler; first run: node scripts/build/product.mjs --readable
  --functions N   with --stages, also list the N most expensive functions of each thread, with their callees
`;

/** As on a busy Kubernetes node. */
const LOGS = { rate: 200, idleFiles: 0, historyMs: 20 * MINUTE_MS };
/** These searches are not measured. The first ones start threads, and compile code. */
const WARM_UP_SEARCHES = 3;
/** The first lines that are written after the history cost the keeper more than later ones. */
const START_MS = 15_000;
/** The keeper samples each short file once per minute, and commits several times. */
const QUIET_MS = MINUTE_MS;
/** With pauses this long, keeping costs far more than searching, so each search is measured in a window of `WINDOW_MS`. */
const SPARSE_MS = 30_000;
const WINDOW_MS = 4_000;

interface Subject {
  readonly build: string;
  readonly cluster: LiveCluster;
  readonly probe: ThreadProbe;
}

interface Phase {
  readonly ms: number;
  /** Of all nodes together, including the threads that have exited. */
  readonly cpuMs: number;
  readonly threads: readonly ThreadCost[];
}

const flags = readFlags(HELP, {
  baseline: { type: "string" },
  nodes: { type: "string", default: "3" },
  files: { type: "string", default: "50" },
  searches: { type: "string", default: "30" },
  every: { type: "string", default: "1" },
  word: { type: "boolean", default: false },
  command: { type: "boolean", default: false },
  stages: { type: "boolean", default: false },
  functions: { type: "string", default: "0" },
});
const nodes = wholeNumber("--nodes", flags.nodes, 1);
const busyFiles = wholeNumber("--files", flags.files, 5);
const searches = wholeNumber("--searches", flags.searches, 1);
const everyMs = 1000 * wholeNumber("--every", flags.every, 1);
const functions = wholeNumber("--functions", flags.functions, 0);

async function searchByCommand(cluster: LiveCluster, turn: number): Promise<void> {
  const id = cluster.machines[(turn + 1) % nodes]?.records.findLast(({ source }) => source === "system")?.id ?? "";
  const lines = (await cluster.logmr(["search", id, "--since", "15m", "--lines", "50"], turn)).trim().split("\n");
  if (lines.length !== 1 || !lines[0]?.includes(id)) throw new ScriptError(`a search for ${id} found: ${lines}`);
}

async function start({ build, cluster, probe }: Subject): Promise<(turn: number) => Promise<void>> {
  for (let index = 1; index <= nodes; index += 1) {
    const logs = new LiveLogs(join(cluster.processes.directory, `logs${index}`), index, { ...LOGS, busyFiles });
    await cluster.add(`node${index}`, logs, [], probe.variables);
  }
  await cluster.settle();
  for (const logs of cluster.machines) logs.start();
  const consoles = await ConsoleSearches.start(cluster, build, "15m");
  return async (turn) => {
    const action = ACTIONS[turn % ACTIONS.length] ?? "";
    if (flags.word) return await consoles.searchErrors(action);
    if (flags.command) return await searchByCommand(cluster, turn);
    const { outcome } = await consoles.search();
    if (outcome !== "complete") throw new ScriptError(`a search on the nodes of ${build} was ${outcome}`);
  };
}

async function measure(
  subjects: readonly Subject[],
  work: () => Promise<void>,
  takesProfiles = false,
): Promise<readonly Phase[]> {
  const cpuMsOf = ({ pids }: LiveCluster): number => pids.reduce((sum, pid) => sum + 1000 * cpuSecondsOf(pid).own, 0);
  const startMs = performance.now();
  const begun = subjects.map(({ cluster, probe }) => ({
    cluster,
    beforeMs: cpuMsOf(cluster),
    end: probe.begin(cluster.pids, takesProfiles),
  }));
  await work();
  const ms = performance.now() - startMs;
  return await Promise.all(
    begun.map(async ({ cluster, beforeMs, end }) => ({ ms, cpuMs: cpuMsOf(cluster) - beforeMs, threads: await end() })),
  );
}

/** The pauses between the searches are the quiet phase. */
async function measureSparse(
  subjects: readonly Subject[],
  search: () => Promise<void>,
): Promise<Record<"quiet" | "busy", readonly Phase[]>> {
  const rounds: Record<"quiet" | "busy", readonly Phase[]>[] = [];
  for (let round = 0; round < searches; round += 1) {
    const quiet = await measure(subjects, () => sleep(everyMs - WINDOW_MS));
    rounds.push({ quiet, busy: await measure(subjects, search) });
  }
  const total = (phases: readonly Phase[]): Phase => ({
    ms: phases.reduce((sum, { ms }) => sum + ms, 0),
    cpuMs: phases.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
    threads: phases.flatMap(({ threads }) => threads),
  });
  const totals = (kind: "quiet" | "busy"): readonly Phase[] =>
    subjects.map((_, at) => total(rounds.flatMap((round) => round[kind][at] ?? [])));
  return { quiet: totals("quiet"), busy: totals("busy") };
}

/** Returns the milliseconds per search and node. */
function report({ build, cluster }: Subject, quiet: Phase, busy: Phase, profiled: Phase | undefined): number {
  const share = busy.ms / quiet.ms;
  const totalMs = (busy.cpuMs - share * quiet.cpuMs) / searches / nodes;
  const mebibytes = cluster.pids.reduce((sum, pid) => sum + memoryBytesOf(pid, "RssAnon"), 0) / 2 ** 20 / nodes;
  const keeping = `${((100 * quiet.cpuMs) / quiet.ms / nodes).toFixed(1)}% of a core`;
  console.log(
    `${build}: ${totalMs.toFixed(0)} ms per search and node; keeping: ${keeping}; ${mebibytes.toFixed(0)} MiB`,
  );
  const costs = [
    ...busy.threads.map(({ name, cpuMs }) => [name, cpuMs] as const),
    ...quiet.threads.map(({ name, cpuMs }) => [name, -share * cpuMs] as const),
  ];
  const count = searches * nodes;
  for (const thread of totalsOf(costs, count)) {
    printRow(2, thread);
    if (profiled !== undefined) printStages(thread[0], busy.threads, profiled.threads, { count, functions });
  }
  return totalMs;
}

await run("bench-search-cost", async () => {
  const subjects = [packageRoot(), ...(flags.baseline === undefined ? [] : [flags.baseline])].map((build): Subject => {
    const cluster = new LiveCluster(build);
    return { build, cluster, probe: new ThreadProbe(cluster.processes.directory) };
  });
  const close = (): Promise<unknown> => Promise.all(subjects.map(({ cluster }) => cluster.close()));
  onSignals((code) => void close().then(() => process.exit(code)));
  try {
    const searchers = await Promise.all(subjects.map(start));
    const searchInTurns = async (count: number, pauseMs: number): Promise<void> => {
      for (let turn = 0; turn < count; turn += 1)
        for (const search of searchers) await Promise.all([search(turn), sleep(pauseMs / searchers.length)]);
    };
    await sleep(START_MS);
    const isSparse = everyMs >= SPARSE_MS;
    const before = isSparse ? [] : await measure(subjects, () => sleep(QUIET_MS));
    // The first search detects all formats, which may take longer than a client of the console waits.
    for (const { cluster } of subjects) await searchByCommand(cluster, 0);
    await searchInTurns(WARM_UP_SEARCHES, 2_000);
    if (!isSparse) await searchInTurns(1, everyMs);
    const bytesBefore = await subjects[0]?.cluster.bytesBySteps();
    const { quiet, busy } = isSparse
      ? await measureSparse(subjects, () => searchInTurns(1, WINDOW_MS))
      : { quiet: before, busy: await measure(subjects, () => searchInTurns(searches, everyMs)) };
    const bytesAfter = await subjects[0]?.cluster.bytesBySteps();
    const profiled = flags.stages ? await measure(subjects, () => searchInTurns(searches, everyMs), true) : [];
    const [own, baseline] = subjects.map(
      (subject, at) => quiet[at] && busy[at] && report(subject, quiet[at], busy[at], profiled[at]),
    );
    console.log("bytes per search and node, by the step that skipped them:");
    for (const [step, bytes] of bytesAfter ?? [])
      console.log(
        `  ${step}: ${formatByteSize(Math.round((bytes - (bytesBefore?.get(step) ?? 0)) / searches / nodes))}`,
      );
    if (own !== undefined && baseline !== undefined) console.log(`ratio: ${(own / baseline).toFixed(2)}`);
  } finally {
    await close();
  }
});
