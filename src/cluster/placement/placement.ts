/** Assigns the vertices of one job to members, in order of preference, for one view. */

import { getOrCache, getOrCreate } from "../../base/get-or-create.js";
import type { NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import { computes } from "../../job/capable-members.js";
import { type HashBucket, hashBuckets } from "../../job/hash-bucket.js";
import { isDropped, type Manifest, treeShapeOf } from "../../job/manifest.js";
import type { ManifestEntry } from "../../job/manifest-entry.js";
import { positionOf, shareOf } from "../../job/span-zones.js";
import {
  bytesOf,
  childrenOf,
  filesOf,
  isSpan,
  rootOf,
  spansOf,
  type TreeShape,
  type Vertex,
  vertexName,
} from "../../job/tree.js";
import type { Member, View } from "../member.js";
import { fullView } from "../member.js";
import { viewPlacementKey } from "./placement-key.js";
import { isPlaced, ringOf, weightOf } from "./ring.js";
import { firstOfRun, hasRuns } from "./runs.js";

/** A member gets at most this multiple of its weighted share of the bytes that it can read, plus one span. */
export const LOAD_BOUND = 1.25;

/** Tolerance for floating-point error, which can push a whole number of spans slightly higher. */
const ROUNDING = 1e-9;

/** The possible owners of spans that have the same holders. */
interface Owners {
  readonly members: readonly Member[];
  readonly ids: ReadonlySet<NodeId>;
  readonly weight: number;
}

export class Placement {
  readonly #manifest: Manifest;
  readonly #shape: TreeShape;
  readonly #view: View;
  readonly #unhealthy: ReadonlySet<NodeId>;
  /** Members that can work on the job. */
  readonly #compatible: ReadonlySet<NodeId>;
  readonly #eligible = new Map<string, readonly Member[]>();
  /** By the holders and the zone of a span. */
  readonly #ownersOf = new Map<readonly Member[], Map<string | undefined, Owners>>();
  /** The zone of each member. Empty unless the job is divided by zone. */
  readonly #zones: ReadonlyMap<NodeId, string>;
  /** All spans, in manifest order. */
  readonly spans: readonly Vertex[];
  /** See `runs.ts`. */
  readonly hasRuns: boolean;
  readonly #owners = new Map<string, NodeId>();
  readonly #owned = new Map<NodeId, Vertex[]>();
  #unreadable: readonly number[] | undefined;
  /** The owner of each hash bucket, keyed by the number of prefix bits. */
  readonly #ownersOfBuckets = new Map<number, readonly (NodeId | undefined)[]>();

  constructor(manifest: Manifest, view: View) {
    this.#manifest = manifest;
    this.#shape = treeShapeOf(manifest);
    this.#view = view;
    const isUnhealthy = (member: Member): boolean => member.state === "suspect" || member.demoted === true;
    this.#unhealthy = new Set(view.members.filter(isUnhealthy).map((member) => member.id));
    const compatible = view.members.filter(computes(manifest));
    this.#compatible = new Set(compatible.map((member) => member.id));
    this.#zones = new Map(manifest.zones === undefined ? [] : view.members.map(({ id, zone }) => [id, zone]));
    this.spans = spansOf(this.#shape, rootOf(this.#shape));
    this.hasRuns = hasRuns(manifest, this.spans, view);
    this.#assignSpans();
  }

  /** Returns the member that starts a span eagerly, or undefined if no member can read it. */
  ownerOf(span: Vertex): NodeId | undefined {
    return this.#owners.get(vertexName(span));
  }

  /** Members that own at least one span. */
  get owners(): ReadonlySet<NodeId> {
    return new Set(this.#owned.keys());
  }

  /** Returns a member's spans in manifest order. */
  spansOwnedBy(member: NodeId): readonly Vertex[] {
    return this.#owned.get(member) ?? [];
  }

  /**
   * Returns the members to pull a vertex from, in order, with unhealthy members last. For a span, that is its owner and
   * then the other holders in ring order. For a higher vertex, it is the owner of its first child and then all members
   * in ring order. Members in the vertex's zone precede those in other zones.
   */
  candidatesOf(vertex: Vertex): readonly NodeId[] {
    const holders = isSpan(this.#shape, vertex) ? this.#eligibleFor(vertex) : undefined;
    if (holders !== undefined && holders.length <= 1) return holders.map(({ id }) => id);
    const zone = this.#nameOf(vertex.zone) ?? this.#zones.get(this.#view.self);
    const order = partitioned(this.#ringOrder(vertex), (id) => this.#zones.get(id) === zone);
    if (holders !== undefined) {
      const eligible = new Set(holders.map((member) => member.id));
      const owner = this.ownerOf(vertex);
      return this.#unhealthyLast(
        preferring(
          owner,
          order.filter((id) => eligible.has(id)),
        ),
      );
    }
    return this.#unhealthyLast(preferring(this.#firstOwner(vertex), order));
  }

  /** Tests whether a vertex is restricted to another zone than this node's. */
  isRemote({ zone }: Vertex): boolean {
    return zone !== undefined && this.#nameOf(zone) !== this.#zones.get(this.#view.self);
  }

  /** Returns a member's zone if it differs from this node's. */
  remoteZoneOf(member: NodeId): string | undefined {
    const zone = this.#zones.get(member);
    return zone === this.#zones.get(this.#view.self) ? undefined : zone;
  }

  /**
   * Tests whether an idle member may take over a span of this source. A member in another zone may not, because the
   * partial would cross zones unmerged. The exception is a zone that has no share, because it joined during the job.
   */
  mayAssist(member: NodeId, source: string): boolean {
    const remote = this.remoteZoneOf(member);
    return !this.#manifest.zones?.some((zone) => zone.name === remote && shareOf(zone, source) > 0);
  }

  #nameOf(zone: number | undefined): string | undefined {
    return zone === undefined ? undefined : this.#manifest.zones?.[zone]?.name;
  }

  /**
   * Returns the members to pull a hash bucket from: the first one on the ring with spare capacity, then the rest in
   * ring order, with unhealthy members last.
   */
  candidatesOfBucket(bucket: HashBucket): readonly NodeId[] {
    return this.#unhealthyLast(preferring(this.#bucketOwners(bucket.bits)[bucket.prefix], this.#bucketOrder(bucket)));
  }

  #bucketOwners(bits: number): readonly (NodeId | undefined)[] {
    const known = this.#ownersOfBuckets.get(bits);
    if (known !== undefined) return known;
    const buckets = hashBuckets(bits);
    const compatible = fullView(this.#view).members.filter(
      (member) => this.#isCompatible(member) && !this.#unhealthy.has(member.id),
    );
    const weights = compatible.reduce((sum, member) => sum + weightOf(member), 0);
    const capacity = new Map(
      compatible.map((member) => [member.id, Math.ceil((buckets.length * weightOf(member)) / weights)]),
    );
    const owners = buckets.map((bucket) => {
      const owner = this.#bucketOrder(bucket).find((id) => (capacity.get(id) ?? 0) > 0);
      if (owner !== undefined) capacity.set(owner, (capacity.get(owner) ?? 0) - 1);
      return owner;
    });
    this.#ownersOfBuckets.set(bits, owners);
    return owners;
  }

  /** A single bucket is merged in this node's zone, to avoid sending this zone's groups to another zone and back. */
  #bucketOrder({ bits, prefix }: HashBucket): readonly NodeId[] {
    const order = ringOf(this.#view).orderFrom(ringHash(`${this.#manifest.jobId}\0part\0${bits}\0${prefix}`));
    const compatible = order.filter((id) => this.#compatible.has(id));
    return bits > 0 ? compatible : partitioned(compatible, (id) => this.remoteZoneOf(id) === undefined);
  }

  /** Returns the manifest indexes of files that no live member can read. */
  unreadableFiles(): readonly number[] {
    this.#unreadable ??= this.#manifest.files.flatMap((file, at) =>
      this.#holders(file).length === 0 && !isDropped(this.#manifest, file) ? [at] : [],
    );
    return this.#unreadable;
  }

  #firstOwner(vertex: Vertex): NodeId | undefined {
    let first = vertex;
    while (!isSpan(this.#shape, first)) {
      const child = childrenOf(this.#shape, first)[0];
      if (child === undefined) return undefined;
      first = child;
    }
    return this.ownerOf(first);
  }

  #ringOrder(vertex: Vertex): readonly NodeId[] {
    const order = ringOf(this.#view).orderFrom(this.#positionOf(vertex));
    return order.filter((id) => this.#compatible.has(id));
  }

  #positionOf(vertex: Vertex): number {
    return positionOf(this.#shape, this.#manifest.files, vertex);
  }

  #unhealthyLast(order: readonly NodeId[]): readonly NodeId[] {
    return partitioned(order, (id) => !this.#unhealthy.has(id));
  }

  #eligibleFor(span: Vertex): readonly Member[] {
    const file = this.#shape.files.length === 0 ? undefined : this.#manifest.files[filesOf(this.#shape, span).first];
    return file === undefined
      ? fullView(this.#view).members.filter((member) => this.#isCompatible(member))
      : this.#holders(file);
  }

  /**
   * Suspect and degraded members own a span only if no healthy member can read it. Members in other zones own it only if
   * no such member is in the span's zone.
   */
  #ownersFor(span: Vertex): Owners {
    const eligible = this.#eligibleFor(span);
    const zone = this.#nameOf(this.#shape.zoneOf?.(span));
    const byZone = getOrCreate(this.#ownersOf, eligible, () => new Map());
    return getOrCreate(byZone, zone, () => {
      const healthy = narrowed(eligible, (member) => !this.#unhealthy.has(member.id));
      const members = narrowed(healthy, (member) => member.zone === zone);
      const weight = members.reduce((sum, member) => sum + weightOf(member), 0);
      return { members, ids: new Set(members.map(({ id }) => id)), weight };
    });
  }

  /** Returns every node with a shared source, or the one node with a private file. */
  #holders(file: ManifestEntry): readonly Member[] {
    const group = `${file.source}\0${file.node ?? ""}`;
    return getOrCreate(this.#eligible, group, () =>
      this.#view.members.filter((member) => holds(member, file, this.#view.self) && this.#isCompatible(member)),
    );
  }

  #isCompatible(member: Member): boolean {
    return isPlaced(member) && this.#compatible.has(member.id);
  }

  /** Assigns each span to the first eligible holder on the ring that has spare capacity. */
  #assignSpans(): void {
    const ring = ringOf(this.#view);
    const capacity = this.#capacities(this.spans);
    for (const span of this.spans) {
      const { ids, members } = this.#ownersFor(span);
      const bytes = bytesOf(this.#shape, span);
      // An exact share is rounded to the nearest span. Then some member always has capacity left.
      const minimums = this.hasRuns ? [bytes / 2, 0] : [bytes];
      const onRing = (position: number): NodeId | undefined => {
        for (const minimum of minimums) {
          const found = ring.firstFrom(position, (id) => ids.has(id) && (capacity.get(id) ?? 0) >= minimum);
          if (found !== undefined) return found;
        }
        return ring.firstFrom(position, (id) => ids.has(id));
      };
      const placed = this.hasRuns ? firstOfRun(span, this.#shape.spanLevel) : span;
      const owner = members.length <= 1 ? members[0]?.id : onRing(this.#positionOf(placed));
      if (owner === undefined) continue;
      capacity.set(owner, (capacity.get(owner) ?? 0) - bytes);
      this.#owners.set(vertexName(span), owner);
      getOrCreate(this.#owned, owner, () => []).push(span);
    }
  }

  /** Returns each member's capacity in bytes: its exact share with runs, or its bounded share in whole spans. */
  #capacities(spans: readonly Vertex[]): Map<NodeId, number> {
    const bytesOfOwners = new Map<Owners, number>();
    let largest = 0;
    for (const span of spans) {
      const bytes = bytesOf(this.#shape, span);
      largest = Math.max(largest, bytes);
      const owners = this.#ownersFor(span);
      bytesOfOwners.set(owners, (bytesOfOwners.get(owners) ?? 0) + bytes);
    }
    const shares = new Map<NodeId, number>();
    for (const [{ members, weight }, bytes] of bytesOfOwners) {
      for (const member of members) {
        shares.set(member.id, (shares.get(member.id) ?? 0) + (bytes * weightOf(member)) / weight);
      }
    }
    if (this.hasRuns) return shares;
    for (const [id, share] of shares) shares.set(id, Math.ceil((LOAD_BOUND * share) / largest - ROUNDING) * largest);
    return shares;
  }
}

/**
 * Placements cached per manifest. A node uses both the latest view and the stable view, and most view changes do not
 * affect placement.
 */
const MAX_CACHED_PLACEMENTS = 4;
const placements = new WeakMap<Manifest, Map<string, Placement>>();

/** Returns the placement of a manifest, cached across views with the same placement key. */
export function placementOf(manifest: Manifest, view: View): Placement {
  const known = getOrCreate(placements, manifest, () => new Map());
  return getOrCache(known, MAX_CACHED_PLACEMENTS, viewPlacementKey(view), () => new Placement(manifest, view));
}

function holds(member: Member, file: ManifestEntry, self: NodeId): boolean {
  if (file.source === "") return member.id === self;
  if (file.node !== null) return member.id === file.node;
  return member.sources.some((offer) => offer.shared && offer.name === file.source);
}

/** Returns the members that pass the test, or all of them if none does. */
function narrowed(members: readonly Member[], isPreferred: (member: Member) => boolean): readonly Member[] {
  const preferred = members.filter(isPreferred);
  return preferred.length > 0 ? preferred : members;
}

/** Moves the members that fail the test to the end. */
const partitioned = (order: readonly NodeId[], isFirst: (id: NodeId) => boolean): readonly NodeId[] =>
  order.every(isFirst) ? order : [...order.filter(isFirst), ...order.filter((id) => !isFirst(id))];

function preferring(first: NodeId | undefined, order: readonly NodeId[]): readonly NodeId[] {
  if (first === undefined || !order.includes(first)) return order;
  return [first, ...order.filter((id) => id !== first)];
}
