/**
 * Writes the logs of three machines with one planted incident. Prints the planted facts as JSON.
 *
 *     npm run tool -- generate-incident --output /tmp/shop --scenario deploy
 */

import { existsSync, readdirSync } from "node:fs";
import { DEFAULT_INCIDENT } from "../../src/demo/incident.js";
import { SCENARIOS } from "../../src/demo/scenarios.js";
import { writeIncident } from "../../test/support/logs/write-incident.js";
import { readFlags, refuse, wholeNumber } from "../command-line.js";
import { formatsFlag, scenariosFlag } from "./incident/incident-flags.js";

const HELP = `Usage: npm run tool -- generate-incident --output DIR [options]

  --output DIR     write DIR/web-1 to DIR/web-3; DIR must be new or empty
  --scenario NAME  what happens (default deploy):
${Object.entries(SCENARIOS)
  .map(([name, description]) => `    ${name.padEnd(14)} ${description}\n`)
  .join("")}  --seed N         the same seed and options give the same bytes (default 1)
  --formats LIST   any of access, syslog, and one of json, logfmt, text (default ${DEFAULT_INCIDENT.formats})
  --hours N        how long the logs are (default ${DEFAULT_INCIDENT.hours})
  --rate N         requests per minute, as a daily mean (default ${DEFAULT_INCIDENT.requestsPerMinute})
  --end TIME       when the logs end: ISO 8601, or now (default ${new Date(DEFAULT_INCIDENT.endMs).toISOString()})
`;

const flags = readFlags(HELP, {
  output: { type: "string" },
  scenario: { type: "string", default: "deploy" },
  seed: { type: "string", default: "1" },
  formats: { type: "string", default: DEFAULT_INCIDENT.formats.join() },
  hours: { type: "string", default: String(DEFAULT_INCIDENT.hours) },
  rate: { type: "string", default: String(DEFAULT_INCIDENT.requestsPerMinute) },
  end: { type: "string", default: new Date(DEFAULT_INCIDENT.endMs).toISOString() },
});
const output = flags.output ?? refuse("--output is missing: name a directory");
if (existsSync(output) && readdirSync(output).length > 0) refuse(`${output} is not empty: name a new directory`);
const endMs = flags.end === "now" ? Date.now() : Date.parse(flags.end);
if (Number.isNaN(endMs)) refuse(`--end ${flags.end} is not a valid time: write 2026-03-10T14:20:00Z, or now`);
const [scenario = "deploy"] = scenariosFlag(flags.scenario);
const truth = writeIncident(output, {
  ...{ scenario, endMs, seed: wholeNumber("--seed", flags.seed, 0), formats: formatsFlag(flags.formats) },
  ...{ hours: wholeNumber("--hours", flags.hours, 1), requestsPerMinute: wholeNumber("--rate", flags.rate, 1) },
});
process.stdout.write(`${JSON.stringify(truth, null, 2)}\n`);
