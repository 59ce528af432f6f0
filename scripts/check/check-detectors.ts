/**
 * Disables each detector of `logmr why` in turn, and counts the changed answers. A detector that no recording, test or
 * promise of the manual needs can be deleted.
 */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { DETECTORS } from "../../src/analysis/incidents/detect-incidents.js";
import { whyLogs } from "../../src/client/why-logs.js";
import { readFlags, run, ScriptError } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-detectors --data DIR

  --data DIR  has one file or directory for each recording
`;

const { data } = readFlags(HELP, { data: { type: "string" } });

async function answerOf(input: string, without?: string): Promise<string> {
  const { incidents } = (await whyLogs({ inputs: [input], threads: 1 }, { without })).value;
  return JSON.stringify(incidents.map(({ kind, onset, findings }) => [kind, onset, findings[0]?.value]));
}

await run("check-detectors", async () => {
  if (data === undefined) throw new ScriptError("name the directory of the recordings with --data");
  const changed = new Map(Object.keys(DETECTORS).map((name): [string, string[]] => [name, []]));
  for (const recording of readdirSync(data)) {
    const whole = await answerOf(join(data, recording));
    for (const [name, own] of changed) if ((await answerOf(join(data, recording), name)) !== whole) own.push(recording);
  }
  for (const [name, own] of changed) process.stdout.write(`${name}: ${own.length} changed  ${own.join(" ")}\n`);
});
