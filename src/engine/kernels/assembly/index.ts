/**
 * The kernels do all per-byte and per-row work. Each file covers one concern and exports functions over the columns of
 * a batch. The TypeScript host in the parent directory sequences the calls and owns all memory. Kernels never allocate:
 * when a buffer fills up, the kernel stops and returns its progress.
 *
 * Rules for hot loops, based on the code that V8 in Node 20 generates:
 *
 * - Make no calls, not even on rare paths, because V8 spills registers around a call. Stop the fast loop at the first
 *   unusual line, handle that line in a slow path, and resume.
 * - Copy values such as column addresses to locals first. If a store in the loop could alias them, they are reloaded on
 *   every iteration.
 * - Load v128 operands from memory. A v128 constant is rebuilt on every iteration.
 * - Do not branch on data that varies between lines, such as key length. A branch misprediction costs more than a few
 *   redundant comparisons.
 *
 * Measure kernels with `npm run bench` and `npm run tool -- scan-time`; see docs/internals/measurements.md.
 */

export { takeAccessHeads } from "./access-heads";
export * from "./access-lines";
export { codeIntegers, loadCodes, loadDeltas, loadIntegers, spansOfLengths, splitPlanes, stageCodes, stageIntegers } from "./columns";
export { refineKeys, refineShortKeys } from "./distinct-keys";
export { writeNetworks } from "./addresses";
export * from "./aggregates";
export * from "./arithmetic";
export { listBestSideRows, updateBestSideRows } from "./best-side-rows";
export { clearMemory, copyMemory } from "./bytes";
export { checkRows } from "./check-rows";
export { cleanLines, cleanSpans, cleanText, lineBytes } from "./clean-text";
export * from "./clf-time";
export * from "./compare";
export { preferCrashTexts } from "./crashes/crashes-in-rows";
export { kindOf } from "./crashes/line-kinds";
export { findUnstructuredLine } from "./crashes/row-crashes";
export { beginCrashes, resumeCrashes, endOfSettledLines, hasFrame, isCrashBoundary, markTraces, mayHaveCrashes, recordsOfLines } from "./crashes/text-crashes";
export * from "./dropped-values";
export * from "./csv";
export * from "./derive";
export * from "./side-row-memo";
export * from "./side-keys";
export * from "./dictionary";
export { appendRows, dropAfterBound, indexRows, keepUpToBound } from "./top-n";
export { addGrams, foldColumn, packColumn } from "./grams";
export * from "./group-keys";
export * from "./group-table";
export * from "./list-entries";
export * from "./integers";
export {
  copyRecords,
  countUnparsedContinuations,
  extendToRecords,
  lastRecordStart,
  lastSureStart,
  skipRecord,
  splitRecords,
} from "./join-records";
export { enterJoined, joinTexts, marksPartialLine, takeJoinedTexts } from "./join-texts";
export * from "./json";
export * from "./levels";
export * from "./like";
export * from "./lines";
export { indexList, integersIn, stringsIn } from "./lists";
export * from "./side-counts";
export * from "./side-rows";
export * from "./side-values";
export * from "./logfmt";
export * from "./logic";
export { digestStrings, hashStrings } from "./md5";
export * from "./string-builders";
export * from "./locations";
export { rankInOrder, selectInOrder, sortInOrder } from "./order-rows";
export { maskMessage, maskPatterns } from "./mask-patterns";
export * from "./masking/mask-text";
export * from "./masking/wrappers";
export { writeTemplate, writeTemplates } from "./message-templates";
export * from "./mathematics";
export * from "./messages";
export { isInHashBucket, keepProbed, keepRanked, rankByPartition, sortByPartition, sortNextPartitions } from "./partitions";
export * from "./hash-join";
export * from "./closest-rows";
export * from "./lookup";
export * from "./pack";
export * from "./near-values";
export * from "./other-formats";
export * from "./picks";
export * from "./unread-values";
export { matchTokens, takeMatch, takePattern } from "./tagged-dfa";
export { checkpointBufferBytes, extractGroups, findMatches } from "./find-match";
export { listIllFormed, matchBitNfa } from "./bit-nfa";
export * from "./rank-rows";
export * from "./regex";
export * from "./ignored-lines";
export { listUncomputed, loadMemoizedResults } from "./memoized";
export { replaceMatches } from "./replace-matches";
export * from "./request";
export * from "./normalize-fields";
export { keyStringBytes, prefetchListedRows, readAccumulators, readKeys } from "./read-rows";
export * from "./merge-runs";
export * from "./lazy-dfa";
export * from "./leading-rows";
export * from "./list-json";
export { gatheredTextBytes, gatherValues, markChanges } from "./windows/pages";
export * from "./windows/row-functions";
export * from "./windows/frame-aggregates";
export * from "./embedded-fields";
export { findClients, listPossibleClients } from "./find-client";
export { findUsers } from "./find-user";
export { decodeEscapes } from "./escapes";
export { keepCandidates } from "./needles";
export { countRecordLines, findElementMark, splitElements, splitLineRecords } from "./split-elements";
export { prefilterLines, prefilterRecords, startOfLine } from "./prefilter-lines";
export { findWrappedCandidate, skipLinesBefore } from "./prefilter-wrapped";
export * from "./merge-sorted";
export * from "./pack-rows";
export * from "./sort-rows";
export { hasStartShape, isException, isRecordStart, mayBeInTrace } from "./record-shapes";
export { csvRecordLength, splitCsv } from "./split-csv";
export * from "./strings";
export * from "./substrings";
export { findTimes, readTime, takeHasRepeatedTime, useLogZone } from "./time-layouts";
export * from "./timestamps";
export { classOf, firstRowOf, recordClasses, drainClasses } from "./token-classes";
export * from "./tokenizer";
export { uncolorRecords, uncolorWrappedRecords } from "./uncolor-records";
export { findExceptions, listPossibleTraces } from "./traces/root-cause";
export * from "./tokens";
export * from "./delimited-fields";
export { decodeCountryTable, findCountries } from "./countries";
export { urlHosts, urlRoutes } from "./urls";
export { decodeUrls, urlParameters, urlPaths } from "./url-parts";
export { convertBools, convertDoubles, convertIntegers, convertStrings, convertTimes, escapedBytes, unescapeCsv, unescapeJson } from "./values";
export { writeRows } from "./write-rows";
export * from "./optional-quotes";
export { takeBracketed, takeHost, takeLevel, takeProgram } from "./message-prefix";
export { localTimes, utcTimes } from "./time-zones";

/** Returns the first address after the module's static data. */
export function heapBase(): usize {
  return __heap_base;
}
export { joinNulls } from "./vector";
export { clearParents, listElements, longestString, markParents, repeatForElements } from "./list-elements";
export * from "./nested-values";
export * from "./cells";
export * from "./parquet-pages";
export * from "./snappy";
