/**
 * Finds the canonical columns that are NULL in the first records of a file, although those seem to have such values. Only the
 * start of the file counts, so the result does not change while a long file grows.
 */

import { formatByName } from "../definitions/formats.js";
import { recordSpecOf } from "../definitions/record-formats.js";
import { type LogRecord, NEWLINE, splitLines } from "../lines/lines.js";
import { rolesOf, WORD } from "../model/actor-words.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { readRecord } from "../parsing/parse-line.js";
import { possibleClients } from "../parsing/possible-clients.js";
import { recordsOfLines } from "../parsing/split-records.js";

export const DEFINABLE_COLUMNS = ["_client", "_user", "_level"] as const;
export type DefinableColumn = (typeof DEFINABLE_COLUMNS)[number];

export interface MissedColumn {
  readonly column: DefinableColumn;
  /** The column or key that seems to have the values. Absent if they are somewhere in the text. */
  readonly key?: string;
}

const MISSED_COLUMN_BYTES = 32 * 1024;
const MAX_RECORDS = 300;
/** The values must show in this share of this many records. */
const EVIDENCE = { records: 40, share: 0.3 };

const doubtOf = ({ column, key }: MissedColumn): string => `missed ${column}${key === undefined ? "" : ` ${key}`}`;

/** Decodes the doubts of {@link missedColumnDoubts}, and ignores all others. */
export const missedColumnsOf = (doubts: readonly string[] = []): readonly MissedColumn[] =>
  doubts.flatMap((doubt) => {
    const column = DEFINABLE_COLUMNS.find((name) => doubt.startsWith(doubtOf({ column: name })));
    const key = column && doubt.slice(doubtOf({ column }).length + 1);
    return column === undefined ? [] : { column, ...(key && { key }) };
  });

const LEVEL_WORDS =
  "TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL|CRITICAL|SEVERE|FEHLER|WARNUNG|HINWEIS|ERREUR|AVERTISSEMENT|GRAVE|ADVERTENCIA|ERRORE|AVVISO|ERRO|AVISO";
/** A level as a column of its own, or after a label. */
const LEVEL_IN_TEXT = new RegExp(
  String.raw`(?:^|[\s|;,[<(])(${LEVEL_WORDS})(?:$|[\s|;,\]>):])|[|;[<]([DIWEF]|(?:[Ii]nfo|[Ww]arn(?:ing)?|[Ee]rror|[Dd]ebug))[|;\]>]|\b(?:sev|severity|lvl|level|loglevel)[=:] ?"?(\w+)`,
);
const LEVEL_KEY = /(?:^|[._ -])(?:log_?)?(?:level|lvl|lv|sev|severity|criticality|importance)(?:_?(?:id|name|code))?$/i;
/** The values of `zoom_level` or `battery.level` are not severities. */
const isLevelKey = (key: string): boolean => LEVEL_KEY.test(key) && !/(?<!log|event|alert|msg)[._ -]level$/i.test(key);

const SIGN_IN = /\b(?:log-?(?:in|on|out)|logged (?:in|on|out)|sign(?:ed)?[- ]?(?:in|on|out)|authenticat|auth\b)/i;
const USER_WORDS =
  "user|user_?name|login|logon|account_?name|actor|principal|operator|performed_?by|benutzer|usuario|utilisateur";
const USER_KEY = new RegExp(
  `(?:(?:^|[._ -])(?:${USER_WORDS}|who)|[a-z]user(?:name)?)(?:[._ -]?(?:name|id|login|email))?$`,
  "i",
);
const USER_LABEL = new RegExp(String.raw`(?:^|[\s|;,[])\w*?(?:${USER_WORDS}|who)[=:]"?([A-Za-z][\w.@-]*)`, "i");
const OUTCOME =
  /^(?:ok|okay|success\w*|succeed\w*|fail\w*|denied|accept\w*|reject\w*|true|false|yes|in|out|on|off|begin|start|end|done)$|ed$|ing$/i;

/** The keys of the machine itself, or of the other end. */
const NOT_A_CLIENT_KEY =
  /host|server|node|pod|instance|local|dst|dest|target|upstream|backend|listen|bind|gateway|dns|answer|resolv|version|mask|route|hop|proxy|broker|leader|replica|member|agent|^s[-_]/i;

const isName = (text: string): boolean =>
  /^[A-Za-z][\w.@\\-]+$/.test(text) &&
  !OUTCOME.test(text) &&
  (rolesOf(text) & (WORD.ordinary | WORD.placeholder)) === 0;

/** Returns the words that alone distinguish otherwise equal messages about a sign-in. */
function varyingNames(messages: readonly string[]): readonly (readonly string[])[] {
  const lines = messages.map((message) => (SIGN_IN.test(message) ? (message.match(/[\w.@\\-]+/g) ?? []) : []));
  const placeOf = (words: readonly string[], at: number): string =>
    `${words.length} ${at} ${words[at - 1] ?? ""} ${words[at + 1] ?? ""}`.replace(
      /\S*\d\S*$|(?<=^\d+ \d+ )\S*\d\S*/g,
      "0",
    );
  const byPlace = new Map<string, Set<string>>();
  for (const words of lines) {
    for (const [at, word] of words.entries()) {
      if (isName(word))
        byPlace.set(placeOf(words, at), (byPlace.get(placeOf(words, at)) ?? new Set<string>()).add(word));
    }
  }
  return lines.map((words) =>
    words.filter((word, at) => isName(word) && (byPlace.get(placeOf(words, at))?.size ?? 0) > 1),
  );
}

