/** Restarts a node gracefully with SIGTERM. */

import { drawVictim, type FaultKind, victimOf, victimText } from "../fault.js";

export const leaveAndReturn: FaultKind = {
  kind: "restart",
  needs: ["processes"],
  isExclusive: false,
  draw: (random, nodes) => {
    const victim = drawVictim(random, nodes);
    return {
      kind: "restart",
      detail: victimText(victim),
      losesDisk: false,
      begin: async (context) => {
        const node = victimOf(victim, context);
        const left = node?.leave();
        return async () => {
          await left;
          await node?.start();
        };
      },
    };
  },
};
