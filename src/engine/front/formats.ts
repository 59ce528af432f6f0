/** Log formats: detection, type inference and the reference parser. */

export {
  CANONICAL_FIELDS,
  PREFER_CANONICAL,
  RECORD_TIME,
  shadowsCanonical,
  withCanonicalFields,
} from "../formats/canonical/canonical-fields.js";
export { CONTAINER_TEXT } from "../formats/canonical/pick.js";
export { type CanonicalOrigins, canonicalOrigins } from "../formats/canonical/sources.js";
export { type DirectiveLine, directiveOf, formatFrom } from "../formats/changing-format.js";
export { CUSTOM_NAME, customText, type FieldSource, isTimeUnit, TIME_UNITS } from "../formats/custom-formats.js";
export { detectionText, isDetected, requestInZone } from "../formats/detect-custom.js";
export { type FormatSample, resolveFormat, sampleLines } from "../formats/detect-format.js";
export { type Doubt, doubtsOf } from "../formats/detection/doubts.js";
export { suggestedOffset } from "../formats/detection/file-times.js";
export { type FieldExample, fieldExamples } from "../formats/field-examples.js";
export { COMMON_FIELDS, fieldNamed } from "../formats/format.js";
export { FormatError } from "../formats/format-error.js";
export { type FieldSpec, FORMATS, formatByName, reachOf, SAMPLED_FORMATS, shortName } from "../formats/formats.js";
export { runFieldProgram } from "../formats/interpreter/field-program.js";
export { recordsOf } from "../formats/interpreter/join-records.js";
export { splitLines } from "../formats/interpreter/lines.js";
export type { FieldValue } from "../formats/interpreter/values.js";
export { splitZone } from "../formats/modifiers.js";
export { valueTypeOf } from "../formats/records/guessed-types.js";
export { MAX_COLUMNS } from "../formats/records/infer-records.js";
export { columnName, recordSpecOf } from "../formats/records/record-formats.js";
export { columnsInLines, hasUnlistedKeys, keyedSpecOf, withColumns } from "../formats/records/record-keys.js";
export { isInferred, mayWiden, unifyTypes, widenTypes } from "../formats/records/unify-types.js";
export { whyUnparsed } from "../formats/why-unparsed.js";
export { withoutWrappers, wrappedText } from "../formats/wrappers.js";
