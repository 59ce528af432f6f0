/**
 * A format string as a tree. In `tz(Europe/Berlin):docker:or(["klog:2026-03"]):json:[…]`, three prefixes apply to the base
 * format `json:[…]`. Format strings are sent between nodes and are part of cache keys, so their syntax is fixed.
 * spec-syntax.ts parses and prints them, and no other code takes them apart.
 */

import type { FormatSegment } from "../../../job/format-segments.js";
import type { GuessedType } from "../../plan.js";
import type { Cleanup } from "./cleanup.js";
import type { FieldSet } from "./computed-fields.js";
import type { RecordSpec } from "./record-spec.js";

export interface FormatSpec {
  /** Outermost first. */
  readonly prefixes: readonly Prefix[];
  readonly base: BaseSpec;
}

export type Prefix =
  /** Text around each line: `docker`, `prefix(time,2)`, or `syslog:2024-11`, which has a month. */
  | { readonly kind: "wrapper"; readonly name: string; readonly month?: string }
  /** `ansi`, `windows-1252`, `audit-pairs` or `single-quotes`. */
  | { readonly kind: "cleanup"; readonly cleanup: Cleanup }
  /** `tz(Europe/Berlin)`: the zone of timestamps that have none. */
  | { readonly kind: "zone"; readonly zone: string }
  /** `steps(4711,9000@1761440400)`: where the timestamps of one file step back. See definitions/clock-steps.ts. */
  | { readonly kind: "steps"; readonly steps: readonly ClockStep[] }
  /** `cisco`: a message code such as `%ASA-4-106023` supplies `_level`. */
  | { readonly kind: "cisco" }
  /** `own:worker?time=ts,ms`: the name and the field mappings of a user-defined format. `reads` are the keys of its computed fields. */
  | {
      readonly kind: "custom";
      readonly name: string;
      readonly sources: readonly FieldSource[];
      readonly reads?: readonly string[];
    }
  /** `own:computed-fields?…`: only a request has it. See computed-fields.ts. */
  | { readonly kind: "computed"; readonly sets: readonly FieldSet[] }
  /** `pairs(rt#,upstream)`: the keys that follow the fields of an access log. */
  | { readonly kind: "pairs"; readonly keys: string }
  /** `embedded([["invoice","i64"]])`: the fields inside the text that a query names. */
  | { readonly kind: "embedded"; readonly keys: readonly EmbeddedKey[] }
  /** `journald`: the JSON records are journal entries with messages inside. */
  | { readonly kind: "journal" }
  /** `or(["json:[…]","gin"])`: the formats of the other records in a mixed file. */
  | { readonly kind: "mixed"; readonly others: readonly FormatSpec[] };

export interface ClockStep {
  /** The byte offset of the first line after the step. */
  readonly start: number;
  /** The Unix time at which the clocks were set back. Without it, timestamps that have no year start the next twelve months. */
  readonly setBackSeconds?: number;
}

export type BaseSpec =
  /** `combined`. The name may be unknown, or need a sample, as `json` does. */
  | { readonly kind: "named"; readonly name: string }
  /** `klog:2024-11`: timestamps have no year, and are in or before this month. */
  | { readonly kind: "yearless"; readonly name: string; readonly month: string }
  /** `plain:{"time":"iso","reach":24}` */
  | { readonly kind: "plain"; readonly options: PlainSpec }
  /** `json:[["level","string"]]`, and likewise logfmt and CSV. */
  | { readonly kind: "records"; readonly records: RecordSpec }
  /** `w3c:date time c-ip`: a list of columns, in the syntax of that format. */
  | { readonly kind: "columns"; readonly name: (typeof COLUMN_FORMATS)[number]; readonly columns: string }
  /** `re:(?<time>\S+) (?<message>.*)` */
  | { readonly kind: "pattern"; readonly pattern: string }
  /** `$remote_addr $status` or `%h %s`: a template of nginx or Apache. */
  | { readonly kind: "template"; readonly template: string }
  /** `changing:[[0,"w3c:…"],[4711,"w3c:…"]]` */
  | { readonly kind: "changing"; readonly segments: readonly FormatSegment[] }
  /** `detect:["own:…"]`: not a format, but a request to detect one among the built-in formats and these. */
  | { readonly kind: "detect"; readonly custom: readonly string[] }
  /** Text with a syntax error. `problem` is the message for the user. */
  | { readonly kind: "invalid"; readonly text: string; readonly problem: string };

export interface EmbeddedKey {
  readonly name: string;
  readonly type: GuessedType;
}

