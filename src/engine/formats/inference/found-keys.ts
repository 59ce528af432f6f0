/** Adds the keys that a scan found outside the sample to a format. See operators/unlisted-keys.ts. */

import { type Finding, isUnlistedKey, UNLISTED_KEY_CLASS } from "../../../job/findings.js";
import { typeOfClasses } from "../model/guessed-types.js";
import type { RecordColumn } from "../model/record-spec.js";
import { parseStrings } from "../model/spec-syntax.js";
import { typeForName } from "./identifiers.js";
import { MAX_COLUMNS } from "./infer-records.js";
import { keyedSpecOf, withColumns } from "./record-keys.js";

/** Appends the keys by name. With `marks`, their columns record that they may come from another log. */
export function withFoundKeys(format: string, findings: readonly Finding[], marks: boolean): string {
  const classes = new Map<string, number>();
  for (const { field, tokenClass } of findings.filter(isUnlistedKey))
    classes.set(field, (classes.get(field) ?? 0) | (tokenClass - UNLISTED_KEY_CLASS));
  const spec = classes.size === 0 ? undefined : keyedSpecOf(format);
  if (spec === undefined) return format;
  const listed = new Set(spec.columns.map(({ path }) => path.join(".")));
  const columns = [...classes.keys()].sort().flatMap((field): RecordColumn | [] => {
    // A field is like `["error","stack"]`, but a restricted node could send anything.
    const path = parseStrings(field) ?? [];
    if (path.length === 0 || listed.has(path.join(".")) || (spec.kind === "logfmt" && path.length > 1)) return [];
    const type = typeForName(spec.kind, { path, type: typeOfClasses(classes.get(field) ?? 0) });
    return { path, type, ...(marks && { sampled: "none" }) };
  });
  return withColumns(format, columns.slice(0, Math.max(0, MAX_COLUMNS - spec.columns.length)));
}
