/** Looks up the tokens of one JSON, logfmt or CSV record. */

import type { KeyedField, RecordField, RecordOperation } from "../model/format.js";
import { unicodeOf } from "../model/latin1.js";
import { normalizedName, pathsOf } from "../model/pick.js";
import { csvTokensOf, jsonTokens, logfmtTokens, pathKey, type RecordToken } from "./records.js";

export interface ParsedRecord {
  readonly isCsv: boolean;
  tokenOf(field: RecordField): RecordToken | undefined;
  /** Looks up a key by its column name, whether or not the format lists it. */
  tokenOfKey(key: string): RecordToken | undefined;
  /** Returns the last token, other than an object, whose name differs from `key` at most in case and separators. */
  tokenOfSpelling(key: string): RecordToken | undefined;
}

export const latin1OfUtf8 = (text: string): string =>
  /[^ -~]/.test(text) ? Buffer.from(text).toString("latin1") : text;

/** Returns undefined if the Latin-1 text is not a record. */
export function parseRecord(
  operation: RecordOperation,
  text: string,
  readsSingleQuotes: boolean,
): ParsedRecord | undefined {
  if (operation.kind === "csv") {
    const { columns } = operation;
    const values = csvTokensOf(text, operation);
    if (values?.length !== columns.length) return undefined;
    return {
      isCsv: true,
      tokenOf: (field) => values[columns.indexOf(field)],
      tokenOfKey: (key) => values[columns.findIndex((column) => column?.field === key)],
      tokenOfSpelling: () => undefined,
    };
  }
  const tokens = operation.kind === "json" ? jsonTokens(text) : logfmtTokens(text, readsSingleQuotes);
  if (tokens === undefined) return undefined;
  const lastToken = (paths: readonly (readonly string[])[]): RecordToken | undefined => {
    const keys = paths.map((path) => pathKey(path.map(latin1OfUtf8))).filter((key) => tokens.has(key));
    return keys.length < 2 ? tokens.get(keys[0] ?? "") : [...tokens].findLast(([key]) => keys.includes(key))?.[1];
  };
  // Picks look up dozens of keys, most of which a record does not have.
  let names: ReadonlySet<string> | undefined;
  const hasName = (key: string): boolean => {
    names ??= new Set([...tokens.keys()].map((path) => unicodeOf((JSON.parse(path) as readonly string[]).join("."))));
    return names.has(key);
  };
  let bySpelling: ReadonlyMap<string, RecordToken> | undefined;
  const tokenOfSpelling = (key: string): RecordToken | undefined => {
    bySpelling ??= new Map(
      [...tokens]
        .filter(([, { kind, text }]) => kind !== "nested" || !text.startsWith("{"))
        .map(([path, token]) => [normalizedName(path.slice(2, -2).replaceAll('","', "")), token]),
    );
    return bySpelling.get(normalizedName(key));
  };
  return {
    isCsv: false,
    tokenOfSpelling,
    tokenOf(field) {
      const { path, others = [] } = field as KeyedField;
      return lastToken([path, ...others]);
    },
    tokenOfKey: (key) => (hasName(key) ? lastToken(pathsOf(key)) : undefined),
  };
}
