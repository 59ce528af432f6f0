/** Extracts what a JSON or logfmt record has in addition to its time, level and message, for display. */

import { orElse } from "../../base/or-else.js";
import type { LogRecord } from "../../engine/front/search.js";

export interface RecordField {
  /** The path of a nested key has dots. */
  readonly name: string;
  readonly value: string;
}

/** Keys whose values the time and level columns already show. */
const TIME_KEY = /^(?:@?timestamp|time|ts|@?t|datetime)$/i;
const LEVEL_KEY = /^(?:(?:log\.?)?level(?:name)?|lvl|severity|@l)$/i;
/** journald adds about twenty fields to every entry. Of those, the identifier, the unit and the process are shown. */
const JOURNAL_METADATA =
  /^(?:_(?!SYSTEMD_UNIT$|PID$)|SYSLOG_(?!IDENTIFIER$)|CODE_|(?:PRIORITY|TID|MESSAGE_ID|INVOCATION_ID)$)/;
/** Deeper values are shown as JSON. */
const MAX_DEPTH = 4;
/** Captures the JSON text up to the next number outside a string, and that number. */
const NEXT_NUMBER = /([^"\d-]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"\d-]*)*)(-?\d[\d.eE+-]*)/gy;
const LOGFMT_START = /^[^\s="]+=/;
const LOGFMT_PAIR = /([^\s="]+)=("(?:[^"\\]|\\.)*"|[^\s"]*)(?:\s+|$)/gy;

/** Returns undefined if the record is neither a JSON object nor logfmt. */
export function fieldsOfRecord({ raw, time, level, message }: LogRecord): readonly RecordField[] | undefined {
  // The entries of a stack trace are one record.
  const own =
    jsonFields(raw) ?? jsonFields(raw.includes('"__CURSOR"') ? raw.replace(/\n.*/s, "") : "") ?? logfmtFields(raw);
  const isJournal = own?.some(({ name }) => name === "__CURSOR") === true;
  const fields = isJournal ? withMessageFields(own ?? [], message) : own;
  return fields?.filter(
    ({ name, value }) =>
      !(time !== null && TIME_KEY.test(name)) &&
      !(level !== null && LEVEL_KEY.test(name)) &&
      value.trimEnd() !== message.trimEnd(),
  );
}

/** Replaces the metadata and the `MESSAGE` of a journal entry with the fields of that message, unless `message` shows it all. */
function withMessageFields(entry: readonly RecordField[], message: string): readonly RecordField[] {
  const text = entry.find(({ name }) => name === "MESSAGE")?.value ?? "";
  const inner = text.trimEnd() === message.trimEnd() ? undefined : jsonFields(text);
  return [...(inner ?? []), ...entry.filter(({ name }) => name !== "MESSAGE" && !JOURNAL_METADATA.test(name))];
}

function jsonFields(raw: string): readonly RecordField[] | undefined {
  if (!raw.startsWith("{")) return undefined;
  // Numbers are read as strings, so that long IDs keep all their digits.
  return orElse(() => addFields([], JSON.parse(raw.replace(NEXT_NUMBER, '$1"$2"')), "", 1), undefined);
}

/** Appends the members of an object at `depth` to `fields`, and returns those. `prefix` is the object's path with a final dot. */
function addFields(
  fields: RecordField[],
  object: Readonly<Record<string, unknown>>,
  prefix: string,
  depth: number,
): RecordField[] {
  for (const key of Object.keys(object)) {
    const value = object[key];
    if (typeof value === "object" && value !== null && !Array.isArray(value) && depth < MAX_DEPTH)
      addFields(fields, value as Record<string, unknown>, `${prefix}${key}.`, depth + 1);
    else fields.push({ name: prefix + key, value: typeof value === "string" ? value : JSON.stringify(value) });
  }
  return fields;
}

function logfmtFields(raw: string): readonly RecordField[] | undefined {
  if (!LOGFMT_START.test(raw)) return undefined;
  const pairs = [...raw.matchAll(LOGFMT_PAIR)];
  if (pairs.length === 0 || pairs.reduce((length, [pair]) => length + pair.length, 0) < raw.length) return undefined;
  return pairs.map(([, name = "", value = ""]) => ({ name, value: unquote(value) }));
}

function unquote(value: string): string {
  return orElse(() => (value.startsWith('"') ? String(JSON.parse(value)) : value), value.slice(1, -1));
}
