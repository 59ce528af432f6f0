/** Collects the rules for the near misses of a plan. */

import type { Format } from "../formats/model/format.js";
import type { MapPlan } from "../plan.js";
import { guessRules } from "./guess-rules.js";
import { missingFieldRules, type NearMissRule } from "./near-miss-rules.js";
import { nearValueRules } from "./near-value-rules.js";
import { repeatedMessageRules } from "./repeated-message-rule.js";

/** Returns the rules that apply to any of the formats, whether or not the plan has `countsNearMisses`. */
export function nearMissRules(plan: MapPlan, formats: readonly Format[]): readonly NearMissRule[] {
  if (plan.unnests !== undefined || plan.ofUnparsed === true) return [];
  const ofFormats = formats.flatMap((format) => [...repeatedMessageRules(plan, format), ...guessRules(plan, format)]);
  return [...missingFieldRules(plan), ...nearValueRules(plan), ...ofFormats];
}
