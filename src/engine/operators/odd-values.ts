/** Watches the values of a column whose type a sample told, for those that speak for another type. */

import type { Finding } from "../../job/findings.js";
import { joinFindings } from "../../job/findings.js";
import { type GuessedType, TOKEN_CLASS, widened } from "../formats/records/guessed-types.js";
import type { Kernels } from "../kernels/kernels.js";
import { VECTOR } from "../kernels/layout.js";
import type { Batch, Column } from "./batch.js";
import type { Tokens } from "./conversion-step.js";
import type { ScanFailures, Step } from "./step.js";

const CLASSES: readonly number[] = Object.values(TOKEN_CLASS);

/** Types whose values are all taken as they are, though some speak for another type. */
const WATCHED_TEXTS: readonly GuessedType[] = ["nothing", "numbers", "decimals", "times", "truths", "ids"];

/** Classes of values that leave the type as it is. Whether numbers have fractions matters only once there is an id. */
const fittingClasses = (type: GuessedType): number =>
  CLASSES.filter((tokenClass) => {
    const wider = widened(type, tokenClass);
    return wider === type || (type === "numbers" && wider === "decimals");
  }).reduce((sum, bit) => sum | bit, 0);

/**
 * Runs behind the conversion of a column, which notes the tokens that it does not take as they are. Of a column without a
 * type, or one of text, the tokens are looked at here.
 */
export function watchStep(batch: Batch, field: string, guessed: GuessedType | undefined, tokens: Tokens): Step {
  const { call } = batch.kernels;
  // What was noted for a column that nobody watches is not the next one's.
  if (guessed === undefined) return () => void call.drainClasses();
  const fitting = fittingClasses(guessed);
  const isOfText = WATCHED_TEXTS.includes(guessed);
  const onlyCodes = guessed === "numbers" || guessed === "decimals" ? 1 : 0;
  return (rows, failures) => {
    if (isOfText) call.recordClasses(tokens.tokens.vector, tokens.kinds, batch.live, onlyCodes, rows);
    const classes = call.drainClasses() & ~fitting;
    for (let bit = 0; classes >>> bit !== 0; bit += 1) {
      if (((classes >>> bit) & 1) === 1) failures.odd.push({ field, tokenClass: 1 << bit, row: call.firstRowOf(bit) });
    }
  };
}

/** Turns the odd values of a batch into findings. `positions`: of its rows, where it matters which row is the first. */
export function collectFindings(kernels: Kernels, failures: ScanFailures, positions: Column | undefined): void {
  const { view } = kernels.memory;
  const values = positions === undefined ? 0 : view.getUint32(positions.vector + VECTOR.values, true);
  const found = failures.odd.splice(0).map(({ field, tokenClass, row }): Finding => {
    const position = positions === undefined ? 0 : Number(view.getBigInt64(values + row * 8, true));
    return { field, tokenClass, position };
  });
  failures.findings = joinFindings(failures.findings, found);
}
