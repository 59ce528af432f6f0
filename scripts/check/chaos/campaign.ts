/** Runs a series of schedules, several per cluster, and summarizes the results. */

import { cpSync, lstatSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { textTable } from "../../bench/local/text-table.js";
import { Arena } from "./arena.js";
import { ChaosError } from "./chaos-error.js";
import { makeCredentials } from "./credentials.js";
import type { Host } from "./host.js";
import type { Inputs } from "./inputs.js";
import { Oracle } from "./oracle.js";
import { runSchedule, type ScheduleReport } from "./run-schedule.js";
import { describeSchedule, drawSchedule, type Schedule } from "./schedule.js";

export interface CampaignOptions {
  readonly seed: number;
  readonly schedules: number;
  /** Number of schedules per cluster. State left by earlier schedules is part of the test. */
  readonly schedulesPerCluster: number;
  readonly nodes: number;
  readonly only: readonly string[] | undefined;
  /** Whether clusters are secured. If undefined, every other cluster is. */
  readonly credentials: boolean | undefined;
  /** Continue on a fresh cluster after a violation. */
  readonly continueOnViolation: boolean;
  readonly print: (text: string) => void;
  /** Flags that a replay needs in addition to the seed and the number of schedules. */
  readonly replayFlags: string;
}

export class Campaign {
  readonly reports: ScheduleReport[] = [];
  readonly #directory: string;
  readonly #host: Host;
  readonly #inputs: Inputs;
  readonly #options: CampaignOptions;
  #arena: Arena | undefined;
  #clusters = 0;

  constructor(directory: string, host: Host, inputs: Inputs, options: CampaignOptions) {
    this.#directory = directory;
    this.#host = host;
    this.#inputs = inputs;
    this.#options = options;
  }

  /** Returns true if no schedule had a violation. */
  async run(): Promise<boolean> {
    const { seed, schedules, schedulesPerCluster, continueOnViolation, print } = this.#options;
    let holds = true;
    let before = 0;
    for (let index = 0; index < schedules && (holds || continueOnViolation); index += 1, before += 1) {
      if (before === schedulesPerCluster) await this.close();
      if (this.#arena === undefined) before = 0;
      this.#arena ??= await this.#open();
      const arena = this.#arena;
      const startMs = performance.now();
      const { nodes, only } = this.#options;
      const schedule = drawSchedule(seed + index, { nodes, capabilities: arena.capabilities, only });
      for (const node of [...arena.nodes, arena.joiner]) node.note(`schedule ${schedule.seed}`);
      const report = await runSchedule(arena, new Oracle(this.#oracleDirectory), schedule);
      this.reports.push(report);
      print(lineOf(report, (performance.now() - startMs) / 1000));
      if (report.violations.length === 0) continue;
      holds = false;
      this.#reportViolations(schedule, report, before);
      await this.close();
    }
    return holds;
  }

  async close(): Promise<void> {
    await this.#arena?.close();
    this.#arena = undefined;
  }

  get #oracleDirectory(): string {
    const directory = join(this.#directory, "oracle");
    mkdirSync(directory, { recursive: true });
    return directory;
  }

  async #open(): Promise<Arena> {
    for (const name of ["log", "oracle"]) rmSync(join(this.#directory, name), { recursive: true, force: true });
    const { seed, credentials: wanted } = this.#options;
    const isSecured = wanted ?? (seed + this.#clusters) % 2 === 1;
    this.#clusters += 1;
    const credentials = isSecured ? await makeCredentials(this.#directory) : undefined;
    const arena = new Arena(this.#directory, this.#host, this.#inputs, this.#options.nodes, credentials);
    this.#arena = arena;
    await arena.open();
    const unsettled = await arena.unsettled();
    if (unsettled.length > 0) throw new ChaosError(`the nodes did not find each other: ${unsettled.join("; ")}`);
    return arena;
  }

  /** Reports violations. The disks are in memory, so their contents are copied for later inspection. */
  #reportViolations(schedule: Schedule, { violations }: ScheduleReport, before: number): void {
    const { print } = this.#options;
    const replayFlags = `${this.#options.replayFlags} --credentials ${this.#arena?.isSecured === true ? "yes" : "no"}`;
    print(`\n${describeSchedule(schedule)}\n`);
    for (const what of violations) print(`VIOLATION ${what}`);
    for (const node of this.#arena?.nodes ?? []) {
      print(`\n${node.name}, the end of ${node.logPath}:\n${node.lastLines()}`);
    }
    const kept = join(this.#directory, `violation-${schedule.seed}`);
    // A killed node leaves a socket, which cannot be copied.
    const filter = (path: string): boolean => !lstatSync(path).isSocket();
    for (const name of ["data", "log"])
      cpSync(join(this.#directory, name), join(kept, name), { recursive: true, filter });
    const first = schedule.seed - before;
    print(`\nKept in ${kept}. Replay with:`);
    print(`  npm run tool -- chaos --seed ${first} --schedules ${before + 1}${replayFlags}`);
    if (before > 0)
      print(`or alone, on a fresh cluster:\n  npm run tool -- chaos --seed ${schedule.seed}${replayFlags}`);
  }
}

function lineOf(
  { seed, isSecured, faults, verdicts, searches, refusals, endMs, settleMs, violations }: ScheduleReport,
  seconds: number,
): string {
  const descriptions = [
    `schedule ${seed}${isSecured ? " with credentials" : ""}: ${faults.join(", ") || "no fault"}`,
    `${tally(verdicts)}`,
    `searches: ${tally(searches)}`,
    ...(refusals.length === 0 ? [] : [`rejected at first: ${tally(refusals)}`]),
    `ends ${(Math.max(0, ...endMs) / 1000).toFixed(1)} s and views ${(settleMs / 1000).toFixed(1)} s after the last fault`,
    `${seconds.toFixed(0)} s${violations.length === 0 ? "" : ", VIOLATED"}`,
  ];
  return descriptions.join("; ");
}

function counts(names: readonly string[]): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const name of names) found.set(name, (found.get(name) ?? 0) + 1);
  return found;
}

const tally = (names: readonly string[]): string =>
  [...counts(names)].map(([name, count]) => `${count} ${name}`).join(", ");

/** Formats a percentile of durations in milliseconds as seconds. */
function percentile(values: readonly number[], part: number): string {
  const sorted = [...values].sort((left, right) => left - right);
  const value = sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * part) / 100))] ?? 0;
  return `${(value / 1000).toFixed(1)} s`;
}

/** Formats a table of the faults, query outcomes and recovery times. */
export function summaryOf(
  reports: readonly ScheduleReport[],
  kinds: readonly string[],
  cpuSeconds: number | undefined,
): string {
  const faults = counts(reports.flatMap((report) => report.faults));
  const verdicts = counts(reports.flatMap((report) => report.verdicts));
  const refusals = counts(reports.flatMap((report) => report.refusals));
  const endMs = reports.flatMap((report) => report.endMs);
  const settleMs = reports.map((report) => report.settleMs);
  const rows = [
    ["schedules", `${reports.length}`],
    ["schedules with credentials", `${reports.filter(({ isSecured }) => isSecured).length}`],
    ...kinds.map((kind) => [`fault: ${kind}`, `${faults.get(kind) ?? 0}`]),
    ...[...verdicts].map(([kind, count]) => [`queries: ${kind}`, `${count}`]),
    ...[...counts(reports.flatMap((report) => report.searches))].map(([kind, count]) => [
      `searches: ${kind}`,
      `${count}`,
    ]),
    ...[...refusals].map(([reason, count]) => [`submissions rejected: ${reason}`, `${count}`]),
    ["last fault to end, p50", percentile(endMs, 50)],
    ["last fault to end, p99", percentile(endMs, 99)],
    ["last fault to end, longest", percentile(endMs, 100)],
    ["last fault to equal views, longest", percentile(settleMs, 100)],
    ["CPU time, all processes", cpuSeconds === undefined ? "unknown" : `${cpuSeconds.toFixed(0)} s`],
    ["schedules with a violation", `${reports.filter(({ violations }) => violations.length > 0).length}`],
  ];
  return textTable(["", ""], rows);
}
