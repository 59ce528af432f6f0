/** Finds the time, the level and the message of a JSON or logfmt log by their values, if no key has a known name. */

import { lazy } from "../../../base/lazy.js";
import { COMMON_KEYS, listOf, PROFILES, SCALED_LEVELS } from "../canonical/profiles.js";
import { timeOfText } from "../canonical/times.js";
import { columnName } from "../definitions/record-formats.js";
import { findFields } from "../lines/text-fields.js";
import { pathKey, type RecordTokens, textOfToken } from "../lines/tokens.js";
import { levelOfText, withoutColors } from "../model/levels.js";
import { NESTED_LEVEL_KEYS, normalizedName, type Role, type Roles } from "../model/pick.js";
import type { RecordColumn } from "../model/record-spec.js";
import { findLevel } from "../parsing/find-level.js";

/** Number of leading records whose values are examined. */
const EXAMINED_RECORDS = 30;

function knownNames(role: Role, ...others: readonly string[]): ReadonlySet<string> {
  const lists = [COMMON_KEYS[role], ...PROFILES.map((profile) => profile[role]), ...others];
  return new Set(lists.flatMap((keys) => listOf(keys).map(normalizedName)));
}

const namesByRole = lazy(() => ({
  time: knownNames("time"),
  level: knownNames("level", ...SCALED_LEVELS.map(([key]) => key)),
  message: knownNames("message"),
}));

const NOT_A_TIME = /id$|size|bytes|count|total|seq|num|offset|phone|expir/i;
const NOT_A_MESSAGE = /agent|request|header|cookie|stack|trace|sql|query|name/i;
/** Words such as `success` and `alert` are levels under a known key, but are not evidence of one. */
const UNCLEAR_LEVEL = /^(?:.\d*|log|note|fine|http|config|query|system|audit|success|fail|failure|alert)$/i;
const MONTH_MICROS = 31n * 86_400n * 1_000_000n;

/** Unlike IDs and sizes of the same magnitude, the times of consecutive records are close together. */
function areTimes(values: readonly string[]): boolean {
  const [first = null, ...others] = values.map(timeOfText);
  return (
    first !== null &&
    others.every((time) => time !== null && time - first < MONTH_MICROS && first - time < MONTH_MICROS)
  );
}

const isLevel = (value: string): boolean => levelOfText(value, "names") !== null && !UNCLEAR_LEVEL.test(value);

const hasLevelWithin = (value: string): boolean =>
  findLevel(withoutColors(value.replace(/\\u001b/gi, "\x1b")), "strict") !== null;

function isRecordWithLevel(value: string): boolean {
  if (!value.startsWith('{\\"')) return false;
  const record = textOfToken({ kind: "escaped", text: value }, false);
  return findFields(record, NESTED_LEVEL_KEYS, "pairs").some(({ token }) => levelOfText(token.text, "common") !== null);
}

/** `tokenize` parses one of the Latin-1 `lines`. Returns undefined if no role was found. */
export function inferRoles(
  columns: readonly RecordColumn[],
  lines: readonly string[],
  tokenize: (line: string) => RecordTokens | undefined,
): Roles | undefined {
  const names = columns.map((column) => normalizedName(columnName(column)));
  const lacks = (role: Role): boolean => !names.some((name) => namesByRole()[role].has(name));
  if (!lacks("time") && !lacks("level") && !lacks("message")) return undefined;
  const records = lines.slice(0, EXAMINED_RECORDS).flatMap((line) => tokenize(line) ?? []);
  // A key qualifies only if nearly every record has it.
  const candidates = columns.flatMap((column) => {
    const values = records.flatMap((record) => record.get(pathKey(column.path))?.text ?? []);
    return values.length > 0 && values.length >= records.length * 0.9 ? { name: columnName(column), values } : [];
  });
  const time = lacks("time")
    ? candidates.find(
        ({ name, values }) => !NOT_A_TIME.test(name) && /^[\d.]+$/.test(values[0] ?? "") && areTimes(values),
      )
    : undefined;
  const level = lacks("level") ? candidates.find(({ values }) => values.every(isLevel)) : undefined;
  // Without a level, a record is more likely data than a message.
  const mayHaveMessage = lacks("message") && (level !== undefined || !lacks("level"));
  const [message] = (mayHaveMessage ? candidates : [])
    .map(({ name, values }) => ({
      name,
      words: values.join("\n").match(/\p{L} \p{L}/gu)?.length ?? 0,
      count: values.length,
    }))
    .filter(({ name, words, count }) => words >= count / 2 && !NOT_A_MESSAGE.test(name))
    .sort((left, right) => right.words - left.words);
  // A collector such as Fluent Bit puts a whole line of text under one key.
  const text = candidates.find(({ name }) => namesByRole().message.has(normalizedName(name)));
  const isLevelInText =
    lacks("level") &&
    text !== undefined &&
    (text.values.some(isRecordWithLevel) || text.values.filter(hasLevelWithin).length * 2 >= text.values.length);
  const roles = {
    ...(isLevelInText && { levelWithin: text.name }),
    ...(time && { time: time.name }),
    ...(level && { level: level.name }),
    ...(message && { message: message.name }),
  };
  return Object.keys(roles).length === 0 ? undefined : roles;
}
