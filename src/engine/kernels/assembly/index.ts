/**
 * The kernels: everything that is done once a byte or once a row. Each file holds one concern and exports functions over
 * columns of a batch; the typed host in the folder above sequences them and owns all memory. No kernel allocates: where
 * room runs out, it stops and says how far it came.
 *
 * Rules for a loop over lines or rows, as V8 of Node 20 compiles it:
 *
 * - It calls nothing, not even rarely: around a call V8 keeps in memory what a loop has in registers. A fast loop stops at
 *   the first unusual line, a slower one takes that line, and the fast one resumes.
 * - What a store in the loop could change, such as a column's address, is copied to a local variable first. Otherwise it is
 *   loaded again in each round.
 * - 16 bytes to compare with are loaded from memory: a constant is made anew in each round.
 * - It does not branch on what differs from line to line, such as the length of a key. A wrong guess of the processor costs
 *   more than some comparisons too many.
 *
 * `npm run bench` and scripts/bench-scan.ts measure kernels; docs/performance.md says how.
 */

export * from "./access-lines";
export { writeNetworks } from "./addresses";
export * from "./aggregates";
export * from "./arithmetic";
export * from "./best-details";
export { clearMemory, copyMemory } from "./bytes";
export * from "./check-rows";
export * from "./clf-time";
export * from "./compare";
export * from "./csv";
export * from "./derive";
export * from "./detail-memo";
export * from "./details";
export * from "./dictionary";
export { appendRows, dropBehind, enterRows, keepAhead } from "./first-rows";
export * from "./group-keys";
export * from "./group-table";
export {
  gatherGroups,
  keepGroups,
  numberKeys,
  pairStrings,
  recallGroups,
  recallMissed,
  spreadGroups,
} from "./key-memo";
export * from "./entries";
export { beginInflation, inflate, prepareInflation } from "./inflate";
export * from "./integers";
export {
  copyRecords,
  countBehindFailed,
  extendToRecords,
  lastRecordStart,
  skipRecord,
  splitRecords,
} from "./join-records";
export { enterJoined, joinTexts } from "./join-texts";
export * from "./json";
export * from "./levels";
export * from "./like";
export * from "./lines";
export { enterList, integersIn, stringsIn } from "./lists";
export * from "./link-rows";
export * from "./logfmt";
export * from "./logic";
export { digestTexts, hashTexts } from "./md5";
export * from "./new-texts";
export * from "./places";
export { rankInOrder, selectInOrder, sortInOrder } from "./order-rows";
export * from "./partitions";
export { extractGroups, takePattern } from "./pattern";
export { listIllFormed, matchPositions } from "./positions";
export * from "./rank-rows";
export * from "./regex";
export * from "./remarks";
export { listUnknown, recallResults } from "./remembered";
export { replaceMatches } from "./replace-matches";
export * from "./request";
export * from "./rewritten";
export { numberRows, readAccumulators, readKeys, rowsAside, textBytesOf } from "./rows-in-order";
export * from "./short-strings";
export * from "./sieve-lines";
export * from "./sort-rows";
export { splitCsv } from "./split-csv";
export * from "./strings";
export * from "./text-parts";
export * from "./timestamps";
export { firstRowOf, noteClasses, takeClasses } from "./token-classes";
export * from "./tokenizer";
export * from "./tokens";
export * from "./untils";
export { enterCountries, findCountries } from "./countries";
export { hostUrls, routeUrls } from "./urls";
export { decodeUrls, parametersOfUrls, pathUrls } from "./url-parts";
export * from "./values";
export { writeRows } from "./write-rows";
export * from "./written";
export { takeBracketed, takeHost, takeLevel, takeProgram } from "./words";
export * from "./zones";

/** First address that the module itself does not use. */
export function heapBase(): usize {
  return __heap_base;
}
