/**
 * Schedules faults. Each has a name (`crashes#1`) and its own random stream, so omitting one does not affect the
 * others.
 */

import type { RandomStream } from "../support/random-stream.js";
import { bitFlips, brokenDisks, fullDisks } from "./disk-faults.js";
import { appends, rewrites, rotations, truncations } from "./input-faults.js";
import { clones, gatewayCrashes, linkCuts, restrictedOutages } from "./link-faults.js";
import { grayLinks, oneWayCuts, partialCuts, partitions } from "./network-faults.js";
import { crashes, diskLosses, gone, leaves, newIssuers, pauses, slowNodes, zoneOutages } from "./process-faults.js";
import { FAULT_KINDS, type FaultKind } from "./sim-options.js";
import type { SimulatedCluster } from "./simulated-cluster.js";

/**
 * Starts a fault, and returns a function that ends it. Returns undefined if it could not happen, or is counted later.
 */
export type Begin = (cluster: SimulatedCluster, random: RandomStream) => (() => void) | undefined;

const BEGIN: { readonly [kind in FaultKind]: Begin } = {
  crashes,
  pauses,
  diskLosses,
  gone,
  leaves,
  newIssuers,
  slowNodes,
  partitions,
  oneWayCuts,
  partialCuts,
  grayLinks,
  fullDisks,
  brokenDisks,
  bitFlips,
  appends,
  rotations,
  truncations,
  rewrites,
  zoneOutages,
  gatewayCrashes,
  linkCuts,
  restrictedOutages,
  clones,
};

/** Returns the names of all individual faults that the options request. */
export const faultsOf = (options: SimulatedCluster["options"]): readonly string[] =>
  FAULT_KINDS.flatMap((kind) => Array.from({ length: options[kind] }, (_, number) => `${kind}#${number}`)).filter(
    (name) => !options.without.includes(name),
  );

export function planFaults(cluster: SimulatedCluster): void {
  for (const name of faultsOf(cluster.options)) planFault(cluster, name);
}

function planFault(cluster: SimulatedCluster, name: string): void {
  const { time, tally, options } = cluster;
  const { calmMs, faultsEndMs } = options;
  const kind = name.split("#")[0] as FaultKind;
  const random = cluster.stream(name);
  // Permanent departures happen early, so that jobs run afterward.
  const latestMs = kind === "gone" ? (calmMs + faultsEndMs) / 2 : faultsEndMs;
  const lengthMs = random.pick([100, 1000, 5000, 12_000]) * random.between(0.5, 1.5);
  time.schedule(random.between(calmMs, latestMs), () => {
    const end = BEGIN[kind](cluster, random);
    if (end === undefined) return;
    tally.add(kind);
    time.schedule(Math.min(lengthMs, faultsEndMs - time.nowMs), end);
  });
}
