/**
 * Logs events for operators: membership changes, finished jobs and low disk space. It polls the node, so the cores do
 * not depend on it.
 */

import { type DiskSpace, freeShareOf, LOW_DISK_SHARE } from "../base/disk-space.js";
import type { NodeId } from "../base/ids.js";
import type { Member, MemberState, View } from "../cluster/member.js";
import { isTerminal, type JobStatus } from "../job/status.js";
import { isAlerting } from "../job/submitter.js";
import type { Cancel } from "../ports/clock.js";
import type { Log } from "../ports/log.js";
import type { NodeService } from "./node-service.js";
import { redactQuery } from "./redact-query.js";

/** Recovery is logged above this fraction. The gap between the two thresholds prevents flapping. */
const RECOVERED_DISK_FRACTION = 0.08;

const CHANGES: Readonly<Record<MemberState, { readonly level: "info" | "warn"; readonly text: string }>> = {
  alive: { level: "info", text: "is alive" },
  suspect: { level: "info", text: "is not responding" },
  dead: { level: "warn", text: "is dead; its private logs are unavailable" },
  left: { level: "info", text: "has left the cluster" },
};

export class Journal {
  readonly #log: Log;
  #members: readonly Member[] | undefined;
  #states = new Map<NodeId, MemberState>();
  #isDiskLow = false;

  constructor(log: Log) {
    this.#log = log;
  }

  observeMembers({ self, members }: View): void {
    if (members === this.#members) return;
    const present = new Set(members.map(({ id }) => id));
    for (const { id, name, listen, ephemeral } of this.#members ?? []) {
      if (ephemeral !== true || present.has(id)) continue;
      this.#log.info({ member: name, id, state: "left", listen }, `${name} ${CHANGES.left.text}`);
    }
    this.#members = members;
    for (const { id, name, state, listen, sources } of members) {
      if (id !== self && this.#states.get(id) !== state) {
        const { level, text } = CHANGES[state];
        const hasKeptLogs = state === "dead" && sources.some(({ keptIn }) => keptIn !== undefined);
        this.#log[level](
          { member: name, id, state, listen },
          `${name} ${text}${hasKeptLogs ? ", except for kept logs" : ""}`,
        );
      }
    }
    this.#states = new Map(members.map(({ id, state }) => [id, state]));
  }

  /** Logs the completion of a job whose result this node computed, unless it belongs to an alert rule. */
  ended({ id, state, sql, submitted, ended, bytesTotal, missing, error, submitter }: JobStatus): void {
    if (!isTerminal(state) || isAlerting(submitter)) return;
    const elapsedMs = submitted === null || ended === null ? null : Date.parse(ended) - Date.parse(submitted);
    const level = state === "FAILED" || state === "INCOMPLETE" ? "warn" : "info";
    const redacted = redactQuery(sql, error ?? "");
    const why = error === null ? "" : `: ${redacted.message}`;
    this.#log[level](
      { job: id, state, elapsedMs, bytes: bytesTotal, missing, sql: redacted.sql },
      `Job ${id} is ${state}${why}`,
    );
  }

  /** Logs changes in the free space of the data directory's disk. */
  disk(disk: DiskSpace): void {
    const { freeBytes, totalBytes } = disk;
    const share = freeShareOf(disk);
    const isLow = share < (this.#isDiskLow ? RECOVERED_DISK_FRACTION : LOW_DISK_SHARE);
    if (isLow === this.#isDiskLow) return;
    this.#isDiskLow = isLow;
    if (isLow) this.#log.warn({ freeBytes, totalBytes }, "The disk is almost full; caching is suspended");
    else this.#log.info({ freeBytes, totalBytes }, "The disk has free space again");
  }
}

const POLL_INTERVAL_MS = 1_000;
/** The disk is checked on the first poll and then on every tenth. */
const POLLS_PER_DISK_CHECK = 10;

/** Polls the node and its disk until the returned function is called. */
export function startJournal(journal: Journal, node: Pick<NodeService, "view">, disk: () => DiskSpace): Cancel {
  let polls = 0;
  const timer = setInterval(() => {
    journal.observeMembers(node.view());
    if (polls % POLLS_PER_DISK_CHECK === 0) journal.disk(disk());
    polls += 1;
  }, POLL_INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
}
