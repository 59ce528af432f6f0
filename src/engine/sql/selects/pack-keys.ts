/** Fits a row query within the limit on keys, by packing the columns that are not sorted on into strings. */

import { withParts } from "../../functions/rewrite-expression.js";
import type { Expression, ValueType } from "../../plan.js";
import { call } from "../canonical.js";
import { literalOf } from "../literals.js";

/** The number of keys for which a row has NULL flags. */
export const MAX_KEYS = 32;

export interface PackedKeys {
  readonly keys: readonly Expression[];
  /** Returns whether a key of the original list stays unpacked. */
  isWhole(index: number): boolean;
  /** Redirects references from the original keys to the new ones. */
  rewrite(expression: Expression): Expression;
}

const keyAt = (type: ValueType, index: number): Expression => ({ kind: "key", type, index });

/** `isSorted` identifies the sort keys, which are never packed. */
export function packKeys(keys: readonly Expression[], isSorted: (index: number) => boolean): PackedKeys {
  const isWhole = (index: number): boolean => keys.length <= MAX_KEYS || isSorted(index);
  const kept = keys.filter((_, index) => isWhole(index));
  const shown = keys.flatMap((key, index) => (isWhole(index) ? [] : [{ key, index }]));
  const packSize = Math.max(MAX_KEYS, Math.ceil(shown.length / Math.max(1, MAX_KEYS - kept.length)));
  const references = new Map<number, Expression>();
  for (const [index, { type }] of keys.entries())
    if (isWhole(index)) references.set(index, keyAt(type, references.size));
  const packs: Expression[] = [];
  for (let first = 0; first < shown.length; first += packSize) {
    const members = shown.slice(first, first + packSize);
    const pack = keyAt("string", kept.length + packs.length);
    for (const [position, { key, index }] of members.entries()) {
      references.set(index, call("unpack", key.type, pack, literalOf("i64", BigInt(position))));
    }
    packs.push(call("pack", "string", ...members.map(({ key }) => key)));
  }
  const rewrite = (expression: Expression): Expression =>
    withParts(expression, (part) => (part.kind === "key" ? references.get(part.index) : undefined));
  return { keys: [...kept, ...packs], isWhole, rewrite };
}
