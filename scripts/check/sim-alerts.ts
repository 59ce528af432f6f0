/** Simulates alert rules under faults, one cluster per seed. Exits with code 1 if an invariant is violated. */

import { ALERT_FAULTS, simulateAlerts } from "../../test/sim/alert-simulation.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run sim:alerts -- [options]

  --seeds N    the number of seeds (default 1000)
  --first N    the first seed (default 1)
`;

const flags = readFlags(HELP, { seeds: { type: "string", default: "1000" }, first: { type: "string", default: "1" } });
const first = wholeNumber("--first", flags.first, 0);
const outcomes = Array.from({ length: wholeNumber("--seeds", flags.seeds, 1) }, (_, index) => {
  const outcome = simulateAlerts(first + index);
  const { violations, faults } = outcome;
  if (violations.length > 0) console.log(`seed ${first + index} (${faults.join(", ")}): ${violations.join("; ")}`);
  return outcome;
});
const sum = (count: (outcome: (typeof outcomes)[number]) => number | boolean): number =>
  outcomes.reduce((total, outcome) => total + Number(count(outcome)), 0);
const failed = sum(({ violations }) => violations.length > 0);
const faults = ALERT_FAULTS.map((fault) => `${fault} ${sum((outcome) => outcome.faults.includes(fault))}`);
console.log(`seeds with each fault: ${faults.join(", ")}`);
console.log(`${sum(({ incidents }) => incidents)} incidents, ${sum(({ fired }) => fired)} of them reported as firing`);
console.log(`${failed} of ${outcomes.length} seeds failed`);
process.exitCode = failed === 0 ? 0 : 1;
