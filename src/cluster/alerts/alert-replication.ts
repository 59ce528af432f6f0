/** Replicates the alert table: pushes each change to all members, repairs lost pushes by anti-entropy, and stores it. */

import { digestOf } from "../../base/digest.js";
import type { NodeId } from "../../base/ids.js";
import { isSavedKind } from "../../job/dashboard.js";
import { generationOf, type Member } from "../member.js";
import type { Protocol } from "../protocol.js";
import type { AlertContext, AlertEffect, AlertMessage, Replicated } from "./alert-events.js";
import { type AlertTable, isPart } from "./alert-table.js";
import { type Entry, isEntry, keyOf, summaryOf } from "./entries.js";

/** Bounds one reply of a sync, so that it does not delay membership probes on the same connection. */
const MAX_SYNC_CHARACTERS = 1024 * 1024;

/** A change that is waiting for nodes to store it. */
interface Commit {
  readonly deadlineMs: number;
  readonly stored: Set<NodeId>;
  isWrittenHere: boolean;
  readonly done: (outcome: Replicated) => void;
}

interface Peer {
  readonly generation: number;
  readonly sinceMs: number;
  /** A node that has not responded is not given rules to evaluate. */
  hasResponded: boolean;
}

type AfterWrite = (isDurable: boolean) => void;

const isSaved = ({ kind }: Entry): boolean => isSavedKind(kind);

export class AlertReplication {
  readonly #table: AlertTable;
  readonly #protocol: Protocol;
  readonly #emit: (effect: AlertEffect) => void;
  /** The other members that are alive. */
  readonly #peers = new Map<NodeId, Peer>();
  readonly #commits = new Map<number, Commit>();
  #lastCommit = 0;
  #syncedAtMs = 0;
  #syncs = 0;
  /** When the table must be written, or Infinity if the disk is up to date. */
  #storeByMs = Number.POSITIVE_INFINITY;
  #afterNextWrite: AfterWrite[] = [];
  /** Undefined unless a write is in progress. */
  #afterThisWrite: readonly AfterWrite[] | undefined;

  constructor(table: AlertTable, protocol: Protocol, emit: (effect: AlertEffect) => void) {
    this.#table = table;
    this.#protocol = protocol;
    this.#emit = emit;
  }

  isReplica(id: NodeId): boolean {
    return this.#peers.get(id)?.hasResponded === true;
  }

  /** Merges local changes and pushes them. */
  write(nowMs: number, entries: readonly Entry[]): void {
    const changed = this.#merge(nowMs, entries);
    // The merge that completes a delivery may also prune it. Without the delta, peers would restore it as pending.
    const pushed = [...changed, ...entries.filter(({ kind }) => kind === "notifications")];
    if (pushed.length > 0) this.#broadcast({ kind: "entries", entries: pushed });
  }

