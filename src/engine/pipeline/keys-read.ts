/** Projection pushdown: finds the keys of JSON records that a scan reads, so that a columnar file need not decode the others. */

import { RECORD_OFFSET, RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { unreadZoneKeysOf } from "../formats/canonical/zone-keys.js";
import { neededNames } from "../formats/model/field-dependencies.js";
import type { Format } from "../formats/model/format.js";
import { keysOf, pathsOf, RECORD_TEXT } from "../formats/model/pick.js";
import { resolveField } from "../formats/model/synonyms.js";
import { fieldsOfMap } from "../operators/expressions.js";
import { planForFormat } from "../operators/plan-for-format.js";
import type { MapPlan } from "../plan.js";

/** `format` includes its canonical columns. Returns top-level keys, or undefined if the plans need the whole records. */
export function keysReadBy(plans: readonly MapPlan[], format: Format): readonly string[] | undefined {
  const { required, fields, derivations, others, joins } = format;
  const [record] = required;
  if (record?.kind !== "json" || required.length > 1 || others !== undefined || joins !== undefined) return undefined;
  if (plans.some(({ findsKeys }) => findsKeys)) return undefined;
  const names = plans
    .flatMap((plan) => [...fieldsOfMap(planForFormat(plan, format))])
    .map((name) => resolveField(fields, name)?.name ?? name);
  const needed = neededNames(format, new Set(names));
  if (["_raw", RECORD_TEXT, RECORD_OFFSET].some((name) => needed.has(name))) return undefined;
  const picked = derivations.flatMap((step) => (step.kind === "pick" && needed.has(step.field) ? step.sources : []));
  const paths = record.fields.flatMap((key) => (needed.has(key.field) ? [key.path, ...(key.others ?? [])] : []));
  // A scan warns about a time zone that it does not apply.
  const keys = [...picked.flatMap(keysOf), ...(needed.has(RECORD_TIME) ? unreadZoneKeysOf(format) : [])];
  return [...new Set([...paths, ...keys.flatMap(pathsOf)].flatMap((path) => path.slice(0, 1)))];
}
