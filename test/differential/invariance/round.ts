/**
 * The invariance test: the same records must give the same answer, however they are stored. A round serves several scenarios
 * as the sources of one cluster, takes them through the life of a log, and compares their checks with DuckDB at each stage.
 */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "../../../src/client/open-client.js";
import type { ClientOptions } from "../../../src/client/query-client.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { requestInZone } from "../../../src/engine/front/formats.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { Processes } from "../../support/node-process.js";
import { RandomStream } from "../../support/random-stream.js";
import { outcome } from "../differential.js";
import { answerOf, rulesOf, type Target } from "./answers.js";
import { type Check, runsOnNodes } from "./checks.js";
import { LIVE_STAGE, runLiveSearches } from "./live-searches.js";
import { NodePair } from "./node-pair.js";
import type { Judgment, Oracle } from "./oracle.js";
import { isRight, withPreviousRelease } from "./previous-release.js";
import { RESTART_STAGES, runRestarts } from "./restarts.js";
import { LAST_STEP, type Scenario, STEPS } from "./scenario.js";
import { StoredLog } from "./stored-log.js";

export interface Case extends Scenario {
  readonly seed: number;
  readonly number: number;
  readonly checks: readonly Check[];
}

/** See docs/internals/testing.md#invariance. */
const NODE_STAGES = ["cold", "grown", "regrown", "deleted", "columns", "down", "retired"] as const;
export const STAGES = ["local", ...NODE_STAGES, ...RESTART_STAGES, LIVE_STAGE] as const;
export type Stage = (typeof STAGES)[number];

/** Returns those of the `stages` on which the result at `last` can depend. */
export function stagesUpTo(last: Stage, stages: readonly Stage[]): readonly Stage[] {
  if (last === LIVE_STAGE || RESTART_STAGES.some((stage) => stage === last)) return [last];
  return stages.filter((stage) => STAGES.indexOf(stage) <= STAGES.indexOf(last));
}

export interface Comparison extends Judgment {
  readonly subject: Case;
  readonly check: Check;
  readonly stage: Stage;
  readonly notes: readonly string[];
  /** The verdict on the previous release, if it ran the check. */
  readonly previous?: Judgment["verdict"] | undefined;
}

export interface RoundOptions {
  readonly oracle: Oracle;
  /** The built checkout whose nodes are tested. The client is always this one, so another build has no local stage. */
  readonly build?: string | undefined;
  /** The built checkout of the previous release, with which the local stage is compared. */
  readonly previous?: string | undefined;
  /** Whether the node that has the logs is restricted. */
  readonly isRestricted?: boolean;
  /** The stages at which checks run. The logs and the nodes go through the earlier ones regardless. */
  readonly stages: readonly Stage[];
  /** A directory that receives a copy of the logs of the local stage. */
  readonly saveIn?: string | undefined;
}

export interface RoundResult {
  readonly comparisons: readonly Comparison[];
  /** The files of stored columns that the owner had at the end. */
  readonly columnFiles: number;
}

interface Served {
  readonly subject: Case;
  readonly name: string;
  readonly checks: readonly Check[];
  readonly log: StoredLog;
}

const CONCURRENT_CLIENTS = 3;

const stepOf = (stage: Stage): number => (stage === "cold" ? 0 : stage === "grown" ? 1 : LAST_STEP);

function applies(stage: Stage, check: Check, { storage }: Case): boolean {
  const onlyReads = check.command === "query" || check.command === "search";
  if (stage === "local") return onlyReads;
  if (stage === "deleted") return storage.isDeleted;
  if (stage === "columns") return storage.isDeleted && storage.paddingBytes > 0 && onlyReads;
  // A rule is unknown while a node is down (docs/alerts.md#missing-logs), and forget skips it (docs/keeping.md#removing-records).
  if (stage === "down") return storage.isKept && onlyReads;
  if (stage === "retired") return storage.isKept;
  return check.command !== "forget" || (storage.isKept && stage === "regrown");
}

async function compare(
  oracle: Oracle,
  where: Pick<Comparison, "subject" | "check" | "stage">,
  target: Target,
): Promise<Comparison> {
  const { subject, stage, check: given } = where;
  // Another range misses the cache, so the query reads the columns that the previous stage has stored.
  const isShifted = stage === "columns" && "range" in given;
  const check = isShifted ? { ...given, range: { ...given.range, sinceMs: (given.range.sinceMs ?? 0) + 1 } } : given;
  const ours = await outcome(() => answerOf(check, target));
  const written = subject.records.filter(({ step }) => step <= stepOf(stage));
  const isPruned = subject.storage.format === "journal" || STAGES.indexOf(stage) >= STAGES.indexOf("deleted");
  const notes = (ours instanceof Error ? undefined : ours.notes) ?? [];
  return { subject, stage, check: given, notes, ...(await oracle.judge(written, check, ours, isPruned)) };
}

async function runLocally(subject: Case, { oracle, saveIn }: RoundOptions): Promise<readonly Comparison[]> {
  const [directory, name] = [temporaryDirectory("invariance"), `s${subject.number}`];
  try {
    const log = new StoredLog(subject, join(directory, name));
    for (const step of STEPS) log.write(step);
    if (saveIn !== undefined) cpSync(directory, saveIn, { recursive: true });
    const { zone } = subject.storage;
    const client = {
      inputs: [log.input],
      threads: 1,
      format: requestInZone(undefined, zone === "UTC" ? undefined : zone),
    };
    const comparisons: Comparison[] = [];
    await (await openClient(client)).snapshot(name, async (shared) => {
      for (const check of subject.checks.filter((known) => applies("local", known, subject))) {
        // Most queries share one detection of the files, as those of a report do.
        const target = { client, name, changedMs: 0, snapshot: runsOnNodes(check) ? undefined : shared };
        comparisons.push(await compare(oracle, { subject, check, stage: "local" }, target));
      }
    });
    return comparisons;
  } finally {
    removeDirectory(directory);
  }
}

