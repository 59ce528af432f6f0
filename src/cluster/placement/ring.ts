/**
 * A consistent hash ring (Karger et al., 1997) with virtual nodes weighted by scan threads, and loads bounded by a
 * factor of 1.25 (Mirrokni, Thorup, Zadimoghaddam, 2018). Placement is a pure function of the manifest and the view.
 * Nodes with different views may duplicate work but produce the same result.
 */

import { countBefore } from "../../base/binary-search.js";
import { getOrCache, getOrCreate } from "../../base/get-or-create.js";
import type { NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import type { Member, View } from "../member.js";
import { fullView } from "../member.js";

const VIRTUAL_NODES = 128;

/** Maximum weight, which keeps a ring of 100 large machines under 2^18 points. */
const MAX_WEIGHT = 16;

/** Returns a member's weight on the ring, which determines its share of the spans. */
export const weightOf = (member: Pick<Member, "threads">): number =>
  Math.max(1, Math.min(MAX_WEIGHT, Math.trunc(member.threads)));

/** Tests whether a member can be given work. A suspect may be healthy, so it stays on the ring but is tried last. */
export const isPlaced = (member: Member): boolean => member.state === "alive" || member.state === "suspect";

/** Size limit of the cache of virtual nodes. */
const MAX_CACHED_MEMBERS = 2000;
const hashes = new Map<string, Float64Array>();

/**
 * Returns the sorted positions of a member's virtual nodes. They depend only on its ID and weight, so they are cached.
 */
function hashesOf({ id, threads }: Pick<Member, "id" | "threads">): Float64Array {
  const count = VIRTUAL_NODES * weightOf({ threads });
  return getOrCache(hashes, MAX_CACHED_MEMBERS, `${count} ${id}`, () =>
    Float64Array.from({ length: count }, (_, point) => ringHash(`${id}#${point}`)).sort(),
  );
}

/** Builds a ring. Ties between points go to the lower ID. */
export function buildRing(members: readonly Pick<Member, "id" | "threads">[]): Ring {
  const sorted = [...members].sort((left, right) => (left.id < right.id ? -1 : 1));
  // A lone member, as in every local query, owns the whole ring with one point.
  const positionsOf = sorted.length === 1 ? (): Float64Array => Float64Array.of(0) : hashesOf;
  const points = mergeAll(sorted.map((member, index) => pointsOf(positionsOf(member), index)));
  return new Ring(
    points,
    sorted.map(({ id }) => id),
  );
}

/** Sorted ring positions, with the member index of each. */
interface RingPoints {
  readonly hashes: Float64Array;
  readonly owners: Uint32Array;
}

const pointsOf = (hashes: Float64Array, owner: number): RingPoints => ({
  hashes,
  owners: new Uint32Array(hashes.length).fill(owner),
});

/** Merges the members' sorted points pairwise, which is faster than sorting on every view change. */
function mergeAll(parts: readonly RingPoints[]): RingPoints {
  const [only = pointsOf(new Float64Array(), 0), ...others] = parts;
  if (others.length === 0) return only;
  const half = parts.length >>> 1;
  return mergePoints(mergeAll(parts.slice(0, half)), mergeAll(parts.slice(half)));
}

function mergePoints(left: RingPoints, right: RingPoints): RingPoints {
  const count = left.hashes.length + right.hashes.length;
  const merged = { hashes: new Float64Array(count), owners: new Uint32Array(count) };
  let fromLeft = 0;
  let fromRight = 0;
  for (let at = 0; at < count; at += 1) {
    const leftHash = left.hashes[fromLeft] ?? Number.POSITIVE_INFINITY;
    const rightHash = right.hashes[fromRight] ?? Number.POSITIVE_INFINITY;
    const isLeft = leftHash <= rightHash;
    merged.hashes[at] = isLeft ? leftHash : rightHash;
    merged.owners[at] = (isLeft ? left.owners[fromLeft++] : right.owners[fromRight++]) ?? 0;
  }
  return merged;
}

/** A ring stored in parallel typed arrays, because placing each span can visit hundreds of points. */
export class Ring {
  readonly members: readonly NodeId[];
  readonly #hashes: Float64Array;
  /** The member index of each point. */
  readonly #owners: Uint32Array;

  constructor({ hashes, owners }: RingPoints, members: readonly NodeId[]) {
    this.#hashes = hashes;
    this.#owners = owners;
    this.members = members;
  }

  /** Returns every member once, clockwise from `hash`. */
  orderFrom(hash: number): readonly NodeId[] {
    const order: NodeId[] = [];
    this.firstFrom(hash, (member) => {
      order.push(member);
      return false;
    });
    return order;
  }

  /** Returns the first match in {@link orderFrom} order. This usually visits only a few points. */
  firstFrom(hash: number, isWanted: (member: NodeId) => boolean): NodeId | undefined {
    const owners = this.#owners;
    const seen = new Uint8Array(this.members.length);
    let unseen = seen.length;
    let at = this.#firstAtOrAfter(hash);
    for (let step = 0; step < owners.length && unseen > 0; step += 1, at += 1) {
      if (at === owners.length) at = 0;
      const owner = owners[at] ?? 0;
      if (seen[owner] === 1) continue;
      seen[owner] = 1;
      unseen -= 1;
      const member = this.members[owner];
      if (member !== undefined && isWanted(member)) return member;
    }
    return undefined;
  }

  #firstAtOrAfter(hash: number): number {
    return countBefore(this.#hashes, (point) => point < hash);
  }
}

const rings = new WeakMap<View, Ring>();

/** Size limit of the cache of rings. Most view changes leave the ring unchanged. */
const MAX_CACHED_RINGS = 64;
const ringsByMembers = new Map<string, Ring>();

/** Returns the ring of a view's live full members, cached by view and by member set. */
export function ringOf(view: View): Ring {
  return getOrCreate(rings, view, () => {
    const placed = fullView(view).members.filter(isPlaced);
    const name = placed.map((member) => `${weightOf(member)} ${member.id}`).join("\n");
    return getOrCache(ringsByMembers, MAX_CACHED_RINGS, name, () => buildRing(placed));
  });
}
