/** Writes the logs of all nodes: nginx's access log, three application logs, and the log of a pod that is replaced regularly. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Processes } from "../../../test/support/node-process.js";
import { configureLogrotate, rotatedLogsIn } from "./logrotate.js";
import {
  EXCEPTION,
  hasException,
  isError,
  type Line,
  LOSSLESS_LOG,
  NOISE,
  passwordOf,
  RESTRICTED,
  SOURCES,
  type Source,
  traceOf,
  urlOf,
} from "./model.js";
import { type Nginx, startNginx } from "./nginx.js";
import { NoisyPod } from "./noise.js";
import type { Load } from "./plan.js";
import { type LogKind, type LogLayout, TimedWriter } from "./timed-writer.js";

const ROTATED_FILES = 3;
const ROTATIONS_PER_POD = 3;
const RESTRICTED_WRITE_EVERY_MS = 400;

/** Returns the directory that has a node's sources. */
export const logsOf = (directory: string, node: string): string => join(directory, "logs", node);

const accessLogOf = (directory: string, node: string): string => join(logsOf(directory, node), "web/access.log");
const sourceOf = (kind: LogKind): Source => (kind === "pod" ? "pods" : "app");

/** Pods have the kubelet's paths and the CRI format. */
const layoutOf = (node: string): LogLayout => ({
  pathOf: (kind, pod) =>
    kind === "pod"
      ? `pods/shop_api-${pod}_${traceOf({ node, source: "pods", n: -1 - pod })}/api/0.log`
      : `app/${kind}.log`,
  lineOf(kind, n, time) {
    const secrets = isError(n) ? ` password=${passwordOf(node)}` : "";
    const msg = `paid ${urlOf({ node, source: sourceOf(kind), n })}${secrets}`;
    const stack = hasException(n) ? EXCEPTION.stack : undefined;
    const json = JSON.stringify({ time, level: isError(n) ? "error" : "info", n, msg, stack });
    return kind === "pod" ? `${time} stdout F ${json}\n` : `${json}\n`;
  },
});

export class Traffic {
  lines = 0;
  rotations = 0;
  readonly #directory: string;
  /** The names of the full nodes. */
  readonly #nodes: readonly string[];
  readonly #nginx: Nginx;
  readonly #onLine: (line: Line) => void;
  readonly #logrotate: () => Promise<unknown>;
  readonly #writers = new Map<string, TimedWriter>();
  readonly #inFlight = new Set<Promise<unknown>>();
  readonly #noisy: NoisyPod[] = [];
  /** By node: the newest line of {@link LOSSLESS_LOG}. */
  readonly #newest = new Map<string, Line>();
  /** The name of each path, so that the lines of a file share one string. */
  readonly #files = new Map<string, string>();
  #requests = 0;

  /** Creates the sources and starts nginx, but writes no line yet. */
  static async open(
    directory: string,
    nodes: readonly string[],
    processes: Processes,
    onLine: (line: Line) => void,
  ): Promise<Traffic> {
    for (const node of [...nodes, RESTRICTED.name])
      for (const source of SOURCES) mkdirSync(join(logsOf(directory, node), source), { recursive: true, mode: 0o755 });
    const nginx = await startNginx(processes, new Map(nodes.map((node) => [node, accessLogOf(directory, node)])));
    return new Traffic(directory, nodes, nginx, onLine);
  }

  private constructor(directory: string, nodes: readonly string[], nginx: Nginx, onLine: (line: Line) => void) {
    this.#directory = directory;
    this.#nodes = nodes;
    this.#nginx = nginx;
    this.#onLine = (line) => {
      this.lines += 1;
      if (line.file === LOSSLESS_LOG) this.#newest.set(line.node, line);
      onLine(line);
    };
    const logs = nodes.flatMap((node) => [
      ...rotatedLogsIn(join(logsOf(directory, node), "app")),
      { path: accessLogOf(directory, node), method: "compress" } as const,
    ]);
    logs.push(...rotatedLogsIn(join(logsOf(directory, RESTRICTED.name), "app")));
    for (const node of [...nodes, RESTRICTED.name])
      this.#writers.set(node, new TimedWriter(logsOf(directory, node), 0, layoutOf(node)));
    this.#logrotate = configureLogrotate(directory, logs, ROTATED_FILES);
  }

  /** Starts writing, or changes the pace. */
  write({ linesPerSecond, writeEveryMs }: Load): void {
    for (const node of this.#nodes) this.#writers.get(node)?.setPace(linesPerSecond, writeEveryMs);
  }

  writeRestricted(linesPerSecond: number): void {
    this.#writers.get(RESTRICTED.name)?.setPace(linesPerSecond, RESTRICTED_WRITE_EVERY_MS);
  }

  startNoise(): void {
    for (const node of NOISE.nodes)
      this.#noisy.push(new NoisyPod(join(logsOf(this.#directory, node), "pods"), node, this.#onLine));
  }

  stopNoise(): void {
    for (const pod of this.#noisy.splice(0)) pod.stop();
  }

  stop(): void {
    this.stopNoise();
    for (const writer of this.#writers.values()) writer.stop();
  }

  /** Sends one request, whose URL ends with `tag`. Returns the timestamp of its line. */
  async request(node: string, tag = ""): Promise<number> {
    this.#requests += 1;
    const name = { node, source: "web", n: this.#requests } as const;
    const request = this.#nginx.request(node, `${urlOf(name)}?fails=${Number(isError(name.n))}&tag=${tag}`);
    this.#inFlight.add(request);
    const timeMs = await request;
    this.#inFlight.delete(request);
    this.#onLine({ ...name, file: "web:access.log", timeMs });
    return timeMs;
  }

  /** Reports all lines that were written before the call. Returns a time before which every line is in its file. */
  async settle(): Promise<number> {
    const nowMs = Date.now();
    await Promise.all(this.#inFlight);
    // nginx logs a request after responding to it, but before it handles the next one.
    await this.#nginx.request("unlogged", "/");
    this.#reportWrites();
    return nowMs - (nowMs % 1000);
  }

  /** Returns the newest line of a node's {@link LOSSLESS_LOG}. */
  newestLineOf(node: string): Line {
    this.#reportWrites();
    const line = this.#newest.get(node);
    if (line === undefined) throw new Error(`${node} has logged nothing`);
    return line;
  }

  #reportWrites(): void {
    for (const [node, { writes }] of this.#writers) {
      for (const { first, end, kind, path, atMs } of writes.splice(0)) {
        const file = this.#files.get(path) ?? path.replace("/", ":");
        this.#files.set(path, file);
        for (let n = first; n < end; n += 1) this.#onLine({ node, source: sourceOf(kind), n, file, timeMs: atMs });
      }
    }
  }

  async rotate(): Promise<void> {
    await this.#logrotate();
    this.rotations += 1;
    this.#nginx.reopenLogs();
    if (this.rotations % ROTATIONS_PER_POD === 0) for (const pod of this.#noisy) pod.replace();
    for (const [index, writer] of [...this.#writers.values()].entries()) {
      if ((this.rotations + index) % ROTATIONS_PER_POD === 0) writer.replacePod();
      else writer.reopen();
    }
  }
}
