/** `LOGMR_KEEPER_SEEDS=FIRST-LAST` selects other seeds. */

import { expect, test } from "vitest";
import { simulateKeeper } from "./keeper-simulation.js";

const [FIRST = 1, LAST = FIRST] = (process.env.LOGMR_KEEPER_SEEDS ?? "1-300").split("-").map(Number);

test(`The keeper agrees with the ledger for the seeds ${FIRST} to ${LAST}`, {
  timeout: 1_000 * (LAST - FIRST + 300),
}, async () => {
  for (let seed = FIRST; seed <= LAST; seed += 1) expect(await simulateKeeper(seed)).toBeUndefined();
});

test.each([10_111, 10_316, 10_473, 11_191])("The keeper agrees with the ledger for the rare seed %i", async (seed) => {
  expect(await simulateKeeper(seed)).toBeUndefined();
});
