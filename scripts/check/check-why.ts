/**
 * Plants incidents and checks that `logmr why` finds them. It must place the onset within two minutes, and list every
 * planted value among the first five findings. Exits with code 1 if more than one case in 20 of any scenario is wrong.
 *
 *     npm run tool -- check-why --cluster --scenario deploy
 */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { WhyResult } from "../../src/analysis/series/why-model.js";
import { MINUTE_MS } from "../../src/base/time-units.js";
import { DEFAULT_INCIDENT, type Truth } from "../../src/demo/incident.js";
import { NODES, type Scenario } from "../../src/demo/scenarios.js";
import { TailCluster } from "../../test/support/clusters/tail-cluster.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { writeIncident } from "../../test/support/logs/write-incident.js";
import { runClient } from "../../test/support/node-process.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { formatsFlag, scenariosFlag } from "../generate/incident/incident-flags.js";

const HELP = `Usage: npm run tool -- check-why [options]

  --seeds N         cases per scenario (default 20)
  --first-seed N    (default 1)
  --scenario LIST   run only these scenarios of generate-incident, separated by commas
  --formats LIST    as for generate-incident (default ${DEFAULT_INCIDENT.formats})
  --hours N         as for generate-incident (default ${DEFAULT_INCIDENT.hours})
  --rate N          as for generate-incident (default ${DEFAULT_INCIDENT.requestsPerMinute})
  --cluster         query three nodes instead of local directories
  --generator FILE  run "node FILE DIR SEED" instead. It writes a directory per machine, and DIR/truth.json with
                    {incident: {firstFailureAt, node, version, field, value}}
`;

const MAX_ONSET_ERROR_MS = 2 * MINUTE_MS;
/** The first failures of a ramp are minutes apart, and look like the background. */
const MAX_RAMP_ERROR_MS = 5 * MINUTE_MS;
const TOP_FINDINGS = 5;
const MAX_WRONG_SHARE = 1 / 20;

const flags = readFlags(HELP, {
  seeds: { type: "string", default: "20" },
  "first-seed": { type: "string", default: "1" },
  scenario: { type: "string" },
  formats: { type: "string", default: DEFAULT_INCIDENT.formats.join() },
  hours: { type: "string", default: String(DEFAULT_INCIDENT.hours) },
  rate: { type: "string", default: String(DEFAULT_INCIDENT.requestsPerMinute) },
  cluster: { type: "boolean", default: false },
  generator: { type: "string" },
});
const [seeds, firstSeed] = [
  wholeNumber("--seeds", flags.seeds, 1),
  wholeNumber("--first-seed", flags["first-seed"], 0),
];
const size = { hours: wholeNumber("--hours", flags.hours, 1), requestsPerMinute: wholeNumber("--rate", flags.rate, 1) };
const formats = formatsFlag(flags.formats);

type Expected = Pick<Truth, "onset" | "values">;

function generate(directory: string, scenario: Scenario, seed: number): Expected {
  // The logs of each seed end at another time of day.
  const endMs = DEFAULT_INCIDENT.endMs + seed * 317 * MINUTE_MS;
  if (flags.generator === undefined) return writeIncident(directory, { scenario, seed, formats, endMs, ...size });
  execFileSync(process.execPath, [flags.generator, directory, String(seed)]);
  const { firstFailureAt, node, version, field, value } = JSON.parse(
    readFileSync(join(directory, "truth.json"), "utf8"),
  ).incident;
  return { onset: firstFailureAt, values: { node, version, [field]: value } };
}

/** Returns what is wrong with a result. */
function mistakesIn({ onset, findings }: WhyResult, expected: Expected, scenario: Scenario): readonly string[] {
  if (onset === null || expected.onset === null) return onset === expected.onset ? [] : [`onset is ${onset}`];
  const errorMs = Date.parse(onset) - Date.parse(expected.onset);
  const isLate = Math.abs(errorMs) > (scenario === "ramp" ? MAX_RAMP_ERROR_MS : MAX_ONSET_ERROR_MS);
  const top = findings.slice(0, TOP_FINDINGS);
  const missed = Object.entries(expected.values).filter(
    ([name, text]) => !top.some(({ field, value }) => field === name && value === text),
  );
  const decoys = top.filter(({ value }) => scenario === "surge" && /Crawler|^192\.0\.2\./.test(value));
  return [
    ...(isLate ? [`onset is off by ${Math.round(errorMs / 1000)} s`] : []),
    ...missed.map(([field, value]) => `missed ${field} ${value}`),
    ...decoys.map(({ field, value }) => `blamed ${field} ${value}`),
  ];
}

/** Moves the logs of each machine to its node, and returns the arguments that read them. */
async function serve(
  cluster: TailCluster,
  directory: string,
  name: string,
  isFirst: boolean,
): Promise<readonly string[]> {
  const machines =
    flags.generator === undefined ? NODES : readdirSync(directory).filter((entry) => entry !== "truth.json");
  for (const machine of machines) {
    for (const old of readdirSync(cluster.logs(machine))) rmSync(join(cluster.logs(machine), old), { recursive: true });
    renameSync(join(directory, machine), join(cluster.logs(machine), name));
    if (isFirst) await cluster.start(machine);
  }
  if (isFirst) await cluster.converge();
  return [`web:${name}/*`, "--node", cluster.node(machines[0] ?? "").grpc];
}

await run("check-why", async () => {
  const cluster = flags.cluster ? new TailCluster() : undefined;
  const directory = join(cluster?.directory ?? temporaryDirectory("why"), "incident");
  const close = async (): Promise<void> =>
    cluster === undefined ? rmSync(join(directory, ".."), { recursive: true }) : cluster.close();
  onSignals((code) => void close().then(() => process.exit(code)));
  let cases = 0;
  try {
    for (const scenario of scenariosFlag(flags.generator === undefined ? flags.scenario : "deploy")) {
      let right = 0;
      for (let seed = firstSeed; seed < firstSeed + seeds; seed++, cases++) {
        removeDirectory(directory);
        const expected = generate(directory, scenario, seed);
        rmSync(join(directory, "truth.json"), { force: true });
        const inputs =
          cluster === undefined ? [directory] : await serve(cluster, directory, `case-${cases}`, cases === 0);
        const questions = scenario === "healthy" ? [[], ["--slow"]] : scenario === "slow" ? [["--slow"]] : [[]];
        const mistakes: string[] = [];
        for (const question of questions) {
          const { code, stdout, stderr } = await runClient(["why", ...question, ...inputs, "--output", "json"]);
          if (code !== 0) throw new ScriptError(`logmr why exited with code ${code}: ${stderr}`);
          mistakes.push(...mistakesIn(JSON.parse(stdout), expected, scenario));
        }
        if (mistakes.length === 0) right += 1;
        else process.stdout.write(`  ${scenario}, seed ${seed}: ${mistakes.join("; ")}\n`);
      }
      process.stdout.write(`${flags.generator ?? scenario}: ${right} of ${seeds} right\n`);
      if (seeds - right > MAX_WRONG_SHARE * seeds) process.exitCode = 1;
    }
  } finally {
    await close();
  }
});
