/** Runs the union stages of `invariance`, which compare each log alone with all logs together. */

import { groupBy } from "../../../../src/base/group-by.js";
import { shellWord } from "../../../../src/base/shell-word.js";
import { SCENARIOS_OF_ALL_PAIRS, type UnionComparison, UnionRunner, type UnionStage } from "./stage.js";

export interface UnionOptions {
  readonly stages: readonly UnionStage[];
  readonly seed: number;
  readonly comparisons: number;
  /** The numbers of the only scenarios to run, and of their only check. */
  readonly only: readonly number[] | undefined;
  readonly onlyCheck: number | undefined;
  /** Compares the added columns of all pairs of formats, and nothing else. */
  readonly allPairs: boolean;
  readonly build: string | undefined;
  readonly saveIn: string | undefined;
}

const tally = (comparisons: readonly UnionComparison[], keyOf: (comparison: UnionComparison) => string): string =>
  Array.from(groupBy(comparisons, keyOf), ([key, { length }]) => `${key} ${length}`).join(", ");

/** Prints each violation and a summary. Returns whether there was none. */
export async function compareUnions(options: UnionOptions): Promise<boolean> {
  const { stages, seed, only, allPairs, onlyCheck, build, saveIn } = options;
  const scenarios = only?.length ?? (allPairs ? SCENARIOS_OF_ALL_PAIRS : undefined);
  const runner = new UnionRunner(stages, seed, build);
  const compared: UnionComparison[] = [];
  try {
    await runner.start();
    for (
      let index = 0;
      scenarios === undefined ? compared.length < options.comparisons : index < scenarios;
      index += 1
    ) {
      const drawn = only?.[index] ?? index;
      const comparisons = [
        ...(allPairs ? [] : await runner.run(drawn, onlyCheck, saveIn)),
        ...(await runner.runPairs(drawn, onlyCheck, saveIn)),
      ];
      compared.push(...comparisons);
      for (const { scenario, stage, number, check, problem } of comparisons) {
        if (problem === undefined) continue;
        const flags = `--seed ${seed} --only ${scenario} --check ${number} --stages ${stage}`;
        console.log(`${check.kind}: ${check.text}\n  ${problem}`);
        console.log(`  replay with: npm run tool -- invariance ${flags}${build ? ` --build ${shellWord(build)}` : ""}`);
      }
    }
  } finally {
    await runner.close();
  }
  console.log(`stages: ${tally(compared, ({ stage }) => stage)}`);
  console.log(`checks: ${tally(compared, ({ check }) => check.kind)}`);
  console.log(`seed ${seed}, ${compared.length} unions: ${tally(compared, ({ verdict }) => verdict)}`);
  return compared.every(({ verdict }) => verdict !== "violation");
}
