/**
 * What an operator reads in a node's log about the cluster: members that come and go, by name; jobs that end; a disk that
 * fills. It looks at the node now and then, so that no core knows of it.
 */

import type { NodeId } from "../base/ids.js";
import type { Member, MemberState, View } from "../cluster/member.js";
import { isTerminal, type JobStatus } from "../job/status.js";
import type { Cancel } from "../ports/clock.js";
import type { Log } from "../ports/log.js";
import type { NodeService } from "./node-service.js";

export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** Below this share of free space, finished work is no longer kept (`vertex-cache.ts`). */
const SCARCE = 0.05;
/** Above this share it is well again: between the two, nothing is said twice. */
const AMPLE = 0.08;

const CHANGES: Readonly<Record<MemberState, { readonly level: "info" | "warn"; readonly words: string }>> = {
  alive: { level: "info", words: "is alive" },
  suspect: { level: "info", words: "does not answer" },
  dead: { level: "warn", words: "is dead; the logs that only it has are missing" },
  left: { level: "info", words: "has left the cluster" },
};

export class Journal {
  readonly #log: Log;
  #members: readonly Member[] | undefined;
  #states = new Map<NodeId, MemberState>();
  #isScarce = false;

  constructor(log: Log) {
    this.#log = log;
  }

  see({ self, members }: View): void {
    if (members === this.#members) return;
    this.#members = members;
    for (const { id, name, state, listen } of members) {
      if (id !== self && this.#states.get(id) !== state) {
        const { level, words } = CHANGES[state];
        this.#log[level]({ member: name, id, state, listen }, `${name} ${words}`);
      }
    }
    this.#states = new Map(members.map(({ id, state }) => [id, state]));
  }

  /** One line for the end of each job whose answer this node computed. */
  ended({ id, state, sql, submitted, ended, bytesTotal, missing, error }: JobStatus): void {
    if (!isTerminal(state)) return;
    const tookMs = submitted === null || ended === null ? null : Date.parse(ended) - Date.parse(submitted);
    const level = state === "FAILED" || state === "INCOMPLETE" ? "warn" : "info";
    const why = error === null ? "" : `: ${error}`;
    this.#log[level]({ job: id, state, tookMs, bytes: bytesTotal, missing, sql }, `Job ${id} is ${state}${why}`);
  }

  /** Of the disk with the data directory. */
  disk({ freeBytes, totalBytes }: DiskSpace): void {
    const share = freeBytes / totalBytes;
    const isScarce = share < (this.#isScarce ? AMPLE : SCARCE);
    if (isScarce === this.#isScarce) return;
    this.#isScarce = isScarce;
    if (isScarce) this.#log.warn({ freeBytes, totalBytes }, "The disk is almost full: finished work is not kept");
    else this.#log.info({ freeBytes, totalBytes }, "The disk has room again");
  }
}

const LOOK_EVERY_MS = 1_000;

/** Lets the journal look at the node and at its disk until the returned function is called. */
export function keepJournal(journal: Journal, node: Pick<NodeService, "view">, disk: () => DiskSpace): Cancel {
  const timer = setInterval(() => {
    journal.see(node.view());
    journal.disk(disk());
  }, LOOK_EVERY_MS);
  timer.unref();
  return () => clearInterval(timer);
}
