/** Wipes a node's disk and restarts it as a new member. The old member is retired before or after the restart. */

import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { loadIdentity } from "../../../../src/transport/libp2p/identity.js";
import { type Arena, SETTLE_MS } from "../arena.js";
import type { ChaosNode } from "../chaos-node.js";
import type { FaultKind } from "../fault.js";

export const replaceDisk: FaultKind = {
  kind: "replaced disk",
  needs: ["processes"],
  isExclusive: true,
  draw: (random, nodes) => {
    const number = random.below(nodes);
    const isRetiredFirst = random.chance(0.5);
    return {
      kind: "replaced disk",
      detail: `node ${number}, retired ${isRetiredFirst ? "before" : "after"} it is back`,
      losesDisk: true,
      begin: async ({ arena, retirements }) => {
        const node = arena.nodes[number];
        if (node === undefined) return async () => undefined;
        // Another fault may restart the node concurrently.
        do await node.kill();
        while (node.isRunning);
        const { id } = await loadIdentity(node.dataDir);
        for (const file of readdirSync(node.dataDir)) rmSync(join(node.dataDir, file), { recursive: true });
        const retireOld = async (): Promise<void> => {
          retirements.set(node.name, performance.now());
          await retire(arena, node, id);
        };
        const restart = async (): Promise<void> => void (await node.start(["--new-identity"]));
        const [first, second] = isRetiredFirst ? [retireOld, restart] : [restart, retireOld];
        const firstStep = first();
        return async () => {
          await firstStep;
          await second();
        };
      },
    };
  },
};

/** Tries the other nodes in turn until one retires the member, because they may be down or unreachable too. */
async function retire(arena: Arena, old: ChaosNode, id: string): Promise<void> {
  const others = arena.nodes.filter((node) => node !== old);
  let turn = 0;
  await arena.clock.until(async () => {
    const other = others[turn % others.length];
    turn += 1;
    if (other === undefined) return undefined;
    try {
      await arena.retireAt(other, id);
      return true;
    } catch (error) {
      old.note(`${other.name} did not retire it: ${String(error)}`);
      return undefined;
    }
  }, SETTLE_MS);
}
