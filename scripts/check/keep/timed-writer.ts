/** Writes numbered lines to the logs of one node, and remembers where and when each was written. */

import { closeSync, mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";

const WRITE_EVERY_MS = 20;

/** The first three are named after their logrotate directive. A pod's directory is deleted when the next pod starts. */
const LOG_KINDS = ["create", "compress", "copytruncate", "pod"] as const;
type LogKind = (typeof LOG_KINDS)[number];

/** Consecutive lines that were written in one call. */
export interface Write {
  readonly first: number;
  readonly end: number;
  readonly kind: LogKind;
  /** Relative to the source. */
  readonly path: string;
  readonly atMs: number;
}

export class TimedWriter {
  readonly writes: Write[] = [];
  readonly #directory: string;
  readonly #descriptors = new Map<LogKind, number>();
  readonly #timer: NodeJS.Timeout;
  #pod = 0;

  constructor(directory: string, linesPerSecond: number) {
    this.#directory = directory;
    this.reopen();
    const startMs = performance.now();
    this.#timer = setInterval(() => {
      const due = ((performance.now() - startMs) / 1000) * linesPerSecond;
      const share = Math.ceil((due - this.count) / LOG_KINDS.length);
      if (share > 0) for (const [kind, descriptor] of this.#descriptors) this.#write(kind, descriptor, share);
    }, WRITE_EVERY_MS);
  }

  get count(): number {
    return this.writes.at(-1)?.end ?? 0;
  }

  pathOf(kind: LogKind): string {
    return kind === "pod" ? `pods/${this.#pod}/0.log` : `${kind}.log`;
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
    rmSync(join(this.#directory, dirname(this.pathOf("pod"))), { recursive: true });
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
    for (let n = write.first; n < write.end; n += 1)
      text += `{"time":"${time}","level":"info","n":${n},"msg":"order paid"}\n`;
    writeSync(descriptor, text);
    this.writes.push(write);
  }

  #close(): void {
    for (const descriptor of this.#descriptors.values()) closeSync(descriptor);
    this.#descriptors.clear();
  }
}
