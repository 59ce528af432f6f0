/**
 * `journald:json:[…]`: entries of the systemd journal, whose `MESSAGE` is a line that a program wrote. Unlike in other wrappers,
 * every unit has its own format, so the columns stay those of the entry. The message supplies a level, and the entries of a
 * stack trace are one record.
 *
 * Detection yields plain `json:[…]`, which every release can read. The planner adds the prefix.
 */

import { RULES } from "../lines/record-shapes.js";
import type { Derivation, Format, KeyedField, RecordJoin } from "../model/format.js";
import { JOURNAL_LEVELS, JOURNAL_TEXT } from "../model/pick.js";
import { parseSpec, printSpec, withPrefix } from "../model/spec-syntax.js";
import { EXCEPT_TIME } from "../model/supplied-columns.js";
import { columnName, recordFormat } from "./record-formats.js";

const MESSAGE = "MESSAGE";
const TIME = "__REALTIME_TIMESTAMP";
const PRIORITY = "PRIORITY";
const STREAMS = ["_HOSTNAME", "_SYSTEMD_UNIT", "_PID", "SYSLOG_IDENTIFIER"];

const keyed = (key: string, conversion: KeyedField["conversion"] = { type: "string" }): KeyedField => ({
  field: key,
  path: [key],
  conversion,
});

const JOIN: RecordJoin = {
  wrapper: [
    {
      kind: "json",
      fields: [
        { ...keyed(MESSAGE, { type: "string", hasByteArrays: true }), isRequired: true },
        keyed(TIME, { type: "i64" }),
        ...[PRIORITY, ...STREAMS].map((key) => keyed(key)),
      ],
    },
    { kind: "enter", field: MESSAGE },
  ],
  streams: STREAMS,
  startShapes: [RULES.text],
  entries: { time: TIME, priority: PRIORITY },
};

const DERIVATIONS: readonly Derivation[] = [
  { kind: "joined-text", from: MESSAGE, field: MESSAGE },
  { kind: "same", from: MESSAGE, field: JOURNAL_TEXT },
  { kind: "pick", as: "text", sources: [{ key: PRIORITY }], field: "any priority" },
  // journald gives the priority 6 to all output of a unit.
  { kind: "match", from: "any priority", pattern: "([0-57])$", field: "own priority" },
  { kind: "pick", as: "level", sources: [{ field: "own priority", scale: "syslog" }], field: JOURNAL_LEVELS.priority },
  // klog and .NET start a line with an abbreviated level.
  {
    kind: "match",
    from: MESSAGE,
    pattern: String.raw`([IWEF]|trce|dbug|warn|fail|crit)(?:\d{4} \d\d:|: [A-Z])`,
    field: JOURNAL_LEVELS.label,
  },
  { kind: "pick", as: "message", sources: [{ field: JOURNAL_TEXT }], field: "uncolored message" },
  { kind: "level-within", from: "uncolored message", search: "strict", field: JOURNAL_LEVELS.text },
];

/** Returns the format string that reads the messages, if `format` is that of journal entries. Otherwise returns `format`. */
export function withJournalMessages(format: string): string {
  if (!format.includes(TIME)) return format;
  const { prefixes, base } = parseSpec(format);
  if (base.kind !== "records" || base.records.kind !== "json") return format;
  const has = (name: string): boolean => base.records.columns.some((column) => columnName(column) === name);
  const isBare = prefixes.every(({ kind }) => kind === "zone" || kind === "cleanup");
  return isBare && has(TIME) && has(MESSAGE)
    ? printSpec({ prefixes: [...prefixes, { kind: "journal" }], base })
    : format;
}

/** `entries` is the JSON format of the entries. */
export function journalFormat(entries: Format): Format {
  const name = withPrefix({ kind: "journal" }, entries.name);
  // Until a scan widens the type, the messages of a sample may all be numbers.
  if (!entries.fields.some((field) => field.name === MESSAGE && field.type === "string")) return { ...entries, name };
  const within = { text: JOURNAL_TEXT, level: JOURNAL_LEVELS.priority };
  return {
    ...entries,
    name,
    joins: JOIN,
    derivations: DERIVATIONS,
    others: { formats: [recordFormat({ kind: "json", columns: [] })], supply: "details", columns: EXCEPT_TIME, within },
  };
}
