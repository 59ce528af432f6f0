/** Resolves the names and paths into nested values that are not columns of the source. */

import type { Expression } from "../../plan.js";
import type { Binder } from "../expressions/binder.js";
import { memberOf, splitsOf } from "../json-values.js";
import type { SyntaxExpression, SyntaxNode } from "../parsing/syntax.js";
import type { FieldNames, Scope } from "../scope.js";
import { definitionOf } from "../scope.js";
import { holdsOf } from "../text-values.js";

/** Resolves a dotted name whose start is an element, as in `item.sku` after `unnest`, or a subquery's column of JSON. */
export function bindNestedName(binder: Binder, node: SyntaxNode<"name">, scope: Scope): Expression | undefined {
  const { fields, qualifiers } = binder.context;
  const { qualifier, name } = node;
  if (qualifier === null) return memberIn(binder, fields, name, scope);
  const whole = `${qualifier}.${name}`;
  if (qualifiers.has(qualifier.toLowerCase()))
    return memberIn(binder, fields.ofTable(qualifier), name, scope) ?? memberIn(binder, fields, whole, scope);
  // The name only starts like a table of another SELECT.
  return fields.get(whole) === undefined
    ? memberIn(binder, fields, whole, scope)
    : binder.bind({ ...node, qualifier: null, name: whole }, scope);
}

function memberIn(binder: Binder, fields: FieldNames, name: string, scope: Scope): Expression | undefined {
  for (const [column, path] of splitsOf(name)) {
    const field = fields.get(column);
    const value = field === undefined ? aliasedElement(binder, column, scope) : definitionOf(field);
    if (value?.type !== "string") continue;
    if (holdsOf(value) === "elements") return memberOf(value, path);
    if (field?.isSelected === true && binder.context.elementTypes?.isFlat(value, path) !== true)
      return memberOf(value, path, true);
  }
  return undefined;
}

function aliasedElement(binder: Binder, alias: string, scope: Scope): Expression | undefined {
  const item = binder.context.aliases.get(alias.toLowerCase());
  if (item?.expression.kind !== "call" || scope.within.includes(item)) return undefined;
  const isElement = ["unnest", "list_extract"].includes(item.expression.call.name);
  return isElement ? binder.bind(item.expression, { ...scope, within: [...scope.within, item] }) : undefined;
}

/** `SELECT *` has the members of an object, but not the object. Returns the column `a.b` for `a ->> 'b'` if there is no `a`. */
export function flattenedColumn(binder: Binder, node: SyntaxNode<"call">): SyntaxNode<"name"> | undefined {
  const { fields } = binder.context;
  const keys: string[] = [];
  let object: SyntaxExpression | undefined = node;
  while (object?.kind === "call" && (object === node || object.call.name === "json_extract")) {
    const [inner, key, extra]: readonly SyntaxExpression[] = object.call.arguments;
    if (key?.kind !== "string" || extra !== undefined) return undefined;
    keys.unshift(key.value.replace(/^\$\./, ""));
    object = inner;
  }
  if (object?.kind !== "name" || fields.get(object.name) !== undefined) return undefined;
  const name = [object.name, ...keys].join(".");
  return fields.get(name) === undefined ? undefined : { ...object, name };
}
