/**
 * Tracks which owners of a job's runs still have work of their own. Few pulls connect them, so silence does not show that a node
 * is idle. An owner says so instead. Every other member, and every member in a job without runs, is judged by its progress reports.
 */

import type { NodeId } from "../../../base/ids.js";

/** A report may be lost, or arrive before its job. The delay doubles with each repetition. */
const REPEAT_MS = 1000;

export class IdleReports {
  readonly #busy: Set<NodeId>;
  readonly #owners: ReadonlySet<NodeId>;
  #dueMs = Number.NEGATIVE_INFINITY;
  #delayMs = REPEAT_MS;

  constructor(owners: Iterable<NodeId>) {
    this.#busy = new Set(owners);
    this.#owners = new Set(this.#busy);
  }

  /** Whether at least half of the owners have reported. */
  get areMostIdle(): boolean {
    return 2 * this.#busy.size <= this.#owners.size;
  }

  /** Tests whether a member is an owner that has reported. */
  isIdle(member: NodeId): boolean {
    return this.#owners.has(member) && !this.#busy.has(member);
  }

  /** Tests whether a member is an owner that has not reported yet. */
  isBusy(member: NodeId): boolean {
    return this.#busy.has(member);
  }

  /** Returns whether the report is news. */
  receive(from: NodeId): boolean {
    return this.#busy.delete(from);
  }

  /** Returns whether this node, which is idle, should report that now. */
  takeDue(nowMs: number): boolean {
    if (nowMs < this.#dueMs) return false;
    this.#dueMs = nowMs + this.#delayMs;
    this.#delayMs *= 2;
    return true;
  }
}
