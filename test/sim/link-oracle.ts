/** What must hold for the restricted members once the faults are over. */

import { MIN_SKEW_MS } from "../../src/cluster/links/own-clock.js";
import { MAX_GATEWAYS, memberIn } from "../../src/cluster/member.js";
import type { SimulatedCluster } from "./simulated-cluster.js";
import { EPOCH_MS, type SimulatedNode } from "./simulated-node.js";

/** Returns the first violation, if any. */
export const linkProblemOf = (cluster: SimulatedCluster): string | undefined =>
  cluster.restricted.map((node) => problemOf(cluster, node)).find((problem) => problem !== undefined);

function problemOf(cluster: SimulatedCluster, { identity: id }: SimulatedNode): string | undefined {
  const { links, remaining, time } = cluster;
  const running = cluster.machinesOf(id).filter(({ isUp }) => isUp);
  const records = remaining.map(({ id: viewer, driver }) => ({
    viewer,
    record: driver && memberIn(driver.view(), id),
  }));
  if (running.length === 0) {
    const wrong = records.find(({ record }) => record !== undefined && record.state !== "dead");
    return wrong && `${id} is down, but ${wrong.viewer} lists it as ${wrong.record?.state}`;
  }
  const held = remaining.flatMap((gateway) => {
    const machine = links?.gateways.get(gateway)?.linkOf(id)?.machine;
    return machine === undefined ? [] : { gateway: gateway.id, machine };
  });
  const [machine, twin] = new Set(held.map((link) => link.machine));
  if (twin !== undefined) return `two processes are linked as ${id}: ${machine?.id} and ${twin.id}`;
  const wanted = Math.min(MAX_GATEWAYS, remaining.length);
  if (machine === undefined || held.length !== wanted) return `${id} has ${held.length} of ${wanted} links`;
  const skewMs = machine.process.clock().wallMs() - EPOCH_MS - time.nowMs;
  for (const { viewer, record } of records) {
    if (record?.state !== "alive") return `${id} is linked, but ${viewer} lists it as ${record?.state}`;
    const { gateways = [], clockSkewMs = 0 } = record.restricted ?? {};
    if (!held.every(({ gateway }) => gateways.includes(gateway))) return `${viewer} lists other gateways of ${id}`;
    if (running.length > 1 && !record.twins?.length) return `${id} has a running copy, which ${viewer} does not report`;
    if (Math.abs(clockSkewMs - skewMs) > MIN_SKEW_MS) return `${viewer} does not report the clock of ${id}`;
  }
  return undefined;
}
