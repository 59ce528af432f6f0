/** Ports that other members cannot connect to. The affected member publishes them in its own record. */

import type { NodeId } from "../../base/ids.js";
import { nameList } from "../../base/name-list.js";

/** The peer-to-peer port carries control messages, and the gRPC port carries data. */
export type PortKind = "peer-to-peer" | "gRPC";

/** A connection failure, as observed by one node. */
export interface PortProblem {
  readonly port: PortKind;
  /** The advertised `HOST:PORT`. */
  readonly address: string;
  /** For example, `timeout` or `refused`. */
  readonly why: string;
  /** The source address of the member's connections, if it differs from the advertised host. */
  readonly cameFrom?: string;
}

/** The value of `why` for a path that delivers only small packets. */
export const LARGE_PACKETS_DROPPED = "large packets are dropped";
export const MTU_REMEDY = "Lower the MTU of the interface or tunnel, clamp the TCP MSS, or allow ICMP on the path.";

export interface BlockedPort extends PortProblem {
  /** Sorted IDs of the members that cannot reach the port. */
  readonly from: readonly NodeId[];
}

const problemText = ({ port, address, why, cameFrom }: PortProblem): string =>
  [port, address, why, cameFrom ?? ""].join(" ");

export const isSameProblem = (left: PortProblem | undefined, right: PortProblem | undefined): boolean =>
  left === right || (left !== undefined && right !== undefined && problemText(left) === problemText(right));

/** Groups identical problems. */
export function blockedPorts(problems: ReadonlyMap<NodeId, PortProblem>): readonly BlockedPort[] {
  const found = new Map<string, BlockedPort>();
  for (const from of [...problems.keys()].sort()) {
    const problem = problems.get(from);
    if (problem === undefined) continue;
    const key = problemText(problem);
    found.set(key, { ...problem, from: [...(found.get(key)?.from ?? []), from] });
  }
  return [...found.values()];
}

type NamedMembers = readonly { readonly id: NodeId; readonly name: string }[];

/** Returns the start of {@link blockedText}, without advice. */
export function unreachedText({ port, address, why, from }: BlockedPort, members: NamedMembers): string {
  const names = from.map((id) => members.find((member) => member.id === id)?.name ?? id);
  return `${nameList(names)} cannot reach ${address} (${port}, ${why})`;
}

/**
 * Describes a problem, as in `web-1 and web-2 cannot reach 10.0.0.7:7401 (gRPC, timeout): is it blocked?`. `members`
 * supplies the names.
 */
export function blockedText(blocked: BlockedPort, members: NamedMembers): string {
  const { cameFrom } = blocked;
  const problem = unreachedText(blocked, members);
  if (blocked.why === LARGE_PACKETS_DROPPED) return `${problem}: check the MTU`;
  return cameFrom === undefined
    ? `${problem}: is it blocked?`
    : `${problem}; this node's connections come from ${cameFrom}: start it with --advertise ${cameFrom}, or open the port`;
}

/** Completes a sentence that starts with the name of a running member that this node cannot call. */
export const blockageText = ({ address, why }: PortProblem): string =>
  `is running, but its gRPC port ${address} is unreachable (${why})`;

/** Returns a clause such as `open 10.0.0.7:7401 in the firewall …`. */
export const blockageRemedy = ({ address, why }: PortProblem): string =>
  why === LARGE_PACKETS_DROPPED
    ? `lower the MTU on the path to ${address}`
    : `open ${address} in the firewall or correct that node's --advertise`;
