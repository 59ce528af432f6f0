/** Distinguishes a member that is busy from one that is frozen or down, and reports refused queries. */

import { type NodeHealth, ProbeOutcome } from "../../generated/logmr/v1/cluster.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { type Problem, problemOf } from "./diagnosis.js";

const busyProblem = (node: string, detail: string): Problem =>
  problemOf("node-busy", { node }, [
    `${node} is running, but too busy to keep up.`,
    `${detail} Console searches may omit its logs, and commands and rules wait for it.`,
    "Find what uses the CPU or the disk of its machine, or raise the node's CPU limit. A restart does not help.",
  ]);

/** Returns, by member ID, the members that have not reported, or are suspect, although they are only short of CPU. */
export function silentButBusy(
  members: readonly ListedMember[],
  nodes: readonly NodeHealth[],
): ReadonlyMap<string, Problem> {
  const reported = new Set(nodes.map(({ id }) => id));
  const degraded = new Set(nodes.flatMap(({ load }) => load?.degradedMembers ?? []));
  const probes = nodes.flatMap((node) => node.probes);
  const responding = new Set(probes.flatMap(({ id, outcome }) => (outcome === ProbeOutcome.RUNNING ? id : [])));
  const isBusy = ({ id, state, blocked = [] }: ListedMember): boolean => {
    if (!degraded.has(id) || blocked.length > 0) return false;
    if (state !== "alive") return state === "suspect" && (reported.has(id) || responding.has(id));
    // A busy member can freeze too, and it takes the others a while to suspect it.
    return !reported.has(id) && !probes.some((probe) => probe.id === id && probe.outcome === ProbeOutcome.FROZEN);
  };
  return new Map(members.filter(isBusy).map(({ id, name }) => [id, busyProblem(name, "It responds very slowly.")]));
}

/** Returns the problems of a member that has reported. `nodes` are all reports. */
export function loadProblems(
  { id, name: node, state }: ListedMember,
  { load }: NodeHealth,
  nodes: readonly NodeHealth[],
): readonly Problem[] {
  const wasLate = nodes.some((other) => other.load?.lateMembers.includes(id));
  const detail = load?.isStarved === true ? "It is short of CPU." : "It was late for searches in the last minute.";
  const busy = state === "alive" && (wasLate || load?.isStarved === true) ? [busyProblem(node, detail)] : [];
  const refused = load?.refusedQueries ?? 0;
  if (refused === 0) return busy;
  const refusals = problemOf("queries-refused", { node }, [
    `${node} has refused ${refused === 1 ? "1 query" : `${refused} queries`} in the last minute.`,
    "The cluster receives more searches than it can answer. It answers the newest, and recovers when the load drops.",
    "Find the source of the load with logmr jobs, search shorter time ranges, or give the nodes more CPU.",
  ]);
  return [...busy, refusals];
}
