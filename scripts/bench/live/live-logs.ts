/** The growing logs of one machine: four fifths belong to pods, and the rest to services. */

import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { digestOf } from "../../../src/base/digest.js";
import { RandomStream } from "../../../test/support/random-stream.js";

export const ACTIONS = ["pay", "ship", "sign", "rate", "list", "sync", "scan", "mail"].map((verb) => `${verb}-order`);
const BUSY_LOGS = 50;
const WRITE_MS = 50;
const JOB_EVERY_MS = 20_000;
const JOB_MS = 3_000;

export interface LiveRecord {
  readonly timeMs: number;
  readonly source: "pods" | "system";
  readonly level: "info" | "error";
  readonly action: string;
  readonly id: string;
  readonly took: number;
}

export interface LogSize {
  /** In lines per second. */
  readonly rate: number;
  readonly historyMs: number;
  readonly idleFiles: number;
  /** The files that grow. The default is 50. */
  readonly busyFiles?: number;
}

const sourceOf = (log: number): LiveRecord["source"] => (log % 5 === 3 ? "system" : "pods");

function lineOf({ timeMs, source, level, action, id, took }: LiveRecord, log: number): string {
  const time = new Date(timeMs).toISOString();
  if (source === "system")
    return `${time} ${level.toUpperCase()} [pool-${took % 4}] shop.Orders - ${action} ${id} took ${took} ms`;
  const fields = { time, level, msg: "handled", action, request_id: id, took, peer: `10.0.${log % 250}.${took % 250}` };
  const pairs = Object.entries(fields).map((pair) => pair.join("="));
  return `${time} stdout F ${log % 4 === 1 ? pairs.join(" ") : JSON.stringify(fields)}`;
}

export class LiveLogs {
  /** Everything that has been written. */
  readonly records: LiveRecord[] = [];
  readonly directory: string;
  readonly #rate: number;
  readonly #random: RandomStream;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #busyFiles: number;
  #nextLog: number;

  /** Writes the lines of the last `historyMs`. */
  constructor(directory: string, seed: number, size: LogSize) {
    this.#busyFiles = size.busyFiles ?? BUSY_LOGS;
    this.#nextLog = this.#busyFiles;
    [this.directory, this.#rate, this.#random] = [directory, size.rate, new RandomStream(seed, "lines")];
    const startMs = Date.now() - size.historyMs;
    for (let count = 0; count < size.idleFiles; count += 1) this.#write(100, startMs, this.#nextLog++);
    for (let ageMs = 0; ageMs < size.historyMs; ageMs += 5000) this.#write(5 * size.rate, startMs + ageMs);
  }

  start(): void {
    const runJob = (): void => {
      const log = 5 * this.#nextLog++;
      this.#write(20, Date.now(), log);
      this.#timers.push(setTimeout(() => rmSync(join(this.#pathOf(log), "../.."), { recursive: true }), JOB_MS));
    };
    const write = (): void => this.#write((this.#rate * WRITE_MS) / 1000, Date.now());
    this.#timers.push(setInterval(write, WRITE_MS), setInterval(runJob, JOB_EVERY_MS));
  }

  stop(): void {
    for (const timer of this.#timers.splice(0)) clearTimeout(timer);
  }

  #pathOf(log: number): string {
    const name = sourceOf(log) === "pods" ? `shop_app-${log}_${digestOf(String(log))}/main/0.log` : `service${log}.log`;
    return join(this.directory, sourceOf(log), name);
  }

  /** Without a `log`, the lines go to the busy logs, most of them to the first few. */
  #write(count: number, timeMs: number, log?: number): void {
    const random = this.#random;
    const texts = new Map<number, string>();
    for (let line = 0; line < count; line += 1) {
      const target = log ?? Math.floor(this.#busyFiles * random.next() ** 2);
      const record: LiveRecord = {
        timeMs,
        source: sourceOf(target),
        level: random.chance(0.02) ? "error" : "info",
        action: random.pick(ACTIONS),
        id: [0, 1].map(() => random.integer(2 ** 28, 2 ** 32 - 1).toString(16)).join(""),
        took: random.integer(0, 1999),
      };
      this.records.push(record);
      texts.set(target, `${texts.get(target) ?? ""}${lineOf(record, target)}\n`);
    }
    for (const [target, text] of texts) {
      mkdirSync(dirname(this.#pathOf(target)), { recursive: true });
      appendFileSync(this.#pathOf(target), text);
    }
  }
}
