/** Helpers for defining request log formats, whose fields are separated by spaces. */

import type { Conversion, Derivation, FieldOperation } from "../model/format.js";

export const word = (field: string | null): FieldOperation => ({ kind: "until", delimiter: " ", field });
export const integer = (field: string): FieldOperation => ({ kind: "integer", delimiter: " ", mayEnd: false, field });

export const MILLISECONDS = { type: "f64", divisor: 1000 } as const;

/** Derives a typed field from a text. */
export function converted(from: string, field: string, conversion: Conversion & { type: "i64" | "f64" }): Derivation {
  return { kind: "convert", from, field, conversion };
}

/** Derives `remote_addr` from the value `client`, which may have a port. */
export const CLIENT_PARTS: readonly Derivation[] = [
  { kind: "split-last", from: "client", delimiter: ":", before: "client address", after: "port", whole: "before" },
  { kind: "address", from: "client address", field: "remote_addr" },
];

/**
 * Derives the parts of the value `request` and of the field `url`. `add` is called for each part that becomes a field,
 * because the format does not log it separately.
 */
export function requestParts(names: readonly string[], hasRequest: boolean, add: (name: string) => void): Derivation[] {
  const partOf = (name: string): string => {
    if (names.includes(name)) return `${name} within`;
    add(name);
    return name;
  };
  const parts: Derivation[] = [];
  if (hasRequest) {
    const [method, url, protocol] = [partOf("method"), partOf("url"), partOf("protocol")];
    parts.push({ kind: "request", from: "request", method, url, protocol });
  }
  if (hasRequest || names.includes("url"))
    parts.push({ kind: "url", from: "url", path: partOf("path"), query: partOf("query") });
  return parts;
}
