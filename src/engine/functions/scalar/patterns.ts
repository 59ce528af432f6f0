/** The regular expression functions. They match anywhere in the string. */

import { extractGroup, matchesPattern, replaceMatches } from "../../regex/compiled-pattern.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction, stringFunction } from "./define-function.js";

/** The options that are also inline flags. The binder prepends them to the pattern. */
export const PATTERN_OPTIONS = "is";

export const PATTERNS: readonly ScalarFunction[] = [
  documented(
    [
      "regexp_matches(text, pattern [, options])",
      "Whether a pattern matches anywhere in a string. The option `i` ignores case.",
      "regexp_matches('/cart/17', '[0-9]+')",
      "true",
    ],
    inKernels(strictFunction("regexp_matches", ["string", "string"], "bool", matchesPattern)),
  ),
  documented(
    [
      "regexp_extract(text, pattern [, group])",
      "The first match, or one of its capture groups. Empty if there is no match.",
      "regexp_extract('/cart/17', '/([a-z]+)/', 1)",
      "cart",
    ],
    strictFunction(
      "regexp_extract",
      ["string", "string", "i64"],
      "string",
      (text, pattern, group = 0n) => extractGroup(text, pattern, Number(group)),
      2,
    ),
  ),
  documented(
    [
      "regexp_replace(text, pattern, replacement [, options])",
      "Replaces the first match, or all matches with the option `g`. `\\1` is the first group, and `\\0` is the whole match.",
      "regexp_replace('a1b22', '([0-9]+)', '<\\1>', 'g')",
      "a<1>b<22>",
    ],
    strictFunction(
      "regexp_replace",
      ["string", "string", "string", "string"],
      "string",
      (text, pattern, replacement, options = "") => replaceMatches(text, pattern, replacement, options.includes("g")),
      3,
    ),
  ),
  documented(
    ["regexp_escape(text)", "Escapes a string so that it matches literally.", "regexp_escape('a.b')", "a\\.b"],
    stringFunction("regexp_escape", "string", (text) => text.replace(/[^\w\u0080-\uffff]/g, "\\$&")),
  ),
];
