/** The rules for the rows that would get a note if the sample of their file had them. See job/guess-notes.ts. */

import { canonicalValue } from "../formats/canonical/canonical-fields.js";
import { canonicalOrigins } from "../formats/canonical/sources.js";
import { shortName } from "../formats/definitions/formats.js";
import type { Format } from "../formats/model/format.js";
import { type Expression, inputOrderLimit, type MapPlan, type ValueType } from "../plan.js";
import { callOf } from "./calls/call-compiler.js";
import { conjunctsOf } from "./conditions.js";
import { fieldsOfMap } from "./expressions.js";
import { type NearMissRule, withoutTestsOf } from "./near-miss-rules.js";
import { hasSampleChecks } from "./sample-checks.js";

const isNull = (name: string, type: ValueType): Expression => callOf("is_null", "bool", { kind: "field", type, name });

/** Syslog and the journal have records without a level by design, and so has PostgreSQL, with labels such as `DETAIL`. */
const isLevelOptional = ({ name, derivations }: Format): boolean =>
  /(?:^|:)(?:syslog|journal)/.test(shortName(name)) ||
  derivations.some((step) => "field" in step && step.field === "label");

/** `format` must be adaptive. A search has rules of its own, and a scan that stops at a limit would count rows after it. */
export function guessRules(plan: MapPlan, format: Format): readonly NearMissRule[] {
  const { filter, checksGuesses, withUnparsed } = plan;
  if (checksGuesses !== true || withUnparsed === true || inputOrderLimit(plan) !== undefined) return [];
  const names = fieldsOfMap(plan);
  // A column without any source has a note already, and a log's own key may have taken the name.
  const fieldOf = (column: "_time" | "_level"): string | undefined =>
    hasSampleChecks(format) && !format.fields.some(({ name, isHidden }) => name === column && isHidden !== true)
      ? [column, canonicalValue(column)].find((name) => names.has(name) && canonicalOrigins(format)[column].length > 0)
      : undefined;
  const [time, level] = [fieldOf("_time"), fieldOf("_level")];
  const readsOwn = format.fields.some(({ name }) => names.has(name) && !name.startsWith("_"));
  const rules: NearMissRule[] = [];
  // Zone maps skip ranges by the tests of the time, so those must stay.
  if (time !== undefined)
    rules.push({ cause: "timeless", column: "", conditions: [isNull(time, "timestamp"), ...conjunctsOf(filter)] });
  if (level !== undefined && !isLevelOptional(format))
    rules.push({
      cause: "levelless",
      column: "",
      conditions: [isNull(level, "string"), ...withoutTestsOf(level, filter)],
    });
  if (readsOwn && format.strays !== undefined && format.others === undefined)
    rules.push({ cause: "foreign", column: shortName(format.name), conditions: conjunctsOf(filter) });
  return rules;
}
