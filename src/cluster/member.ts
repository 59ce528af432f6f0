/** Member records and views. */

import { getOrCreate } from "../base/get-or-create.js";
import type { NodeId } from "../base/ids.js";
import type { BlockedPort, PortProblem } from "./reachability/blocked-port.js";

/** Version of the messages that cross semantics versions, such as member records. They only gain optional fields. */
export const PROTOCOL_VERSION = 3;

/** Number of incarnations reserved for each run of a node. */
export const INCARNATIONS_PER_GENERATION = 1_000_000;

/** Returns the generation of an incarnation. A generation is one run of a node; refutations do not change it. */
export const generationOf = (incarnation: number): number => Math.floor(incarnation / INCARNATIONS_PER_GENERATION);

export type MemberState = "alive" | "suspect" | "dead" | "left";

/** A named log directory on a node. `shared` means that every node with this source sees the same files. */
export interface SourceOffer {
  readonly name: string;
  readonly shared: boolean;
  /** True if this node sees different files in the shared source than the holders that queries use. */
  readonly isUnlike?: boolean;
  /** True for a bucket or URL. Its holders cannot differ and listing it costs requests, so their lists are not compared. */
  readonly isRemote?: boolean;
  /** True for a journal. Each glob lists files of its own, so two globs can have the same records under different paths. */
  readonly isJournal?: boolean;
  /** A digest of `--keep-in`, if the source is kept there. Nodes with the same value can stand in for each other. */
  readonly keptIn?: string;
}

/** A node's description of itself. A higher incarnation replaces a lower one. */
export interface NodeDescription {
  readonly id: NodeId;
  readonly name: string;
  /** Increases on every start and every refutation. Persisted across restarts. */
  readonly incarnation: number;
  /** `HOST:PORT` of the libp2p, gRPC and HTTP listeners. */
  readonly listen: string;
  readonly grpc: string;
  readonly http: string;
  /** Number of scan threads, which is the node's weight on the ring. */
  readonly threads: number;
  readonly zone: string;
  readonly sources: readonly SourceOffer[];
  readonly protocolVersion: number;
  readonly semanticsVersion: number;
  /** The node has `--allow-code`. No other node works on a job with user code. */
  readonly allowsCode?: boolean;
  /** The release, such as `0.2.0`. Absent in release 0.1. */
  readonly version?: string;
  /** The member is forgotten when it stops or dies, so it has no private sources and stores no replicas. */
  readonly ephemeral?: boolean;
  /** The member retires absent members that have its name and an earlier `createdMs`. */
  readonly replacesDead?: boolean;
  /** A newer member with its name and `replacesDead` has run at the same time, so the two are different machines. */
  readonly hasNamesake?: boolean;
  /** Where the member runs: an ID of the Kubernetes cluster, and the name of the Kubernetes node. */
  readonly kubernetes?: { readonly cluster: string; readonly node: string };
  /** When the node's identity was created, as Unix milliseconds by its own clock. Absent in release 0.1. */
  readonly createdMs?: number;
  /** The node is degraded and gets only work that no other node can do. Absent when it is healthy. */
  readonly demoted?: boolean;
  /** The cluster ID: 20 hex digits. Absent in protocol version 2. */
  readonly cluster?: string;
  /** True until another member first reaches this node's gRPC port. */
  readonly isUntried?: boolean;
  /** Ports that other members cannot reach. Absent if there are none. */
  readonly blocked?: readonly BlockedPort[];
  /** The gRPC addresses of other processes that have used this identity, and whose logs queries therefore lack. */
  readonly twins?: readonly string[];
  /** Only with `twins`: the identity began at another address, so this node may have displaced its original. */
  readonly mayBeCopy?: boolean;
  /** Set for a restricted node. Its gateways write its record. */
  readonly restricted?: Restriction;
}

export interface Restriction {
  /** The sources that its certificate permits. */
  readonly sources: readonly string[];
  /** The full nodes to which it is linked. */
  readonly gateways: readonly NodeId[];
  /** The ID of the Kubernetes cluster that has proven its name. */
  readonly provenIn?: string;
  /** Tells two processes with this identity apart. Absent before the first link. */
  readonly process?: string;
  /** How far its clock is ahead of the cluster's, or behind if negative, by its own measurement. Absent if that is negligible. */
  readonly clockSkewMs?: number;
}

export const MAX_GATEWAYS = 3;
export const MAX_RESTRICTED_SOURCES = 16;

/** Each address in the record of a restricted node. */
export const NO_ADDRESS = "0.0.0.0:0";

/** Whether a member gossips, stores jobs and rules, and merges the partials of others. */
export const isFull = ({ restricted }: { readonly restricted?: unknown }): boolean => restricted === undefined;

/** Says in a message where a member is. */
export const addressText = (member: NodeDescription): string => (isFull(member) ? member.grpc : "restricted");

/** The name under which a member's segments are stored. A restricted node that chose its own name must not inherit any by that. */
export const keeperName = (member: Pick<NodeDescription, "id" | "name" | "restricted">): string =>
  isFull(member) || member.restricted?.provenIn !== undefined ? member.name : `${member.name}@${member.id}`;

/** A machine image can have any number of copies. A record names only the first ones. */
export const MAX_TWINS = 8;

