/** Judges the facts that a cluster has reported. It does no I/O. */

import { sum } from "../../analysis/series/statistics.js";
import { compare } from "../../base/compare.js";
import { LOW_DISK_SHARE } from "../../base/disk-space.js";
import { shortDuration } from "../../base/duration.js";
import { shellWord } from "../../base/shell-word.js";
import { DAY_MS } from "../../base/time-units.js";
import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import { EXPIRY_WARNING_MS } from "../../credentials/expiry.js";
import type { GetHealthResponse, KeeperHealth, NodeHealth } from "../../generated/logmr/v1/cluster.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { type Diagnosis, type KeptSource, type Problem, problemOf, type Retention, worstFirst } from "./diagnosis.js";
import { percentText, sentenceOf } from "./findings-text.js";
import { keeperProblems, keepingOf, unmatchedGlobs } from "./keeper-problems.js";
import { loadProblems, silentButBusy } from "./load-problems.js";
import { memberProblems, namesakeProblems, twinProblems, unresponsiveProblem } from "./member-problems.js";
import { networkProblems } from "./network-problems.js";
import { ruleProblems } from "./rule-problems.js";
import { versionProblems } from "./version-problems.js";

const MAX_LARGEST = 20;

export interface ClusterFacts extends GetHealthResponse {
  readonly members: readonly ListedMember[];
  readonly rules: readonly ListedRule[];
  /** The ID of the responding node, if it has yet to reach its cluster. */
  readonly joining?: string | undefined;
  /** The ID of the responding node, if it is restricted. */
  readonly restrictedSelf?: string | undefined;
}

type NodeKeeper = KeeperHealth & { readonly node: string };

const { compare: compareNumbered } = new Intl.Collator("en", { numeric: true });

export function diagnose({ nodes, outdated, nowMs, rules, joining, ...facts }: ClusterFacts): Diagnosis {
  const members = facts.members
    .filter(({ state }) => state !== "left")
    .sort((left, right) => compareNumbered(left.name, right.name));
  const reports = new Map(nodes.map((health) => [health.id, health]));
  const probed = new Map([...silentButBusy(members, nodes), ...networkProblems(members, nodes)]);
  const problemsOf = (member: ListedMember): readonly Problem[] => {
    const health = reports.get(member.id);
    if (outdated.includes(member.id)) return [];
    // The member list shows why the others have not responded.
    if (health === undefined)
      return member.state === "alive" && !member.blocked?.length && !probed.has(member.id)
        ? [unresponsiveProblem(member)]
        : [];
    const load = loadProblems(member, health, nodes);
    const isBusy = probed.get(member.id)?.code === "node-busy" || load.some(({ code }) => code === "node-busy");
    const unreadable = health.unreadable.filter(({ isTimeout }) => !(isBusy && isTimeout));
    return [...load, ...nodeProblems(member.name, { ...health, unreadable })];
  };
  const keepers = members.flatMap(
    ({ id, name }) => reports.get(id)?.keepers.map((keeper) => ({ ...keeper, node: name })) ?? [],
  );
  const kept = [...new Set(keepers.map(({ source }) => source))].sort();
  const keepersOf = (name: string): readonly NodeKeeper[] => keepers.filter(({ source }) => source === name);
  const unchecked = members.filter(({ id }) => !hasListedKeepers(reports.get(id))).flatMap(({ sources }) => sources);
  // A glob may match only on a node that has not reported its keepers.
  const fullyChecked = kept.filter((source) => !unchecked.some(({ name }) => name === source));
  const problems = worstFirst([
    ...memberProblems(members, probed),
    ...members.flatMap(twinProblems),
    ...namesakeProblems(members),
    ...members.filter(({ id }) => id === facts.restrictedSelf).map(restrictedProblem),
    ...members.filter(({ id }) => id === joining).map(notJoinedProblem),
    ...versionProblems(members),
    ...members.flatMap(problemsOf),
    ...fullyChecked.flatMap((source) => unmatchedGlobs(source, keepersOf(source))),
    ...ruleProblems(rules, nowMs),
    ...certificateProblems(nodes, nowMs),
  ]);
  const affected = new Set(problems.map(({ node }) => node));
  const offered = members.flatMap(({ id, sources }) => (hasListedKeepers(reports.get(id)) ? sources : []));
  return {
    nodes: {
      total: members.length,
      healthy: members.filter(({ id, name }) => reports.has(id) && !affected.has(name)).length,
    },
    problems,
    keeping: keepers.map((keeper) => keepingOf(keeper.node, keeper)),
    sources: kept.map((source) => keptSourceOf(source, keepersOf(source))),
    unkept: [...new Set(offered.flatMap(({ name }) => (kept.includes(name) ? [] : name)))].sort(),
  };
}

const hasListedKeepers = (health: NodeHealth | undefined): boolean =>
  health?.stalledKeepers.length === 0 && health.load?.isStarved !== true;

