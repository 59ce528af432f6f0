/** Field names that are interchangeable in queries, whichever one a file has. */

const SYNONYMS: readonly (readonly string[])[] = [["level", "severity"]];

/** Returns a field's other names in lowercase, such as `severity` for `level`. */
export function synonymsOf(name: string): readonly string[] {
  const lower = name.toLowerCase();
  return SYNONYMS.find((names) => names.includes(lower))?.filter((other) => other !== lower) ?? [];
}

/** Resolves a name to a field. An exact match wins. A name with synonyms also matches any of them, ignoring case. */
export function resolveField<Field extends { readonly name: string }>(
  fields: readonly Field[],
  name: string,
): Field | undefined {
  const exact = fields.find((field) => field.name === name);
  if (exact !== undefined) return exact;
  const synonyms = synonymsOf(name);
  if (synonyms.length === 0) return undefined;
  return [name.toLowerCase(), ...synonyms]
    .map((wanted) => fields.find((field) => field.name.toLowerCase() === wanted))
    .find((field) => field !== undefined);
}
