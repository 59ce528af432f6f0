/** Requests the facts that `logmr doctor` judges. */

import { setTimeout as sleep } from "node:timers/promises";
import { nameList } from "../../base/name-list.js";
import { type GetHealthResponse, ProbeOutcome } from "../../generated/logmr/v1/cluster.js";
import { isOutdated } from "../../job/releases.js";
import { includesPartOf } from "../../job/source-rights.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { CommandError, EXIT } from "../exit-codes.js";
import { withNode } from "../remote/connect.js";
import { requestHealth } from "../remote/health.js";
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
  const running = members.filter(({ state }) => state === "alive");
  const capable = running.filter((member) => !isOutdated(member) && !member.restricted);
  const collect = async (): Promise<GetHealthResponse> => {
    if (capable.some(({ id }) => id === self)) return await requestHealth(client, within);
    if (capable.length === 0) return { nodes: [], outdated: running.map(({ id }) => id), nowMs: Date.now() };
    return await withNode(capable.map(({ grpc }) => grpc).join(), (other) => requestHealth(other, within)).catch(
      (error: unknown) => {
        // The user of a node's admin socket has no credentials for other nodes.
        const problem = `this node is too old to check the cluster; run the command on ${nameList(capable.map(({ name }) => name))}`;
        throw new CommandError(EXIT.unreachable, problem, error);
      },
    );
  };
  const confined = (member: ListedMember): ListedMember => ({
    ...member,
    sources: member.sources.filter(({ name }) => includesPartOf(within ?? "all", name)),
  });
  // Only a restricted node has no address.
  const restrictedSelf = members.find(({ id, grpc }) => id === self && grpc === "")?.id;
  return {
    ...(await collect()),
    members: members.map(confined),
    joining: isJoining ? self : undefined,
    restrictedSelf,
  };
}