const restrictedProblem = ({ name }: ListedMember): Problem =>
  problemOf("node-restricted", {}, [
    `Only ${name} was checked.`,
    "It is a restricted node, which cannot see the rest of its cluster.",
    "To check the cluster, run this on a full node, or use logmr login.",
  ]);

const notJoinedProblem = (member: ListedMember): Problem =>
  problemOf("node-not-joined", { node: member.name }, [
    `${member.name} has not joined its cluster.`,
    // Only a restricted node has no address.
    member.grpc === ""
      ? "It has no link to a full node, so the cluster's queries lack its logs."
      : "It refuses queries until it reaches a member.",
    "If this lasts, check its log, which names the addresses that it cannot reach.",
  ]);

function nodeProblems(node: string, health: NodeHealth): readonly Problem[] {
  const { keepers, stalledKeepers, unreadable, freeDisk = 1, kubernetesProblem } = health;
  const problems = [
    ...keepers.flatMap((keeper) => keeperProblems(node, keeper, freeDisk)),
    ...stalledKeepers.map((source) =>
      problemOf("keeper-stalled", { node, source }, [
        `Keeping "${source}" has stalled on ${node}.`,
        "Its thread has crashed, or is waiting for a disk.",
        "Check the node's log and disks, and restart it if this lasts.",
      ]),
    ),
    ...unreadable.map(({ source, count, path, problem }) =>
      problemOf("logs-unreadable", { node, source }, [
        `${node} cannot read ${count === 1 ? "" : `${count} `}logs of "${source}".`,
        sentenceOf(path === "**" || path === "*" ? problem : `"${path}" ${problem}`),
        "Make sure that they exist and that the node's user may read them, or omit them with --exclude.",
      ]),
    ),
  ];
  if (freeDisk < LOW_DISK_SHARE)
    problems.push(
      problemOf("disk-low", { node }, [
        `The disk of ${node} has ${percentText(freeDisk)} free.`,
        "Once it is full, the node cannot cache results or store jobs.",
        "Free space on the disk of its data directory.",
      ]),
    );
  if (kubernetesProblem !== "")
    problems.push(
      problemOf("kubernetes-api", { node }, [
        `${node} cannot read pods from the Kubernetes API.`,
        sentenceOf(kubernetesProblem),
        "Check that the API server is reachable, and that the service account may list and watch pods.",
      ]),
    );
  return problems;
}

/** A user's latest certificate counts, whichever node has seen it. */
function certificateProblems(nodes: readonly NodeHealth[], nowMs: number): readonly Problem[] {
  const latest = new Map(
    nodes.flatMap(({ certificates }) => Object.entries(certificates)).sort((left, right) => left[1] - right[1]),
  );
  return [...latest].flatMap(([user, expiresMs]) => {
    const leftMs = expiresMs - nowMs;
    if (Math.abs(leftMs) >= EXPIRY_WARNING_MS) return [];
    const when = leftMs > 0 ? `expires in ${shortDuration(leftMs)}` : `expired ${shortDuration(-leftMs)} ago`;
    return problemOf("certificate-expiring", {}, [
      `The certificate of ${user} ${when}.`,
      "Nodes refuse expired certificates.",
      `Run logmr cluster token --user ${shellWord(user)} and sign in again, or revoke the user.`,
    ]);
  });
}

function keptSourceOf(source: string, keepers: readonly NodeKeeper[]): KeptSource {
  const sizes = new Map<string, number>();
  for (const { name, storedBytes } of keepers.flatMap(({ largest }) => largest))
    sizes.set(name, (sizes.get(name) ?? 0) + storedBytes);
  const quotas = keepers.flatMap(({ node, quotas: own }) =>
    own.flatMap((quota) => (quota.ageMs === 0 ? [] : { ...quota, node })),
  );
  const retentionOf = (glob: string): Retention => {
    const same = quotas.filter((quota) => quota.glob === glob);
    const rates = same.flatMap(({ dailyBytes }) => dailyBytes ?? []);
    const [tightest] = same
      .flatMap(({ node, capacityBytes, dailyBytes }) =>
        capacityBytes !== undefined && dailyBytes ? { node, days: capacityBytes / dailyBytes } : [],
      )
      .sort((left, right) => left.days - right.days);
    return {
      glob: glob || null,
      days: Math.min(...same.map(({ ageMs }) => ageMs)) / DAY_MS,
      bytesPerDay: rates.length === 0 ? null : Math.round(sum(rates)),
      daysThatFit: tightest?.days ?? null,
      node: tightest?.node ?? null,
    };
  };
  return {
    source,
    nodes: keepers.length,
    storedBytes: sum(keepers.map(({ storedBytes }) => storedBytes)),
    lagSeconds: Math.round(Math.max(...keepers.map(({ lagMs }) => lagMs)) / 1000),
    retention: [...new Set(quotas.map(({ glob }) => glob))].map(retentionOf),
    largest: Array.from(sizes, ([name, storedBytes]) => ({ name, storedBytes }))
      .sort((left, right) => right.storedBytes - left.storedBytes || compare(left.name, right.name))
      .slice(0, MAX_LARGEST),
  };
}
