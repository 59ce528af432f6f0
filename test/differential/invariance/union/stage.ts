/**
 * The union stages: the answer over several logs must be the answers over each of them. They run locally, on two full nodes,
 * and on a full node with two restricted ones.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { sqlName } from "../../../../src/base/sql-text.js";
import { openClient } from "../../../../src/client/open-client.js";
import type { ClientOptions } from "../../../../src/client/query-client.js";
import { localNode } from "../../../../src/client/remote/default-node.js";
import { MixedCluster } from "../../../support/clusters/mixed-cluster.js";
import { RandomStream } from "../../../support/random-stream.js";
import { type Judgment, judge, type Outcome, outcomeOf, outcomesAlone, textOf } from "./answers.js";
import { drawUnionCheck, type LogValue, type UnionCheck } from "./checks.js";
import { addedColumnsOf, columnsAlone, judgeColumns } from "./columns.js";
import { FORMAT_LOGS } from "./format-logs.js";
import { type DrawnLog, drawLogs } from "./logs.js";

export const UNION_STAGES = ["union-local", "union-full", "union-restricted"] as const;
export type UnionStage = (typeof UNION_STAGES)[number];

export interface UnionComparison extends Judgment {
  readonly scenario: number;
  readonly stage: UnionStage;
  readonly number: number;
  readonly check: UnionCheck;
}

const CHECKS_PER_SCENARIO = 12;
const PAIRS_PER_SCENARIO = 6;
const VALUES_PER_LOG = 12;

const PAIRS = FORMAT_LOGS.flatMap((left, at) => FORMAT_LOGS.slice(0, at).map((right) => [left, right] as const));
/** The number of scenarios after which every pair of formats has been compared. */
export const SCENARIOS_OF_ALL_PAIRS = Math.ceil(PAIRS.length / PAIRS_PER_SCENARIO);

/** Returns all pairs in a random order. */
function shuffledPairs(seed: number): typeof PAIRS {
  const random = new RandomStream(seed, "union pairs");
  const ranked = PAIRS.map((pair) => ({ pair, rank: random.next() }));
  return ranked.sort((left, right) => left.rank - right.rank).map(({ pair }) => pair);
}

/** These differ between a local file and one on a node. */
const ORIGINS: ReadonlySet<string> = new Set(["_file", "_node"]);

/** Each stage on nodes has a source of its name, with these holders. */
const HOLDERS = { "union-full": ["a", "b"], "union-restricted": ["a", "r", "s"] } as const;

/** Returns some values of a log's columns, including the hidden ones. */
async function sampledValues({ file, values }: DrawnLog, path: string, random: RandomStream): Promise<LogValue[]> {
  if (values.length > 0) return values.map(([name, value]) => ({ file, name, value }));
  const client = await openClient({ inputs: [path], threads: 1 });
  const sql = `SELECT *, ${(await addedColumnsOf(path)).map(sqlName).join(", ")} LIMIT 20`;
  const all = await client.query({ sql }, async ({ table: { columns, rows } }) =>
    [...rows].flatMap((row) =>
      columns.flatMap(({ name, type }, at) => {
        const value = row[at] == null ? "" : textOf(row[at], type);
        return /^[ -~]{1,40}$/.test(value) && /^[A-Za-z@_][\w.@-]*$/.test(name) && !ORIGINS.has(name)
          ? { file, name, value }
          : [];
      }),
    ),
  );
  return all.length === 0 ? [] : Array.from({ length: VALUES_PER_LOG }, () => random.pick(all));
}

export class UnionRunner {
  readonly #cluster: MixedCluster;
  readonly #stages: readonly UnionStage[];
  readonly #seed: number;
  readonly #pairs: typeof PAIRS;

  /** `build` is the built checkout whose nodes are tested. Each log alone is always read by this one. */
  constructor(stages: readonly UnionStage[], seed: number, build?: string) {
    this.#seed = seed;
    this.#pairs = shuffledPairs(seed);
    this.#cluster = new MixedCluster(build);
    this.#stages = stages.filter((stage) => build === undefined || stage !== "union-local");
  }

