/** Converts members and sources to and from the wire format. */

import type { NodeId } from "../base/ids.js";
import { nameOfKeeper } from "../base/ids.js";
import type { Member, MemberState, SourceOffer } from "../cluster/member.js";
import { isFull } from "../cluster/member.js";
import type { BlockedPort } from "../cluster/reachability/blocked-port.js";
import {
  type BlockedPort as WireBlockedPort,
  type Member as WireMember,
  type SourceFile as WireSourceFile,
  MemberState as WireState,
} from "../generated/logmr/v1/cluster.js";
import type { SourceFile } from "../planner/finding/source-files.js";
import { lastTimeOf } from "../sources/sampling/time-span.js";

const STATES = {
  alive: WireState.ALIVE,
  suspect: WireState.SUSPECT,
  dead: WireState.DEAD,
  left: WireState.LEFT,
} as const satisfies Record<MemberState, WireState>;

/** A member's source. The size is present only for a private source, as last seen by the responding node. */
interface ListedSource extends SourceOffer {
  readonly files?: number;
  readonly bytes?: number;
}

/** A member in a ListMembers response. */
export interface ListedMember extends Omit<Member, "away" | "sources" | "gone" | "restricted"> {
  /** The member serves only its own logs. Its addresses are empty. Absent if false. */
  readonly restricted?: true;
  /** The IDs of the full nodes to which a restricted member is linked. */
  readonly gateways?: readonly string[];
  readonly sources: readonly ListedSource[];
  /** The member shut down gracefully and is expected back. Absent if false. */
  readonly away?: true;
  /** How long the member has been dead or away, counting only the responding node's uptime. Absent if it is present. */
  readonly absentMs?: number;
  /** How much longer queries will wait for the member's files. Absent if they do not wait. */
  readonly awaitedMs?: number;
  /** How far its clock is ahead of the cluster's median, or behind if negative. Absent if the skew is negligible. */
  readonly clockSkewMs?: number;
}

/** A node's local observations about a member, which are not part of the member record. */
export interface MemberNotes {
  readonly absentMs: number;
  readonly awaitedMs: number;
  readonly clockSkewMs: number;
  /** The last known size of one of the member's private sources. */
  readonly lastSeen: (source: string) => { readonly files: number; readonly bytes: number } | undefined;
}

/** The value of the public field `revisions`. Without it, a client of 0.9 refuses masks, computed fields and `doctor`. */
const REVISIONS = { "release:0.8": 1 };

export function memberToWire(member: Member, { absentMs, awaitedMs, clockSkewMs, lastSeen }: MemberNotes): WireMember {
  return {
    id: member.id,
    name: member.name,
    state: STATES[member.state],
    listen: member.listen,
    grpc: member.grpc,
    http: member.http,
    zone: member.zone,
    threads: member.threads,
    incarnation: BigInt(member.incarnation),
    sources: member.sources.map(({ name, shared, keptIn }) => {
      const seen = shared ? undefined : lastSeen(name);
      return { name, shared, keptIn, files: seen?.files, bytes: seen && BigInt(seen.bytes) };
    }),
    protocolVersion: member.protocolVersion,
    semanticsVersion: member.semanticsVersion,
    version: member.version ?? "",
    revisions: REVISIONS,
    ephemeral: member.ephemeral === true,
    away: member.away !== undefined,
    absentMs: BigInt(Math.round(absentMs)),
    awaitedMs: BigInt(Math.round(awaitedMs)),
    clockSkewMs: BigInt(clockSkewMs),
    retired: member.retired && { by: member.retired.by, atMs: BigInt(member.retired.atMs) },
    restricted: !isFull(member),
    gateways: member.state === "alive" ? [...(member.restricted?.gateways ?? [])] : [],
    twins: [...(member.twins ?? [])],
    cluster: member.cluster ?? "",
    blocked: (member.blocked ?? []).map((port) => ({ ...port, from: [...port.from], cameFrom: port.cameFrom ?? "" })),
  };
}

export function memberFromWire(wire: WireMember): ListedMember {
  const states = Object.keys(STATES) as MemberState[];
  return {
    id: wire.id as NodeId,
    name: wire.name,
    state: states.find((state) => STATES[state] === wire.state) ?? "suspect",
    listen: wire.listen,
    grpc: wire.grpc,
    http: wire.http,
    zone: wire.zone,
    threads: wire.threads,
    incarnation: Number(wire.incarnation),
    sources: wire.sources.map(({ name, shared, keptIn, files, bytes }) => ({
      name,
      shared,
      ...(keptIn === undefined ? {} : { keptIn }),
      ...(files === undefined ? {} : { files, bytes: Number(bytes ?? 0n) }),
    })),
    protocolVersion: wire.protocolVersion,
    semanticsVersion: wire.semanticsVersion,
    ...(wire.version === "" ? {} : { version: wire.version }),
    ...(wire.ephemeral ? { ephemeral: true } : {}),
    ...(wire.away ? { away: true } : {}),
    ...(wire.absentMs > 0n ? { absentMs: Number(wire.absentMs) } : {}),
    ...(wire.awaitedMs > 0n ? { awaitedMs: Number(wire.awaitedMs) } : {}),
    ...(wire.clockSkewMs === 0n ? {} : { clockSkewMs: Number(wire.clockSkewMs) }),
    ...(wire.retired === undefined ? {} : { retired: { by: wire.retired.by, atMs: Number(wire.retired.atMs) } }),
    ...(wire.twins.length === 0 ? {} : { twins: wire.twins }),
    ...(wire.restricted && { restricted: true, gateways: wire.gateways, listen: "", grpc: "", http: "" }),
    ...(wire.cluster === "" ? {} : { cluster: wire.cluster }),
    ...(wire.blocked.length === 0 ? {} : { blocked: wire.blocked.map(blockedFromWire) }),
  };
}

const blockedFromWire = ({ port, address, why, from, cameFrom }: WireBlockedPort): BlockedPort => ({
  port: port === "gRPC" ? port : "peer-to-peer",
  address,
  why,
  from: from as NodeId[],
  ...(cameFrom === "" ? {} : { cameFrom }),
});

export function sourceFileToWire(file: SourceFile): WireSourceFile {
  const { keptNode, isKept = false, firstMs } = file.description;
  const running = file.holders.filter(({ state }) => state !== "dead");
  return {
    name: file.source,
    path: file.description.path,
    bytes: BigInt(file.description.size),
    holders: keptNode === undefined ? running.map(({ name }) => name) : [nameOfKeeper(keptNode)],
    format: file.description.format,
    shared: file.node === null,
    tailBytes: BigInt(file.description.size - (file.description.holeSize ?? 0) - file.description.scanSize),
    firstMs,
    lastMs: lastTimeOf(file.description),
    kept: isKept,
    keeping: file.description.isBeingKept,
  };
}
