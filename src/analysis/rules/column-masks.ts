/** Masks the result of a rule that has read unmasked logs. An alias or a function removes the key by which a secret is recognized. */

import { getOrCreate } from "../../base/get-or-create.js";
import { originOfColumn } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { ResultColumn } from "../../job/result.js";
import { valueMaskOf } from "./rule-format.js";

/** A key whose whole value is masked. */
const SECRET_KEY = "passphrase";
/** The origins of the values that have no text from a record. */
const PLACE = /^_(?:file|node|zone|source|pod|namespace|container|level)$/;

/** Returns a function that masks a value of `sql` under the name of each column that it may come from. */
export function columnMaskOf(rule: AlertRule, sql: string): (column: ResultColumn, value: string) => string {
  const masked = valueMaskOf(rule);
  if (masked(SECRET_KEY, "example") === "example") return (_column, value) => value;
  const keysOf = ({ name, type }: ResultColumn): readonly string[] => {
    const { names, isExcerpt } = originOfColumn(sql, name);
    const isFromRecord = names.length === 1 || names.slice(1).some((origin) => !PLACE.test(origin));
    return isExcerpt && isFromRecord && type === "string" ? [SECRET_KEY] : names;
  };
  const keys = new Map<string, readonly string[]>();
  return (column, value) =>
    getOrCreate(keys, column.name, () => keysOf(column)).reduce((text, key) => masked(key, text), value);
}