  async start(): Promise<void> {
    const [cluster, stages] = [this.#cluster, this.#stages];
    if (stages.every((stage) => stage === "union-local")) return;
    await cluster.addFull("a", Object.keys(HOLDERS));
    if (stages.includes("union-full")) await cluster.addFull("b", ["union-full"]);
    if (stages.includes("union-restricted"))
      await Promise.all(["r", "s"].map((name) => cluster.addRestricted(name, ["union-restricted"])));
    await cluster.members();
  }

  close(): Promise<void> {
    return this.#cluster.processes.close();
  }

  /** Writes the logs of a scenario to a new directory in `saveIn`, by default a temporary one, and compares its checks. */
  async run(scenario: number, onlyCheck?: number, saveIn?: string): Promise<readonly UnionComparison[]> {
    const random = new RandomStream(this.#seed, `union ${scenario}`);
    const logs = drawLogs(random);
    const directory = this.#write(`s${scenario}`, logs, random, saveIn);
    const values: LogValue[] = [];
    for (const log of logs) values.push(...(await sampledValues(log, join(directory, log.file), random)));
    const checks = Array.from({ length: values.length && CHECKS_PER_SCENARIO }, () => drawUnionCheck(random, values));
    const numbered = [...checks.entries()].filter(([number]) => number === (onlyCheck ?? number));
    const byLog = new Map<string, readonly Outcome[]>();
    for (const { file } of logs)
      byLog.set(
        file,
        await outcomesAlone(
          numbered.map(([, check]) => check),
          join(directory, file),
        ),
      );
    const comparisons: UnionComparison[] = [];
    for (const [index, [number, check]] of numbered.entries()) {
      const alone = new Map(
        [...byLog].flatMap(([file, { [index]: outcome }]) => (outcome ? [[file, outcome] as const] : [])),
      );
      // A check that no log accepts alone shows nothing.
      if ([...alone.values()].every((outcome) => "error" in outcome)) continue;
      for (const stage of this.#stages) {
        const union = await outcomeOf(check, this.#optionsOf(stage, directory));
        comparisons.push({ scenario, stage, number, check, ...judge(check, alone, union) });
      }
    }
    return comparisons;
  }

  /** Compares the added columns of the scenario's share of all pairs of formats. */
  async runPairs(scenario: number, onlyCheck?: number, saveIn?: string): Promise<readonly UnionComparison[]> {
    const first = (scenario % SCENARIOS_OF_ALL_PAIRS) * PAIRS_PER_SCENARIO;
    const comparisons: UnionComparison[] = [];
    for (const [index, pair] of this.#pairs.slice(first, first + PAIRS_PER_SCENARIO).entries()) {
      const number = CHECKS_PER_SCENARIO + index;
      if (number !== (onlyCheck ?? number)) continue;
      const random = new RandomStream(this.#seed, `union ${scenario} pair ${index}`);
      const ordered = random.chance(0.5) ? pair : pair.toReversed();
      const logs = ordered.map(({ text }, at) => ({ file: `0${at}.log`, text }));
      const directory = this.#write(`s${scenario}-${number}`, logs, random, saveIn);
      const alone = await Promise.all(logs.map(({ file }) => columnsAlone(join(directory, file))));
      const check = { kind: "columns", text: ordered.map(({ name }) => name).join(", ") } as const;
      for (const stage of this.#stages) {
        const judgment = await judgeColumns(alone, this.#optionsOf(stage, directory));
        comparisons.push({ scenario, stage, number, check, ...judgment });
      }
    }
    return comparisons;
  }

  /** Writes logs to a directory of this name, locally and on random holders. Returns the local path. */
  #write(name: string, logs: readonly Omit<DrawnLog, "values">[], random: RandomStream, saveIn?: string): string {
    const directory = join(saveIn ?? this.#cluster.path("local"), name);
    mkdirSync(directory, { recursive: true });
    for (const { file, text } of logs) {
      writeFileSync(join(directory, file), text);
      for (const [source, holders] of Object.entries(HOLDERS)) {
        const holder = random.pick(holders);
        if (this.#stages.some((stage) => stage === source))
          this.#cluster.append(holder, `${source}/${name}/${file}`, text);
      }
    }
    return directory;
  }

  #optionsOf(stage: UnionStage, directory: string): ClientOptions {
    if (stage === "union-local") return { inputs: [directory], threads: 1 };
    return { inputs: [`${stage}:${basename(directory)}/*`], node: localNode(this.#cluster.path("a")) };
  }
}