  /** Like {@link write}, but calls `done` once every replica has stored the entries, or after a timeout. */
  commit({ nowMs, view: { self } }: AlertContext, entries: readonly Entry[], done: Commit["done"]): void {
    this.#merge(nowMs, entries);
    this.#lastCommit += 1;
    const deadlineMs = nowMs + this.#protocol.alertCommitMs;
    const commit: Commit = { deadlineMs, stored: new Set(), isWrittenHere: false, done };
    this.#commits.set(this.#lastCommit, commit);
    this.#afterNextWrite.push((isDurable) => {
      commit.isWrittenHere = true;
      if (isDurable) commit.stored.add(self);
    });
    this.#broadcast({ kind: "entries", entries: this.#withRules(entries.map(keyOf)), commit: this.#lastCommit });
  }

  receive(nowMs: number, from: NodeId, message: AlertMessage): void {
    const peer = this.#peers.get(from);
    if (peer !== undefined) peer.hasResponded = true;
    const reply = (answer: AlertMessage): void => this.#send(from, answer);
    switch (message.kind) {
      case "digest": {
        const { digest, savedDigest } = this.#digests();
        const isSame = message.digest === digest && message.savedDigest === savedDigest;
        reply(isSame ? { kind: "entries", entries: [] } : { kind: "index", digests: this.#index() });
        return;
      }
      case "index": {
        const [own, other] = [new Map(this.#index()), new Map(message.digests)];
        const differs = (key: string): boolean => own.get(key) !== other.get(key);
        reply({ ...this.#batchOf([...own.keys()].filter(differs)), wants: [...other.keys()].filter(differs) });
        return;
      }
      case "entries": {
        const { entries, wants = [], hasMore, commit } = message;
        const changed = this.#merge(nowMs, entries.filter(isEntry));
        if (wants.length > 0) reply(this.#batchOf(wants));
        if (hasMore === true && changed.length > 0) this.#sync(from);
        if (commit === undefined) return;
        this.#afterNextWrite.push((isDurable) => isDurable && reply({ kind: "stored", commit }));
        return;
      }
      case "stored":
        this.#commits.get(message.commit)?.stored.add(from);
        return;
    }
  }

  /** Syncs with each member that has become alive, and returns whether there was one. */
  observe({ nowMs, view: { self, members } }: AlertContext): boolean {
    let hasNewPeer = false;
    const alive = members.filter((member) => member.id !== self && member.state === "alive");
    const ids = new Set(alive.map(({ id }) => id));
    for (const id of this.#peers.keys()) if (!ids.has(id)) this.#peers.delete(id);
    for (const { id, incarnation } of alive) {
      const generation = generationOf(incarnation);
      if (this.#peers.get(id)?.generation === generation) continue;
      this.#peers.set(id, { generation, sinceMs: nowMs, hasResponded: false });
      this.#sync(id);
      hasNewPeer = true;
    }
    return hasNewPeer;
  }

  /** Syncs with the peers in turn. A cluster without rules sends nothing. */
  tick(nowMs: number): void {
    if (this.#table.isEmpty || nowMs - this.#syncedAtMs < this.#protocol.alertSyncMs) return;
    this.#syncedAtMs = nowMs;
    this.#syncs += 1;
    const peer = [...this.#peers.keys()][this.#syncs % this.#peers.size];
    if (peer !== undefined) this.#sync(peer);
  }

  /** Writes unsaved changes without waiting for their time. */
  flush(): void {
    if (Number.isFinite(this.#storeByMs)) this.#store();
  }

  stored(nowMs: number, isDurable: boolean): void {
    for (const after of this.#afterThisWrite ?? []) after(isDurable);
    this.#afterThisWrite = undefined;
    if (!isDurable) this.#storeByMs = Math.min(this.#storeByMs, nowMs + this.#protocol.alertSyncMs);
  }

  /** Ends the commits that are complete or overdue, and starts a write if one is due. A first copy may take longer. */
  settle({ nowMs, view }: AlertContext): void {
    for (const [number, { deadlineMs, stored, isWrittenHere, done }] of this.#commits) {
      const isAwaited = ({ id }: Member): boolean => this.#mayRespond(nowMs, id) && !stored.has(id);
      const graceMs = stored.size === 0 && !isWrittenHere ? this.#protocol.durabilityMs : 0;
      if (nowMs < deadlineMs + graceMs && (!isWrittenHere || view.members.some(isAwaited))) continue;
      this.#commits.delete(number);
      const absent = view.members.filter(({ id, state }) => state !== "left" && !stored.has(id));
      done({ copies: stored.size, absent: absent.map(({ name }) => name) });
    }
    const isDue = this.#afterNextWrite.length > 0 || nowMs >= this.#storeByMs;
    if (isDue && this.#afterThisWrite === undefined) this.#store();
  }

  #mayRespond(nowMs: number, id: NodeId): boolean {
    const peer = this.#peers.get(id);
    return peer !== undefined && (peer.hasResponded || nowMs - peer.sinceMs < this.#protocol.alertCommitMs);
  }

  #store(): void {
    this.#afterThisWrite = this.#afterNextWrite;
    this.#afterNextWrite = [];
    this.#storeByMs = Number.POSITIVE_INFINITY;
    this.#emit({ kind: "store", entries: this.#table.all() });
  }

  /** An evaluation that is lost in a crash is repeated, so it need not be written at once. */
  #merge(nowMs: number, entries: readonly Entry[]): readonly Entry[] {
    const changed = this.#table.merge(entries);
    for (const { kind } of changed) {
      this.#storeByMs = Math.min(this.#storeByMs, nowMs + (kind === "evaluation" ? this.#protocol.alertStoreMs : 0));
    }
    return changed;
  }

  /** Returns entries together with their rules, since a peer that lacks a rule would ignore its parts. */
  #withRules(keys: readonly string[]): readonly Entry[] {
    const entries = keys.flatMap((key) => this.#table.byKey(key) ?? []);
    const rules = entries.flatMap((entry) => (isPart(entry) ? (this.#table.rule(entry.name) ?? []) : []));
    return [...new Set([...rules, ...entries])];
  }

  #batchOf(keys: readonly string[]): Extract<AlertMessage, { kind: "entries" }> {
    const entries = keys.flatMap((key) => this.#table.byKey(key) ?? []);
    let characters = 0;
    const batch = entries.filter((entry) => {
      const fits = characters < MAX_SYNC_CHARACTERS;
      characters += summaryOf(entry).characters;
      return fits;
    });
    return { kind: "entries", entries: batch, hasMore: batch.length < entries.length };
  }

  /** In insertion order, in which a rule precedes its parts. */
  #index(includes: (entry: Entry) => boolean = () => true): readonly (readonly [string, string])[] {
    return this.#table
      .all()
      .filter(includes)
      .map((entry) => [keyOf(entry), summaryOf(entry).digest]);
  }

  #digests(): Readonly<Record<"digest" | "savedDigest", string>> {
    const digestOfAll = (includes: (entry: Entry) => boolean): string => {
      const digests = this.#index(includes).map(([, digest]) => digest);
      return digestOf(digests.sort().join(""));
    };
    return { digest: digestOfAll((entry) => !isSaved(entry)), savedDigest: digestOfAll(isSaved) };
  }

  #send(to: NodeId, message: AlertMessage): void {
    this.#emit({ kind: "send", to, message });
  }

  #sync(to: NodeId): void {
    this.#send(to, { kind: "digest", ...this.#digests() });
  }

  #broadcast(message: AlertMessage): void {
    for (const to of this.#peers.keys()) this.#send(to, message);
  }
}
