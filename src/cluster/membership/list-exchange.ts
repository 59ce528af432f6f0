/**
 * Anti-entropy for member tables (Demers et al., 1987). Peers compare tables when they connect, and each node
 * periodically compares with a random peer to repair lost updates.
 *
 * 1. Exchange one digest of the whole table. Peers that agree stop here, whatever the cluster size.
 * 2. Exchange digests of small buckets.
 * 3. Send the records in the buckets that differ. The receiver replies with any newer records.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { NodeId } from "../../base/ids.js";
import { encodeJson } from "../../base/json-bytes.js";
import type { Member } from "../member.js";
import type { Protocol } from "../protocol.js";
import { type MemberTable, replaces } from "./member-table.js";
import {
  type Buckets,
  type CompareMessage,
  MAX_BUCKETS,
  MAX_SYNC_BUCKETS,
  MAX_SYNC_MEMBERS,
  type MembershipMessage,
  type SyncMessage,
} from "./messages.js";
import type { Outgoing } from "./prober.js";

/** Target number of members per bucket. */
const BUCKET_MEMBERS = 4;
/** If the receiver would use more than this many times as many buckets, it replies with finer digests. */
const MAX_COARSE = 4;

export class ListExchange {
  readonly #self: NodeId;
  readonly #table: MemberTable;
  readonly #protocol: Protocol;
  /** Connected peers that are not yet known to be in sync, with the time of the last attempt. */
  readonly #unsynced = new Map<NodeId, number>();
  #comparedAtMs: number | undefined;

  constructor(self: NodeId, table: MemberTable, protocol: Protocol) {
    this.#self = self;
    this.#table = table;
    this.#protocol = protocol;
  }

  /** Starts an exchange with a new peer. The lower ID initiates, and so does a node that has not joined yet. */
  onConnected(nowMs: number, peer: NodeId, isJoined: boolean): readonly Outgoing[] {
    this.#unsynced.set(peer, nowMs);
    return isJoined && this.#self > peer ? [] : [this.#request(peer)];
  }

  /** Ends the exchange: the peer's records arrived, or it disconnected. */
  settled(peer: NodeId): void {
    this.#unsynced.delete(peer);
  }

  tick(nowMs: number, random: number, connected: ReadonlySet<NodeId>): readonly Outgoing[] {
    const outgoing: Outgoing[] = [];
    for (const [peer, requestedAtMs] of this.#unsynced) {
      if (nowMs - requestedAtMs < this.#protocol.syncRetryMs) continue;
      this.#unsynced.set(peer, nowMs);
      outgoing.push(this.#request(peer));
    }
    this.#comparedAtMs ??= nowMs;
    if (nowMs - this.#comparedAtMs < this.#protocol.antiEntropyMs) return outgoing;
    this.#comparedAtMs = nowMs;
    const peers = [...connected].sort();
    const peer = peers[Math.floor(random * peers.length)];
    if (peer !== undefined) outgoing.push(this.#request(peer));
    return outgoing;
  }

  #request(to: NodeId): Outgoing {
    return { to, message: { kind: "compare", digests: this.#table.digests(1).join("") } };
  }

  /** Returns the reply to a peer's digests. `isSame` is true if the tables are equal. */
  compared(
    from: NodeId,
    { digests }: CompareMessage,
  ): { readonly isSame: boolean; readonly outgoing: readonly Outgoing[] } {
    const theirs = digests.match(/.{16}/g) ?? [];
    const count = theirs.length;
    const differing = this.#table
      .digests(count)
      .flatMap((digest, bucket) => (digest === theirs[bucket] ? [] : [bucket]));
    if (differing.length === 0) return { isSame: true, outgoing: [syncTo(from, [])] };
    const wanted = bucketsFor(this.#table.size);
    if (wanted <= count * MAX_COARSE) return { isSame: false, outgoing: this.#recordsOf(from, count, differing) };
    return {
      isSame: false,
      outgoing: [{ to: from, message: { kind: "compare", digests: this.#table.digests(wanted).join("") } }],
    };
  }

  /** Sends every record in the given buckets, split to fit the message limits. */
  #recordsOf(to: NodeId, of: number, buckets: readonly number[]): readonly Outgoing[] {
    const outgoing: Outgoing[] = [];
    let members: Member[] = [];
    let numbers: number[] = [];
    const send = (): void => {
      if (numbers.length > 0) outgoing.push(syncTo(to, members, { of, numbers }));
      [members, numbers] = [[], []];
    };
    for (const [bucket, inside] of this.#table.inBuckets(of, buckets)) {
      if (sizeOf(members) + sizeOf(inside) > MAX_SYNC_MEMBERS || numbers.length === MAX_SYNC_BUCKETS) send();
      if (sizeOf(inside) > MAX_SYNC_MEMBERS) {
        // The bucket exceeds one message. Send it without bucket numbers; the peer's newer records arrive in a later
        // exchange.
        for (const part of batchesOf(inside)) outgoing.push(syncTo(to, part));
        continue;
      }
      members.push(...inside);
      numbers.push(bucket);
    }
    send();
    return outgoing;
  }

  /** Returns the records in the received buckets that are newer here. Call after merging the message. */
  correctionOf(from: NodeId, { members, buckets }: SyncMessage): readonly Outgoing[] {
    if (buckets === undefined) return [];
    const theirs = new Map(members.map((member) => [member.id, member]));
    const newer = [...this.#table.inBuckets(buckets.of, buckets.numbers).values()].flat().filter((member) => {
      const known = theirs.get(member.id);
      return known === undefined || replaces(member, known);
    });
    // An empty sync confirms that the tables agree.
    return newer.length === 0 ? [syncTo(from, [])] : batchesOf(newer).map((part) => syncTo(from, part));
  }
}

function bucketsFor(members: number): number {
  let count = 1;
  while (count * BUCKET_MEMBERS < members && count < MAX_BUCKETS) count *= 2;
  return count;
}

function syncTo(to: NodeId, members: readonly Member[], buckets?: Buckets): Outgoing {
  return { to, message: { kind: "sync", members, ...(buckets === undefined ? {} : { buckets }) } };
}

export const updatesOf = (members: readonly Member[]): readonly MembershipMessage[] =>
  batchesOf(members).map((part) => ({ kind: "news", members: part }));

/** A message has room for {@link MAX_SYNC_MEMBERS} records of this size. */
const RECORD_BYTES = 1200;

const sizes = new WeakMap<Member, number>();

/** Returns the size of some records, in the units of {@link MAX_SYNC_MEMBERS}. A record may have fields of another version. */
const sizeOf = (members: readonly Member[]): number =>
  members.reduce(
    (sum, member) => sum + getOrCreate(sizes, member, () => Math.max(1, encodeJson(member).length / RECORD_BYTES)),
    0,
  );

function batchesOf(members: readonly Member[]): readonly (readonly Member[])[] {
  const largest = members.reduce((max, member) => Math.max(max, sizeOf([member])), 1);
  const count = Math.max(1, Math.floor(MAX_SYNC_MEMBERS / largest));
  return Array.from({ length: Math.ceil(members.length / count) }, (_, at) =>
    members.slice(at * count, (at + 1) * count),
  );
}
