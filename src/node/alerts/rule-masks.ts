/** Combines the masks of a rule with those of the request that applies it. */

import { randomBytes } from "node:crypto";
import { definedOnly } from "../../base/defined-only.js";
import type { AlertRule } from "../../job/alert-rule.js";
import { chosenMask, joinMaskChoices } from "../../job/default-mask.js";
import { hasPseudonyms, masksOf, maskWithout, withMasks } from "../../job/masks.js";

/**
 * `format` is that of the request, and `before` is the rule that is replaced. On a cluster without credentials, a rule has a pseudonym
 * key of its own. Throws a RangeError if the masks name too many keys.
 */
export function withRequestFormat(
  rule: AlertRule,
  format: string | undefined,
  before: AlertRule | undefined,
  isSecured: boolean,
): AlertRule {
  const { enforced, requested } = masksOf(format) ?? {};
  const mask = joinMaskChoices(enforced, requested, rule.mask) || undefined;
  const masks = { enforced, requested: maskWithout(chosenMask(mask), enforced) };
  const key =
    isSecured || !hasPseudonyms(masks) ? undefined : (masksOf(before?.format)?.key ?? randomBytes(16).toString("hex"));
  return { ...rule, ...definedOnly({ mask, format: withMasks(format, { ...masks, key }) }) };
}
