/** All known members, the rule for merging two records of a member, and the digests used for anti-entropy. */

import { countBefore } from "../../base/binary-search.js";
import type { NodeId } from "../../base/ids.js";
import { murmur3 } from "../../base/ring-hash.js";
import type { Member, MemberState } from "../member.js";

const RANK: { readonly [state in MemberState]: number } = { alive: 0, suspect: 1, dead: 2, left: 3 };

/**
 * Tests whether one record of a member supersedes another: the higher incarnation wins, then the worse state. This is a
 * total order, so nodes converge regardless of delivery order. Only the member itself raises its incarnation.
 */
export const replaces = (record: Member, known: Member): boolean =>
  record.incarnation !== known.incarnation
    ? record.incarnation > known.incarnation
    : RANK[record.state] > RANK[known.state];

/** A digest is two 32-bit words: the XOR of the hashes of its records. */
const HIGH_SEED = 0x6a09e667;
const LOW_SEED = 0x3c6ef372;
const BUCKET_SEED = 0x510e527f;

interface Entry {
  readonly member: Member;
  /** When the record last changed on this node. */
  readonly changedAtMs: number;
  /** Hash of the ID. Its low bits select the bucket. */
  readonly idHash: number;
  readonly high: number;
  readonly low: number;
}

const hexOf = (word: number): string => (word >>> 0).toString(16).padStart(8, "0");

export class MemberTable {
  readonly #known = new Map<NodeId, Entry>();
  /** Sorted by ID. Copied before it is returned. */
  readonly #order: Member[] = [];
  #sorted: readonly Member[] | undefined = [];
  #high = 0;
  #low = 0;

  get(id: NodeId): Member | undefined {
    return this.#known.get(id)?.member;
  }

  changedAtMs(id: NodeId): number {
    return this.#known.get(id)?.changedAtMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Stores a record if it supersedes the current one, and returns whether it did. */
  merge(record: Member, nowMs: number): boolean {
    const before = this.#known.get(record.id);
    if (before !== undefined && !replaces(record, before.member)) return false;
    const text = `${record.id}\0${record.incarnation}\0${record.state}`;
    // Nodes expire gone members independently, so those must not affect the digests.
    const isCompared = record.gone !== true;
    const known: Entry = {
      member: record,
      changedAtMs: nowMs,
      idHash: before?.idHash ?? murmur3(record.id, BUCKET_SEED),
      high: isCompared ? murmur3(text, HIGH_SEED) | 0 : 0,
      low: isCompared ? murmur3(text, LOW_SEED) | 0 : 0,
    };
    this.#known.set(record.id, known);
    this.#high ^= known.high ^ (before?.high ?? 0);
    this.#low ^= known.low ^ (before?.low ?? 0);
    this.#order.splice(this.#indexOf(record.id), before === undefined ? 0 : 1, record);
    this.#sorted = undefined;
    return true;
  }

  forget(id: NodeId): void {
    const known = this.#known.get(id);
    if (known === undefined) return;
    this.#known.delete(id);
    this.#high ^= known.high;
    this.#low ^= known.low;
    this.#order.splice(this.#indexOf(id), 1);
    this.#sorted = undefined;
  }

  /** Returns all members, sorted by ID. */
  sorted(): readonly Member[] {
    this.#sorted ??= [...this.#order];
    return this.#sorted;
  }

  values(): readonly Member[] {
    return this.#order;
  }

  get size(): number {
    return this.#known.size;
  }

  /** Returns the digest of each bucket as 16 hex digits. `count` must be a power of two. */
  digests(count: number): readonly string[] {
    if (count === 1) return [hexOf(this.#high) + hexOf(this.#low)];
    const high = new Int32Array(count);
    const low = new Int32Array(count);
    for (const known of this.#known.values()) {
      const bucket = known.idHash & (count - 1);
      high[bucket] = (high[bucket] ?? 0) ^ known.high;
      low[bucket] = (low[bucket] ?? 0) ^ known.low;
    }
    return Array.from(high, (word, bucket) => hexOf(word) + hexOf(low[bucket] ?? 0));
  }

  /** Returns the members of the given buckets, out of `count`. */
  inBuckets(count: number, buckets: readonly number[]): ReadonlyMap<number, readonly Member[]> {
    const found = new Map<number, Member[]>(buckets.map((bucket) => [bucket, []]));
    for (const { member, idHash } of this.#known.values()) found.get(idHash & (count - 1))?.push(member);
    return found;
  }

  /** Returns the index of a member, or its insertion point. */
  #indexOf(id: NodeId): number {
    return countBefore(this.#order, (member) => member.id < id);
  }
}