/** With the state `left`, marks a retired member. No other record can replace this incarnation. */
const RETIRED_INCARNATION = Number.MAX_SAFE_INTEGER;

export const isRetired = ({ state, incarnation }: Pick<Member, "state" | "incarnation">): boolean =>
  state === "left" && incarnation === RETIRED_INCARNATION;

/** Who retired a member, and when. */
export interface Retirement {
  /** Name of the node that received the request. */
  readonly by: string;
  /** Unix time in milliseconds, by that node's clock. */
  readonly atMs: number;
}

/** Returns the tombstone of a retired member, which every node keeps forever. */
export const retiredRecord = (member: NodeDescription, { by, atMs }: Retirement): Member => ({
  id: member.id,
  name: member.name,
  incarnation: RETIRED_INCARNATION,
  listen: "",
  grpc: "",
  http: "",
  threads: 0,
  zone: "",
  sources: [],
  protocolVersion: member.protocolVersion,
  semanticsVersion: member.semanticsVersion,
  state: "left",
  retired: { by, atMs },
  ...(member.restricted && { restricted: { ...member.restricted, sources: [], gateways: [] } }),
});

/** Announced during a graceful shutdown: the node is expected back, and queries over its private files wait for it. */
export interface Away {
  /** How long to wait, measured from the shutdown. */
  readonly returnMs: number;
}

export interface Member extends NodeDescription {
  readonly state: MemberState;
  /** Only with the state `dead`. */
  readonly away?: Away;
  /** Only with the state `left`: an operator retired the member. */
  readonly retired?: Retirement;
  /** Only with the state `left`: the member was ephemeral or timed out under `--gone-after`, but may still rejoin. */
  readonly gone?: boolean;
}

/** Returns the record of a member that is no longer expected back. */
export const goneRecord = ({ away: _away, ...member }: Member): Member => ({ ...member, state: "left", gone: true });

/** Tests whether an ephemeral member has stopped or died. Its record remains briefly, but is not part of any view. */
export const hasDeparted = ({ ephemeral, gone }: Member): boolean => ephemeral === true && gone === true;

/** The cluster as one node sees it: all known members, including that node, sorted by ID. */
export interface View {
  readonly self: NodeId;
  readonly members: readonly Member[];
  /** Absent members that are expected back soon. It may be empty or omitted. */
  readonly awaited?: ReadonlySet<NodeId>;
  /** The running members that this node cannot call directly. Omitted if there are none. */
  readonly obstacles?: ReadonlyMap<NodeId, Obstacle>;
  /** Only in a work view: the members that count as dead although they are running. See `work-view.ts`. */
  readonly otherVersions?: ReadonlySet<NodeId>;
}

const fullViews = new WeakMap<View, View>();

/** Returns a view without its restricted members. */
export const fullView = (view: View): View =>
  getOrCreate(fullViews, view, () => {
    const members = view.members.filter(isFull);
    if (members.length === view.members.length) return view;
    return { ...view, members, awaited: new Set(members.flatMap(({ id }) => (view.awaited?.has(id) ? id : []))) };
  });

const membersById = new WeakMap<View, ReadonlyMap<string, Member>>();

export const memberIn = (view: View, id: string): Member | undefined =>
  getOrCreate(membersById, view, () => new Map(view.members.map((member) => [member.id, member]))).get(id);

export const isRestrictedIn = (view: View, id: string): boolean =>
  fullView(view) !== view && memberIn(view, id)?.restricted !== undefined;

export interface Obstacle {
  readonly problem: PortProblem;
  /** The member that carries this node's calls. Without one, they fail at once. */
  readonly relay: Member | undefined;
  /** The state of direct calls: `working` if an established connection carries them. `failing` may also be a crash. */
  readonly calls: "working" | "failing" | "blocked";
}

/** Returns a member's blocked ports. Its record lacks this node's report if no message reaches it either. */
export function blockedPortsOf({ self, obstacles }: View, { id, state, blocked = [] }: Member): readonly BlockedPort[] {
  const obstacle = obstacles?.get(id);
  if (state !== "alive" || obstacle?.calls !== "blocked" || blocked.some(({ from }) => from.includes(self)))
    return blocked;
  return [...blocked, { ...obstacle.problem, from: [self] }];
}

/** Returns why this node cannot call a running member at all, or undefined if it may. */
export function blockageOf({ obstacles }: Pick<View, "obstacles">, id: NodeId): PortProblem | undefined {
  const obstacle = obstacles?.get(id);
  return obstacle?.relay === undefined ? obstacle?.problem : undefined;
}

/** Tests whether this node cannot call a member at all. A restricted member is blocked if all of its gateways are. */
export function isBlockedIn(view: View, id: NodeId): boolean {
  if (view.obstacles === undefined) return false;
  const gateways = memberIn(view, id)?.restricted?.gateways ?? [];
  return (gateways.length > 0 ? gateways : [id]).every((called) => blockageOf(view, called) !== undefined);
}

/** Looks up a member to call. Returns undefined for a retired member, which has no addresses. */
export const callableMember = ({ members }: View, id: string): Member | undefined =>
  members.find((member) => member.id === id && !isRetired(member));
