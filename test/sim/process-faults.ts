/** Process faults: crashes, freezes, slowness, lost disks, graceful shutdowns, and permanent failures. */

import type { NodeId } from "../../src/base/ids.js";
import type { Begin } from "./fault-plan.js";
import type { SimulatedCluster } from "./simulated-cluster.js";
import { addressOf, type SimulatedNode } from "./simulated-node.js";

const SLOWNESS = 20;

export const crashes: Begin = ({ nodes, trace }, random) => {
  const node = random.pick(nodes);
  if (!node.isUp) return undefined;
  trace.event(`crash ${node.id}`);
  node.crash();
  return () => node.start();
};

/** All nodes of one zone crash at once. */
export const zoneOutages: Begin = ({ nodes, trace }, random) => {
  const { zone } = random.pick(nodes);
  const down = nodes.filter((node) => node.zone === zone && node.isUp);
  trace.event(`outage of zone ${zone}`);
  for (const node of down) node.crash();
  return () => {
    for (const node of down) node.start();
  };
};

export const pauses: Begin = ({ nodes, trace }, random) => {
  const node = random.pick(nodes);
  if (!node.isReachable) return undefined;
  trace.event(`freeze ${node.id}`);
  node.process.freeze();
  return () => node.process.thaw();
};

/** A crash that also loses the disk. */
export const diskLosses: Begin = ({ nodes, trace }, random) => {
  const node = random.pick(nodes);
  if (node.isGone) return undefined;
  trace.event(`disk loss ${node.id}`);
  node.crash();
  node.disk.wipe();
  return () => node.start();
};

/** A permanent crash. Seed nodes are exempt, because nodes with new disks could not rejoin without them. */
export const gone: Begin = (cluster, random) => {
  const { nodes, options, trace } = cluster;
  const isNeeded = (id: NodeId): boolean => nodes.some((other) => other.seeds.includes(addressOf(id)));
  const node = random.pick(nodes.filter((one) => !isNeeded(one.id)));
  // With three nodes and a broken link, the third connects the others. A node of another version cannot compute for
  // them.
  if (cluster.alike(node).length < (options.grayLinks > 0 ? 4 : 2)) return undefined;
  trace.event(`gone ${node.id}`);
  node.crash();
  node.isGone = true;
  return () => undefined;
};

/**
 * SIGTERM, followed by a restart. For the toy planner, a file's only holder is exempt, because it does not wait for one.
 */
export const leaves: Begin = (cluster, random) => {
  const { nodes, trace } = cluster;
  const candidates = nodes.filter(
    (node) => node.isReachable && (cluster.options.searches > 0 || !cluster.holdsPrivateFiles(node)),
  );
  if (candidates.length === 0) return undefined;
  const node = random.pick(candidates);
  trace.event(`leave ${node.id}`);
  node.leave();
  return () => {
    // Interrupts a shutdown that is still in progress.
    node.crash();
    node.start();
  };
};

/**
 * Like `logmr cluster renew`: one node gets the new issuer first, and passes it to peers that connect with an older
 * one.
 */
export const newIssuers: Begin = ({ nodes, trace }, random) => {
  const node = random.pick(nodes);
  if (!node.isReachable) return undefined;
  trace.event(`new issuer at ${node.id}`);
  node.takeIssuer(Math.max(...nodes.map(({ issuer }) => issuer)) + 1);
  return () => undefined;
};

/** Everything takes 20 times as long. In half of the cases this is permanent, if others can read the node's files. */
export const slowNodes: Begin = (cluster, random) => {
  const node: SimulatedNode = random.pick(cluster.nodes);
  const isLasting = random.chance(0.5) && canBeDoneWithout(cluster, node) && !isAnySlowForEver(cluster);
  cluster.trace.event(`slow ${node.id}${isLasting ? " forever" : ""}`);
  node.process.slowness = SLOWNESS;
  if (isLasting) {
    node.isSlowForEver = true;
    return () => undefined;
  }
  return () => {
    if (!node.isSlowForEver) node.process.slowness = 1;
  };
};

/**
 * Whether another node has the same version and files, regardless of other permanent failures. A rotated log is
 * readable only by the nodes that had it open.
 */
function canBeDoneWithout(cluster: SimulatedCluster, node: SimulatedNode): boolean {
  const { nodes, options } = cluster;
  if (options.rotations > 0) return false;
  const others = nodes.filter((other) => other !== node && other.semantics === node.semantics);
  return others.length > options.gone && !cluster.holdsPrivateFiles(node);
}

const isAnySlowForEver = (cluster: SimulatedCluster): boolean => cluster.nodes.some((node) => node.isSlowForEver);
