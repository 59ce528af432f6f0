/** Control groups with a memory limit or a CPU quota, for cgroup v1 and v2. */

import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = "/sys/fs/cgroup";
const IS_V2 = existsSync(join(ROOT, "cgroup.controllers"));
const PERIOD_MICROS = 100_000;

function cpuLimitsOf(cores: number): Readonly<Record<string, string>> {
  const [quota, period] = [String(Math.round(cores * PERIOD_MICROS)), String(PERIOD_MICROS)];
  return IS_V2 ? { "cpu.max": `${quota} ${period}` } : { "cpu.cfs_period_us": period, "cpu.cfs_quota_us": quota };
}

/** The limit is set on the parent of the processes' cgroup, as for a systemd slice or a Kubernetes pod. */
export class Cgroup {
  readonly #parent: string;
  readonly #child: string;

  private constructor(controller: "memory" | "cpu", limits: Readonly<Record<string, string>>) {
    // Process IDs repeat in other PID namespaces.
    this.#parent = join(ROOT, IS_V2 ? "" : controller, `logmr-test-${randomUUID()}`);
    this.#child = join(this.#parent, "processes");
    if (!existsSync(join(this.#parent, "..", "cgroup.procs"))) throw new Error(`no ${controller} cgroups in ${ROOT}`);
    mkdirSync(this.#child, { recursive: true });
    try {
      for (const [name, value] of Object.entries(limits)) {
        const isMissingSwap = /swap|memsw/.test(name) && !existsSync(join(this.#parent, name));
        if (!isMissingSwap) writeFileSync(join(this.#parent, name), value);
      }
    } catch (error) {
      this.remove();
      throw error;
    }
  }

  /** Swap is not allowed. */
  static withMemory(mib: number): Cgroup {
    const bytes = String(mib * 2 ** 20);
    const v1 = { "memory.limit_in_bytes": bytes, "memory.memsw.limit_in_bytes": bytes };
    return new Cgroup("memory", IS_V2 ? { "memory.max": bytes, "memory.swap.max": "0" } : v1);
  }

  static withOneCpu(): Cgroup {
    return new Cgroup("cpu", cpuLimitsOf(1));
  }

  /** Changes the quota of a cgroup from {@link withOneCpu}. */
  limitCpu(cores: number): void {
    for (const [name, value] of Object.entries(cpuLimitsOf(cores))) writeFileSync(join(this.#parent, name), value);
  }

  /** Moves a running process into this cgroup. */
  add(pid: number): void {
    writeFileSync(join(this.#child, "cgroup.procs"), String(pid));
  }

  /** Moves the processes of a cgroup from {@link withOneCpu} back to the cgroup of the caller. */
  release(): void {
    const pattern = IS_V2 ? /^0::(.*)/m : /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)/m;
    const own = join(this.#parent, "..", pattern.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1] ?? "");
    for (const pid of readFileSync(join(this.#child, "cgroup.procs"), "utf8").split("\n").filter(Boolean))
      writeFileSync(join(own, "cgroup.procs"), pid);
  }

  /** The words before those of a program that is to run in this cgroup. */
  get command(): readonly string[] {
    return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', join(this.#child, "cgroup.procs")];
  }

  /** Returns the arguments for `sh` that run Node.js in this cgroup. */
  shellArguments(nodeArguments: readonly string[]): readonly string[] {
    return [...this.command.slice(1), process.execPath, ...nodeArguments];
  }

  get oomKills(): number {
    const file = IS_V2 ? join(this.#parent, "memory.events") : join(this.#child, "memory.oom_control");
    return Number(/^oom_kill (\d+)$/m.exec(readFileSync(file, "utf8"))?.[1]);
  }

  /** Its processes must have exited, or have been released. */
  remove(): void {
    rmdirSync(this.#child);
    rmdirSync(this.#parent);
  }
}

/** Returns why cgroups cannot be created here, or undefined if they can. */
export function whyNoCgroups(): string | undefined {
  try {
    Cgroup.withMemory(512).remove();
    Cgroup.withOneCpu().remove();
    return undefined;
  } catch (error) {
    return `needs permission to create cgroups (${String(error)})`;
  }
}
