/** Requests the facts that `logmr doctor` judges. */

import { setTimeout as sleep } from "node:timers/promises";
import { ClusterService, ProbeOutcome } from "../../generated/logmr/v1/cluster.js";
import { includesPartOf } from "../../job/source-rights.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import type { ListedCluster } from "../remote/node-client.js";
import type { RoamingClient } from "../remote/roaming-client.js";
import type { ClusterFacts } from "./diagnose.js";

/** A node accepts calls a moment before it has reached its peers. */
const JOIN_WAIT_MS = 10_000;
/** A node that has run for longer than this is not just starting. */
const STARTING_MS = 30_000;
/** A member that responds although it is listed as dead may be about to rejoin. */
const REJOIN_WAIT_MS = 3_000;
const POLL_MS = 200;

async function clusterAfterJoin(client: RoamingClient): Promise<ListedCluster> {
  const untilMs = performance.now() + JOIN_WAIT_MS;
  for (;;) {
    const cluster = await client.cluster();
    const isStarting = cluster.isJoining === true && (cluster.usage?.uptimeMs ?? STARTING_MS) < STARTING_MS;
    if (!isStarting || performance.now() >= untilMs) return cluster;
    await sleep(POLL_MS);
  }
}

/** `within` narrows the user's rights to entries such as `web` or `pods:shop_api/**`. Throws what the client throws. */
export async function clusterFacts(
  client: RoamingClient,
  within?: readonly string[],
): Promise<Omit<ClusterFacts, "rules">> {
  const facts = await currentFacts(client, within);
  const probes = facts.nodes.flatMap((node) => node.probes);
  const responding = new Set(probes.flatMap(({ id, outcome }) => (outcome === ProbeOutcome.RUNNING ? id : [])));
  const countCutOff = (members: readonly ListedMember[]): number =>
    members.filter(({ id, state }) => state === "dead" && responding.has(id)).length;
  const [cutOff, untilMs] = [countCutOff(facts.members), performance.now() + REJOIN_WAIT_MS];
  let remaining = cutOff;
  while (remaining > 0 && performance.now() < untilMs) {
    await sleep(POLL_MS);
    remaining = countCutOff((await client.cluster()).members);
  }
  return remaining < cutOff ? await currentFacts(client, within) : facts;
}

async function currentFacts(client: RoamingClient, within?: readonly string[]): Promise<Omit<ClusterFacts, "rules">> {
  const { self, members, isJoining } = await clusterAfterJoin(client);
  const confined = (member: ListedMember): ListedMember => ({
    ...member,
    sources: member.sources.filter(({ name }) => includesPartOf(within ?? "all", name)),
  });
  // Only a restricted node has no address.
  const restrictedSelf = members.find(({ id, grpc }) => id === self && grpc === "")?.id;
  const request = { within: within && { entries: [...within] }, thisNodeOnly: false, probe: [] };
  const health = await client.call(ClusterService.getHealth, request);
  return { ...health, members: members.map(confined), joining: isJoining ? self : undefined, restrictedSelf };
}
