/** A restart changes no answer: a node that has watched its files change is compared with one that has just started. */

import { join } from "node:path";
import { openClient } from "../../../src/client/open-client.js";
import type { ClientOptions } from "../../../src/client/query-client.js";
import { listAlerts } from "../../../src/client/remote/alerts.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { type NodeProcess, Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { RandomStream } from "../../support/random-stream.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import { differenceOf } from "../compare-tables.js";
import { outcome } from "../differential.js";
import { answerOf, type Rows } from "./answers.js";
import { ChangingLog } from "./changing-log.js";
import type { Check, Range } from "./checks.js";
import type { Judgment } from "./oracle.js";
import type { Scenario } from "./scenario.js";

/** See docs/internals/testing.md#invariance. */
export const RESTART_STAGES = ["watched", "edited", "cleared"] as const;
type Stage = (typeof RESTART_STAGES)[number];

interface Subject extends Scenario {
  readonly seed: number;
  readonly number: number;
}

interface Watched<Case> {
  readonly subject: Case;
  readonly name: string;
  readonly random: RandomStream;
  readonly log: ChangingLog;
}

interface Asked<Case> {
  readonly watched: Watched<Case>;
  readonly check: Check;
  readonly asJob: boolean;
}

/** The first rows have the columns and the codes of the notes. */
type Reply = Rows | Error;

export type RestartComparison<Case> = Judgment & {
  readonly subject: Case;
  readonly check: Check;
  readonly stage: Stage;
};

const CONCURRENT_CLIENTS = 3;
/** Sets these checks apart from those of the scenario. */
const FIRST_NUMBER = 100;

function checksOf({ log, random }: Watched<unknown>): readonly Check[] {
  const recent = { sinceMs: log.recentMs };
  const uids = [0, ...log.notable].map((id) => `'u${id}u'`).join(", ");
  const queries: readonly (readonly [string, Range])[] = [
    [`SELECT * FROM logs WHERE uid IN (${uids}) ORDER BY uid`, {}],
    [
      "SELECT _level, count(*), count(took), max(_time) FROM logs GROUP BY 1 ORDER BY 1",
      random.chance(0.8) ? recent : {},
    ],
  ];
  return [
    ...queries.map(([ours, range]) => ({ command: "query", ours, range }) as const),
    { command: "search", ours: "handled", range: recent, limit: undefined } as const,
  ].map((check, index) => ({ ...check, theirs: "", tolerances: [], number: FIRST_NUMBER + index }));
}

async function replyTo({ watched: { name }, check, asJob }: Asked<unknown>, node: NodeProcess): Promise<Rows> {
  const client: ClientOptions = {
    inputs: [`${name}:`],
    node: node.grpc,
    ...(asJob ? { durability: 1 } : { dropsHolders: true }),
  };
  if (check.command !== "query") return (await answerOf(check, { client, name, changedMs: 0 })).rows;
  return await (await openClient(client)).query({ sql: check.ours, ...check.range }, async ({ table, notes }) => {
    // Only a node that was running can have recorded a gap (docs/reference/kept-logs.md#gaps).
    const codes = notes.flatMap(({ code }) => (code === "gaps" ? [] : code));
    return [[table.columns.map((column) => `${column.name} ${column.type}`).join()], [codes.join()], ...table.rows];
  });
}

async function repliesTo(asked: readonly Asked<unknown>[], node: NodeProcess): Promise<readonly Reply[]> {
  const [pending, replies] = [[...asked.entries()], [] as Reply[]];
  const work = async (): Promise<void> => {
    for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
      const [index, one] = next;
      replies[index] = await outcome(() => replyTo(one, node));
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_CLIENTS }, work));
  return replies;
}

function judge(ours: Reply | undefined, fresh: Reply | undefined): Judgment {
  if (Array.isArray(ours) && Array.isArray(fresh)) {
    const problem = differenceOf(ours, fresh, []);
    if (problem !== undefined) return { verdict: "wrong", problem: `${problem} (after a restart)` };
    return { verdict: ours.length === 0 ? "empty" : "equal" };
  }
  const [own, other] = [ours, fresh].map((reply) => (reply instanceof Error ? reply.message : "an answer"));
  return own === other ? { verdict: "skipped" } : { verdict: "failed", problem: `${own}; after a restart: ${other}` };
}

