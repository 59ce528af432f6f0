/** The problems that the member list shows. The console also runs this in the browser, where that list is always current. */

import { describeSkew, shortDuration } from "../../base/duration.js";
import { nameList } from "../../base/name-list.js";
import { shellWord } from "../../base/shell-word.js";
import { restrictedNamesakes } from "../../cluster/namesakes.js";
import { LARGE_PACKETS_DROPPED, MTU_REMEDY, unreachedText } from "../../cluster/reachability/blocked-port.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { type Problem, problemOf } from "./diagnosis.js";

export const unresponsiveProblem = ({ name: node, grpc, restricted }: ListedMember): Problem =>
  problemOf("node-unresponsive", { node }, [
    `${node} is not responding.`,
    "It may be frozen, overloaded or cut off by the network.",
    `Check the machine and its ${restricted ? "connection to the full nodes" : `port ${grpc}`}, and restart the node if this lasts.`,
  ]);

export const largePacketsProblem = (node: string, detail: string): Problem =>
  problemOf("large-packets-dropped", { node }, [
    `The network path to ${node} drops large packets.`,
    detail,
    MTU_REMEDY,
  ]);

export function twinProblems({ name: node, grpc: address, twins = [] }: ListedMember): readonly Problem[] {
  const grpc = address || "the first machine";
  if (twins.length === 0) return [];
  return [
    problemOf("duplicate-identity", { node }, [
      `Several machines have the identity of ${node}.`,
      `Its data directory was copied. Queries read the logs at ${grpc}, and lack those at ${nameList(twins)}.`,
      `Start the copy once with --new-identity. If the other machine no longer exists, restart the node at ${grpc}.`,
    ]),
  ];
}

export const namesakeProblems = (members: readonly ListedMember[]): readonly Problem[] =>
  restrictedNamesakes(members).map(({ id, name: node }) =>
    problemOf("duplicate-name", { node }, [
      `Several members are named ${node}.`,
      "One of them is a restricted node, and results cannot tell its rows from those of the others.",
      `Give the full node another --name, or remove the restricted one: logmr members retire ${id}`,
    ]),
  );

/** Says which logs a result lacks without a member. */
export function lossText({ sources }: ListedMember, members: readonly ListedMember[]): string {
  const offers = members.flatMap((other) => (other.state === "alive" && !other.restricted ? other.sources : []));
  const lost = sources.filter(({ name, shared }) => !shared || !offers.some((offer) => offer.name === name));
  if (lost.length === 0) return "No logs are missing.";
  const hasStandIn = lost.some(
    ({ name, keptIn }) => keptIn && offers.some((offer) => offer.name === name && offer.keptIn === keptIn),
  );
  return `Its ${nameList(lost.map(({ name }) => `"${name}"`))} logs are unavailable${hasStandIn ? ", except for kept logs" : ""}.`;
}

function absenceProblem(member: ListedMember, members: readonly ListedMember[]): Problem {
  const { name: node, state, awaitedMs } = member;
  if (state === "suspect") return unresponsiveProblem(member);
  if (awaitedMs !== undefined) {
    const detail = `Queries wait for it for another ${shortDuration(awaitedMs)}.`;
    return problemOf("node-restarting", { node }, [
      `${node} is restarting.`,
      detail,
      "If it does not restart automatically, start it.",
    ]);
  }
  const remedy = `Start it with the same data directory${member.away ? "" : ", or check its firewall"}. If it is gone for good, run: logmr members retire ${shellWord(node)}`;
  return problemOf("node-down", { node }, [`${node} is down.`, lossText(member, members), remedy]);
}

/** `members` must not include those that have left. `probed` has more precise problems, by member ID. */
export function memberProblems(
  members: readonly ListedMember[],
  probed?: ReadonlyMap<string, Problem>,
): readonly Problem[] {
  return members.flatMap((member) => {
    const { name: node, state, blocked = [], clockSkewMs } = member;
    const found = probed?.get(member.id);
    if (found !== undefined) return found;
    if (state !== "alive") return absenceProblem(member, members);
    const ports = blocked.map((port) =>
      port.why === LARGE_PACKETS_DROPPED
        ? largePacketsProblem(node, `${unreachedText(port, members)}.`)
        : problemOf("port-blocked", { node }, [
            `The ${port.port} port of ${node} is unreachable.`,
            `${unreachedText(port, members)}.`,
            `Open the port, or start the node with --advertise ${port.cameFrom ?? "ADDRESS"}.`,
          ]),
    );
    if (clockSkewMs === undefined) return ports;
    const skew = problemOf("clock-skew", { node }, [
      `The clock of ${node} is ${describeSkew(clockSkewMs)}.`,
      "Time ranges and alert rules may miss its lines.",
      "Synchronize it with NTP.",
    ]);
    return [...ports, skew];
  });
}
