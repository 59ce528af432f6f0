/** `npm run tool -- sim-keeper` runs other seeds. */

import { expect, test } from "vitest";
import { simulateKeeper } from "./keeper-simulation.js";

const [FIRST, LAST] = [1, 300];

test(`The keeper agrees with the ledger for the seeds ${FIRST} to ${LAST}`, {
  timeout: 1_000 * (LAST - FIRST + 300),
}, async () => {
  for (let seed = FIRST; seed <= LAST; seed += 1) expect(await simulateKeeper(seed)).toBeUndefined();
});

const RARE_SEEDS = [
  4_820, 5_772, 10_111, 10_316, 10_430, 10_473, 11_191, 11_310, 11_569, 11_588, 12_331, 12_748, 14_606, 14_877, 15_418,
  16_335, 16_601, 17_709, 28_918, 29_659, 30_317,
];

test.each(RARE_SEEDS)("The keeper agrees with the ledger for the rare seed %i", async (seed) => {
  expect(await simulateKeeper(seed)).toBeUndefined();
});
