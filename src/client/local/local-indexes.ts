/** Applies the indexes that `logmr index` has built to a local query. */

import { existsSync } from "node:fs";
import { masksOf } from "../../job/masks.js";
import type { IndexNeedles } from "../../job/needles.js";
import { userIndexDirectory } from "../../sources/index/index-directories.js";
import type { InputFile } from "../../sources/local/inputs.js";
import type { LocalQueryOptions } from "./local-options.js";

/** Maps the position of each input that a scan need not read to the size of its text. */
export type RuledOut = ReadonlyMap<number, number>;

/** `needlesOf` is called only if an input may have an index. */
export async function ruleOutInputs(
  { usesIndexes, kept, format }: LocalQueryOptions,
  inputs: readonly InputFile[],
  needlesOf: () => IndexNeedles | undefined,
): Promise<RuledOut> {
  const ruledOut = new Map<number, number>();
  // An index describes the original text.
  if (masksOf(format) !== undefined) return ruledOut;
  // Cached groups cover all files.
  if (usesIndexes === false || kept !== undefined || inputs.every(({ encoding }) => encoding === undefined))
    return ruledOut;
  const directory = userIndexDirectory();
  if (!existsSync(directory)) return ruledOut;
  const store = new (await import("../../sources/index/index-store.js")).IndexStore(directory);
  const needles = inputs.some(({ size }) => store.mayHave(size)) ? needlesOf() : undefined;
  for (const [position, input] of inputs.entries()) {
    const textBytes = needles && store.ruleOut(input, needles);
    if (textBytes !== undefined) ruledOut.set(position, textBytes);
  }
  return ruledOut;
}
