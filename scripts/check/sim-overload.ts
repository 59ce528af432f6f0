/** Simulates surges, floods and slow nodes, one cluster per seed. Exits with code 1 if the oracle finds a violation. */

import { drawOverload, type OverloadPlan } from "../../test/sim/overload-plan.js";
import { simulateOverload } from "../../test/sim/overload-simulation.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- sim-overload [options]

  --seeds N    the number of seeds (default 30)
  --first N    the first seed (default 1)
  --set JSON   fix a part of each plan, such as '{"trouble":"surge","members":20}'
`;

const flags = readFlags(HELP, {
  seeds: { type: "string", default: "30" },
  first: { type: "string", default: "1" },
  set: { type: "string", default: "{}" },
});
const first = wholeNumber("--first", flags.first, 0);
const seeds = wholeNumber("--seeds", flags.seeds, 1);
const fixed = JSON.parse(flags.set) as Partial<OverloadPlan>;

let failed = 0;
for (let seed = first; seed < first + seeds; seed += 1) {
  const plan = drawOverload(seed, fixed);
  const { violations, figures } = simulateOverload(plan);
  console.log(JSON.stringify({ plan, figures, violations }));
  if (violations.length > 0) failed += 1;
}
console.log(`${failed} of ${seeds} seeds failed`);
process.exitCode = failed === 0 ? 0 : 1;
