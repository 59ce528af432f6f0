/**
 * Decides which holders a job drops. A holder is dropped only while the whole job makes no progress, so one that is merely
 * slow stays, and so does one that fails after delivering its partials. A member that has announced a restart is awaited.
 */

import type { NodeId } from "../../base/ids.js";
import { computes } from "../../job/capable-members.js";
import type { FailedHolder } from "../../job/dropped-holders.js";
import { isBlockedIn, type Member, type View } from "../member.js";
import type { Protocol } from "../protocol.js";
import type { JobEntry } from "./job-entry.js";
import { holderNames, membersOfHolder, neededHolders } from "./job-holders.js";

export class FailedHolders {
  readonly #protocol: Protocol;
  /** When each member that is blocked or not alive counts as failed. For a suspect, that may be in the future. */
  readonly #failsAtMs = new Map<NodeId, number>();
  /** When each member that was away returned. */
  readonly #returnedAtMs = new Map<NodeId, number>();
  #view: View;

  constructor(view: View, protocol: Protocol) {
    this.#view = view;
    this.#protocol = protocol;
  }

  setView(nowMs: number, view: View): void {
    const before = new Map(this.#failsAtMs);
    this.#failsAtMs.clear();
    for (const { id, state } of view.members) {
      if (state === "alive" && this.#view.awaited?.has(id)) this.#returnedAtMs.set(id, nowMs);
      if ((state === "alive" && !isBlockedIn(view, id)) || view.awaited?.has(id)) continue;
      // A port counts as blocked only after it has failed for a while, so a job that is younger has received nothing through it.
      const failedMs = state === "alive" ? nowMs - this.#protocol.blockedAfterMs : nowMs;
      const atMs = state === "suspect" ? nowMs + this.#protocol.failedHolderMs : failedMs;
      this.#failsAtMs.set(id, Math.min(atMs, before.get(id) ?? atMs));
    }
    for (const [id, atMs] of this.#returnedAtMs)
      if (nowMs - atMs >= this.#protocol.stalledHolderMs) this.#returnedAtMs.delete(id);
    this.#view = view;
  }

  /** Returns the holders that a job with a local root should drop now. */
  of(nowMs: number, entry: JobEntry): readonly FailedHolder[] {
    const { manifest } = entry.record;
    const isStalled = nowMs - entry.progressedAtMs >= this.#protocol.stalledHolderMs;
    const isWaiting = isStalled || nowMs - entry.progressedAtMs >= this.#protocol.failedHolderMs;
    if ((this.#failsAtMs.size + entry.stalled.length === 0 && !isWaiting) || !manifest.mayDropHolders) return [];
    // A holder that has restarted without --allow-code never delivers.
    const hasFailed = (member: Member): boolean =>
      this.#hasFailed(nowMs, member, entry) || (isWaiting && !computes(manifest)(member));
    return neededHolders(manifest)
      .filter((holder) => {
        const members = membersOfHolder(holder, this.#view);
        // A snapshot can come from a node that failed before this one had its record.
        return (members.length > 0 || isStalled) && members.every(hasFailed);
      })
      .map((holder) => ({ ...holder, name: holderNames(holder, this.#view) }));
  }

  #hasFailed(
    nowMs: number,
    { id, state }: Member,
    { record, changedAtMs, progressedAtMs, stalled }: JobEntry,
  ): boolean {
    const { failedHolderMs, stalledHolderMs } = this.#protocol;
    if (state === "alive" && !isBlockedIn(this.#view, id)) {
      const sinceMs = Math.max(progressedAtMs, this.#returnedAtMs.get(id) ?? progressedAtMs);
      return stalled.includes(id) && nowMs - sinceMs >= stalledHolderMs;
    }
    const failsAtMs = this.#failsAtMs.get(id) ?? Number.POSITIVE_INFINITY;
    // A job that has already waited for other holders does not wait again.
    const hasWaited = record.manifest.dropped !== undefined && failsAtMs - changedAtMs < failedHolderMs;
    return failsAtMs <= nowMs && (failsAtMs <= changedAtMs || hasWaited || nowMs - progressedAtMs >= failedHolderMs);
  }
}