function startNode(
  processes: Processes,
  dataDir: string,
  logs: readonly Watched<Subject>[],
  build: string | undefined,
): Promise<NodeProcess> {
  return processes.command(process.execPath, [
    ...[nodeFile(build), ...freeListeners(), "--name", "owner", "--threads", "1"],
    ...["--data-dir", join(processes.directory, dataDir)],
    ...logs.flatMap(({ name, log, subject: { storage } }) => [
      ...["--logs", `${name}=${log.directory}`],
      ...(storage.zone === "UTC" ? [] : ["--log-tz", `${name}=${storage.zone}`]),
    ]),
  ]);
}

/** Resolves once each rule has run. The rules keep running. */
async function runRules(names: readonly string[], { grpc }: NodeProcess): Promise<void> {
  if (names.length === 0) return;
  const rules = names.map((name) => ({ name, sources: [name], every: "2s", window: "1m", above: 1e6 }));
  await withNode(grpc, (client) => client.alerts.applyRules({ file: "rules.yaml", yaml: JSON.stringify({ rules }) }));
  await eventually(async () => {
    const seen = await listAlerts(grpc);
    return seen.filter(({ evaluatedAt }) => evaluatedAt != null).length === names.length
      ? { found: true, seen }
      : { seen };
  });
}

/** Compares at the given stages. The logs go through the others regardless. */
export async function runRestarts<Case extends Subject>(
  cases: readonly Case[],
  stages: readonly string[],
  build: string | undefined,
): Promise<readonly RestartComparison<Case>[]> {
  const subjects = cases.filter(({ storage: { format } }) => format !== "parquet" && format !== "journal");
  if (subjects.length === 0 || !RESTART_STAGES.some((stage) => stages.includes(stage))) return [];
  const processes = new Processes();
  try {
    const logs = subjects.map((subject, index): Watched<Case> => {
      const [name, random] = [`s${index}`, new RandomStream(subject.seed, `changes ${subject.number}`)];
      return { subject, name, random, log: new ChangingLog(subject, join(processes.directory, name), random) };
    });
    const node = await startNode(processes, "watching", logs, build);
    const draw = (): readonly Asked<Case>[] =>
      logs.flatMap((watched) =>
        checksOf(watched).map((check) => ({ watched, check, asJob: watched.random.chance(0.3) })),
      );
    const comparisons: RestartComparison<Case>[] = [];
    const compare = async (
      answered: readonly (readonly [Stage, readonly Asked<Case>[], readonly Reply[]])[],
    ): Promise<void> => {
      const wanted = answered.filter(([stage]) => stages.includes(stage));
      if (wanted.length === 0) return;
      const fresh = await startNode(processes, `fresh-${wanted[0]?.[0]}`, logs, build);
      for (const [stage, asked, replies] of wanted) {
        const expected = await repliesTo(asked, fresh);
        for (const [index, { watched, check }] of asked.entries())
          comparisons.push({ subject: watched.subject, check, stage, ...judge(replies[index], expected[index]) });
      }
      fresh.process.kill("SIGKILL");
    };
    await runRules(
      logs.flatMap(({ name, random }) => (random.chance(0.4) ? name : [])),
      node,
    );
    await repliesTo(draw(), node);
    for (const { log } of logs) log.append();
    await repliesTo(draw(), node);
    for (const { log, random } of logs) log[random.chance(0.7) ? "append" : "edit"]();
    const watched = draw();
    await compare([["watched", watched, await repliesTo(watched, node)]]);

    for (const { log } of logs) {
      log.edit();
      log.append();
    }
    // What is known of a log's times may now be stale (docs/inputs.md#edited-logs-and-the-cache), but formats and results may not.
    const edited = draw().flatMap((one) => (one.check.number === FIRST_NUMBER ? one : []));
    const beforeClear = await repliesTo(edited, node);
    await withNode(node.grpc, (client) => client.clearCache(true));
    const cleared = draw();
    await compare([
      ["edited", edited, beforeClear],
      ["cleared", cleared, await repliesTo(cleared, node)],
    ]);
    return comparisons;
  } finally {
    await processes.close();
  }
}
