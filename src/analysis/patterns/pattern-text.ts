/** Words a pattern for people. This also runs in a browser. */

import type { Pattern } from "./pattern-model.js";

/** Returns the message of the first exception, unless the signature has its template in place of a frame. */
export const exampleOf = ({ signature, exception }: Pattern): string =>
  exception === undefined || signature?.startsWith(`${exception.type}: `) ? "" : exception.message;

/** Returns text such as `Error in request (http.js): card <*> was declined`. */
export const errorLabel = (signature: string, template: string | undefined): string =>
  template === undefined || template === "" ? signature : `${signature}: ${template}`;

/** Returns the name of a finding of `why`. */
export const findingLabel = (one: { pattern: string; signature?: string; exceptionTemplate?: string }): string =>
  errorLabel(one.signature ?? one.pattern, one.exceptionTemplate);

/** Returns text such as `KeyError in product (shop.py): 'currency'`. */
export const patternText = (pattern: Pattern): string =>
  [pattern.signature ?? pattern.pattern, exampleOf(pattern)].filter(Boolean).join(": ");
