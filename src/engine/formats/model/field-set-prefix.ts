/** Adds computed fields to a value of `--format`, and removes them. */

import { masksOf, withMasks, withoutMasks } from "../../../job/masks.js";
import type { FieldSet } from "./computed-fields.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

/** Puts the definitions after the zone, which must stay the first prefix. */
export function withFieldSets(requested: string, sets: readonly FieldSet[]): string {
  if (sets.length === 0) return requested;
  const { prefixes, base } = parseSpec(requested);
  const at = Number(prefixes[0]?.kind === "zone");
  return printSpec({ prefixes: prefixes.toSpliced(at, 0, { kind: "computed", sets }), base });
}

export const fieldSetsOf = (requested: string | undefined): readonly FieldSet[] =>
  requested === undefined
    ? []
    : parseSpec(withoutMasks(requested) ?? "").prefixes.flatMap((prefix) =>
        prefix.kind === "computed" ? prefix.sets : [],
      );

/** Returns the part of a value of `--format` that says how to read a file, or undefined for plain detection. */
export function withoutFieldSets(requested: string | undefined): string | undefined {
  if (requested === undefined || fieldSetsOf(requested).length === 0) return requested;
  const { prefixes: all, base } = parseSpec(withoutMasks(requested) ?? "");
  const prefixes = all.filter(({ kind }) => kind !== "computed");
  const isPlain = prefixes.length === 0 && base.kind === "detect" && base.custom.length === 0;
  return withMasks(isPlain ? undefined : printSpec({ prefixes, base }), masksOf(requested));
}

/** Returns the name of the custom format in a file's format string. */
export function customNameOf(format: string): string | undefined {
  const { prefixes, base } = parseSpec(format);
  const name = prefixes.find((prefix) => prefix.kind === "custom")?.name;
  return base.kind === "changing" ? (name ?? customNameOf(base.segments[0]?.format ?? "")) : name;
}
