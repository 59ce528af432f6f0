/**
 * Reads a format as the previous release does, for jobs without the feature `revisedFormats`. Both versions then compile the same
 * plan and compute the same partials. See model/previous-spec.ts for the format strings.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { previousSteps } from "../model/corrected-steps.js";
import type { Derivation, ElementRule, FieldOperation, FieldSpec, Format } from "../model/format.js";
import type { Source } from "../model/pick.js";
import { withCanonicalFields } from "./canonical-fields.js";

const known = new WeakMap<Format, Format>();

/** Returns `format` as the previous release reads it, with its canonical columns. */
export function previousFormat(format: Format): Format {
  return getOrCreate(known, format, () => {
    const current = withCanonicalFields(format);
    const { required, optional, derivations, fields, elements, others } = current;
    return {
      ...current,
      isPrevious: true,
      required: previousSteps<FieldOperation>(required),
      optional: previousSteps<FieldOperation>(optional),
      derivations: previousSteps<Derivation>(derivations).map(previousDerivation),
      fields: previousSteps<FieldSpec>(fields),
      ...(elements && { elements: previousSteps<ElementRule>([elements])[0] ?? elements }),
      ...(others && { others: { ...others, formats: others.formats.map(previousFormat) } }),
    };
  });
}

function previousDerivation(step: Derivation): Derivation {
  return step.kind === "pick" ? { ...step, sources: previousSteps<Source>(step.sources) } : step;
}
