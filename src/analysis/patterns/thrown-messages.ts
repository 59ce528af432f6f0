/**
 * Tells apart the errors that share a signature. One function may throw "card was declined" every day, and "certificate has
 * expired" since noon.
 */

import { groupsOf } from "../../base/group-by.js";
import { EXCEPTION_COLUMNS, typeOfSignature } from "../../job/exception-columns.js";
import { VARIABLE } from "../series/thrown-key.js";
import { ANY, mergePatterns } from "./merge-patterns.js";
import { countAbsent, countWords, wildcardRegex } from "./pattern-search.js";

/** If a signature has more templates, its messages are data, such as names, and do not tell errors apart. */
const MAX_TEMPLATES = 20;

/** One error, as the analyses count it. */
export interface ThrownError {
  readonly signature: string;
  /** The template of its messages. Undefined if the signature has no other error. */
  readonly template: string | undefined;
  /** Its values of `THROWN_KEY_SQL`. */
  readonly keys: readonly string[];
}

/** A signature is also a key, whose template is empty. */
export function partsOfKey(key: string): { readonly signature: string; readonly template: string } {
  const [signature = "", template = ""] = key.split("\n");
  return { signature, template };
}

/** Maps each key to its error. Keys of the same error map to the same object. */
export function thrownErrorsOf(keys: Iterable<string>): ReadonlyMap<string, ThrownError> {
  const errors = groupsOf([...new Set(keys)], (key) => partsOfKey(key).signature).flatMap((own): ThrownError[] => {
    const { signature } = partsOfKey(own[0]);
    const merged = mergePatterns(own.map((key) => partsOfKey(key).template));
    const templateOf = (key: string): string | undefined => merged.get(partsOfKey(key).template);
    const groups = groupsOf(own, templateOf);
    const hasTemplate = signature.startsWith(`${typeOfSignature(signature)}: `);
    return hasTemplate || groups.length === 1 || groups.length > MAX_TEMPLATES
      ? [{ signature, template: undefined, keys: own }]
      : groups.map((group) => ({ signature, template: templateOf(group[0]), keys: group }));
  });
  return new Map(errors.flatMap((error) => error.keys.map((key) => [key, error] as const)));
}

/** Returns the search term that tells an error from the others of its signature, if there are any. */
export function messageTermsOf({ template, keys }: ThrownError): readonly string[] {
  if (template === undefined) return [];
  const members = keys.map((key) => partsOfKey(key).template);
  const maxWords = members.reduce((max, one) => Math.max(max, countWords(one) + countAbsent(template, one)), 0);
  const literals = template.split(ANY).map((text) => text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&"));
  const regex = members.length === 1 ? `^${literals.join(`(?:${VARIABLE})`)}$` : wildcardRegex({ template, maxWords });
  return [`${EXCEPTION_COLUMNS.message}:/${regex}/`];
}
