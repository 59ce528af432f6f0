/** The faults of restricted nodes and their links. Without such nodes, none of them happens. */

import type { RandomStream } from "../support/random-stream.js";
import type { Begin } from "./fault-plan.js";
import type { SimulatedCluster } from "./simulated-cluster.js";
import type { SimulatedNode } from "./simulated-node.js";

const gatewaysOf = ({ links, nodes }: SimulatedCluster, { identity }: SimulatedNode): readonly SimulatedNode[] =>
  nodes.filter((node) => links?.gateways.get(node)?.linkOf(identity) !== undefined);

const pickRestricted = ({ restricted }: SimulatedCluster, random: RandomStream): SimulatedNode | undefined =>
  restricted.length === 0 ? undefined : random.pick(restricted);

/** A process is killed, or its machine loses power. */
function crash({ links, trace }: SimulatedCluster, node: SimulatedNode, random: RandomStream): void {
  const isSilent = random.chance(0.5);
  trace.event(`${isSilent ? "power loss" : "crash"} ${node.id}`);
  if (isSilent) links?.cutPower(node);
  node.crash();
}

function cutOff(
  { network, trace }: SimulatedCluster,
  node: SimulatedNode,
  others: readonly SimulatedNode[],
): () => void {
  trace.event(`cut ${node.id} from ${others.map(({ id }) => id)}`);
  const own = network.numberOf(node.id);
  const numbers = others.map(({ id }) => network.numberOf(id));
  return network.cut(numbers.flatMap((other) => [[own, other] as const, [other, own] as const]));
}

/** One gateway of a restricted node crashes, or all of them. */
export const gatewayCrashes: Begin = (cluster, random) => {
  const node = pickRestricted(cluster, random);
  const gateways = node === undefined ? [] : gatewaysOf(cluster, node);
  if (gateways.length === 0) return undefined;
  const down = random.chance(0.5) ? gateways : [random.pick(gateways)];
  for (const gateway of down) crash(cluster, gateway, random);
  return () => {
    for (const gateway of down) gateway.start();
  };
};

/** A restricted node cannot reach some of the full nodes, or any. */
export const linkCuts: Begin = (cluster, random) => {
  const node = pickRestricted(cluster, random);
  const share = random.pick([0.5, 1]);
  const others = cluster.nodes.filter(() => random.chance(share));
  return node && cutOff(cluster, node, others);
};

/** A restricted node freezes, shuts down or crashes. After some crashes, it never returns. */
export const restrictedOutages: Begin = (cluster, random) => {
  const node = pickRestricted(cluster, random);
  if (!node?.isReachable) return undefined;
  const kind = random.pick(["freeze", "leave", "crash", "crash", "gone"] as const);
  cluster.trace.event(`${kind} ${node.id}`);
  if (kind === "freeze") {
    node.process.freeze();
    return () => node.process.thaw();
  }
  if (kind === "leave") node.leave();
  else crash(cluster, node, random);
  node.isGone ||= kind === "gone";
  return () => {
    node.crash();
    node.start();
  };
};

/** A copy of a restricted node starts. At first it may reach only the other full nodes, and it may run for good. */
export const clones: Begin = (cluster, random) => {
  const original = pickRestricted(cluster, random);
  if (original === undefined) return undefined;
  const clone = cluster.addClone(original, original.lives + random.integer(0, 1));
  const restore = cutOff(cluster, clone, random.chance(0.5) ? gatewaysOf(cluster, original) : []);
  const isLasting = random.chance(0.5);
  clone.start();
  return () => {
    restore();
    if (!isLasting) crash(cluster, clone, random);
  };
};
