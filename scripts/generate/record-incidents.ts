/**
 * Records and labels the logs of real servers under injected faults. Each run starts its own stack on loopback, sends light
 * traffic, and then injects a fault or makes a harmless change. The seed determines the draw, but not the timing of the servers.
 *
 *     npm run tool -- record-incidents --stack node --seed 1 --output recordings
 */

import { resolve } from "node:path";
import { choice, onSignals, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { recordSet, type SetOptions } from "./recording/harness/record-set.js";
import { closeWorkspaces } from "./recording/harness/workspace.js";
import { nodeStack } from "./recording/node/node-stack.js";
import { phpStack } from "./recording/php/php-stack.js";

const HELP = `Usage: npm run tool -- record-incidents --stack NAME --output DIR [options]

  --stack NAME           record "node" (HAProxy, Express, MariaDB) or "php" (Apache, Laravel, PostgreSQL, Redis)
  --output DIR           write one directory of logs per run, and labels.json, to DIR
  --seed N               draw the faults and the traffic from N (default 1)
  --faults N             record N runs with a fault (default 12)
  --healthy N            record N runs without a fault (default 4)
  --only NAME            record only this run of the draw; can be repeated
  --parallel N           record N runs at a time (default 8)
  --baseline-seconds N   send traffic for about N seconds before the fault (default 90)
  --fault-seconds N      send traffic for N seconds after the fault (default 45)
`;

const STACKS = [
  { name: "node", record: (options: SetOptions) => recordSet(nodeStack, options) },
  { name: "php", record: (options: SetOptions) => recordSet(phpStack, options) },
];

const flags = readFlags(HELP, {
  stack: { type: "string" },
  output: { type: "string" },
  seed: { type: "string", default: "1" },
  faults: { type: "string", default: "12" },
  healthy: { type: "string", default: "4" },
  only: { type: "string", multiple: true },
  parallel: { type: "string", default: "8" },
  "baseline-seconds": { type: "string", default: "90" },
  "fault-seconds": { type: "string", default: "45" },
});

const stacks = choice("--stack", flags.stack ?? refuse("--stack is required"), STACKS, ({ name }) => name);
const options: SetOptions = {
  output: resolve(flags.output ?? refuse("--output is required")),
  seed: wholeNumber("--seed", flags.seed, 0),
  faultRuns: wholeNumber("--faults", flags.faults, 0),
  healthyRuns: wholeNumber("--healthy", flags.healthy, 0),
  only: flags.only,
  parallel: wholeNumber("--parallel", flags.parallel, 1),
  baselineMs: wholeNumber("--baseline-seconds", flags["baseline-seconds"], 1) * 1000,
  faultMs: wholeNumber("--fault-seconds", flags["fault-seconds"], 1) * 1000,
};

onSignals((code) => void closeWorkspaces().finally(() => process.exit(code)));
await run("record-incidents", async () => {
  for (const stack of stacks) await stack.record(options);
});
