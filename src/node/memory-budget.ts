/**
 * Holds all of a node's memory to a budget. Near it, the node empties its caches. Above it, the node takes on one query at a time.
 * Keeping, alerts and the node's part in the queries of others go on. See docs/operations.md#memory.
 */

import { formatByteSize } from "../base/byte-size.js";
import { resetDerivedState } from "../base/derived-state.js";
import { type Cancel, type Clock, repeatEvery } from "../ports/clock.js";
import type { Log } from "../ports/log.js";
import { availableMemoryBytes, readTextOrEmpty } from "../runtime/cgroup-limits.js";

const MIB = 2 ** 20;

/** The code and heaps of a busy node. */
const PROGRAM_BYTES = 256 * MIB;
/** For caches, queues, stored results and transfers, in addition to `--memory`. */
const ALLOWANCE = { share: 1 / 2, minBytes: 128 * MIB };
/** The rest of a machine's or cgroup's limit is for the work that has begun, and for mapped files. */
const MAX_SHARE_OF_LIMIT = 3 / 4;
const SHED_AT_SHARE = 0.9;
const CHECK_MS = 2_000;
/** Refilling the caches costs CPU time, so the pause doubles while emptying them does not help for long. */
const SHED_PAUSE_MS = { min: 30_000, max: 1_800_000 };

/** Returns the budget of a node with this `--memory`, in bytes. */
export function budgetBytesOf(memoryBytes: number, limitBytes = availableMemoryBytes()): number {
  const allowanceBytes = Math.max(ALLOWANCE.minBytes, ALLOWANCE.share * memoryBytes);
  return Math.floor(Math.min(PROGRAM_BYTES + memoryBytes + allowanceBytes, MAX_SHARE_OF_LIMIT * limitBytes));
}

/** Returns the resident memory without mapped files, or with them on systems other than Linux. See proc_pid_status(5). */
function residentBytes(): number {
  const kibibytes = /^RssAnon:\s*(\d+)/m.exec(readTextOrEmpty("/proc/self/status"))?.[1];
  return kibibytes === undefined ? process.memoryUsage.rss() : 1024 * Number(kibibytes);
}

interface Ports {
  readonly clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly log: Pick<Log, "warn">;
  readonly usedBytes?: () => number;
  readonly shed?: () => Promise<void>;
}

export class MemoryBudget {
  /** Whether the node exceeded its budget at the last check, although it had emptied its caches. */
  isExceeded = false;
  readonly #budgetBytes: number;
  readonly #ports: Required<Ports>;
  #shedAtMs = Number.NEGATIVE_INFINITY;
  #pauseMs = SHED_PAUSE_MS.min;

  constructor(budgetBytes: number, ports: Ports) {
    this.#budgetBytes = budgetBytes;
    this.#ports = { usedBytes: residentBytes, shed: () => resetDerivedState("memory"), ...ports };
  }

  start(): Cancel {
    return repeatEvery(this.#ports.clock, CHECK_MS, () => this.#check());
  }

  #check(): void {
    const { clock, log, usedBytes, shed } = this.#ports;
    const [bytes, sinceMs] = [usedBytes(), clock.nowMs() - this.#shedAtMs];
    const sheds = bytes > SHED_AT_SHARE * this.#budgetBytes && sinceMs >= this.#pauseMs;
    this.isExceeded = bytes > this.#budgetBytes && (this.isExceeded || !sheds);
    if (!sheds) return;
    this.#pauseMs = sinceMs < 2 * this.#pauseMs ? Math.min(SHED_PAUSE_MS.max, 2 * this.#pauseMs) : SHED_PAUSE_MS.min;
    this.#shedAtMs = clock.nowMs();
    const sizes = { used: formatByteSize(bytes), budget: formatByteSize(this.#budgetBytes) };
    log.warn(sizes, "The node is short of memory; emptying its caches");
    // A thread that has failed reports that itself.
    shed().catch(() => undefined);
  }
}
