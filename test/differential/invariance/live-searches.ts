/** A node's blocks change no answer: its searches of logs that keep changing are compared with a ledger of their records. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withNode } from "../../../src/client/remote/connect.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { Processes } from "../../support/node-process.js";
import { RandomStream } from "../../support/random-stream.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import { ACTIONS, BusyLogs, type Entry } from "./busy-logs.js";
import type { Check } from "./checks.js";
import type { Judgment } from "./oracle.js";

/** See docs/internals/testing.md#invariance. */
export const LIVE_STAGE = "searched";

const STEPS = 7;
/** Sets these checks apart from those of the scenario. */
const FIRST_NUMBER = 200;
const HISTORY_MS = 6 * 3_600_000;
/** An edit must not have the modification time of the write before it. */
const CLOCK_TICK_MS = 30;

interface Subject {
  readonly seed: number;
  readonly number: number;
}

export type LiveComparison<Case> = Judgment & {
  readonly subject: Case;
  readonly check: Check;
  readonly stage: typeof LIVE_STAGE;
  /** The text that the node did not read. */
  readonly omittedBytes: number;
};

interface Search {
  readonly text: string;
  readonly sinceMs?: number;
  /** More than it can match. */
  readonly limit?: number;
  readonly matches: (entry: Entry) => boolean;
}

function drawSearches(logs: BusyLogs, random: RandomStream): readonly Search[] {
  const draw = (): Pick<Entry, "request" | "cause"> =>
    random.pick(random.pick([logs.notable.slice(-8), logs.notable.slice(-30), logs.notable, [...logs.entries]]));
  const [one, other, both, either] = [draw(), draw(), draw(), draw()];
  const action = random.pick(ACTIONS);
  const sinceMs = logs.nowMs - random.pick([5_000, 60_000, 600_000]);
  return [
    { text: one.request, matches: ({ request }) => request === one.request },
    { text: `${both.request} ${both.cause}`, limit: 10, matches: ({ request }) => request === both.request },
    {
      text: `${other.cause} OR ${either.request}`,
      matches: ({ request, cause }) => cause === other.cause || request === either.request,
    },
    { text: action, sinceMs, matches: (entry) => entry.action === action && entry.timeMs >= sinceMs },
  ];
}

async function compare(
  node: string,
  source: string,
  logs: BusyLogs,
  search: Search,
): Promise<Judgment & { omittedBytes: number }> {
  const found: string[] = [];
  const { text, sinceMs, limit, matches } = search;
  const { skippedBytes, ruledOutBytes = 0 } = await searchLogs(
    { inputs: [`${source}:`], node },
    { search: parseSearch(text), limit, ...(sinceMs && { sinceMs }) },
    { onRecords: (records) => void found.push(...records.map(({ raw }) => /u\d+u/.exec(raw)?.[0] ?? raw)) },
  );
  const expected = [...logs.entries].filter(matches).map(({ uid }) => uid);
  const omittedBytes = skippedBytes + ruledOutBytes;
  if (String(found.toSorted()) === String(expected.toSorted()))
    return { verdict: found.length === 0 ? "empty" : "equal", omittedBytes };
  const lacking = expected.filter((uid) => !found.includes(uid)).slice(0, 5);
  return {
    verdict: "wrong",
    problem: `${found.length} of ${expected.length} records, without ${lacking}`,
    omittedBytes,
  };
}

async function change(logs: BusyLogs, random: RandomStream, clearCache: () => Promise<unknown>): Promise<void> {
  const kind = random.pick(["append", "append", "append", "rotate", "rotate", "remove", "edit", "edit and append"]);
  if (kind === "rotate") logs.rotate();
  if (kind === "remove") logs.remove();
  if (kind.startsWith("edit")) await sleep(CLOCK_TICK_MS).then(() => logs.edit());
  if (kind !== "edit") logs.append();
  // Blocks may be stale for some minutes after such an edit (docs/search.md).
  if (kind === "edit and append") await clearCache();
}

/** Each case has a source of its own, and some are kept. */
export async function runLiveSearches<Case extends Subject>(
  cases: readonly Case[],
  build: string | undefined,
): Promise<readonly LiveComparison<Case>[]> {
  const processes = new Processes();
  try {
    const sources = cases.map((subject, index) => {
      const [name, random] = [`s${index}`, new RandomStream(subject.seed, `live ${subject.number}`)];
      const isKept = random.chance(0.4);
      const logs = new BusyLogs(join(processes.directory, name), random, Date.now() - HISTORY_MS, isKept);
      return { subject, name, random, isKept, logs };
    });
    const { grpc } = await processes.command(process.execPath, [
      ...[nodeFile(build), ...freeListeners(), "--name", "owner", "--threads", "1", "--keep-min-free", "0"],
      ...["--data-dir", join(processes.directory, "data")],
      ...sources.flatMap(({ name, logs }) => ["--logs", `${name}=${logs.directory}`]),
      ...sources.flatMap(({ name, isKept }) => (isKept ? ["--keep", `${name}=7d`] : [])),
    ]);
    const comparisons: LiveComparison<Case>[] = [];
    for (const { subject, name, random, logs } of sources) {
      for (let step = 0; step < STEPS; step += 1) {
        if (step > 0) await change(logs, random, () => withNode(grpc, (client) => client.clearCache(true)));
        for (const search of drawSearches(logs, random)) {
          const range = search.sinceMs === undefined ? {} : { sinceMs: search.sinceMs };
          const terms = { ours: search.text, theirs: "", tolerances: [], range, limit: search.limit };
          const check: Check = { ...terms, command: "search", number: FIRST_NUMBER + step };
          comparisons.push({ subject, check, stage: LIVE_STAGE, ...(await compare(grpc, name, logs, search)) });
        }
      }
    }
    return comparisons;
  } finally {
    await processes.close();
  }
}
