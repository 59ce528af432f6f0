/** Infers the columns of JSON lines and logfmt, and their types, from a sample. For CSV, see infer-csv.ts. */

import { spread, withoutComments } from "../lines/sample-lines.js";
import { jsonTokens, logfmtTokens, type RecordToken, type RecordTokens } from "../lines/tokens.js";
import { latin1Of } from "../model/latin1.js";
import type { RecordColumn, RecordSpec } from "../model/record-spec.js";
import { ColumnTypes } from "./column-types.js";
import { inferRoles } from "./infer-roles.js";
import { knownLines } from "./known-lines.js";

/** Maximum number of columns inferred from one sample. A query can still name the other keys. */
export const MAX_COLUMNS = 1000;

/** Inference stops early unless a quarter of this many lines, from all over the sample, are records. */
const PROBED_LINES = 20;

const probesOf = (lines: readonly Uint8Array[]): readonly Uint8Array[] => spread(withoutComments(lines), PROBED_LINES);

const TOKENIZERS = { json: jsonTokens, logfmt: logfmtTokens } as const;

type Kind = keyof typeof TOKENIZERS;

/** The pattern of known lines is built after this many parsed lines added nothing, and again after four times as many. */
const FIRST_WASTED_LINES = 4;
/** With more columns, compiling the pattern takes longer than parsing a sample. */
const MAX_PATTERN_COLUMNS = 200;

/** Lines are Latin-1 strings. If `isStrict`, one line that is not a record makes the result empty. */
export function inferColumns(
  kind: Kind,
  lines: readonly string[],
  maxColumns: number,
  isStrict = false,
): readonly RecordColumn[] {
  const types = new ColumnTypes(maxColumns);
  let known: RegExp | undefined;
  let wasted = 0;
  let maxWasted = FIRST_WASTED_LINES;
  for (const line of lines) {
    if (known?.test(line) === true) continue;
    const tokens = TOKENIZERS[kind](line);
    if (tokens === undefined && isStrict) return [];
    let isNew = false;
    for (const [key, token] of tokens ?? []) if (types.add(key, token)) isNew = true;
    if (!isNew) wasted += 1;
    if (wasted < maxWasted || types.classes.size === 0 || types.classes.size > MAX_PATTERN_COLUMNS) continue;
    known = knownLines(kind, types.classes);
    maxWasted *= 4;
  }
  return types.columns(kind, tokenSampler(kind, lines));
}

/** The number of values of one key that are examined to tell identifiers from measurements. */
const SAMPLED_VALUES = 200;

/** Returns the text that a line must contain to have a key with this last name. Longer keys and values can contain it too. */
export const textOfKey = (kind: Kind, name: string): string => (kind === "json" ? `"${name}"` : `${name}=`);

/** Returns a function that samples the tokens of a key. It parses each line at most once. */
function tokenSampler(kind: Kind, lines: readonly string[]): (key: string) => readonly RecordToken[] {
  const parsed = new Map<string, ReadonlyMap<string, RecordToken> | undefined>();
  return (key) => {
    const text = textOfKey(kind, (JSON.parse(key) as readonly string[]).at(-1) ?? "");
    const tokensIn = (some: readonly string[]): readonly RecordToken[] =>
      some.flatMap((line) => {
        if (!parsed.has(line)) parsed.set(line, TOKENIZERS[kind](line));
        return parsed.get(line)?.get(key) ?? [];
      });
    const candidates = lines.filter((line) => line.includes(text));
    const sampled = spread(candidates, SAMPLED_VALUES);
    const tokens = tokensIn(sampled);
    // Lines with `rest_api=` must not crowd out the few with `api=`.
    return tokens.length === sampled.length ? tokens : spread(tokensIn(candidates), SAMPLED_VALUES);
  };
}

function specOf(kind: Kind, lines: readonly string[], isStrict: boolean): RecordSpec | undefined {
  const columns = inferColumns(kind, lines, MAX_COLUMNS, isStrict);
  if (columns.length === 0) return undefined;
  const roles = inferRoles(columns, lines, TOKENIZERS[kind]);
  return { kind, columns, ...(roles && { roles }) };
}

/** `probes` has the tokens of each probed line, or undefined if that line is not a record. */
function inferKeyed(
  kind: Kind,
  lines: readonly Uint8Array[],
  probes: readonly (RecordTokens | undefined)[],
): RecordSpec | undefined {
  const records = probes.filter((tokens) => tokens !== undefined);
  return records.length * 4 < probes.length ? undefined : specOf(kind, lines.map(latin1Of), false);
}

const OPEN_BRACE = 0x7b;

export function inferJson(lines: readonly Uint8Array[]): RecordSpec | undefined {
  const probes = probesOf(lines).map((line) => (line.includes(OPEN_BRACE) ? jsonTokens(latin1Of(line)) : undefined));
  return inferKeyed("json", lines, probes);
}

/** Like {@link inferJson}, but returns undefined unless every line is a JSON object. */
export const inferJsonLines = (lines: readonly string[]): RecordSpec | undefined => specOf("json", lines, true);

/** Whether a line of LEEF or CEF looks like logfmt, although its values can have spaces. Syslog takes `LEEF:` for the program. */
const isLeef = (line: string): boolean =>
  /^(?:[^="]*\b(?:LEEF|CEF):)?\d(?:\.\d)?\|(?:[^| =]*\|){4,6}\w+=/.test(line.slice(0, 256));

/** Returns undefined if most lines have only one pair, which is common in plain sentences. */
export function inferLogfmt(lines: readonly Uint8Array[]): RecordSpec | undefined {
  const texts = probesOf(lines).map(latin1Of);
  if (texts.some(isLeef)) return undefined;
  const probes = texts.map((text) => logfmtTokens(text));
  const pairs = probes.map((tokens) => tokens?.size ?? 0).filter((count) => count > 0);
  const hasEnoughPairs = pairs.filter((count) => count > 1).length * 2 >= pairs.length;
  return hasEnoughPairs ? inferKeyed("logfmt", lines, probes) : undefined;
}
