/**
 * Checks that the same records give the same answers, however they are stored. DuckDB is the oracle. It also checks that a
 * restart changes no answer. For each difference, prints a command to replay it and exits with code 1.
 *
 *     npm run tool -- invariance --comparisons 5000 --seed 7
 */

import { shellWord } from "../../src/base/shell-word.js";
import { DuckDb, installDuckDb } from "../../test/differential/duckdb.js";
import { drawChecks } from "../../test/differential/invariance/checks.js";
import { compareMoved } from "../../test/differential/invariance/moved/compare-moved.js";
import { Oracle } from "../../test/differential/invariance/oracle.js";
import { type Case, type Comparison, runRound, STAGES, stagesUpTo } from "../../test/differential/invariance/round.js";
import { drawScenario } from "../../test/differential/invariance/scenario.js";
import { type Shrunk, shrink, simplified } from "../../test/differential/invariance/shrink.js";
import { compareUnions } from "../../test/differential/invariance/union/compare-unions.js";
import { UNION_STAGES } from "../../test/differential/invariance/union/stage.js";
import { missingJournalTools } from "../../test/support/logs/journal-writer.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- invariance [options]

  --comparisons N  run rounds until N answers are compared (default 500)
  --seed S         seed for the records, their storage and the commands (default 1)
  --build DIR      test the nodes of another built checkout
  --previous DIR   compare with this built checkout (default: $LOGMR_PREVIOUS_RELEASE)
  --restricted     put the logs on a restricted node
  --shrink N       shrink the first N differences (default 1)
  --only K,…       replay only these scenarios, counting from 0
  --stages A,…     compare only at these of ${STAGES.join(", ")};
                   or compare each log alone with all logs together, at ${UNION_STAGES.join(", ")}, or union for all three;
                   or, with moved, compare real records at several places of a large log
  --all-pairs      with the union stages, compare the added columns of every pair of formats
  --check C        run only check C of each scenario
  --simplify A,…   apply the simplifications that shrinking found
  --end SECONDS    end the records at this Unix time (default: the current minute)
  --keep DIR       save the logs in DIR
