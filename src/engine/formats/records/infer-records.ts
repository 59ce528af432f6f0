/** The fields of JSON lines and logfmt, and their types, as a sample of lines has them. For CSV see infer-csv.ts. */

import { jsonTokens, logfmtTokens, type RecordTokens } from "../interpreter/records.js";
import { ColumnTypes, latin1Of } from "./column-types.js";
import { PlainJson } from "./plain-json.js";
import type { RecordSpec } from "./record-formats.js";

/** Keys at most; what else a line has is found in `_raw`. */
const MAX_COLUMNS = 1000;

/** Of these, half must be records, or no more are looked at. */
const FIRST_LINES = 20;

function inferKeyed(
  kind: "json" | "logfmt",
  lines: readonly Uint8Array[],
  tokensOf: (text: string) => RecordTokens | undefined,
): RecordSpec | undefined {
  const first = lines.slice(0, FIRST_LINES);
  const likely = first.filter((line) => tokensOf(latin1Of(line)) !== undefined);
  if (likely.length * 2 < first.length) return undefined;
  return specOf(kind, lines.map(latin1Of), tokensOf, false);
}

/** Undefined if `areAll` and a line is no record. */
function specOf(
  kind: "json" | "logfmt",
  lines: readonly string[],
  tokensOf: (text: string) => RecordTokens | undefined,
  areAll: boolean,
): RecordSpec | undefined {
  const types = new ColumnTypes(MAX_COLUMNS);
  const plain = kind === "json" ? new PlainJson(types) : undefined;
  for (const line of lines) {
    if (plain?.add(line) === true) continue;
    const tokens = tokensOf(line);
    if (tokens === undefined && areAll) return undefined;
    for (const [key, token] of tokens ?? []) types.add(key, token);
  }
  const columns = types.columns();
  return columns.length === 0 ? undefined : { kind, columns };
}

export const inferJson = (lines: readonly Uint8Array[]): RecordSpec | undefined =>
  inferKeyed("json", lines, jsonTokens);

/** As {@link inferJson}, of lines that all are JSON objects; undefined for others. */
export const inferJsonLines = (lines: readonly string[]): RecordSpec | undefined =>
  specOf("json", lines, jsonTokens, true);

/** Undefined also where lines have one pair only, as many a sentence has. */
export function inferLogfmt(lines: readonly Uint8Array[]): RecordSpec | undefined {
  const pairs = lines
    .slice(0, FIRST_LINES)
    .map((line) => logfmtTokens(latin1Of(line))?.size ?? 0)
    .filter((count) => count > 0);
  const isPlenty = pairs.filter((count) => count > 1).length * 2 >= pairs.length;
  return isPlenty ? inferKeyed("logfmt", lines, logfmtTokens) : undefined;
}
