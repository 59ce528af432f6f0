/** The list functions that need no special binding. See nested-values.ts for what a list is. */

import { extractGroups } from "../../regex/compiled-pattern.js";
import type { ScalarFunction } from "../scalar-function.js";
import { castValue } from "./cast.js";
import { documented, inKernels, strictFunction, stringFunction } from "./define-function.js";
import { JSON_EXTRACT } from "./json.js";
import { asList, isArray, itemsOf, membersOf, textOfJson } from "./nested-values.js";

/** Returns the text of the non-null elements of a list. Any other value is its only element. */
export const elementTexts = (list: string): readonly string[] =>
  itemsOf(asList(list)).flatMap((item) => textOfJson(item) ?? []);

function sumOf(list: string): number | null {
  const numbers = elementTexts(list).flatMap((text) => castValue(text, "string", "f64") ?? []);
  return numbers.length === 0 ? null : numbers.reduce<number>((sum, number) => sum + Number(number), 0);
}

/** These return a list of strings. */
export const TEXT_LISTS: readonly ScalarFunction[] = [
  documented(
    ["string_split(text, separator)", "The parts of a string.", "string_split('a,b', ',')[2]", "b"],
    strictFunction("string_split", ["string", "string"], "string", (text, separator) =>
      JSON.stringify(separator === "" ? (text === "" ? [""] : [...text]) : text.split(separator)),
    ),
    ...["split", "str_split", "string_to_array"],
  ),
  documented(
    ["regexp_extract_all(text, pattern [, group])", "All matches.", "regexp_extract_all('7+12', '[0-9]+')[2]", "12"],
    strictFunction(
      "regexp_extract_all",
      ["string", "string", "i64"],
      "string",
      (text, pattern, group = 0n) => JSON.stringify(extractGroups(text, pattern, Number(group))),
      2,
    ),
  ),
  documented(
    ["json_keys(json)", "The keys of an object.", `json_keys('{"id":7}')[1]`, "id"],
    stringFunction("json_keys", "string", (text) => JSON.stringify((membersOf(text) ?? []).map(([key]) => key))),
  ),
];

export const LISTS: readonly ScalarFunction[] = [
  JSON_EXTRACT,
  documented(
    [
      "json_array_length(json [, path])",
      "The number of elements, or 0 for any other value.",
      "json_array_length('[7,8]')",
      "2",
    ],
    inKernels(stringFunction("json_array_length", "i64", (text) => BigInt(isArray(text) ? itemsOf(text).length : 0))),
  ),
  documented(
    ["list_sum(list)", "The sum of the numeric elements.", "list_sum([7, 8])", "15"],
    stringFunction("list_sum", "f64", sumOf),
  ),
  documented(
    ["array_to_string(list, separator)", "Joins the non-NULL elements.", "array_to_string([7, 8], '-')", "7-8"],
    strictFunction("array_to_string", ["string", "string"], "string", (list, separator) => {
      const texts = elementTexts(list);
      return texts.length === 0 && itemsOf(asList(list)).length > 0 ? null : texts.join(separator);
    }),
  ),
  documented(
    ["list_distinct(list)", "Removes NULLs and repeated elements.", "list_distinct([7, 7])", "[7]"],
    stringFunction(
      "list_distinct",
      "string",
      (list) => `[${[...new Set(itemsOf(asList(list)))].filter((item) => textOfJson(item) !== null).join()}]`,
    ),
  ),
  ...TEXT_LISTS,
];
