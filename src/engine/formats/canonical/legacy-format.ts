/**
 * Reads a format as version 0.3.0 does, for a job that lacks `REVISED_READERS` (job/revisions.ts). Both versions then compile
 * the same plan. See model/legacy-spec.ts for the format strings.
 */

import { PANIC_FRAME, RULES } from "../lines/record-shapes.js";
import type { Derivation, FieldOperation, Format } from "../model/format.js";
import type { Source } from "../model/pick.js";
import { isRevised, legacySteps } from "../model/revised-steps.js";
import { withCanonicalFields } from "./canonical-fields.js";

/** Removes the fields that version 0.3.0 lacks, before canonical columns are derived from them. */
export const withLegacyFields = (format: Format): Format =>
  format.fields.some(isRevised) ? { ...format, fields: format.fields.filter((field) => !isRevised(field)) } : format;

/** The result includes the canonical columns. */
export function legacyFormat(base: Format): Format {
  const format = withCanonicalFields(withLegacyFields(base));
  const { joins, others } = format;
  return {
    ...format,
    ...legacyShapes(format),
    isLegacy: true,
    required: legacySteps<FieldOperation>(format.required),
    optional: legacySteps<FieldOperation>(format.optional),
    derivations: legacySteps<Derivation>(format.derivations).map(legacyDerivation),
    ...(joins && { joins: { ...joins, ...legacyShapes(joins), wrapper: legacySteps<FieldOperation>(joins.wrapper) } }),
    ...(others && { others: { ...others, formats: others.formats.map(legacyFormat) } }),
  };
}

const legacyShapes = ({ startShapes = [] }: Pick<Format, "startShapes">): Pick<Format, "startShapes"> =>
  startShapes.includes(RULES.text) ? { startShapes: [...startShapes, PANIC_FRAME] } : {};

function legacyDerivation(step: Derivation): Derivation {
  if (step.kind === "embedded") return { ...step, isLegacy: true };
  return step.kind === "pick" ? { ...step, sources: legacySteps<Source>(step.sources) } : step;
}

/** Whether the two readings differ in the format's own steps, and not only in rules that all formats share. */
export function hasRevisedSteps(format: Format): boolean {
  const { required, optional, derivations } = withCanonicalFields(format);
  const sources = derivations.flatMap((step) => (step.kind === "pick" ? step.sources : []));
  return [...required, ...optional, ...derivations, ...sources].some(isRevised);
}
