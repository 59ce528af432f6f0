/** Fits a row query within the limit on keys, by packing the columns that are not sorted on into strings. */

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
  // Packs are packed again until they fit.
  let packs: readonly Pack[] = shown.map(({ key, index }) => ({ key, leaves: [{ index, read: (text) => text }] }));
  while (packs.length > 1 && kept.length + packs.length > MAX_KEYS) packs = packed(packs);
  const references = new Map<number, Expression>();
  for (const [position, index] of keys
    .map((_, index) => index)
    .filter(isWhole)
    .entries()) {
    references.set(index, keyAt(keys[index]?.type ?? "string", position));
  }
  for (const [number, { key, leaves }] of packs.entries()) {
    for (const { index, read } of leaves) references.set(index, read(keyAt(key.type, kept.length + number)));
  }
  const rewrite = (expression: Expression): Expression => {
    if (expression.kind === "key") return references.get(expression.index) ?? expression;
    return expression.kind === "call" ? { ...expression, arguments: expression.arguments.map(rewrite) } : expression;
  };
  return { keys: [...kept, ...packs.map(({ key }) => key)], isWhole, rewrite };
}

/** A key, and how to extract the original keys from it. */
interface Pack {
  readonly key: Expression;
  readonly leaves: readonly { readonly index: number; readonly read: (packed: Expression) => Expression }[];
}

function packed(parts: readonly Pack[]): readonly Pack[] {
  const packs: Pack[] = [];
  for (let first = 0; first < parts.length; first += MAX_KEYS) {
    const members = parts.slice(first, first + MAX_KEYS);
    packs.push({
      key: call("pack", "string", ...members.map(({ key }) => key)),
      leaves: members.flatMap(({ key, leaves }, position) =>
        leaves.map(({ index, read }) => ({
          index,
          read: (text: Expression) => read(call("unpack", key.type, text, literalOf("i64", BigInt(position)))),
        })),
      ),
    });
  }
  return packs;
}
