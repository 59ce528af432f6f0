/** Decides how the queries of a rule are masked. Stored rules have only the masks that they name, so the default applies to old ones too. */

import { maskText } from "../../engine/front/masking.js";
import { numberColumnsOf, tokenize } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import { DEFAULT_MASK, turnsOffDefault, withDefaultMask } from "../../job/default-mask.js";

type Rule = Pick<AlertRule, "condition" | "format" | "mask">;

/** Such a rule would find nothing in masked logs. */
const looksForSecrets = ({ condition }: Rule): boolean =>
  condition.kind === "sql" && tokenize(condition.sql).some(({ text }) => text.toLowerCase() === "sensitive_kinds");

const isChanged = (text: string): boolean => maskText(text, DEFAULT_MASK) !== text;

/** Whether the default mask hides a number under any part of a name. */
const isSecretName = (name: string): boolean =>
  name
    .split(".")
    .some((key) =>
      ["1234", "12345678", '{"n":12345678}'].some((value) => isChanged(`{"${key.replaceAll(" ", "_")}":${value}}`)),
    );

/** The default mask cannot change such a result. A custom format could compute a number from a secret. */
const readsOnlyNumbers = ({ condition, format }: Rule): boolean =>
  condition.kind === "sql" && format === undefined && numberColumnsOf(condition.sql)?.some(isSecretName) === false;

/** The format of the queries for a notification's samples and findings. */
export const evidenceFormatOf = ({ format, mask }: Rule): string | undefined => withDefaultMask(format, mask);

/** The format of the queries that evaluate a rule. A count has no text from the logs, so it can use indexes and stored columns. */
export function evaluationFormatOf(rule: Rule): string | undefined {
  const isCount = rule.condition.kind === "threshold" || rule.condition.kind === "anomaly";
  return isCount || readsOnlyNumbers(rule) || looksForSecrets(rule) ? rule.format : evidenceFormatOf(rule);
}

/** Returns a function that masks the value of a result's column, if the rule's query has read unmasked logs to find secrets. */
export function valueMaskOf(rule: Rule): (column: string, value: string) => string {
  if (turnsOffDefault(rule.mask) || !looksForSecrets(rule)) return (_column, value) => value;
  return (column, value) => maskText(`${column}: ${value}`, DEFAULT_MASK).slice(`${column}: `.length);
}
