/**
 * The union stages: the answer over several logs must be the answers over each of them. They run locally, on two full nodes,
 * and on a full node with two restricted ones.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "../../../../src/client/open-client.js";
import type { ClientOptions } from "../../../../src/client/query-client.js";
import { localNode } from "../../../../src/client/remote/default-node.js";
import { MixedCluster } from "../../../support/clusters/mixed-cluster.js";
import { RandomStream } from "../../../support/random-stream.js";
import { type Judgment, judge, type Outcome, outcomeOf, outcomesAlone, textOf } from "./answers.js";
import { drawUnionCheck, type LogValue, type UnionCheck } from "./checks.js";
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
const VALUES_PER_LOG = 12;

/** Each stage on nodes has a source of its name, with these holders. */
const HOLDERS = { "union-full": ["a", "b"], "union-restricted": ["a", "r", "s"] } as const;

/** Returns some values of a log's columns. */
async function sampledValues({ file, values }: DrawnLog, path: string, random: RandomStream): Promise<LogValue[]> {
  if (values.length > 0) return values.map(([name, value]) => ({ file, name, value }));
  const client = await openClient({ inputs: [path], threads: 1 });
  const all = await client.query({ sql: "SELECT * LIMIT 20" }, async ({ table: { columns, rows } }) =>
    [...rows].flatMap((row) =>
      columns.flatMap(({ name, type }, at) => {
        const value = row[at] == null ? "" : textOf(row[at], type);
        return /^[ -~]{1,40}$/.test(value) && /^[A-Za-z@][\w.@-]*$/.test(name) ? { file, name, value } : [];
      }),
    ),
  );
  return all.length === 0 ? [] : Array.from({ length: VALUES_PER_LOG }, () => random.pick(all));
}

export class UnionRunner {
  readonly #cluster: MixedCluster;
  readonly #stages: readonly UnionStage[];

  /** `build` is the built checkout whose nodes are tested. Each log alone is always read by this one. */
  constructor(stages: readonly UnionStage[], build?: string) {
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
  async run(seed: number, scenario: number, onlyCheck?: number, saveIn?: string): Promise<readonly UnionComparison[]> {
    const random = new RandomStream(seed, `union ${scenario}`);
    const logs = drawLogs(random);
    const directory = join(saveIn ?? this.#cluster.path("local"), `s${scenario}`);
    mkdirSync(directory, { recursive: true });
    const values: LogValue[] = [];
    for (const log of logs) {
      writeFileSync(join(directory, log.file), log.text);
      for (const [source, holders] of Object.entries(HOLDERS))
        this.#cluster.append(random.pick(holders), `${source}/s${scenario}/${log.file}`, log.text);
      values.push(...(await sampledValues(log, join(directory, log.file), random)));
    }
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
        const union = await outcomeOf(check, this.#optionsOf(stage, scenario, directory));
        comparisons.push({ scenario, stage, number, check, ...judge(check, alone, union) });
      }
    }
    return comparisons;
  }

  #optionsOf(stage: UnionStage, scenario: number, directory: string): ClientOptions {
    if (stage === "union-local") return { inputs: [directory], threads: 1 };
    return { inputs: [`${stage}:s${scenario}/*`], node: localNode(this.#cluster.path("a")) };
  }
}
