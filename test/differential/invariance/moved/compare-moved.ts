/**
 * Runs the stage `moved` of `invariance`. A record must have the same values and notes at any place in a large log, and in any form
 * of that log. The reference is the plain log with the record at its start, where the sample has seen it.
 */

import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { groupBy } from "../../../../src/base/group-by.js";
import { packageRoot } from "../../../../src/base/package-root.js";
import { shellWord } from "../../../../src/base/shell-word.js";
import { runInHost } from "../../../support/command-hosts.js";
import { Processes, runPiped } from "../../../support/node-process.js";
import { eventually } from "../../../support/polling.js";
import { environment, freeListeners, nodeFile } from "../../../support/spawn-node.js";
import { type Answer, answerOf, type Difference, differenceOf, differenceOfExceptions } from "./differences.js";
import { canBeWrapped, drawScenario, PLACES, type Place, placedLog, type Scenario } from "./logs.js";
import { readRealLogs } from "./real-lines.js";

/** `stderr` is like `wrapped`, but the moved lines are on a stream of their own even if they would continue a record. */
const FORMS = ["plain", "gzip", "pipe", "wrapped", "stderr", "kept"] as const;
type Form = (typeof FORMS)[number];
const isWrapped = (form: Form): boolean => form === "wrapped" || form === "stderr";

const SCENARIOS_PER_ROUND = 12;
const CANONICAL = ["_time", "_level", "_message", "_exception", "_exception_signature", "_client", "_user"];

export interface MovedOptions {
  readonly seed: number;
  readonly comparisons: number;
  /** The numbers of the only scenarios to run. */
  readonly only: readonly number[] | undefined;
  readonly build: string | undefined;
  readonly saveIn: string | undefined;
}

interface Comparison {
  readonly scenario: Scenario;
  readonly place: Place;
  readonly form: Form;
  readonly difference: Difference | undefined;
}

/** One round of scenarios, whose logs a node has kept. */
class Round {
  readonly #processes = new Processes();
  readonly #build: string;
  #node = "";

  constructor(build = packageRoot()) {
    this.#build = build;
  }

  #path = (...parts: string[]): string => join(this.#processes.directory, ...parts);

