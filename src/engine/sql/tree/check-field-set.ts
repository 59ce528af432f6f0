/** Checks the definitions of computed fields as far as their syntax shows, and orders them by their dependencies. */

import { QueryError } from "../../errors/query-error.js";
import type { ComputedField, FieldSet } from "../../formats/model/computed-fields.js";
import { type Definition, definitionError, definitionQuery, parseDefinition } from "../parsing/parse-definition.js";
import { aggregatesIn, isClock, isWindowCall } from "./expression-facts.js";
import { partsOf, type SyntaxPart } from "./walk.js";

export interface ParsedField extends ComputedField, Definition {}

/** Bounds the depth of the search for cycles. */
const MAX_FIELDS = 256;

/** Starts each error about a field. */
export const fieldPlace = ({ place, name }: ComputedField): string => `${place}: in the computed field "${name}"`;

/** Returns the fields, each after those that it reads. Throws a QueryError that starts with the place of the mistake. */
export function checkFieldSet({ fields }: FieldSet): readonly ParsedField[] {
  const byName = new Map<string, ParsedField>();
  for (const field of fields) {
    if (byName.has(field.name.toLowerCase())) throw mistake(field, "another field has this name; names ignore case");
    if (byName.size === MAX_FIELDS) throw mistake(field, `a format can have at most ${MAX_FIELDS} computed fields`);
    byName.set(field.name.toLowerCase(), parseField(field));
  }
  const ordered = new Set<ParsedField>();
  const visit = (field: ParsedField, path: readonly ParsedField[]): void => {
    if (ordered.has(field)) return;
    if (path.includes(field)) {
      const cycle = [...path.slice(path.indexOf(field)), field].map(({ name }) => name).join(" → ");
      throw mistake(field, `the fields form a cycle, ${cycle}; compute one of them from the log's own columns`);
    }
    // A field's own name means the column that it replaces.
    const inputs = field.columnNames.flatMap((name) => byName.get(name.toLowerCase()) ?? []);
    for (const input of inputs) if (input !== field) visit(input, [...path, field]);
    ordered.add(field);
  };
  for (const field of byName.values()) visit(field, []);
  return [...ordered];
}

const mistake = (field: ComputedField, problem: string): QueryError =>
  new QueryError("not-supported", field.sql, 0, `${fieldPlace(field)}: ${problem}`);

function parseField(field: ComputedField): ParsedField {
  try {
    const definition = parseDefinition(field.sql);
    for (const part of partsOf([definition.expression])) {
      const problem = problemOf(part);
      if (problem !== undefined) throw new QueryError("not-supported", definitionQuery(field.sql), part.start, problem);
    }
    return { ...field, ...definition };
  } catch (error) {
    throw error instanceof QueryError ? definitionError(error, fieldPlace(field)) : error;
  }
}

function problemOf(part: SyntaxPart): string | undefined {
  const refuse = (what: string): string =>
    `${what} is not allowed, because a field depends only on its own record; use it in the query`;
  if (part.kind === "subquery" || part.kind === "exists" || part.kind === "in-query") return refuse("a subquery");
  if (isWindowCall(part)) return refuse("a window function");
  if (part.kind === "call" && aggregatesIn([part])[0] === part) return refuse(`the aggregate ${part.call.name}()`);
  return isClock(part) ? refuse("the current time") : undefined;
}
