/** Log formats: detection, type inference and the parsing of single records. */

export { type ActorOrigins, actorOrigins } from "../formats/canonical/actor-origins.js";
export {
  ADDED_FIELDS,
  PREFER_CANONICAL,
  RECORD_TIME,
  RECORD_ZONE,
  shadowsCanonical,
  withCanonicalFields,
} from "../formats/canonical/canonical-fields.js";
export { unlabeledStatusOf } from "../formats/canonical/embedded-columns.js";
export { isResponseTimeKey } from "../formats/canonical/response-times.js";
export { type CanonicalOrigins, canonicalOrigins } from "../formats/canonical/sources.js";
export { adaptiveFormat, reachOf } from "../formats/definitions/adaptive-formats.js";
export { type DirectiveLine, directiveOf, formatFrom } from "../formats/definitions/changing-format.js";
export { formatAt, steppedSegmentsOf, stepsOf, withSteps } from "../formats/definitions/clock-steps.js";
export { CUSTOM_NAME, customFormatString } from "../formats/definitions/custom-formats.js";
export {
  columnOfOtherFormat,
  embeddedKeysOf,
  hasFreeText,
  mayEmbed,
  withEmbeddedKeys,
} from "../formats/definitions/embedded-keys.js";
export { filesPatternOf, matchesFile } from "../formats/definitions/field-set-files.js";
export {
  type FieldSpec,
  FORMATS,
  formatByName,
  SAMPLED_FORMATS,
  shortName,
} from "../formats/definitions/formats.js";
export { withJournalMessages } from "../formats/definitions/journal-entries.js";
export { mayGainPair, withPairOf } from "../formats/definitions/late-pairs.js";
export { splitZone, takesZone, withZone } from "../formats/definitions/modifiers.js";
export { pairKeysOf } from "../formats/definitions/pairs.js";
export { columnName, recordSpecOf, withRecordSpec } from "../formats/definitions/record-formats.js";
export { detectionRequest, isDetected, requestInZone } from "../formats/detection/detect-custom.js";
export { type FormatSample, resolveFormat, sampleLines } from "../formats/detection/detect-format.js";
export { ambiguousNameDoubts, hiddenPairDoubt, repeatedNameDoubt } from "../formats/doubts/ambiguous-names.js";
export { daysOf, fitsColumns, problemsOfLines } from "../formats/doubts/appended-lines.js";
export { arrayDoubt, arrayDoubts, bracketDoubt } from "../formats/doubts/array-keys.js";
export { type Doubt, doubtsOf, NO_ZONE } from "../formats/doubts/doubts.js";
export { LEVEL_SCALE, levelScaleDoubts } from "../formats/doubts/level-scale.js";
export {
  DEFINABLE_COLUMNS,
  type DefinableColumn,
  type MissedColumn,
  missedColumnDoubts,
  missedColumnsOf,
} from "../formats/doubts/missed-columns.js";
export { hasOtherEncoding, wholeCharactersOf } from "../formats/doubts/other-encoding.js";
export { offsetDoubts, writtenOffsetIn } from "../formats/doubts/written-offset.js";
export { unitDoubt, unitDoubts } from "../formats/doubts/written-units.js";
export { findingBlanks } from "../formats/inference/blank-columns.js";
export { type ColumnExample, columnExamples } from "../formats/inference/column-examples.js";
export { areNumbers, typeOfValues } from "../formats/inference/column-types.js";
export { type DeclaredColumn, NO_ROWS, withDeclaredColumns } from "../formats/inference/declared-columns.js";
export { formatAsOf, isYearless } from "../formats/inference/file-times.js";
export { MAX_COLUMNS } from "../formats/inference/infer-records.js";
export { guessedDoubt, templateDoubts } from "../formats/inference/infer-template.js";
export {
  NO_COLUMN,
  NO_COLUMN_IN_CONTAINER,
  type OwnColumn,
  ownColumnOf,
  ownTypeOf,
  scannedColumnOf,
} from "../formats/inference/own-columns.js";
export {
  columnsInLines,
  hasUnlistedKeys,
  keyedSpecOf,
  mayChangeTypes,
  withAllKeys,
  withColumns,
} from "../formats/inference/record-keys.js";
export {
  blankDoubtsOf,
  isInferred,
  mayWiden,
  unifyTypes,
  withTextForBlanks,
} from "../formats/inference/unify-types.js";
export { hasVerbatimLines } from "../formats/inference/verbatim-lines.js";
export { EDGE_BYTES, type LastTime, type WallClock, wallClockOf } from "../formats/inference/wall-clock.js";
export { widenOwnTypes } from "../formats/inference/widen-own-types.js";
export { kindOf } from "../formats/lines/line-kinds.js";
export { splitLines } from "../formats/lines/lines.js";
export { CRASH_REACH_BYTES, RECORD_START_BYTES } from "../formats/lines/record-shapes.js";
export { isFrameWithHeader } from "../formats/lines/repeated-headers.js";
export { SAMPLED_LINES } from "../formats/lines/sample-lines.js";
export {
  type ComputedField,
  CUSTOM_FORMAT,
  FIELD_NAME,
  type FieldSet,
  isReservedName,
} from "../formats/model/computed-fields.js";
export { customNameOf, fieldSetsOf, withFieldSets, withoutFieldSets } from "../formats/model/field-set-prefix.js";
export { COMMON_FIELDS, fieldNamed, isWrapperTimed } from "../formats/model/format.js";
export { FormatError } from "../formats/model/format-error.js";
export type { ClockStep } from "../formats/model/format-spec.js";
export { type FieldSource, isTimeUnit, TIME_UNITS } from "../formats/model/format-spec.js";
export { contentOfType, FINAL_TYPES, valueTypeOf, widerType } from "../formats/model/guessed-types.js";
export { withoutColors } from "../formats/model/levels.js";
export {
  CONTAINER_TEXT,
  EMBEDDED_NAMES,
  EMBEDDED_PREFIX,
  FILLED_MESSAGE,
  IGNORED_LINE,
  isOptionalColumn,
  TEMPLATE_KEYS,
} from "../formats/model/pick.js";
export { parseSpec, splitPrefix, withPrefix } from "../formats/model/spec-syntax.js";
export { mayBeNumeric } from "../formats/model/standard-fields.js";
export { synonymsOf } from "../formats/model/synonyms.js";
export { fieldExamples } from "../formats/parsing/field-examples.js";
export { startOfOpenCrash } from "../formats/parsing/open-crash.js";
export type { FieldValue } from "../formats/parsing/parse-line.js";
export { lineTime, runFieldProgram } from "../formats/parsing/parse-line.js";
export { isContinuation, recordsOf } from "../formats/parsing/split-records.js";
export { wrapperReader } from "../formats/parsing/unwrap-line.js";
export { whyUnparsed } from "../formats/parsing/why-unparsed.js";
export { maskMessage } from "../functions/scalar/pattern-of.js";
export { embeddedValuesOf } from "../search/embedded-values.js";
