/** Types and errors shared by the template parsers. */

import type { Conversion, TimeLayout } from "../../model/format.js";
import { FormatError } from "../../model/format-error.js";

/** A placeholder in a template. */
export interface Variable {
  /** The field to fill, or null. */
  readonly field: string | null;
  /** The conversion, if the field is not a string. */
  readonly conversion?: Exclude<Conversion, { readonly type: "string" }>;
  /** This variable wins if several map to one field. Otherwise the first wins. */
  readonly isPreferred?: boolean;
  /** The value may be a list that contains spaces. */
  readonly isList?: boolean;
  /** The value is URL-decoded, so it may contain spaces. */
  readonly isDecoded?: boolean;
  /** A pattern whose group is the part of the token that the field keeps. */
  readonly part?: string;
  /** The field is the sum of the list, with this type. */
  readonly total?: "i64" | "f64";
  /** Set for timestamps, which are self-delimiting. */
  readonly time?: TimeLayout;
}

/** Alternating literal texts and variables. There is one more text than there are variables. */
export interface TemplateParts {
  readonly texts: readonly string[];
  readonly variables: readonly (Variable & {
    /** Offset in the template. */
    readonly at: number;
  })[];
}

/** Returns an error that points at an offset in the template. */
export function templateError(template: string, at: number, problem: string): FormatError {
  return new FormatError(
    "bad-template",
    `The format template is invalid: ${problem}\n  ${template}\n  ${" ".repeat(at)}^`,
  );
}

/** Throws a {@link FormatError} for characters that field programs cannot represent. */
export function requireAscii(template: string): void {
  const at = template.search(/[^\t\x20-\x7e]/);
  if (at >= 0) throw templateError(template, at, "a template must be one line of printable ASCII");
}

export const INTEGER: Conversion & { type: "i64" } = { type: "i64" };
export const SECONDS: Conversion & { type: "f64" } = { type: "f64" };

/** Normalizes a nonstandard field name to lowercase letters, digits and `_`. */
export const plainName = (text: string): string =>
  text
    .replace(/\W+/g, "_")
    .replace(/^_+|_+$/g, "")
    .toLowerCase() || "unnamed";
