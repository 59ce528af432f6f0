/**
 * `json_extract_string`, as in DuckDB (https://duckdb.org/docs/stable/data/json/json_functions). Unlike there, malformed JSON
 * yields NULL, because a column of a log often has JSON in only some rows.
 */

import { succeeds } from "../../../base/or-else.js";
import { ScalarError } from "../../errors/scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, strictFunction } from "./define-function.js";

/** Selects the member `key` of an object, or the element `index` of an array. A negative index counts from the end. */
interface PathStep {
  readonly key?: string;
  readonly index?: number;
}

const PATH_STEP = /\.(?:"([^"]+)"|([^.["*][^.[]*))|\[(#?-?\d+|#)\]/gy;

/** Parses a JSONPath (`$.a[0]`), a JSON Pointer (`/a/0`) or a key. Throws a ScalarError. */
export function parseJsonPath(path: string): readonly PathStep[] {
  if (path === "") return [];
  if (path.startsWith("/")) {
    return path.split("/").flatMap((token, position) => {
      const key = token.replaceAll("~1", "/").replaceAll("~0", "~");
      return position === 0 ? [] : { key, ...(/^(?:0|[1-9]\d*)$/.test(token) && { index: Number(token) }) };
    });
  }
  if (!path.startsWith("$")) return [{ key: path }];
  const steps = [...path.slice(1).matchAll(PATH_STEP)];
  const rest = path.slice(steps.reduce((length, [step]) => length + step.length, 1));
  if (rest !== "") {
    const problem = /^(?:\.\.|[.[]\*)/.test(rest)
      ? "has a wildcard, which would select a list"
      : `is invalid at "${rest}"`;
    throw new ScalarError("malformed", `the JSON path ${problem}; write one like '$.items[0].name'`);
  }
  return steps.map(([, quoted, bare, index]) =>
    index === undefined ? { key: quoted ?? bare ?? "" } : { index: Number(index.replace(/^#(?=-)/, "")) },
  );
}

/** An unclosed string is one token, so that matching takes linear time. */
export const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[^\s"[\]{},:]+|\S/g;
const NOT_FINITE = /^-?(?:NaN|Inf(?:inity)?)$/i;

export const parses = (json: string): boolean => succeeds(() => JSON.parse(json));

/** DuckDB also accepts trailing commas, NaN and Infinity. */
function isValid(json: string, tokens: readonly string[]): boolean {
  const isTrailing = (at: number): boolean =>
    /^[\]}]$/.test(tokens[at + 1] ?? "") && !/^[[{]$/.test(tokens[at - 1] ?? "");
  const strict = (token: string, at: number): string =>
    NOT_FINITE.test(token) ? "0" : token === "," && isTrailing(at) ? "" : token;
  return parses(json) || parses(tokens.map(strict).join(" "));
}

/** Returns the index of the token after a value. */
export function endOfValue(tokens: readonly string[], start: number): number {
  let [at, depth] = [start, 0];
  do {
    const token = tokens[at++];
    if (token === "{" || token === "[") depth += 1;
    else if (token === "}" || token === "]") depth -= 1;
  } while (depth > 0);
  return at;
}

export const decoded = (token: string): string => (token.includes("\\") ? JSON.parse(token) : token.slice(1, -1));

/** Returns the index of the selected value's first token. Of equal keys, the first wins. */
function childOf(tokens: readonly string[], start: number, { key, index }: PathStep): number | undefined {
  const isObject = tokens[start] === "{";
  if (!isObject && (tokens[start] !== "[" || index === undefined)) return undefined;
  const elements: number[] = [];
  for (let at = start + 1; tokens[at] !== "}" && tokens[at] !== "]"; ) {
    if (isObject && decoded(tokens[at] ?? "") === key) return at + 2;
    if (!isObject) elements.push(at);
    at = endOfValue(tokens, isObject ? at + 2 : at);
    if (tokens[at] === ",") at += 1;
  }
  return index === undefined || Number.isNaN(index) ? undefined : elements.at(index);
}

/** Writes a token as DuckDB does: `1.50` as `1.5`, `1e3` as `1000.0`, and integers of any size with all digits. */
function normalized(token: string): string {
  if (token.startsWith('"')) return JSON.stringify(decoded(token));
  if (token === "-0") return "0";
  if (!/^-?\d+[.eE]/.test(token) || !Number.isFinite(Number(token))) return token;
  const text = String(Number(token)).replace("+", "");
  return /[.e]/.test(text) ? text : `${Object.is(Number(token), -0) ? "-" : ""}${text}.0`;
}

function extract(json: string, path: string, isText: boolean): string | null {
  const steps = parseJsonPath(path);
  const tokens = json.match(TOKEN) ?? [];
  if (!isValid(json, tokens)) return null;
  const start = steps.reduce<number | undefined>((at, step) => (at === undefined ? at : childOf(tokens, at, step)), 0);
  const first = start === undefined ? "null" : (tokens[start] ?? "null");
  if (start === undefined || (isText && first === "null")) return null;
  if (isText && first.startsWith('"')) return decoded(first);
  const value = tokens.slice(start, endOfValue(tokens, start));
  return value
    .map((token, at) => (token === "," && /^[\]}]$/.test(value[at + 1] ?? "") ? "" : normalized(token)))
    .join("");
}

export const JSON_EXTRACT_STRING: ScalarFunction = documented(
  [
    "json_extract_string(json, path)",
    "The value at a JSONPath, a JSON Pointer or a key, as text. NULL if it is missing or null, or if the JSON is malformed.",
    `json_extract_string('{"ids":[7,8]}', '$.ids[1]')`,
    "8",
  ],
  strictFunction("json_extract_string", ["string", "string"], "string", (json, path) => extract(json, path, true)),
  "json_extract_path_text",
);

export const JSON_EXTRACT: ScalarFunction = documented(
  [
    "json_extract(json, path)",
    "Like `json_extract_string`, but returns JSON.",
    `json_extract('{"ids":[7]}', 'ids')`,
    "[7]",
  ],
  strictFunction("json_extract", ["string", "string"], "string", (json, path) => extract(json, path, false)),
);
