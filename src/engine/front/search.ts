/** The search syntax, and its translation to SQL. */

export { EMBEDDED_PREFIX } from "../formats/model/pick.js";
export { checkSearch, SearchCompiler, testsNode } from "../search/compile-search.js";
export {
  type FieldFilter,
  fieldFilterOf,
  fieldTerm,
  literalRegex,
  phraseTerm,
  visibleTerm,
  withTerm,
  withValue,
} from "../search/edit-search.js";
export { embeddedSearchName } from "../search/embedded-names.js";
export { fileOrderSql, type OrderedFiles, precedingFilesSql } from "../search/file-order.js";
export { type GrepFlags, searchTextOf } from "../search/grep-flags.js";
export { lineCondition } from "../search/line-condition.js";
export {
  compareRecords,
  fileKeyOf,
  type LogRecord,
  POSITION_COLUMNS,
  RAW_COLUMNS,
  RECORD_COLUMNS,
  type RecordPosition,
  recordJson,
  recordOf,
  valueColumns,
} from "../search/log-record.js";
export { type MatchRange, matchFinder } from "../search/match-ranges.js";
export { parseSearch, type Search } from "../search/parse-search.js";
export { alternativeReadingsOf, type RegexReading, regexReadingOf } from "../search/regex-reading.js";
export { respelledSearch } from "../search/respell-search.js";
export { NODE, type SearchScope, ZONE } from "../search/search-scope.js";
export { fieldNamesOf, fieldTestsOf, MAX_PREDICATE_BYTES } from "../search/search-sql.js";
