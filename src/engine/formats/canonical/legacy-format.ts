/**
 * Reads a format as an older release does; see `olderReleaseOf` in job/revisions.ts. Both versions then compile
 * the same plan. See model/legacy-spec.ts for the format strings.
 */

import type { OlderRelease } from "../../../job/revisions.js";
import { PANIC_FRAME, RULES } from "../lines/record-shapes.js";
import type { Derivation, FieldOperation, FieldSpec, Format } from "../model/format.js";
import type { Source } from "../model/pick.js";
import { isRevised, legacySteps } from "../model/revised-steps.js";
import { ACTOR_FIELDS } from "./actor-columns.js";
import { markExtended, withCanonicalFields } from "./canonical-fields.js";
import { previousFormat } from "./previous-format.js";

/** Removes the fields that version 0.3.0 lacks, before canonical columns are derived from them. */
const withLegacyFields = (format: Format): Format =>
  format.fields.some(isRevised) ? { ...format, fields: format.fields.filter((field) => !isRevised(field)) } : format;

const extendedIn = (base: Format, release: OlderRelease): Format =>
  withCanonicalFields(release === "0.3" ? withLegacyFields(previousFormat(base)) : previousFormat(base));

/** Returns the columns that a format has in an older release, including the canonical ones. */
export const legacyFields = (base: Format, release: OlderRelease): readonly FieldSpec[] =>
  extendedIn(base, release).fields.filter((field) => release === "0.5" || !ACTOR_FIELDS.includes(field));

/** The result includes the canonical columns. */
export function legacyFormat(base: Format, release: OlderRelease): Format {
  const current = extendedIn(base, release);
  if (release === "0.5") return current;
  const { required, derivations, joins, others } = current;
  const format: Format = {
    ...current,
    required: required.map(requiringProgram),
    derivations: derivations.map((step) => (step.kind === "embedded" ? { ...step, syntax: "pairs" as const } : step)),
    ...(joins && { joins: { ...joins, wrapper: joins.wrapper.map(requiringProgram) } }),
    ...(others && { others: { ...others, formats: others.formats.map((other) => legacyFormat(other, release)) } }),
  };
  return markExtended(release === "0.3" ? withoutRevisedSteps(format) : format);
}

/** Up to version 0.4, a syslog line needs a program. */
const requiringProgram = (step: FieldOperation): FieldOperation =>
  step.kind === "host" || step.kind === "program" ? { kind: step.kind, field: step.field } : step;

function withoutRevisedSteps(format: Format): Format {
  const { joins } = format;
  return {
    ...format,
    ...legacyShapes(format),
    isLegacy: true,
    required: legacySteps<FieldOperation>(format.required),
    optional: legacySteps<FieldOperation>(format.optional),
    derivations: legacySteps<Derivation>(format.derivations).map(legacyDerivation),
    ...(joins && { joins: { ...joins, ...legacyShapes(joins), wrapper: legacySteps<FieldOperation>(joins.wrapper) } }),
  };
}

const legacyShapes = ({ startShapes = [] }: Pick<Format, "startShapes">): Pick<Format, "startShapes"> =>
  startShapes.includes(RULES.text) ? { startShapes: [...startShapes, PANIC_FRAME] } : {};

function legacyDerivation(step: Derivation): Derivation {
  if (step.kind === "embedded") return { ...step, syntax: "words" as const };
  return step.kind === "pick" ? { ...step, sources: legacySteps<Source>(step.sources) } : step;
}

/** Whether the two readings differ in the format's own steps, and not only in rules that all formats share. */
export function hasRevisedSteps(format: Format): boolean {
  const { required, optional, derivations } = withCanonicalFields(format);
  const sources = derivations.flatMap((step) => (step.kind === "pick" ? step.sources : []));
  return [...required, ...optional, ...derivations, ...sources].some(isRevised);
}
