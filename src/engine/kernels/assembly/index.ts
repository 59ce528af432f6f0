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
export * from "./best-side-rows";
export { clearMemory, copyMemory } from "./bytes";
export * from "./check-rows";
export * from "./clf-time";
export * from "./compare";
export * from "./csv";
export * from "./derive";
export * from "./side-row-memo";
export * from "./side-keys";
export * from "./dictionary";
export { appendRows, dropAfterBound, enterRows, keepAhead } from "./top-n";
export * from "./group-keys";
export * from "./group-table";
export {
  gatherGroups,
  fillKeyMemo,
  assignKeyIds,
  pairStrings,
  probeKeyMemo,
  reprobeMissed,
  scatterGroups,
} from "./key-memo";
export * from "./list-entries";
export { beginInflation, inflate, prepareInflation } from "./inflate";
export * from "./integers";
export {
  copyRecords,
  countUnparsedContinuations,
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
export { indexList, integersIn, stringsIn } from "./lists";
export * from "./side-rows";
export * from "./logfmt";
export * from "./logic";
export { digestStrings, hashStrings } from "./md5";
export * from "./string-builders";
export * from "./locations";
export { rankInOrder, selectInOrder, sortInOrder } from "./order-rows";
export * from "./partitions";
export { extractGroups, takePattern } from "./pattern";
export { listIllFormed, matchPositions } from "./positions";
export * from "./rank-rows";
export * from "./regex";
export * from "./ignored-lines";
export { listUncomputed, loadMemoizedResults } from "./memoized";
export { replaceMatches } from "./replace-matches";
export * from "./request";
export * from "./normalize-fields";
export { numberRows, readAccumulators, readKeys, rowsAtOffset, keyStringBytes } from "./window-rows";
export * from "./short-strings";
export * from "./prefilter-lines";
export * from "./sort-rows";
export { splitCsv } from "./split-csv";
export * from "./strings";
export * from "./substrings";
export * from "./timestamps";
export { firstRowOf, recordClasses, drainClasses } from "./token-classes";
export * from "./tokenizer";
export * from "./tokens";
export * from "./delimited-fields";
export { decodeCountryTable, findCountries } from "./countries";
export { urlHosts, urlRoutes } from "./urls";
export { decodeUrls, urlParameters, urlPaths } from "./url-parts";
export * from "./values";
export { writeRows } from "./write-rows";
export * from "./optional-quotes";
export { takeBracketed, takeHost, takeLevel, takeProgram } from "./message-prefix";
export * from "./time-zones";

/** First address that the module itself does not use. */
export function heapBase(): usize {
  return __heap_base;
}
