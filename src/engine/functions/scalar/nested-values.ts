/**
 * The internal functions to which the binder reduces lists and nested names, and the reference for assembly/nested-values.ts. A
 * list is a string with a valid JSON array. Values keep the text that they have in the log, so that long numbers stay exact.
 */

import type { ScalarFunction } from "../scalar-function.js";
import { inKernels, strictFunction, stringFunction } from "./define-function.js";
import { decoded, endOfValue, parses, TOKEN } from "./json.js";
import { lowerCase } from "./text.js";

/** The lowest and the highest kind of some values determine their type. A double may not represent a `long` integer. */
export const JSON_KIND = { boolean: 1n, text: 2n, long: 3n, integer: 4n, fraction: 5n, array: 6n } as const;

const NULL_VALUE = /^(?:null|NaN|-?Infinity)$/;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

/** Whether a text is a valid JSON array or object. */
const isNested = (text: string): boolean =>
  /^[[{]/.test(text) &&
  (parses(text) || parses(text.replace(TOKEN, (token) => (NULL_VALUE.test(token) ? "0" : token))));

export const isArray = (text: string): boolean => text.startsWith("[") && isNested(text);

/** Returns the JSON of the elements of a valid array, or of the keys and values of a valid object in turn. */
export function itemsOf(json: string, flattens = false): readonly string[] {
  const matches = [...json.matchAll(TOKEN)];
  const tokens = matches.map(([token]) => token);
  const items: string[] = [];
  for (let at = 1; at < tokens.length - 1; at += 1) {
    if ((flattens ? ",:[]" : ",:").includes(tokens[at] ?? "")) continue;
    const start = matches[at]?.index;
    at = endOfValue(tokens, at) - 1;
    items.push(json.slice(start, (matches[at]?.index ?? 0) + (tokens[at]?.length ?? 0)));
  }
  return items;
}

/** Any value other than an array is a list of one element, because logs often write a single value without brackets. */
export const asList = (text: string): string =>
  isArray(text) ? text : `[${isNested(text) || NUMBER.test(text) ? text : JSON.stringify(text)}]`;

/** Returns a string without its quotes and escapes, NULL for null, and any other valid value as it is written. */
export const textOfJson = (json: string): string | null =>
  json.startsWith('"') ? Buffer.from(decoded(json)).toString() : NULL_VALUE.test(json) ? null : json;

/** Returns the keys and the JSON values of an object, or undefined for any other text. */
export function membersOf(text: string): readonly (readonly [key: string, json: string])[] | undefined {
  if (!text.startsWith("{") || !isNested(text)) return undefined;
  return itemsOf(text).flatMap((key, at, items) =>
    at % 2 === 0 ? [[decoded(key), items[at + 1] ?? ""] as const] : [],
  );
}

/** Returns the non-null values at a dotted, lowercase path, which passes through arrays. `flattens` opens those at its end too. */
function valuesAt(json: string, path: string, flattens: boolean): readonly string[] {
  if (json.startsWith("[") && (flattens || path !== ""))
    return itemsOf(json, true).flatMap((item) => valuesAt(item, path, flattens));
  if (path === "") return NULL_VALUE.test(json) ? [] : [json];
  return (membersOf(json) ?? []).flatMap(([key, value]) =>
    `${path}.`.startsWith(`${lowerCase(key)}.`) ? valuesAt(value, path.slice(key.length + 1), flattens) : [],
  );
}

/** `json_leaves` returns a list, unless the text is not nested. `json_member` returns NULL, the only value, or a list of several. */
const pathFunction = (name: "json_leaves" | "json_member"): ScalarFunction =>
  strictFunction(name, ["string", "string"], "string", (text, path) => {
    if (!(path === "" ? isArray : isNested)(text)) return null;
    const values = valuesAt(text, path, name === "json_leaves");
    return name === "json_member" && values.length < 2 ? (values[0] ?? null) : `[${values.join()}]`;
  });

/** Integers below 9e15 fit in a double, and those below 9e18 fit in 64 bits. */
function kindOf(json: string): bigint | null {
  if (NULL_VALUE.test(json)) return null;
  if (!NUMBER.test(json))
    return /^[tf]/.test(json) ? JSON_KIND.boolean : json.startsWith("[") ? JSON_KIND.array : JSON_KIND.text;
  if (/[.e]/i.test(json)) return JSON_KIND.fraction;
  const digits = json.replace("-", "").length + Number(/^-?9/.test(json));
  return digits <= 16 ? JSON_KIND.integer : digits <= 19 ? JSON_KIND.long : JSON_KIND.text;
}

const HAS_ELEMENT: ScalarFunction = {
  ...stringFunction("has_element", "bool", () => null),
  evaluate: ([list = null, ...others], { test }) =>
    list === null ? null : itemsOf(String(list)).some((item) => test?.([textOfJson(item), ...others]) === true),
};

/** NULL unless the value's kind is in a range. A scan reports those, so the call must not count as one that cannot fail. */
const CHECKED = strictFunction("json_checked", ["string", "i64", "i64"], "string", (json, lowest, highest) => {
  const kind = kindOf(json) ?? 0n;
  return kind >= lowest && kind <= highest ? json : null;
});

export const NESTED_VALUES: readonly ScalarFunction[] = [
  stringFunction("json_list", "string", asList),
  stringFunction("json_text", "string", textOfJson),
  stringFunction("json_kind", "i64", kindOf),
  strictFunction("json_element", ["string", "i64"], "string", (list, number) =>
    number === 0n ? null : (itemsOf(String(list)).at(Number(number) - Number(Number(number) > 0)) ?? null),
  ),
  pathFunction("json_leaves"),
  pathFunction("json_member"),
  HAS_ELEMENT,
]
  .map(inKernels)
  .concat(CHECKED);
