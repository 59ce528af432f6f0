/** A simulated node without files, for tests of cluster membership. */

import type { NodeId } from "../../src/base/ids.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { protocolWith } from "../../src/cluster/protocol.js";
import { RandomStream } from "../support/random-stream.js";
import { type NodeSetup, SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";

type Given = Pick<NodeSetup, "seeds" | "time" | "network" | "servers"> & Partial<NodeSetup>;

/** `seed` is the seed of the whole simulation. */
export function idleNode(id: NodeId, seed: number, given: Given): SimulatedNode {
  const stream = (concern: string): RandomStream => new RandomStream(seed, `${concern} ${id}`);
  return new SimulatedNode({
    id,
    disk: new SimulatedDisk(given.time, stream("disk"), { fsyncMs: 0, tornWrites: 0 }),
    random: stream("node"),
    lateness: stream("lateness"),
    skewMs: 0,
    incarnationOf: (generation) => generation * INCARNATIONS_PER_GENERATION,
    protocol: protocolWith(),
    toy: { files: [], spanLevel: { kind: "range", level: 0 }, taskMs: () => 1 },
    threads: 1,
    ...given,
  });
}
