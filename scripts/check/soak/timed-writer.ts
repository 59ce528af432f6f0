/** Writes numbered lines to the logs of one node, and remembers where and when each was written. */

import { closeSync, mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";

const WRITE_EVERY_MS = 20;

/** The first three are named after their logrotate directive. A pod's directory is deleted when the next pod starts. */
const LOG_KINDS = ["create", "compress", "copytruncate", "pod"] as const;
export type LogKind = (typeof LOG_KINDS)[number];

/** Consecutive lines that were written in one call. */
export interface Write {
  readonly first: number;
  readonly end: number;
  readonly kind: LogKind;
  /** Relative to the writer's directory. */
  readonly path: string;
  readonly atMs: number;
}

export interface LogLayout {
  /** `pod` counts the pods that have been replaced. A pod's directory is the first two parts of its path. */
  pathOf(kind: LogKind, pod: number): string;
  /** Returns line `n` with its line break. `time` is in ISO 8601. */
  lineOf(kind: LogKind, n: number, time: string): string;
}

const JSON_LOGS: LogLayout = {
  pathOf: (kind, pod) => (kind === "pod" ? `pods/${pod}/0.log` : `${kind}.log`),
  lineOf: (_kind, n, time) => `{"time":"${time}","level":"info","n":${n},"msg":"order paid"}\n`,
};

export class TimedWriter {
  readonly writes: Write[] = [];
  count = 0;
  readonly #layout: LogLayout;
  readonly #directory: string;
  readonly #descriptors = new Map<LogKind, number>();
  #timer: NodeJS.Timeout | undefined;
  #pod = 0;

  constructor(directory: string, linesPerSecond: number, layout = JSON_LOGS) {
    this.#layout = layout;
    this.#directory = directory;
    this.reopen();
    this.setPace(linesPerSecond, WRITE_EVERY_MS);
  }

  setPace(linesPerSecond: number, everyMs: number): void {
    const [startMs, written] = [performance.now(), this.count];
    clearInterval(this.#timer);
    this.#timer = setInterval(() => {
      const due = written + ((performance.now() - startMs) / 1000) * linesPerSecond;
      const share = Math.ceil((due - this.count) / LOG_KINDS.length);
      if (share > 0) for (const [kind, descriptor] of this.#descriptors) this.#write(kind, descriptor, share);
    }, everyMs);
  }

  pathOf(kind: LogKind): string {
    return this.#layout.pathOf(kind, this.#pod);
  }

  /** As after a postrotate script. */
  reopen(): void {
    this.#close();
    for (const kind of LOG_KINDS) {
      const path = join(this.#directory, this.pathOf(kind));
      mkdirSync(dirname(path), { recursive: true });
      this.#descriptors.set(kind, openSync(path, "a"));
    }
  }

  replacePod(): void {
    rmSync(join(this.#directory, ...this.pathOf("pod").split("/", 2)), { recursive: true });
    this.#pod += 1;
    this.reopen();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#close();
  }

  #write(kind: LogKind, descriptor: number, lines: number): void {
    const write = { first: this.count, end: this.count + lines, kind, path: this.pathOf(kind), atMs: Date.now() };
    const time = new Date(write.atMs).toISOString();
    let text = "";
    for (let n = write.first; n < write.end; n += 1) text += this.#layout.lineOf(kind, n, time);
    writeSync(descriptor, text);
    this.writes.push(write);
    this.count = write.end;
  }

  #close(): void {
    for (const descriptor of this.#descriptors.values()) closeSync(descriptor);
    this.#descriptors.clear();
  }
}
