/** Distinguishes a member that is down from one that the network cuts off, by the probes of the other members. */

import { getOrCreate } from "../../base/get-or-create.js";
import { nameList } from "../../base/name-list.js";
import { type NodeHealth, ProbeOutcome } from "../../generated/logmr/v1/cluster.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { type Problem, problemOf } from "./diagnosis.js";
import { largePacketsProblem, lossText } from "./member-problems.js";

/** For each member's ID and each outcome, the names of the nodes whose probes had it. */
type Findings = Map<string, Map<ProbeOutcome, string[]>>;

/** Returns, by member ID, the problems that explain more than the member list does. */
export function networkProblems(
  members: readonly ListedMember[],
  nodes: readonly NodeHealth[],
): ReadonlyMap<string, Problem> {
  const names = new Map<string, string>(members.map(({ id, name }) => [id, name]));
  const findings: Findings = new Map();
  for (const node of nodes) {
    for (const { id, outcome } of node.probes) {
      const outcomes = getOrCreate(findings, id, () => new Map());
      getOrCreate(outcomes, outcome, () => []).push(names.get(node.id) ?? node.id);
    }
  }
  if (findings.size === 0) return new Map();
  return new Map(
    members.flatMap((member) => {
      const problem = problemFrom(findings.get(member.id) ?? new Map(), member, members);
      return problem === undefined ? [] : [[member.id, problem]];
    }),
  );
}

function problemFrom(
  outcomes: ReadonlyMap<ProbeOutcome, readonly string[]>,
  member: ListedMember,
  members: readonly ListedMember[],
): Problem | undefined {
  const { name: node, listen, grpc, state, away, awaitedMs } = member;
  const observers = (outcome: ProbeOutcome): string => nameList(outcomes.get(outcome) ?? []);
  if (outcomes.has(ProbeOutcome.SMALL_PACKETS))
    return largePacketsProblem(
      node,
      `It is running, but only small packets pass between it and ${observers(ProbeOutcome.SMALL_PACKETS)}.`,
    );
  if (state !== "dead" || awaitedMs !== undefined || member.restricted) return undefined;
  const loss = lossText(member, members);
  const check = `the routes and firewalls between the members, for ${listen} and ${grpc}`;
  if (outcomes.has(ProbeOutcome.RUNNING))
    return problemOf("node-cut-off", { node }, [
      `${node} is running, but cut off by the network.`,
      `It responds to ${observers(ProbeOutcome.RUNNING)}, but has no peer-to-peer connection to the cluster. ${loss}`,
      `Check its log, and ${check}.`,
    ]);
  if (outcomes.has(ProbeOutcome.FROZEN))
    return problemOf("node-down", { node }, [
      `${node} is frozen.`,
      `Its machine accepts connections, but the node does not respond. ${loss}`,
      "Check the load of the machine, and restart the node if this lasts.",
    ]);
  if (outcomes.has(ProbeOutcome.STOPPED) || away === true) return undefined;
  // From one side, a partition looks the same as a machine without power.
  return problemOf("node-down", { node }, [
    `${node} is unreachable.`,
    `Either its machine is off, or it is cut off by the network. ${loss}`,
    `If the machine is running, check ${check}. If it no longer exists, see logmr members --help.`,
  ]);
}