interface Signs {
  /** Matches the text of every file that has such values. It is far cheaper than parsing. */
  readonly hint: RegExp;
  readonly isInKey: (key: string, value: string) => boolean;
  /** Returns the candidates in each message. */
  readonly inMessages: (messages: readonly string[]) => readonly (readonly string[])[];
}

const SIGNS: Readonly<Record<DefinableColumn, Signs>> = {
  _client: {
    hint: /\d\.\d{1,3}\.\d{1,3}\.\d|[\da-f]::[\da-f]/i,
    isInKey: (key, value) =>
      /^[[\da-f.:\]]+$/i.test(value) && possibleClients(value).length > 0 && !NOT_A_CLIENT_KEY.test(key),
    inMessages: (messages) => messages.map(possibleClients),
  },
  _user: {
    hint: new RegExp(`${SIGN_IN.source}|${USER_WORDS}|who`, "i"),
    isInKey: (key, value) => USER_KEY.test(key) && !/^(?:is|has|new|max|num)|super/i.test(key) && isName(value),
    inMessages: (messages) =>
      varyingNames(messages).map((names, at) => [
        ...names,
        ...(USER_LABEL.exec(messages[at] ?? "")
          ?.slice(1)
          .filter(isName) ?? []),
      ]),
  },
  _level: {
    hint: new RegExp(`${LEVEL_IN_TEXT.source}|[Ll][Ee]?[Vv]|[Ss][Ee][Vv]|[Cc]riticality|[Ii]mportance`),
    isInKey: (key, value) => isLevelKey(key) && /^[\w\x80-\xff-]{1,16}$/.test(value),
    inMessages: (messages) => messages.map((message) => LEVEL_IN_TEXT.exec(message)?.slice(1).filter(Boolean) ?? []),
  },
};

function valuesOf(
  format: Format,
  record: LogRecord,
  names: ReadonlySet<string>,
): ReadonlyMap<string, string> | undefined {
  const row = readRecord(format, record, names);
  if (typeof row === "string") return undefined;
  const texts = [...row.values].flatMap(([name, value]) =>
    value === null || !names.has(name)
      ? []
      : [[name, value instanceof Uint8Array ? latin1Of(value) : String(value)] as const],
  );
  return new Map(texts);
}

/** Returns nothing of an object, and only the bare words of a line of pairs. */
function withoutKeys(text: string): string {
  if (text.startsWith("{")) return "";
  return /^\S+=/.test(text) ? text.replace(/(?:^| )[^ =]+=(?:"(?:[^"\\]|\\.)*"?|\S*)/g, "") : text;
}

/** Returns undefined if too few of the rows show such values. In text, one value in all of them is a constant of the program. */
function evidenceOf(
  column: DefinableColumn,
  rows: readonly ReadonlyMap<string, string>[],
  keys: readonly string[],
  isKeyed: boolean,
): MissedColumn | undefined {
  const { isInKey, inMessages } = SIGNS[column];
  const isCommon = (count: number): boolean => count > 0 && count >= rows.length * EVIDENCE.share;
  const key = keys.find((name) =>
    isCommon(rows.filter((row) => row.has(name) && isInKey(name, row.get(name) ?? "")).length),
  );
  if (key !== undefined) return { column, key };
  // Without a message, `_message` is the whole record, whose keys have been examined.
  const messages = rows.map((row) => row.get("_message")?.split("\n", 1)[0] ?? "");
  const found = inMessages(messages.map((text) => (isKeyed ? withoutKeys(text) : text)));
  const distinct = new Set(found.filter(({ length }) => length > 0).map(String));
  if (!isCommon(found.filter(({ length }) => length > 0).length) || distinct.size < 2) return undefined;
  const at = found.findIndex(({ length }) => length > 0);
  const [message = "", [value = ""] = []] = [messages[at], found[at]];
  const label = [...message.matchAll(/(?:^|[\s|;,[])([A-Za-z]\w{0,63})="?([\w.@-]+)/g)].find(
    (pair) => pair[2] === value,
  );
  return label?.[1] === undefined ? { column } : { column, key: label[1] };
}

/** `head` is the start of a file in the format `text`. */
export function missedColumnDoubts(text: string, head: Uint8Array): readonly string[] {
  const bytes =
    head.length <= MISSED_COLUMN_BYTES
      ? head
      : head.subarray(0, head.lastIndexOf(NEWLINE, MISSED_COLUMN_BYTES - 1) + 1);
  const format = formatByName(text);
  // An access log has its own columns for the client, the user and the status.
  if (format.fields.some(({ name }) => name === "remote_addr") && recordSpecOf(text) === undefined) return [];
  const written = latin1Of(bytes);
  const hinted = DEFINABLE_COLUMNS.filter((column) => SIGNS[column].hint.test(written));
  const records = hinted.length === 0 ? [] : recordsOfLines(format, splitLines(bytes).slice(0, MAX_RECORDS));
  const hasValue = (column: DefinableColumn, some: readonly LogRecord[]): boolean => {
    const names = new Set([column]);
    return some.some((record) => valuesOf(format, record, names)?.has(column));
  };
  const keys = format.fields.map(({ name }) => name).filter((name) => !name.startsWith("_") && name.length <= 64);
  const names = new Set([...keys, "_message"]);
  let rows: readonly ReadonlyMap<string, string>[] | undefined;
  return hinted.flatMap((column) => {
    // Most logs have a level in their first record.
    if (column === "_level" && hasValue(column, records.slice(0, 1))) return [];
    rows ??= records.slice(0, EVIDENCE.records).flatMap((record) => valuesOf(format, record, names) ?? []);
    const missed = evidenceOf(column, rows, keys, recordSpecOf(text) !== undefined);
    return missed === undefined || hasValue(column, records) ? [] : doubtOf(missed);
  });
}
