/** JSON with sorted keys and no whitespace, so that equal plans and manifests have equal digests. */

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json | undefined };

/**
 * The key under which a large constant carries its digest. The NUL keeps it apart from the names that users choose, such as
 * alert labels. A symbol would be lost when a plan is sent to a thread.
 */
export const CONTENT_DIGEST = "\0digest";

/**
 * Serializes a value, omitting undefined properties. Throws a TypeError for a bigint, a function or a non-finite
 * number. An object with a {@link CONTENT_DIGEST} is represented by that alone, so that it is cheap to compare.
 */
export const canonicalJson = (value: unknown): string => canonicalJsonWith(value, canonicalJson);

/** Like {@link canonicalJson}, with `textOf` for the elements and properties of the value, so that a caller can cache them. */
export function canonicalJsonWith(value: unknown, textOf: (part: unknown) => string): string {
  if (value === null || typeof value === "boolean" || typeof value === "string") return JSON.stringify(value);
  if (typeof value === "number") {
    if (!Number.isFinite(value)) throw new TypeError(`canonical JSON cannot represent the number ${value}`);
    return JSON.stringify(value);
  }
  if (Array.isArray(value)) return `[${value.map(textOf).join(",")}]`;
  if (typeof value !== "object") throw new TypeError(`canonical JSON cannot represent a ${typeof value}`);
  const fields = value as { readonly [key: string]: unknown };
  if (CONTENT_DIGEST in value) return JSON.stringify({ [CONTENT_DIGEST]: value[CONTENT_DIGEST] });
  let text = "";
  for (const key of Object.keys(fields).sort()) {
    if (fields[key] === undefined) continue;
    text += `${text === "" ? "" : ","}${JSON.stringify(key)}:${textOf(fields[key])}`;
  }
  return `{${text}}`;
}
