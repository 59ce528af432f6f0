/** The sampled keys of a JSON or logfmt log vary as it grows, but few of them have any effect on the times of its records. */

import { withCanonicalFields } from "../canonical/canonical-fields.js";
import { canonicalOrigins } from "../canonical/sources.js";
import { formatByName } from "../definitions/formats.js";
import { recordSpecOf, withRecordSpec } from "../definitions/record-formats.js";
import { neededNames, outputsOf, recordFieldsOf } from "../model/field-dependencies.js";

/** Returns a text that two formats share only if they give every record the same value in the column `time`. */
export function timeIdentityOf(name: string, time: string): string {
  const spec = recordSpecOf(name);
  if (spec === undefined || spec.kind === "csv") return name;
  const format = withCanonicalFields(formatByName(name));
  const needed = neededNames(format, new Set([time, ...canonicalOrigins(format)._time]));
  const keys = [...format.required, ...format.optional]
    .flatMap(recordFieldsOf)
    .filter(({ field }) => needed.has(field));
  const derivations = format.derivations.filter((step) => outputsOf(step).some((output) => needed.has(output)));
  const parts = [withRecordSpec(name, { ...spec, columns: [] }), format.startShapes, keys, derivations];
  return JSON.stringify(parts, (_, value) =>
    typeof value === "bigint" || value instanceof RegExp ? `${value}` : value,
  );
}
