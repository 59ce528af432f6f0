/** Measures the CPU time of each thread of a node, and takes a profile of those that run JavaScript. Needs Linux. */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { orElse } from "../../../src/base/or-else.js";

/** Each thread writes its program to a file that is named after it. SIGUSR2 starts the profilers, and then saves the profiles. */
const PRELOAD = `const { readlinkSync, renameSync, writeFileSync } = require("node:fs");
const { BroadcastChannel, isMainThread } = require("node:worker_threads");
const path = __dirname + "/thread-" + readlinkSync("/proc/thread-self").split("/").at(-1);
setImmediate(() => writeFileSync(path + ".program", isMainThread ? "main" : process.argv[1]));
const channel = new BroadcastChannel("profile");
let session;
function profile(isOn) {
  if (isOn) {
    session = new (require("node:inspector").Session)();
    session.connect();
    session.post("Profiler.enable", () => session.post("Profiler.start"));
    return;
  }
  session?.post("Profiler.stop", (_, { profile }) => {
    writeFileSync(path + ".draft", JSON.stringify(profile));
    renameSync(path + ".draft", path + ".profile");
  });
  session = undefined;
}
channel.onmessage = ({ data }) => profile(data);
channel.unref();
if (isMainThread)
  process.on("SIGUSR2", () => {
    channel.postMessage(session === undefined);
    profile(session === undefined);
  });`;

const THREAD_NAMES: Readonly<Record<string, string>> = { worker: "scan" };
/** The compiler and the garbage collector, and the pool of libuv. */
const HELPERS = "helpers";
const SAVE_MS = 3_000;

export interface ThreadCost {
  /** Such as `main`, `table` or `scan`. */
  readonly name: string;
  readonly cpuMs: number;
  readonly profile: Profiler.Profile | undefined;
}

/** Returns the CPU time of each thread of a process, by thread ID. */
function cpuMsOfThreads(pid: number): ReadonlyMap<string, number> {
  const cpuMsOf = (id: string): number =>
    orElse(() => Number(readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8").split(" ")[0]) / 1e6, 0);
  return new Map(readdirSync(`/proc/${pid}/task`).map((id) => [id, cpuMsOf(id)]));
}

export class ThreadProbe {
  /** The environment of the processes to measure. */
  readonly variables: NodeJS.ProcessEnv;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    const preload = join(directory, "thread-probe.cjs");
    writeFileSync(preload, PRELOAD);
    this.variables = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  }

  /** Starts a measurement, and returns the function that ends it. It omits the threads that have exited by then. */
  begin(pids: readonly number[], takesProfiles: boolean): () => Promise<readonly ThreadCost[]> {
    const toggleProfilers = (): void => {
      for (const pid of takesProfiles ? pids : []) process.kill(pid, "SIGUSR2");
    };
    const before = new Map(pids.flatMap((pid) => [...cpuMsOfThreads(pid)]));
    toggleProfilers();
    return async () => {
      const after = pids.flatMap((pid) => [...cpuMsOfThreads(pid)]);
      toggleProfilers();
      if (takesProfiles) await sleep(SAVE_MS);
      return after.map(([id, cpuMs]) => ({
        name: this.#nameOf(id),
        cpuMs: cpuMs - (before.get(id) ?? 0),
        profile: this.#takeProfile(id),
      }));
    };
  }

  #nameOf(id: string): string {
    const program = orElse(() => readFileSync(join(this.#directory, `thread-${id}.program`), "utf8"), HELPERS);
    const name = basename(program, ".js");
    return THREAD_NAMES[name] ?? name;
  }

  #takeProfile(id: string): Profiler.Profile | undefined {
    const path = join(this.#directory, `thread-${id}.profile`);
    if (!existsSync(path)) return undefined;
    const profile: Profiler.Profile = JSON.parse(readFileSync(path, "utf8"));
    rmSync(path);
    return profile;
  }
}
