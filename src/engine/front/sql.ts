/** The SQL compiler. */

export { withUserCode } from "../code/code-plan.js";
export { QueryError } from "../errors/query-error.js";
export { TextComparisonError } from "../errors/text-comparison-error.js";
export { AGGREGATE_NAMES } from "../functions/aggregate-catalog.js";
export { SCALAR_NAMES } from "../functions/catalog.js";
export { elementTexts } from "../functions/scalar/lists.js";
export { programName } from "../functions/scalar/program-name.js";
export { type Measure, scaledMeasureOf } from "../functions/scalar/quantity.js";
export { fieldsOfMap } from "../operators/expressions.js";
export { convertedValue } from "../operators/plan-for-format.js";
export { nearMissRules } from "../operators/plan-near-misses.js";
export { planSteps } from "../plan-text.js";
export { call, connected, flattened, negated } from "../sql/canonical.js";
export {
  type AppliedFields,
  type CompileOptions,
  CUSTOM_COUNTRIES,
  type FieldsOfFiles,
  TOO_MANY_ROWS,
  tooManyValues,
} from "../sql/compile-options.js";
export {
  bindSource,
  columnNamesOf,
  compileQuery,
  hasStages,
  lookupsOfQuery,
  readsUnparsed,
  showsAllColumns,
  sourcesOfQuery,
  tablesOfQuery,
} from "../sql/compile-query.js";
export { hintsOnConditions, hintsOnNetworks } from "../sql/condition-hints.js";
export { SYNONYMS } from "../sql/expressions/bind-call.js";
export { memberOf, parentName, splitsOf } from "../sql/json-values.js";
export { UnsearchedColumn } from "../sql/own-logs.js";
export { definitionQuery } from "../sql/parsing/parse-definition.js";
export { checkCondition, parseStatement } from "../sql/parsing/parse-query.js";
export type { SyntaxItem, SyntaxQuery, SyntaxSource } from "../sql/parsing/syntax.js";
export { tokenize } from "../sql/parsing/tokens.js";
export {
  type ColumnVariant,
  type FieldName,
  FieldNames,
  type Misfit,
  type PerLogOptions,
  type Scope,
} from "../sql/scope.js";
export { checkFunctions, computedNamesOf } from "../sql/selects/computed-columns.js";
export { assumesTypes, infersTypes, MISFIT_PART } from "../sql/selects/element-types.js";
export { checkFieldSet } from "../sql/tree/check-field-set.js";
export { originOfColumn } from "../sql/tree/column-origins.js";
export {
  type Edit,
  edited,
  mapSources,
  withClockAt,
  withCondition,
  withExplicitJoins,
  withLimit,
  withSource,
} from "../sql/tree/edit-query.js";
export {
  emptyGroupsSql,
  emptyGroupValue,
  hasGroups,
  measuresGroupSize,
  selectsEmptyGroups,
} from "../sql/tree/empty-groups.js";
export { numberColumnsOf } from "../sql/tree/number-columns.js";
export {
  aggregatesRows,
  namesPassedTo,
  positionOfSource,
  type QueryFacts,
  queryFactsOf,
  usesCurrentTime,
} from "../sql/tree/query-facts.js";
export { measurementTest, recordsOfRow } from "../sql/tree/result-roles.js";
export { slidingSql, spanCondition } from "../sql/tree/sliding-sql.js";
export { sharableSelect, type WindowedSql, windowedSql, withoutTimeBuckets } from "../sql/tree/time-buckets.js";
export { selectsOf } from "../sql/tree/walk.js";
export { indexNeedlesOf } from "../text-index/plan-needles.js";