async function runLocalStage(cases: readonly Case[], options: RoundOptions): Promise<readonly Comparison[]> {
  const comparisons: Comparison[] = [];
  for (const subject of cases) comparisons.push(...(await runLocally(subject, options)));
  if (options.previous === undefined) return comparisons;
  const isRepeated = (comparison: Comparison): boolean => runsOnNodes(comparison.check) || !isRight(comparison);
  return await withPreviousRelease(comparisons, isRepeated, options.previous, (comparison, node, name) =>
    compare(options.oracle, comparison, { client: { inputs: [`${name}:`], node, durability: 1 }, name, changedMs: 0 }),
  );
}

async function enter(stage: Stage, served: readonly Served[], nodes: NodePair): Promise<void> {
  if (stage === "cold") {
    const rules = served.flatMap(({ name, checks }) => rulesOf(name, checks));
    if (rules.length === 0) return;
    await withNode(nodes.owner.grpc, (client) =>
      client.alerts.applyRules({ file: "rules.yaml", yaml: JSON.stringify({ rules }) }),
    );
  } else if (stage === "grown" || stage === "regrown") {
    for (const { name, subject, log } of served) {
      // The keeper must see the log grow, instead of finding it whole.
      const written = subject.records.filter(({ step }) => step < stepOf(stage));
      if (subject.storage.isKept) await nodes.untilKept(name, written);
      log.write(stepOf(stage));
    }
  } else if (stage === "deleted") {
    for (const { name, subject, log } of served) {
      if (subject.storage.isKept) await nodes.untilKept(name, subject.records);
      if (subject.storage.isDeleted) log.delete();
    }
  } else if (stage === "down") await nodes.killOwner();
  else if (stage === "retired") await nodes.retireOwner();
}

const WAYS = ["job", "small", "small", "switch"] as const;

function targetOf(
  stage: Stage,
  { name, subject }: Served,
  { number }: Check,
  nodes: NodePair,
): Pick<Target, "client" | "switchesToJob"> {
  const usesPeer = stage === "down" || stage === "retired" || (number + subject.number) % 2 === 0;
  const way = new RandomStream(subject.number, `way ${stage} ${number}`).pick(WAYS);
  const client: ClientOptions = {
    inputs: [`${name}:`],
    node: nodes[usesPeer ? "peer" : "owner"].grpc,
    ...(way === "job" ? { durability: 1 } : { dropsHolders: true }),
    allowIncomplete: stage === "down",
  };
  return { client, switchesToJob: way === "switch" };
}

async function runStage(
  stage: Stage,
  served: readonly Served[],
  nodes: NodePair,
  oracle: Oracle,
): Promise<readonly Comparison[]> {
  const [changedMs, pending] = [Date.now(), [...served]];
  const comparisons: Comparison[] = [];
  const work = async (): Promise<void> => {
    for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
      const { subject, name, checks } = next;
      for (const check of checks.filter((known) => applies(stage, known, subject))) {
        if (check.command === "forget") await nodes.untilKept(name, subject.records);
        const target = { ...targetOf(stage, next, check, nodes), name, changedMs };
        comparisons.push(await compare(oracle, { subject, check, stage }, target));
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_CLIENTS }, work));
  return comparisons;
}

async function runOnNodes(
  cases: readonly Case[],
  forRules: boolean,
  { oracle, build, stages, isRestricted }: RoundOptions,
): Promise<RoundResult> {
  const isRun = (check: Check): boolean => runsOnNodes(check) && (check.command === "rule") === forRules;
  const subjects = cases.filter(({ checks }) => checks.some(isRun));
  const passed = NODE_STAGES.slice(0, NODE_STAGES.findLastIndex((stage) => stages.includes(stage)) + 1);
  if (subjects.length === 0 || passed.length === 0) return { comparisons: [], columnFiles: 0 };
  const processes = new Processes();
  try {
    const served = subjects.map((subject, index): Served => {
      const name = `s${index}`;
      return {
        subject,
        name,
        checks: subject.checks.filter(isRun),
        log: new StoredLog(subject, join(processes.directory, name)),
      };
    });
    for (const { log } of served) log.write(0);
    const sources = served.map(({ name, log, subject }) => ({ name, input: log.input, storage: subject.storage }));
    const nodes = await NodePair.start(processes, sources, build, isRestricted);
    const comparisons: Comparison[] = [];
    for (const stage of passed) {
      await enter(stage, served, nodes);
      if (stages.includes(stage)) comparisons.push(...(await runStage(stage, served, nodes, oracle)));
    }
    return { comparisons, columnFiles: nodes.columnFiles };
  } finally {
    await processes.close();
  }
}

/** Throws if a node does not start, or does not keep every record. */
export async function runRound(cases: readonly Case[], options: RoundOptions): Promise<RoundResult> {
  const local =
    options.stages.includes("local") && options.build === undefined ? await runLocalStage(cases, options) : [];
  // Rules get their own cluster. Otherwise they would tick throughout the other checks, and take most of the CPU time.
  const others = await runOnNodes(cases, false, options);
  const rules = await runOnNodes(cases, true, options);
  const restarts = await runRestarts(cases, options.stages, options.build);
  const live = options.stages.includes(LIVE_STAGE) ? await runLiveSearches(cases, options.build) : [];
  const watched = [...restarts, ...live].map((one) => ({ ...one, notes: [] }));
  return { ...others, comparisons: [...local, ...others.comparisons, ...rules.comparisons, ...watched] };
}
