/** Builds the search for all lines of a trace or a request. */

import { fieldTerm, literalRegex, phraseTerm } from "../../engine/front/search.js";

/** Such an ID cannot be part of another. */
const RANDOM_ID = /^[\da-f]{8}(-?)(?:[\da-f]{4}\1){3}[\da-f]{12}$/i;
/** Such an ID also occurs as a status, a duration or a word. */
const AMBIGUOUS_ID = /^(?:[\d.]{1,9}|.{1,3})$/;

/** Other logs may have the ID under another name or in their text, so it is sought as a whole word. `field` has it in this log. */
export function traceSearch(id: string, field: string | undefined): string {
  if (RANDOM_ID.test(id)) return phraseTerm(id);
  if (field !== undefined && AMBIGUOUS_ID.test(id)) return fieldTerm(field, id);
  return `/(?-i)(?:^|[^\\w-])${literalRegex(id)}(?:$|[^\\w.-]|\\.(?:$|\\W))/`;
}