  /** Each log is a source of its own, because the keeper would take logs with the same start for copies. */
  async keep(scenarios: readonly Scenario[]): Promise<void> {
    const sources = scenarios.flatMap((scenario) =>
      PLACES.map((place) => ({ name: `${place}${scenario.number}`, text: placedLog(scenario, place, false).text })),
    );
    for (const { name, text } of sources) {
      mkdirSync(this.#path("live", name), { recursive: true });
      writeFileSync(this.#path("live", name, "app.log"), text);
    }
    const flags = sources.flatMap(({ name }) => [
      "--logs",
      `${name}=${this.#path("live", name)}`,
      "--keep",
      `${name}=3650d`,
    ]);
    const settings = [
      "--data-dir",
      this.#path("node"),
      "--keep-in",
      this.#path("kept"),
      "--keep-delay",
      "200ms",
      "--keep-min-free",
      "0",
    ];
    mkdirSync(this.#path("kept"));
    const words = [nodeFile(this.#build), ...freeListeners(), "--threads", "1", ...settings, ...flags];
    this.#node = (await this.#processes.command(process.execPath, words)).grpc;
    for (const { name, text } of sources) {
      await eventually(async () => {
        const seen = this.#keptBytes(name);
        return seen >= text.length ? { found: true, seen } : { seen };
      });
      rmSync(this.#path("live", name, "app.log"));
    }
  }

  #keptBytes(source: string): number {
    const paths = readdirSync(this.#path("kept"), { recursive: true, encoding: "utf8" });
    const segments = paths.filter((path) => path.startsWith(`${source}/`) && path.endsWith(".zst"));
    if (segments.length === 0) return 0;
    return spawnSync("zstd", ["-dcq", ...segments], { cwd: this.#path("kept"), maxBuffer: 2 ** 28 }).stdout.length;
  }

  #logPath = ({ number }: Scenario, place: Place, form: Form): string =>
    this.#path("logs", `${number}-${place}-${form}`, form === "gzip" ? "app.log.gz" : "app.log");

  /** Returns the short name of a log's main format, without the wrapper of this stage. */
  async #formatOf(scenario: Scenario, place: Place, form: Form): Promise<string> {
    const [client, path] = [join(this.#build, "dist/bin/logmr.js"), this.#logPath(scenario, place, form)];
    const words = ["detect", form === "pipe" ? "-" : path, "--output", "json"];
    const { stdout } = await (form === "pipe"
      ? runPiped(client, path, words)
      : runInHost(client, words, environment()));
    const [{ format }] = JSON.parse(stdout);
    return isWrapped(form) ? format.replace(/^cri:/, "") : format;
  }

  /** Names the limits that an answer alone does not show. The moved lines can tip the choice of the main format. */
  async #explained(comparison: Comparison): Promise<Comparison> {
    const { scenario, place, form, difference } = comparison;
    if (difference === undefined || difference.limit !== undefined || difference.isDecided) return comparison;
    if (form === "kept" && /unknown column/.test(difference.text) && scenario.host.name.includes("without pairs"))
      return { ...comparison, difference: { ...difference, limit: "a node refuses a pair that no sample has" } };
    const isSame = (await this.#formatOf(scenario, "start", "plain")) === (await this.#formatOf(scenario, place, form));
    return isSame ? comparison : { ...comparison, difference: { ...difference, limit: "another main format" } };
  }

  #query(scenario: Scenario, place: Place, form: Form, columns: string): Promise<Answer> {
    const { text, start, end } = placedLog(scenario, place, isWrapped(form));
    const path = this.#logPath(scenario, place, form);
    mkdirSync(join(path, ".."), { recursive: true });
    writeFileSync(path, form === "gzip" ? gzipSync(text, { level: 1 }) : text);
    const input =
      form === "kept"
        ? [`${place}${scenario.number}:`, "--node", this.#node]
        : [form === "pipe" ? "-" : path, "--threads", "1"];
    const sql = `SELECT ${columns} FROM logs WHERE _offset >= ${start} AND _offset < ${end} ORDER BY _offset`;
    const client = join(this.#build, "dist/bin/logmr.js");
    const words = ["query", sql, ...input, "--output", "json", "--stats"];
    return (form === "pipe" ? runPiped(client, path, words) : runInHost(client, words, environment())).then(answerOf);
  }

  async compare(given: Scenario): Promise<readonly Comparison[]> {
    const all = await this.#query(given, "start", "plain", "*");
    const own = typeof all === "string" ? [] : Object.keys(all.rows[0] ?? {}).filter((name) => name !== "_raw");
    // The sample chooses the types, so values are compared as text.
    const quoted = [...new Set([...CANONICAL, ...own, "_raw"])].map((name) => `"${name.replaceAll('"', '""')}"`);
    const columns = quoted.map((name) => `CAST(${name} AS VARCHAR) AS ${name}`).join(", ");
    const expected = await this.#query(given, "start", "plain", columns);
    // On another stream, a stack trace cannot continue a record.
    const isOnStderr = given.isOnStderr && typeof expected !== "string" && expected.rows.length > 2;
    const scenario = { ...given, isOnStderr };
    const comparisons: Comparison[] = [];
    for (const form of FORMS.filter((one) => !isWrapped(one) || canBeWrapped(scenario))) {
      if (form === "stderr" && given.isOnStderr === isOnStderr) continue;
      const [placed, compare] = form === "stderr" ? [given, differenceOfExceptions] : [scenario, differenceOf];
      const places = PLACES.filter((place) => place !== "start" || form !== "plain");
      const answers = await Promise.all(places.map((place) => this.#query(placed, place, form, columns)));
      for (const [index, place] of places.entries()) {
        const difference = compare(expected, answers[index] ?? "no answer");
        comparisons.push(await this.#explained({ scenario, place, form, difference }));
      }
    }
    return comparisons;
  }

  async close(saveIn: string | undefined): Promise<void> {
    if (saveIn !== undefined) cpSync(this.#path("logs"), saveIn, { recursive: true });
    await this.#processes.close();
  }
}

const isUnexplained = ({ difference }: Comparison): boolean =>
  difference !== undefined && difference.limit === undefined;

function printDifferences(comparisons: readonly Comparison[], { seed, build }: MovedOptions): void {
  const different = comparisons.filter(isUnexplained);
  if (different[0] === undefined) return;
  const { number, host, guest } = different[0].scenario;
  console.log(`scenario ${number} differs: lines of ${guest} in ${host.name}`);
  for (const [problem, same] of groupBy(different, (one) => one.difference?.text))
    console.log(`  ${same.map(({ form, place }) => `${form} ${place}`).join(", ")}: ${problem}`);
  const flags = `--stages moved --seed ${seed} --only ${number}${build ? ` --build ${shellWord(build)}` : ""}`;
  console.log(`  replay with: npm run tool -- invariance ${flags}`);
}

/** Prints each difference and a summary. Returns whether there was none. */
export async function compareMoved(options: MovedOptions): Promise<boolean> {
  const { seed, only } = options;
  const scratch = new Processes();
  const logs = readRealLogs(scratch.directory);
  await scratch.close();
  const all: Comparison[] = [];
  for (let first = 0; only ? first === 0 : all.length < options.comparisons; first += SCENARIOS_PER_ROUND) {
    const numbers = only ?? Array.from({ length: SCENARIOS_PER_ROUND }, (_, index) => first + index);
    const [scenarios, round] = [numbers.map((number) => drawScenario(logs, seed, number)), new Round(options.build)];
    try {
      await round.keep(scenarios);
      for (const scenario of scenarios) {
        const comparisons = await round.compare(scenario);
        printDifferences(comparisons, options);
        all.push(...comparisons);
      }
    } finally {
      await round.close(options.saveIn);
    }
  }
  const differences = all.filter(isUnexplained).length;
  for (const [limit, same] of groupBy(all, ({ difference }) => difference?.limit))
    if (limit !== undefined) console.log(`${same.length} comparisons differ within a known limit: ${limit}`);
  console.log(
    `seed ${seed}: ${differences} of ${all.length} comparisons differ otherwise, with ${logs.recordings.length} recorded logs`,
  );
  return differences === 0;
}
