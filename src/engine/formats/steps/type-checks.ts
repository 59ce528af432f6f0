/** Checks columns whose types were inferred from a sample for values that require another type. */

import type { Finding } from "../../../job/findings.js";
import { mergeFindings } from "../../../job/findings.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { ScanFailures, Step } from "../../batches/step.js";
import type { Kernels } from "../../kernels/kernels.js";
import { VECTOR } from "../../kernels/layout.js";
import type { GuessedType } from "../../plan.js";
import { TOKEN_CLASS, widened } from "../model/guessed-types.js";
import type { Tokens } from "./conversion-step.js";

const CLASSES: readonly number[] = Object.values(TOKEN_CLASS);

/** Inferred types stored as strings. Every value converts, but some still imply another type. */
const STRING_BACKED_TYPES: readonly GuessedType[] = ["nothing", "numbers", "decimals", "times", "truths", "ids"];

/**
 * Returns the token classes that do not change the type. Fractions matter only once a numeric column also contains an
 * ID.
 */
const fittingClasses = (type: GuessedType): number =>
  CLASSES.filter((tokenClass) => {
    const wider = widened(type, tokenClass);
    return wider === type || (type === "numbers" && wider === "decimals");
  }).reduce((sum, bit) => sum | bit, 0);

/**
 * Compiles the check that runs after a column's conversion, which records the tokens that do not fit. Untyped and
 * string columns accept every token, so this step classifies their tokens itself.
 */
export function typeCheckStep(batch: Batch, field: string, guessed: GuessedType | undefined, tokens: Tokens): Step {
  const { call } = batch.kernels;
  // Discard the classes of an unchecked column, so that they are not attributed to the next one.
  if (guessed === undefined) return () => void call.drainClasses();
  const fitting = fittingClasses(guessed);
  const isStringBacked = STRING_BACKED_TYPES.includes(guessed);
  const onlyCodes = guessed === "numbers" || guessed === "decimals" ? 1 : 0;
  return (rows, failures) => {
    if (isStringBacked) call.recordClasses(tokens.tokens.vector, tokens.kinds, batch.live, onlyCodes, rows);
    const classes = call.drainClasses() & ~fitting;
    for (let bit = 0; classes >>> bit !== 0; bit += 1) {
      if (((classes >>> bit) & 1) === 1)
        failures.mismatches.push({ field, tokenClass: 1 << bit, row: call.firstRowOf(bit) });
    }
  };
}

/** Converts a batch's type mismatches to findings. Pass the rows' `positions` if it matters which row came first. */
export function collectFindings(kernels: Kernels, failures: ScanFailures, positions: Column | undefined): void {
  const { view } = kernels.memory;
  const values = positions === undefined ? 0 : view.getUint32(positions.vector + VECTOR.values, true);
  const found = failures.mismatches.splice(0).map(({ field, tokenClass, row }): Finding => {
    const position = positions === undefined ? 0 : Number(view.getBigInt64(values + row * 8, true));
    return { field, tokenClass, position };
  });
  failures.findings = mergeFindings(failures.findings, found);
}
