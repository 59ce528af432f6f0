/** Chooses the array over whose elements an expression is evaluated, and the types of its keys. See per-element.ts. */

import { JSON_KIND } from "../../functions/scalar/nested-values.js";
import { expressionText } from "../../operators/expression-text.js";
import type { Expression, ValueType } from "../../plan.js";
import { call, connected } from "../canonical.js";
import { ELEMENT, hasElement, jsonOf, leavesOf, listOf, memberOf } from "../json-values.js";
import { isLiteral, literalOf } from "../literals.js";
import type { ElementTypes } from "../scope.js";

/** A name that may pass through arrays. */
export interface Member {
  /** The text of the name's expression. */
  readonly id: string;
  /** The column with the array, and the keys below it. A column that has several values itself has no keys. */
  readonly array: Expression;
  readonly keys: readonly string[];
}

/** The list to iterate over, and the value of each member in one element, by its ID. */
export interface Iteration {
  readonly list: Expression;
  readonly values: ReadonlyMap<string, Expression>;
}

export function memberFrom(value: Expression): Member {
  const json = jsonOf(value);
  const [array = value, path] = json?.kind === "call" && json.function === "json_member" ? json.arguments : [];
  const keys = path !== undefined && isLiteral(path) ? String(path.value).split(".") : [];
  return { id: expressionText(value), array, keys };
}

export const hasMoreThan = (list: Expression, count: bigint): Expression =>
  call("gt", "bool", call("json_array_length", "i64", list), literalOf("i64", count));

const valueAt = (keys: readonly string[]): Expression => memberOf(ELEMENT, keys.join("."), false);

const hasKind = (value: Expression, comparison: "eq" | "ne" | "lt", kind: bigint): Expression =>
  call(comparison, "bool", call("json_kind", "i64", jsonOf(value) ?? value), literalOf("i64", kind));

/** Converts a key's value to the type that fits it in every element of every row, as after `unnest`. */
function typedIn(list: Expression, value: Expression, types: ElementTypes): Expression {
  const [hasNonBoolean, hasNonNumber, hasFraction] = [
    hasKind(value, "ne", JSON_KIND.boolean),
    hasKind(value, "lt", JSON_KIND.integer),
    hasKind(value, "eq", JSON_KIND.fraction),
  ].map((test) => types.occurs(hasElement(list, test)));
  // No element has a value, as in a time range without records. NULL fits any type.
  if (hasNonBoolean === false && hasNonNumber === false) return literalOf("string", null);
  if (hasNonBoolean === hasNonNumber) return value;
  const type: ValueType = hasNonNumber ? "bool" : hasFraction ? "f64" : "i64";
  return call("cast", type, call("json_text", "string", jsonOf(value) ?? value));
}

/**
 * Chooses the innermost array that the members share. Returns undefined if there is none, if no record has several of its
 * elements and `isForced` is false, or if different members have several values in one element.
 */
export function iterationOver(
  members: readonly Member[],
  types: ElementTypes | undefined,
  isForced = false,
): Iteration | undefined {
  const [first] = members;
  if (first === undefined) return undefined;
  const { array, keys } = first;
  if (members.some((member) => expressionText(member.array) !== expressionText(array))) return undefined;
  const isShared = (depth: number): boolean =>
    members.every((one) => one.keys.length > depth && keys.slice(0, depth).every((key, at) => key === one.keys[at]));
  const depths = [...keys.keys()].filter(isShared);
  // The facts of all depths are requested at once, so that one scan finds them.
  const [level] = depths.flatMap((depth) => {
    if (types === undefined) return [];
    const list = depth === 0 ? listOf(array) : leavesOf(listOf(array), keys.slice(0, depth).join("."));
    const parents = depths.filter((end) => end > depth).map((end) => keys.slice(depth, end));
    const paths = [...members.map((one) => one.keys.slice(depth)), ...parents];
    const areArrays = paths.map((path) => hasKind(valueAt(path), "eq", JSON_KIND.array));
    const values = new Map(members.map((one) => [one.id, typedIn(list, valueAt(one.keys.slice(depth)), types)]));
    const hasSeveral = types.occurs(hasMoreThan(list, 1n));
    return types.occurs(hasElement(list, connected("or", areArrays))) === false ? { list, values, hasSeveral } : [];
  });
  if (level !== undefined) return level.hasSeveral === false && !isForced ? undefined : level;
  if (members.some(({ id }) => id !== first.id)) return undefined;
  return { list: leavesOf(listOf(array), keys.join(".")), values: new Map([[first.id, ELEMENT]]) };
}
