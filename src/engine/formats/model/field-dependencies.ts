/** Finds which fields the operations and derivations of a format read and fill. */

import type { Derivation, FieldOperation, Format, RecordField } from "./format.js";

/** Returns the fields that an operation fills. */
function filledBy(operation: FieldOperation): readonly string[] {
  switch (operation.kind) {
    case "json":
    case "logfmt":
    case "csv":
      return recordFieldsOf(operation).map(({ field }) => field);
    case "pattern":
      return operation.groups.map(({ field }) => field);
    case "literal":
    case "spaces":
    case "skip":
    case "not":
    case "header":
    case "same-directive":
    case "joined":
    case "enter":
      return [];
    case "access-head":
      return [operation.host, operation.client, operation.user];
    default:
      return operation.field === null ? [] : [operation.field];
  }
}

/** Returns every column name that a format uses, including intermediate values. */
export const namesIn = ({ fields, required, optional, derivations }: Format): ReadonlySet<string> =>
  new Set([
    ...fields.map(({ name }) => name),
    ...[...required, ...optional].flatMap(filledBy),
    ...derivations.flatMap(outputsOf),
  ]);

/** Returns the fields to extract for a plan that reads `names`, including their inputs and the required fields. */
export function neededNames(format: Format, names: ReadonlySet<string>): ReadonlySet<string> {
  const needed = new Set(names);
  for (const operation of format.required) {
    if (operation.kind === "enter") needed.add(operation.field);
    for (const { field, isRequired } of recordFieldsOf(operation)) if (isRequired === true) needed.add(field);
  }
  for (const derivation of format.derivations.toReversed()) {
    if (isRequired(derivation) || outputsOf(derivation).some((name) => needed.has(name))) {
      for (const input of inputsOf(derivation)) needed.add(input);
    }
  }
  return needed;
}

export const isRequired = (derivation: Derivation): boolean =>
  "isRequired" in derivation && derivation.isRequired === true;

export function recordFieldsOf(operation: FieldOperation): readonly RecordField[] {
  if (operation.kind === "json" || operation.kind === "logfmt") return operation.fields;
  return operation.kind === "csv" ? operation.columns.filter((column) => column !== null) : [];
}

/** Returns how many leading optional operations are needed to fill `needed`. */
export function neededOptional(format: Format, needed: ReadonlySet<string>): number {
  return format.optional.findLastIndex((operation) => filledBy(operation).some((name) => needed.has(name))) + 1;
}

/** Returns the fields that a derivation reads. */
export function inputsOf(derivation: Derivation): readonly string[] {
  if (derivation.kind === "pick")
    return derivation.sources.flatMap((source) => ("field" in source ? source.field : []));
  if ("other" in derivation) return [derivation.from, derivation.other];
  if (derivation.kind === "embedded" && derivation.unless !== undefined) return [derivation.from, derivation.unless];
  if (derivation.kind === "mask") return [derivation.from, ...derivation.request];
  if (derivation.kind === "date-time") return [derivation.from, derivation.clock];
  if (derivation.kind === "duration") return [derivation.from, ...derivation.others];
  return derivation.kind === "join-url" ? [derivation.from, derivation.query] : [derivation.from];
}

export function outputsOf(derivation: Derivation): readonly string[] {
  switch (derivation.kind) {
    case "request":
      return [derivation.method, derivation.url, derivation.protocol];
    case "url":
      return [derivation.path, derivation.query];
    case "split-last":
      return [derivation.before, derivation.after];
    case "join-url":
      return [derivation.url];
    case "exception":
      return [derivation.type, derivation.message, derivation.signature];
    case "priority":
      return [derivation.severity, derivation.facility];
    default:
      return [derivation.field];
  }
}
