/** Applies changes to the member table, and collects the gossip and the view that follow from them. */

import type { NodeId } from "../../base/ids.js";
import { hasDeparted, type Member, type MemberState, type View } from "../member.js";
import type { Absences } from "./absences.js";
import type { FailureDetector } from "./failure-detector.js";
import { updatesOf } from "./list-exchange.js";
import type { MemberTable } from "./member-table.js";
import type { LinkChanges } from "./membership-events.js";
import type { MembershipMessage } from "./messages.js";
import { replacementsOf } from "./replacements.js";

export class MemberRecords {
  readonly #table: MemberTable;
  readonly #detector: FailureDetector;
  readonly #absences: Absences;
  #view: View;
  /** Members whose records must be gossiped. */
  readonly #updates = new Set<NodeId>();
  #isChanged = false;

  constructor(self: Member, table: MemberTable, detector: FailureDetector, absences: Absences) {
    this.#table = table;
    this.#detector = detector;
    this.#absences = absences;
    table.merge(self, 0);
    this.#view = { self: self.id, members: table.sorted() };
  }

  get view(): View {
    return this.#view;
  }

  /** Forces a new view, although no record changed. */
  markChanged(): void {
    this.#isChanged = true;
  }

  /** Queues a member's current record for gossip. */
  announce(id: NodeId): void {
    this.#updates.add(id);
  }

  /** Stores and gossips a record that this node created, unless the table has a newer one. */
  publish(nowMs: number, record: Member): void {
    if (this.store(nowMs, record)) this.announce(record.id);
  }

  /** Stores a record without gossiping it. Returns true if it superseded the known record. */
  store(nowMs: number, record: Member): boolean {
    const isNewer = this.#table.merge(record, nowMs);
    this.#isChanged ||= isNewer;
    return isNewer;
  }

  /** Stores a record from disk. Its state is usually still correct, so it holds until a dial fails. */
  restore(nowMs: number, member: Member): boolean {
    if (member.id === this.#view.self || !this.#table.merge(member, nowMs)) return false;
    this.#detector.restored(member.id);
    this.#absences.restored(member);
    this.#isChanged = true;
    return true;
  }

  /** Applies this node's own verdict on another member. */
  declare(nowMs: number, id: NodeId, state: MemberState): void {
    const member = this.#table.get(id);
    if (member === undefined) return;
    const isNewSuspicion =
      state === "suspect" &&
      (member.state === "alive" || member.state === "suspect") &&
      this.#detector.suspect(nowMs, this.#view.self, member);
    this.publish(nowMs, state === "dead" ? this.#absences.deathOf(member) : { ...member, state });
    // Publish a suspicion even if others raised it first: confirmations shorten the timeout.
    if (isNewSuspicion) this.#updates.add(id);
  }

  /** Merges a peer's record of another member. Returns true if it superseded the known record. */
  receive(nowMs: number, from: NodeId, member: Member): boolean {
    if (member.gone === true && this.#table.get(member.id) === undefined) return false;
    this.#detector.reported(nowMs, from, member);
    if (!this.#table.merge(member, nowMs)) return false;
    if (member.state !== "suspect") {
      this.#detector.settled(member.id);
      this.#absences.settled(member.id);
    }
    this.#isChanged = true;
    return true;
  }

  /** Stores and gossips what this node has seen as a gateway. */
  applyLinks(nowMs: number, { records, unlinked }: LinkChanges): void {
    for (const id of unlinked) this.declare(nowMs, id, "suspect");
    for (const record of records) if (this.receive(nowMs, this.#view.self, record)) this.announce(record.id);
  }

  /** Ends a step. Returns the messages to gossip, and whether {@link view} changed. */
  commit(nowMs: number): { readonly updates: readonly MembershipMessage[]; readonly isChanged: boolean } {
    const isChanged = this.#isChanged;
    if (isChanged) {
      const { self } = this.#view;
      for (const { successor, tombstone } of replacementsOf(self, this.#table.values())) {
        // The successor comes first, so that no node sees a cluster without either of the two.
        this.announce(successor);
        this.publish(nowMs, tombstone);
      }
      const members = this.#table.values().filter((member) => member.id === self || !hasDeparted(member));
      this.#view = { self, members, awaited: this.#absences.awaitedOf({ self, members }) };
      this.#isChanged = false;
    }
    if (this.#updates.size === 0) return { updates: [], isChanged };
    const updates = updatesOf([...this.#updates].flatMap((id) => this.#table.get(id) ?? []));
    this.#updates.clear();
    return { updates, isChanged };
  }
}
