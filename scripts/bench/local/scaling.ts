/**
 * What a second thread is worth: the time of the scan alone, in new processes that answer with one thread and with several;
 * and what it could be worth on this machine, whose cores may share more than they seem to: the time of processes of one
 * thread each, as many as there would be threads, that scan at once.
 *
 * Least times are shown, and beside their ratio that of the medians. Whoever else uses a machine only ever adds to a time, and
 * more often where all cores are needed: the one says what the code can do, the other what this machine had left for it.
 */

import { builtFile } from "../../../src/base/package-root.js";
import type { Contender } from "./contenders.js";
import { median, runAtOnce, runOnce } from "./measure.js";
import type { Question } from "./queries.js";
import { textTable } from "./text-table.js";

const SCAN_TIME = builtFile("scripts/scan-time.js");

/** A scan takes a part of a second: so many times as many rounds as of whole queries find the machine undisturbed. */
const ROUNDS_FOR_EACH = 3;

/** Least times, in milliseconds. */
export interface Scaling {
  readonly question: string;
  readonly threads: number;
  readonly oneThread: number;
  readonly allThreads: number;
  /** How many times as fast all threads are by the medians. */
  readonly fasterByMedians: number;
  /** To merge the groups of all threads after that. */
  readonly merging: number;
  /** The slowest scan of several processes with one thread each. */
  readonly besideOthers: number;
}

/** Undefined where one thread is all that can scan: alone, or on a stream. */
export async function measureScaling(
  question: Question,
  file: string,
  { threads, runs }: { readonly threads: number; readonly runs: number },
): Promise<Scaling | undefined> {
  if (threads === 1 || question.input === "gzip") return undefined;
  const [one, all] = [scanOf(question, file, 1), scanOf(question, file, threads)];
  const times = { oneThread: [] as number[], allThreads: [] as number[], merging: [] as number[] };
  const besideOthers: number[] = [];
  for (let round = 0; round < runs * ROUNDS_FOR_EACH; round += 1) {
    times.oneThread.push(timesIn(runOnce(one).answer).scan);
    const { scan, merging } = timesIn(runOnce(all).answer);
    times.allThreads.push(scan);
    times.merging.push(merging);
    besideOthers.push(Math.max(...(await runAtOnce(one, threads)).map((answer) => timesIn(answer).scan)));
  }
  return {
    question: question.title,
    threads,
    oneThread: Math.min(...times.oneThread),
    allThreads: Math.min(...times.allThreads),
    fasterByMedians: median(times.oneThread) / median(times.allThreads),
    merging: Math.min(...times.merging),
    besideOthers: Math.min(...besideOthers),
  };
}

function timesIn(answer: string): { readonly scan: number; readonly merging: number } {
  const [scan = Number.NaN, merging = Number.NaN] = answer.split(" ").map(Number);
  return { scan, merging };
}

function scanOf(question: Question, file: string, threads: number): Contender {
  const format = question.format === undefined ? [] : [question.format];
  return {
    name: `the scan with --threads ${threads}`,
    command: process.execPath,
    args: [SCAN_TIME, question.sql, file, String(threads), ...format],
    answerOf: (output) => output.trim(),
  };
}

/** How many times as fast all threads are as one, for the median question. */
export function scalingSummary(scalings: readonly Scaling[]): string {
  const least = median(scalings.map(({ oneThread, allThreads }) => oneThread / allThreads));
  const byMedians = median(scalings.map(({ fasterByMedians }) => fasterByMedians));
  return `all threads : one thread, median question ${least.toFixed(2)} × by least times, ${byMedians.toFixed(2)} × by medians`;
}

const milliseconds = (value: number): string => `${value.toFixed(0)} ms`;

export function scalingTable(scalings: readonly Scaling[]): string {
  const rows = scalings.map(({ question, threads, oneThread, allThreads, fasterByMedians, merging, besideOthers }) => [
    question,
    milliseconds(oneThread),
    milliseconds(allThreads),
    `${threads}`,
    `${(oneThread / allThreads).toFixed(2)} ×`,
    `${fasterByMedians.toFixed(2)} ×`,
    `${((threads * oneThread) / besideOthers).toFixed(2)} ×`,
    milliseconds(merging),
  ]);
  const columns = [
    "scan alone",
    "1 thread",
    "all threads",
    "of them",
    "faster",
    "by medians",
    "as many processes",
    "merging then",
  ];
  return textTable(columns, rows);
}
