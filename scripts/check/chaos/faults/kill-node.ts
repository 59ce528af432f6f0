/** Kills a node with SIGKILL and restarts it later. */

import { drawVictim, type FaultKind, victimOf, victimText } from "../fault.js";

export const killNode: FaultKind = {
  kind: "kill -9",
  needs: ["processes"],
  isExclusive: false,
  draw: (random, nodes) => {
    const victim = drawVictim(random, nodes);
    return {
      kind: "kill -9",
      detail: victimText(victim),
      losesDisk: false,
      begin: async (context) => {
        const node = victimOf(victim, context);
        await node?.kill();
        return async () => void (await node?.start());
      },
    };
  },
};
