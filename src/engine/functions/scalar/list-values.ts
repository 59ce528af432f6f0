/** The internal functions that work on the decoded elements of lists, whatever their spelling in a log. */

import type { Value } from "../../../job/result.js";
import type { ScalarFunction } from "../scalar-function.js";
import { castValue } from "./cast.js";
import { compareValues } from "./compare-values.js";
import { stringFunction } from "./define-function.js";
import { TOKEN } from "./json.js";
import { elementTexts } from "./lists.js";
import { asList, itemsOf, textOfJson } from "./nested-values.js";
import { quantityOf } from "./quantity.js";

function normalToken(token: string): string {
  const text = textOfJson(token);
  if (text === null || token.startsWith('"')) return JSON.stringify(text);
  // Integers keep their digits, because a double would confuse long IDs.
  return /^-?\d+[.e]|^-0$/i.test(token) && Number.isFinite(Number(token)) ? String(Number(token)) : token;
}

/** Returns valid JSON without spaces, and with one spelling for each string and number. */
const normalJson = (json: string): string => (json.match(TOKEN) ?? []).map(normalToken).join("");

/** Keeps the first spelling of each element. */
function distinctElements(list: string): string {
  const seen = new Set(["null"]);
  const distinct = itemsOf(asList(list)).filter((item) => {
    const key = normalJson(item);
    return !seen.has(key) && seen.add(key);
  });
  return `[${distinct.join()}]`;
}

const jsonOfValue = (value: Value): string =>
  typeof value === "bigint" || Number.isFinite(value) ? String(value) : JSON.stringify(String(value));

/**
 * Like a name that passes through an array, returns NULL, the only value, or a list of several. Without elements, the
 * expression gets a NULL, so that `coalesce` supplies its default.
 */
const MAP_ELEMENTS: ScalarFunction = {
  ...stringFunction("map_elements", "string", () => null),
  evaluate: ([list = null, ...others], { test }) => {
    const items = itemsOf(String(list ?? "[]"));
    const mapped = (items.length === 0 ? ["null"] : items).flatMap((item) => {
      const text = textOfJson(item);
      const value = test?.([text, ...others]) ?? null;
      return value === null ? [] : value === text ? item : jsonOfValue(value);
    });
    return mapped.length > 1 ? `[${mapped.join()}]` : textOfJson(mapped[0] ?? "null");
  },
};

/** The elements that are numbers, durations or sizes. */
const quantitiesOf = (list: string): readonly number[] => elementTexts(list).flatMap((text) => quantityOf(text) ?? []);

function sumOfQuantities(list: string): number | null {
  const numbers = quantitiesOf(list);
  return numbers.length === 0 ? null : numbers.reduce((sum, number) => sum + number);
}

/** Returns the lowest or highest element, after converting all to the call's type. */
const extremeElement = (name: string, sign: 1 | -1): ScalarFunction => ({
  ...stringFunction(name, "f64", () => null),
  evaluate: ([list = null], { result }) => {
    const values = elementTexts(String(list ?? "[]")).flatMap((text) => castValue(text, "string", result) ?? []);
    return values.length === 0
      ? null
      : values.reduce((best, value) => (sign * compareValues(value, best) > 0 ? value : best));
  },
});

export const LIST_VALUES: readonly ScalarFunction[] = [
  stringFunction("normal_list", "string", (list) => normalJson(asList(list))),
  stringFunction("distinct_elements", "string", distinctElements),
  MAP_ELEMENTS,
  stringFunction("sum_quantities", "f64", sumOfQuantities),
  stringFunction("count_quantities", "i64", (list) => BigInt(quantitiesOf(list).length)),
  extremeElement("min_element", -1),
  extremeElement("max_element", 1),
];
