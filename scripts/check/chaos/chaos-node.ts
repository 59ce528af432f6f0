/** Controls the process of one node across restarts. */

import type { ChildProcess } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { nodeFile, spawnNode } from "../../../test/support/spawn-node.js";
import type { NodeAddresses } from "./host.js";

/** A process exit that the harness did not request. */
export interface UnexpectedExit {
  readonly node: string;
  readonly code: number | NodeJS.Signals | null;
  readonly lastLines: string;
}

interface NodeRun {
  readonly child: ChildProcess;
  /** Resolves to true if the node printed its ready line before exiting. */
  readonly ready: Promise<boolean>;
  readonly ended: Promise<unknown>;
  isExitExpected: boolean;
}

export interface ChaosNodeOptions {
  readonly index: number;
  readonly name: string;
  readonly dataDir: string;
  readonly logPath: string;
  readonly addresses: NodeAddresses;
  readonly command: readonly string[];
  /** All flags except the name, addresses and data directory. */
  readonly flags: readonly string[];
}

const SHOWN_LOG_LINES = 15;

export class ChaosNode {
  readonly index: number;
  readonly name: string;
  readonly dataDir: string;
  readonly logPath: string;
  readonly grpc: string;
  readonly listen: string;
  /** The words that run `logmr-node` at the next start. */
  program: readonly string[] = [process.execPath, nodeFile()];
  /** Accumulated since the last call of `takeUnexpectedExits`. */
  #unexpectedExits: UnexpectedExit[] = [];
  readonly #options: ChaosNodeOptions;
  #run: NodeRun | undefined;
  #isPaused = false;

  constructor(options: ChaosNodeOptions) {
    this.#options = options;
    this.index = options.index;
    this.name = options.name;
    this.dataDir = options.dataDir;
    this.logPath = options.logPath;
    this.grpc = options.addresses.grpc;
    this.listen = options.addresses.listen;
  }

  get isRunning(): boolean {
    return this.#run !== undefined;
  }

  /** Undefined while the node is stopped or paused, because it is not waiting for a CPU then. */
  get pid(): number | undefined {
    return this.#isPaused ? undefined : this.#run?.child.pid;
  }

  /**
   * Starts the node unless it is running, and returns whether it became ready. `onceFlags` apply to this start only.
   */
  async start(onceFlags: readonly string[] = []): Promise<boolean> {
    this.#run ??= this.#spawn(onceFlags);
    return await this.#run.ready;
  }

  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Shuts the node down gracefully. It is expected to return, so its logs remain part of every query. */
  async leave(): Promise<void> {
    this.resume();
    await this.#end("SIGTERM");
  }

  pause(): void {
    if (this.#run?.child.kill("SIGSTOP") === true) this.#isPaused = true;
  }

  resume(): void {
    if (this.#isPaused) this.#run?.child.kill("SIGCONT");
    this.#isPaused = false;
  }

  takeUnexpectedExits(): readonly UnexpectedExit[] {
    const ends = this.#unexpectedExits;
    this.#unexpectedExits = [];
    return ends;
  }

  /** Appends a marker to the node's log. */
  note(text: string): void {
    appendFileSync(this.logPath, `── ${text}\n`);
  }

  lastLines(): string {
    return readFileSync(this.logPath, "utf8").trimEnd().split("\n").slice(-SHOWN_LOG_LINES).join("\n");
  }

  #spawn(onceFlags: readonly string[]): NodeRun {
    const { addresses, command, flags, dataDir, name, logPath } = this.#options;
    const listeners = Object.entries(addresses).flatMap(([flag, address]) => [`--${flag}`, String(address)]);
    const own = [...listeners, "--name", name, "--data-dir", dataDir];
    const options = { command: [...command, ...this.program], logPath };
    const { process: child, ready, ended } = spawnNode([...own, ...flags, ...onceFlags], options);
    const run: NodeRun = {
      child,
      ended,
      isExitExpected: false,
      ready: ready.then(
        () => true,
        () => false,
      ),
    };
    void ended.then(() => this.#ended(run));
    return run;
  }

  #ended(run: NodeRun): void {
    if (this.#run === run) {
      this.#run = undefined;
      this.#isPaused = false;
    }
    if (run.isExitExpected) return;
    const code = run.child.exitCode ?? run.child.signalCode;
    this.#unexpectedExits.push({ node: this.name, code, lastLines: this.lastLines() });
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const run = this.#run;
    if (run === undefined) return;
    run.isExitExpected = true;
    this.note(signal);
    run.child.kill(signal);
    await run.ended;
    if (this.#run === run) this.#run = undefined;
    this.#isPaused = false;
  }
}
