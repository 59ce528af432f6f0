import { lowerCase } from "../functions/scalar/text.js";
import { type Expression, type FieldExpression, innerName, type ValueType } from "../plan.js";
import { call } from "./canonical.js";
import { literalOf } from "./literals.js";
import { holding, holdsOf } from "./text-values.js";

/** Functions whose result is always a valid JSON array, or NULL. */
const isList = (expression: Expression): boolean =>
  expression.kind === "call" && (expression.holds === "lists" || expression.holds === "text-lists");

export const listOf = (text: Expression): Expression => (isList(text) ? text : call("json_list", "string", text));

/** Returns the value of an element of `list`, given its JSON. */
export function elementOf(list: Expression, json: Expression): Expression {
  const text = call("json_text", "string", json);
  return holdsOf(list) === "text-lists" ? text : holding(text, "elements");
}

const pathOf = (path: string): Expression => literalOf("string", lowerCase(path));

/** Returns the value at a dotted path. If the path passes through arrays and has several values, they form a list. */
export const memberOf = (text: Expression, path: string, mayBeSeveral = path.includes(".")): Expression =>
  holding(
    call("json_text", "string", call("json_member", "string", text, pathOf(path))),
    mayBeSeveral ? "several" : "elements",
  );

/** Returns a flat list of the values at a path, or of an array's own. It is NULL for text that has neither. */
export const leavesOf = (text: Expression, path = ""): Expression => call("json_leaves", "string", text, pathOf(path));

/** Returns the source JSON of a result of {@link elementOf} or {@link memberOf} whose type is still open. */
export const jsonOf = (value: Expression): Expression | undefined =>
  value.kind === "call" && value.function === "json_text" && value.holds !== undefined ? value.arguments[0] : undefined;

/** Stands for one element in the condition of {@link hasElement}. */
export const ELEMENT: FieldExpression = { kind: "field", type: "string", name: innerName("element"), holds: "codes" };

/** Whether a condition is true for any element of a list. It may also read other values of the row. */
export const hasElement = (list: Expression, condition: Expression): Expression =>
  overElements("has_element", "bool", list, condition);

/** Computes a value for each element of a list. Like {@link memberOf}, it returns a list only for several values. */
export const mapElements = (list: Expression, value: Expression): Expression =>
  holding(overElements("map_elements", "string", list, value), "several");

/** Returns the type of the numbers in a result of {@link mapElements}, or undefined for any other expression. */
export function numberTypeOf(value: Expression): ValueType | undefined {
  const type = value.kind === "call" && value.function === "map_elements" ? value.test?.type : undefined;
  return type === "string" ? undefined : type;
}

function overElements(name: string, type: ValueType, list: Expression, body: Expression): Expression {
  const operands = [list];
  const overKeys = (part: Expression): Expression => {
    if (part.kind === "literal") return part;
    if (part.kind === "call") return { ...part, arguments: part.arguments.map(overKeys) };
    const isElement = part.kind === "field" && part.name === ELEMENT.name;
    return { kind: "key", type: part.type, index: isElement ? 0 : operands.push(part) - 1 };
  };
  const test = overKeys(body);
  return { ...call(name, type, ...operands), test };
}

/** Bounds the lookups for one name, and the recursion of the kernels. */
export const MAX_PATH_KEYS = 64;

/** Returns the ways to divide a dotted name into a column and a path inside it, the longest column first. */
export function splitsOf(name: string): readonly (readonly [column: string, path: string])[] {
  const dots = [...name.matchAll(/(?<=.)\.(?=.)/g)].reverse();
  return dots.length >= MAX_PATH_KEYS ? [] : dots.map(({ index }) => [name.slice(0, index), name.slice(index + 1)]);
}

/** The name of a hidden column with the JSON of an object whose members are columns. */
export const parentName = (object: string): string => innerName(`parent ${object}`);