export interface EmbeddedColumn extends EmbeddedKey {
  /** Whether a scan reports the values that need a wider type. Otherwise they are NULL, and counted as malformed. */
  readonly isInferred?: boolean;
  /** Whether the other formats of a mixed file read it with this type, instead of supplying it only if theirs is the same. */
  readonly typesOthers?: boolean;
}

export const COLUMN_FORMATS = ["w3c", "zeek", "vpcflow", "ltsv", "xml"] as const;

/** Wrappers can nest, for example when Docker logs to syslog. */
export const MAX_WRAPPERS = 4;
export const MAX_OTHER_FORMATS = 8;

/** Where the lines of a plain file have a time and a level. */
export interface PlainSpec {
  /** A named layout such as `iso`, or a strftime pattern. */
  readonly time?: string;
  /** The time starts within this many bytes. */
  readonly reach?: number;
  /** Takes precedence over `time`: the delimiters that precede a Unix time, such as `||` for the third value of a line. */
  readonly epochColumn?: string;
  /** For a pattern without a year: the latest possible month, such as `2024-11`. */
  readonly month?: string;
  /** See `LevelSearch` in message-derivations.ts. */
  readonly level?: "marked" | "bare";
  /** A level name there takes precedence over one that the search finds. */
  readonly levelPlace?: LevelPlace;
  /** The lines have a time of day that cannot be `_time`, so their header stays in `_message`. */
  readonly keepsHeader?: boolean;
  /** Some lines have a request line and a status, which then determines `_level`. */
  readonly hasRequests?: boolean | "rails";
  /** Lines without the time do not parse. It lets a file have several layouts; see mixed-formats.ts. */
  readonly needsTime?: boolean;
  /** The `startShapes` of the format. */
  readonly begins?: readonly string[];
}

/** The indexes of a word in a line, and of a run of letters, digits and `_` in that word. */
export type LevelPlace = readonly [word: number, part: number];
export const WORD_SEPARATORS = " \t|;,";

/** Units per second. */
export const TIME_UNITS = { s: 1, ms: 1000, us: 1_000_000 } as const;
export type TimeUnit = keyof typeof TIME_UNITS;

/** Maps a key of the file to a standard field. */
export interface FieldSource {
  readonly field: string;
  readonly from: string;
  readonly unit?: TimeUnit;
  /** For the time, a layout such as `%d/%m/%Y %H:%M`. */
  readonly layout?: string;
}

export const isTimeUnit = (text: unknown): text is TimeUnit =>
  typeof text === "string" && Object.hasOwn(TIME_UNITS, text);

/** Returns a spec without its outermost prefix. */
export const innerSpec = ({ prefixes, base }: FormatSpec): FormatSpec => ({ prefixes: prefixes.slice(1), base });

/** Replaces the base of the other formats of a mixed file, and then the spec's own. */
export const mapBases = ({ prefixes, base }: FormatSpec, map: (base: BaseSpec) => BaseSpec): FormatSpec => ({
  prefixes: prefixes.map((prefix) =>
    prefix.kind === "mixed" ? { ...prefix, others: prefix.others.map((other) => mapBases(other, map)) } : prefix,
  ),
  base: map(base),
});

/** Replaces each month, such as `2024-11`, from which timestamps get their year. */
export function mapMonths(spec: FormatSpec, map: (month: string) => string): FormatSpec {
  const prefixes = spec.prefixes.map((prefix) =>
    prefix.kind === "wrapper" && prefix.month !== undefined ? { ...prefix, month: map(prefix.month) } : prefix,
  );
  return mapBases({ ...spec, prefixes }, (base) => {
    if (base.kind === "yearless") return { ...base, month: map(base.month) };
    if (base.kind === "records" && base.records.roles?.month !== undefined) {
      const roles = { ...base.records.roles, month: map(base.records.roles.month) };
      return { ...base, records: { ...base.records, roles } };
    }
    if (base.kind !== "plain" || base.options.month === undefined) return base;
    return { ...base, options: { ...base.options, month: map(base.options.month) } };
  });
}

/** Whether any timestamps get their year from a month in the spec. */
export const hasMonth = ({ prefixes, base }: FormatSpec): boolean =>
  base.kind === "yearless" ||
  (base.kind === "records" && base.records.roles?.month !== undefined) ||
  (base.kind === "plain" && base.options.month !== undefined) ||
  prefixes.some((prefix) =>
    prefix.kind === "mixed" ? prefix.others.some(hasMonth) : prefix.kind === "wrapper" && prefix.month !== undefined,
  );
