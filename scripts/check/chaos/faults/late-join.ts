/** Adds a sixth node for the duration of the fault. */

import type { FaultKind } from "../fault.js";

export const lateJoin: FaultKind = {
  kind: "late join",
  needs: ["processes"],
  isExclusive: true,
  draw: (random) => {
    const isKilled = random.chance(0.3);
    return {
      kind: "late join",
      detail: isKilled ? "then killed" : "then shut down",
      losesDisk: false,
      begin: async ({ arena: { joiner } }) => {
        await joiner.start();
        return () => (isKilled ? joiner.kill() : joiner.leave());
      },
    };
  },
};
