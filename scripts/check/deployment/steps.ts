/** What the checks against a real host or cluster share: external commands, polling and a log of the steps. */

import { spawn } from "node:child_process";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { ScriptError } from "../../command-line.js";

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const POLL_MS = 1_000;
const WAIT_MS = 300_000;

/** A shell command from a flag, such as `ssh root@test-1`, to which arguments are appended. */
export class Tool {
  readonly #command: string;

  constructor(command: string) {
    this.#command = command;
  }

  attempt(args: readonly string[], input: string | Uint8Array = ""): Promise<Outcome> {
    const child = spawn("sh", ["-c", `${this.#command} "$@"`, "sh", ...args]);
    const output = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const) {
      child[stream].setEncoding("utf8").on("data", (text: string) => {
        output[stream] += text;
      });
    }
    child.stdin.on("error", () => undefined).end(input);
    return new Promise((resolve, reject) => {
      child.on("error", reject).on("close", (code) => resolve({ code, ...output }));
    });
  }

  /** Starts a command that runs until it is stopped. */
  start(args: readonly string[]): { stdout(): string; stop(): void } {
    // A process group of its own lets `stop` end the children of a wrapper script.
    const child = spawn("sh", ["-c", `${this.#command} "$@"`, "sh", ...args], {
      detached: true,
      stdio: ["ignore", "pipe", "inherit"],
    });
    let stdout = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    const stop = (): void => {
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) process.kill(-child.pid);
    };
    return { stdout: () => stdout, stop };
  }

  /** Resolves with the trimmed stdout. Throws a {@link ScriptError} if the command fails. */
  async run(args: readonly string[], input?: string | Uint8Array): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(args, input);
    if (code === 0) return stdout.trim();
    const script = typeof input === "string" ? `\n${input}` : "";
    throw new ScriptError(`exit code ${code}: ${this.#command} ${args.join(" ")}${script}\n${stdout}${stderr}`);
  }
}

export function expectEqual(what: string, actual: unknown, expected: unknown): void {
  if (isDeepStrictEqual(actual, expected)) return;
  throw new ScriptError(`${what}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`);
}

export function expectMatch(what: string, actual: string, expected: RegExp): void {
  if (!expected.test(actual)) throw new ScriptError(`${what}: expected ${expected}, got ${JSON.stringify(actual)}`);
}

/** Repeats `check` until it does not throw. After five minutes, throws its last error. */
export async function eventually(check: () => Promise<unknown>): Promise<void> {
  const deadline = performance.now() + WAIT_MS;
  for (;;) {
    try {
      await check();
      return;
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await setTimeout(POLL_MS);
  }
}

/** Runs a step, and prints its title with the duration and the step's own summary, if any. */
export async function step(title: string, work: () => Promise<unknown>): Promise<void> {
  const start = performance.now();
  const summary = await work().catch((error: unknown) => {
    process.stdout.write(`FAILED  ${title}\n`);
    throw error;
  });
  const seconds = Math.round((performance.now() - start) / 1000);
  process.stdout.write(`ok  ${title} (${seconds} s)${typeof summary === "string" ? `: ${summary}` : ""}\n`);
}