`;

const SCENARIOS_PER_ROUND = 8;

const values = readFlags(HELP, {
  comparisons: { type: "string", default: "500" },
  seed: { type: "string", default: "1" },
  build: { type: "string" },
  previous: { type: "string" },
  restricted: { type: "boolean", default: false },
  shrink: { type: "string", default: "1" },
  only: { type: "string" },
  stages: { type: "string", default: STAGES.join() },
  "all-pairs": { type: "boolean", default: false },
  check: { type: "string" },
  simplify: { type: "string" },
  end: { type: "string" },
  keep: { type: "string" },
});

const startMs = performance.now();
const seed = wholeNumber("--seed", values.seed, 0);
const wanted = wholeNumber("--comparisons", values.comparisons, 1);
const only = values.only?.split(",").map((text) => wholeNumber("--only", text, 0));
const onlyCheck = values.check === undefined ? undefined : wholeNumber("--check", values.check, 0);
const given = values.simplify?.split(",") ?? [];
if (values.stages === "moved") {
  const options = { seed, comparisons: wanted, only, build: values.build, saveIn: values.keep };
  process.exit((await compareMoved(options)) ? 0 : 1);
}
const unionStages = UNION_STAGES.filter(
  (stage) => values.stages === "union" || values.stages.split(",").includes(stage),
);
if (unionStages.length > 0) {
  if (values.stages.split(",").length > unionStages.length) throw new Error("the union stages run without the others");
  const options = { seed, comparisons: wanted, only, onlyCheck, build: values.build, saveIn: values.keep };
  process.exit((await compareUnions({ ...options, stages: unionStages, allPairs: values["all-pairs"] })) ? 0 : 1);
}
const stages = STAGES.filter((stage) => values.stages.split(",").includes(stage));
if (stages.length < values.stages.split(",").length) throw new Error(`--stages takes some of ${STAGES.join()}`);
let shrinks = wholeNumber("--shrink", values.shrink, 0);

function caseOf(number: number, endSeconds: number): Case {
  const scenario = drawScenario(seed, number, endSeconds * 1000);
  const checks = drawChecks(seed, number, scenario).filter((check) => check.number === (onlyCheck ?? check.number));
  return simplified({ ...scenario, seed, number, checks }, given);
}

function report({ failure, simplifications }: Shrunk, endSeconds: number): void {
  const { subject, check, stage, problem } = failure;
  const names = [...given, ...simplifications].join();
  const flags = [
    `--seed ${seed} --only ${subject.number} --end ${endSeconds} --shrink 0`,
    `--stages ${stagesUpTo(stage, stages).join()}`,
    // Unless shrinking has shown otherwise, the failure may need what the other checks have cached.
    ...(subject.checks.length === 1 ? [`--check ${check.number}`] : []),
    ...(names === "" ? [] : [`--simplify ${names}`]),
    ...(values.restricted ? ["--restricted"] : []),
    ...(values.build === undefined ? [] : [`--build ${shellWord(values.build)}`]),
  ];
  console.log(`  ${subject.records.length} records: ${JSON.stringify(subject.storage)}`);
  console.log(`  ${check.command}: ${check.ours} ${JSON.stringify("range" in check ? check.range : check.windowMs)}`);
  console.log(`  check ${check.number} at the stage ${stage}: ${problem}`);
  console.log(`  replay with: npm run tool -- invariance ${flags.join(" ")}`);
}

function tally(comparisons: readonly Comparison[], keyOf: (comparison: Comparison) => string): string {
  const keys = comparisons.map(keyOf);
  return [...new Set(keys)].map((key) => `${key} ${keys.filter((other) => other === key).length}`).join(", ");
}

const isDifference = ({ problem }: Comparison): boolean => problem !== undefined;
const isCompared = ({ verdict }: Comparison): boolean => verdict !== "skipped";

installDuckDb();
const duckDb = await DuckDb.open();
const previous = values.previous ?? process.env.LOGMR_PREVIOUS_RELEASE;
const options = {
  oracle: new Oracle(duckDb),
  stages,
  build: values.build,
  previous,
  saveIn: values.keep,
  isRestricted: values.restricted,
};
const hasJournal = missingJournalTools() === "";
if (!hasJournal) console.log(`Scenarios with a journal${missingJournalTools()}`);
const all: Comparison[] = [];
let columnFiles = 0;
for (
  let first = 0;
  only === undefined ? all.filter(isCompared).length < wanted : first === 0;
  first += SCENARIOS_PER_ROUND
) {
  const endSeconds =
    values.end === undefined ? Math.floor(Date.now() / 60_000) * 60 : wholeNumber("--end", values.end, 0);
  const cases = (only ?? Array.from({ length: SCENARIOS_PER_ROUND }, (_, index) => first + index))
    .map((number) => caseOf(number, endSeconds))
    .filter(({ storage }) => hasJournal || storage.format !== "journal");
  const round = await runRound(cases, options);
  if (round.comparisons.length === 0) throw new Error("the options select no check");
  all.push(...round.comparisons);
  columnFiles += round.columnFiles;
  for (const subject of cases) {
    const failures = round.comparisons.filter(
      (comparison) => comparison.subject === subject && isDifference(comparison),
    );
    const [failure] = failures.toSorted((left, right) => left.check.ours.length - right.check.ours.length);
    if (failure === undefined) continue;
    console.log(
      `scenario ${subject.number} differs: ${failures.map(({ stage, check }) => `${stage} ${check.number}`).join(", ")}`,
    );
    report(shrinks > 0 ? await shrink(failure, options) : { failure, simplifications: [] }, endSeconds);
    shrinks -= 1;
  }
  console.log(
    `${all.filter(isCompared).length} comparisons after ${((performance.now() - startMs) / 1000).toFixed(0)} s`,
  );
}
duckDb.close();
const compared = all.filter(isCompared);
console.log(`formats: ${tally(compared, ({ subject }) => subject.storage.format)}`);
console.log(`stages: ${tally(compared, ({ stage }) => stage)}; ${columnFiles} files of stored columns`);
console.log(`commands: ${tally(compared, ({ check }) => check.command)}`);
const repeated = all.filter((comparison) => comparison.previous !== undefined);
if (repeated.length > 0)
  console.log(`previous release, and now: ${tally(repeated, (one) => `${one.previous} to ${one.verdict}`)}`);
console.log(`seed ${seed}: ${tally(all, ({ verdict }) => verdict)}`);
process.exitCode = all.some(isDifference) ? 1 : 0;
