/** A server process that can be stopped, killed and started again. */

import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { ScriptError } from "../../../command-line.js";

const START_TIMEOUT_MS = 90_000;
const STOP_TIMEOUT_MS = 15_000;
const POLL_MS = 100;

export interface ServiceDefinition {
  readonly command: string;
  readonly args: readonly string[];
  /** The file that standard output and standard error are appended to. */
  readonly outputFile: string;
  /** The signal for a graceful shutdown. The default is SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
  /** Text for standard input, which then stays open. */
  readonly input?: string;
}

export function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.on("error", () => resolve(false));
    socket.on("connect", () => {
      socket.end();
      resolve(true);
    });
  });
}

export class Service {
  readonly #definition: ServiceDefinition;
  readonly #options: SpawnOptions;
  #child: ChildProcess | undefined;
  #exited: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(definition: ServiceDefinition, options: SpawnOptions) {
    this.#definition = definition;
    this.#options = options;
  }

  /** Starts the process in its own process group, so that `kill` reaches its workers. */
  start(): void {
    if (this.#isClosed || this.#child !== undefined) return;
    const { command, args, outputFile, input } = this.#definition;
    const output = openSync(outputFile, "a");
    const child = spawn(command, args, { ...this.#options, detached: true, stdio: ["pipe", output, output] });
    closeSync(output);
    child.stdin?.on("error", () => undefined).write(input ?? "");
    this.#child = child;
    this.#exited = new Promise((resolve) => {
      const onEnd = (): void => {
        this.#child = undefined;
        resolve();
      };
      child.once("exit", onEnd).once("error", onEnd);
    });
  }

  /** Starts the process and polls `isReady`. Throws with the process's last output if it exits or times out. */
  async startUntil(isReady: () => boolean | Promise<boolean>): Promise<void> {
    this.start();
    const deadlineMs = performance.now() + START_TIMEOUT_MS;
    while (!(await isReady())) {
      if (this.#child === undefined || performance.now() > deadlineMs) {
        const { command, outputFile } = this.#definition;
        throw new ScriptError(`${command} did not start:\n${readFileSync(outputFile, "utf8").slice(-2000)}`);
      }
      await sleep(POLL_MS);
    }
  }

  /** Restarts the process whenever it exits, like systemd's `Restart=always`, until the service is closed. */
  async supervise(restartDelayMs: number): Promise<void> {
    while (!this.#isClosed) {
      this.start();
      await this.#exited;
      await sleep(restartDelayMs);
    }
  }

  /** Signals the main process only. */
  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Shuts down gracefully, and kills the process after a timeout. */
  async stop(): Promise<void> {
    this.signal(this.#definition.stopSignal ?? "SIGTERM");
    // A suspended process handles no other signal.
    this.signal("SIGCONT");
    const timer = setTimeout(() => void this.kill(), STOP_TIMEOUT_MS);
    await this.#exited;
    clearTimeout(timer);
  }

  /** Sends SIGKILL to the process group before it returns. */
  kill(): Promise<void> {
    if (this.#child?.pid !== undefined) process.kill(-this.#child.pid, "SIGKILL");
    return this.#exited;
  }

  /** Stops the process and ignores later calls of `start`. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.stop();
  }
}
