/**
 * Reads a format as an older release does; see `olderReleaseOf` in job/revisions.ts. Both versions then compile
 * the same plan. See model/legacy-spec.ts for the format strings.
 */

import type { OlderRelease } from "../../../job/revisions.js";
import type { FieldOperation, FieldSpec, Format } from "../model/format.js";
import { ACTOR_FIELDS } from "./actor-columns.js";
import { markExtended, withCanonicalFields } from "./canonical-fields.js";
import { previousFormat } from "./previous-format.js";

const extendedIn = (base: Format): Format => withCanonicalFields(previousFormat(base));

/** Returns the columns that a format has in an older release, including the canonical ones. */
export const legacyFields = (base: Format, release: OlderRelease): readonly FieldSpec[] =>
  extendedIn(base).fields.filter((field) => release === "0.5" || !ACTOR_FIELDS.includes(field));

/** The result includes the canonical columns. */
export function legacyFormat(base: Format, release: OlderRelease): Format {
  const current = extendedIn(base);
  if (release === "0.5") return current;
  const { required, derivations, joins, others } = current;
  const format: Format = {
    ...current,
    required: required.map(requiringProgram),
    derivations: derivations.map((step) => (step.kind === "embedded" ? { ...step, syntax: "pairs" as const } : step)),
    ...(joins && { joins: { ...joins, wrapper: joins.wrapper.map(requiringProgram) } }),
    ...(others && { others: { ...others, formats: others.formats.map((other) => legacyFormat(other, release)) } }),
  };
  return markExtended(format);
}

/** Up to version 0.4, a syslog line needs a program. */
const requiringProgram = (step: FieldOperation): FieldOperation =>
  step.kind === "host" || step.kind === "program" ? { kind: step.kind, field: step.field } : step;
