/** Simulates a keeper under rotation and faults, one history per seed. Exits with code 1 if a query differs from the ledger. */

import { loadZstd } from "../../src/sources/kept/zstd-codec.js";
import { simulateKeeper } from "../../test/sim/keeper/keeper-simulation.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- sim-keeper [options]

  --seeds N    the number of seeds (default 1000)
  --first N    the first seed (default 1)
`;

const REPORT_EVERY = 2_000;

async function main(): Promise<void> {
  const flags = readFlags(HELP, {
    seeds: { type: "string", default: "1000" },
    first: { type: "string", default: "1" },
  });
  const first = wholeNumber("--first", flags.first, 0);
  const seeds = wholeNumber("--seeds", flags.seeds, 1);
  // Compression decides nothing, and would take a fifth of the time.
  const copy = (bytes: Uint8Array): Buffer => Buffer.from(bytes);
  await loadZstd(async () => ({ compress: copy, decompress: copy }));
  let failed = 0;
  for (let count = 1; count <= seeds; count += 1) {
    const seed = first + count - 1;
    const violation =
      (await simulateKeeper(seed)) ?? (await simulateKeeper(seed, true))?.concat("\n  with quick polls");
    if (violation !== undefined) console.log(violation);
    failed += Number(violation !== undefined);
    if (count === seeds || count % REPORT_EVERY === 0) console.log(`${failed} of ${count} seeds failed`);
  }
  process.exitCode = Number(failed > 0);
}

await main();
