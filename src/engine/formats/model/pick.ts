/** The derivation that computes the canonical columns: it takes the first usable value from a list of sources. */

import type { Level, LevelScale } from "./levels.js";

export type Role = "time" | "level" | "message";

/** What a file's sample showed about its keys. */
export interface Roles extends Readonly<Partial<Record<Role, string>>> {
  /** The key that has a level in its text. */
  readonly levelWithin?: string;
  /** A key with a Unix time, which is preferred to a timestamp without a zone. */
  readonly epochKey?: string;
  /** The key of a timestamp that needs a `layout` or a `zoneKey`. */
  readonly dateKey?: string;
  /** The key of the time of day, if `dateKey` has only the date. */
  readonly clockKey?: string;
  readonly zoneKey?: string;
  /** See `layoutOf` in time/date-layouts.ts for these two. */
  readonly layout?: string;
  readonly month?: string;
  /** For the values that `layout` does not fit. */
  readonly otherLayout?: string;
  /** `cloudfront` if a Parquet schema has its fields. */
  readonly profile?: string;
}

/** A key of a JSON, logfmt or CSV record. It is looked up in every record, whether or not the file's sample had it. */
export interface KeySource {
  /** Dots denote nested or dotted keys, as in a column name. */
  readonly key: string;
  /** Matches every key whose {@link normalizedName} is that of `key`. */
  readonly inAnySpelling?: true;
  /** For a time in whole seconds: the key of its fraction, as an integer with up to this many digits. */
  readonly fraction?: { readonly key: string; readonly digits: number };
  /** The message is a Serilog template, to be filled in from {@link RECORD_TEXT}, which must be a source too. */
  readonly isTemplate?: true;
  /** The source applies only to records that have a value for each of these keys. */
  readonly when?: readonly string[];
  readonly scale?: LevelScale;
  /** The level of any record that has the key, regardless of its value. */
  readonly implies?: Level;
  /** The key does not get `level` as another name, although it holds level names. */
  readonly lacksAlias?: true;
}

/** A field or intermediate value of the format. */
export interface FieldSource {
  readonly field: string;
  readonly scale?: LevelScale;
}

export type Source = KeySource | FieldSource;

export interface PickDerivation {
  readonly kind: "pick";
  /**
   * Which values are usable:
   * - `time`: those that `timeOfText` accepts. A record whose candidates are all invalid counts as malformed.
   * - `level`: those that `levelOfText` accepts.
   * - `text`: any value except an object, an empty string and `-`.
   * - `message`: like `text`. Byte arrays are decoded, and color codes and final line breaks are removed.
   */
  readonly as: "time" | "level" | "text" | "message";
  readonly sources: readonly Source[];
  readonly from?: never;
  readonly field: string;
}

/** An intermediate value of every format: the text of a record inside any wrappers. */
export const RECORD_TEXT = "record text";

/** An intermediate value of a log that has separate keys for the date and the time of day. */
export const DATE_AND_TIME = "date and time";

/** An intermediate value of records with a `dateKey`. */
export const WRITTEN_TIME = "written time";

/** An intermediate value of a file with the messages of network devices. */
export const DEVICE_SEVERITY = "the severity in a message code";

/** The keys of Serilog's templates in the compact format and in that of `JsonFormatter`, each with the key that makes it unnecessary. */
export const TEMPLATE_KEYS: ReadonlyMap<string, string> = new Map([
  ["@mt", "@m"],
  ["MessageTemplate", "RenderedMessage"],
]);

/** A hidden column of Serilog's logs: the message template with its values. */
export const FILLED_MESSAGE = "filled message";

/** An intermediate value of Log4j 2's JSON layout, which has separate keys for the seconds and the nanoseconds. */
export const INSTANT = "instant with nanoseconds";
export const INSTANT_KEYS: readonly string[] = ["instant.epochSecond", "instant.nanoOfSecond"];

/** An intermediate value of OTLP records whose body is a map: that map as JSON. */
export const MAP_BODY = "the body as JSON";

/** An intermediate value of XML records. */
export const XML_LEVEL = "the element's level";

/** An intermediate value of Linux audit records. */
export const AUDIT_TIME = "audit time";

/** An intermediate value of syslog formats, whose files rarely have severities, and of records with `levelWithin`. */
export const LEVEL_IN_MESSAGE = "a level in the message";

/** The keys that supply {@link LEVEL_IN_MESSAGE} if the message is itself a JSON record. */
export const NESTED_LEVEL_KEYS = ["levelname", "level", "severity", "lvl", "log.level", "loglevel", "log_level", "@l"];

/** An intermediate value of a plain file that has requests. */
export const STATUS_IN_MESSAGE = "a status in the message";

/** The same for a log whose records all have a level of their own. */
export const STATUS_BESIDE_LEVEL = "a status beside the level";

/** An intermediate value of a format whose `message` omits a tag or a time of day that belongs in `_message`. */
export const WHOLE_MESSAGE = "the whole message";

/** Intermediate values of journal entries: the whole message, and the sources of its level in the order in which they apply. */
export const JOURNAL_TEXT = "the entry's message";
export const JOURNAL_LEVELS = {
  priority: "a priority other than info",
  label: "an abbreviated level",
  text: "a level in the entry's message",
} as const;

/** A hidden column of container logs: the text inside the wrappers, where lines that the runtime split are rejoined. */
export const CONTAINER_TEXT = "container text";

/** `"_fields.user"` is the field `user` inside the text of a record, even if a column has that name or no record has the field. */
export const EMBEDDED_PREFIX = "_fields.";

/**
 * A constant column with a JSON array: the lowercase names in the query that turned out to be fields inside text. In a query of
 * several logs, `contains` finds a name in it for each log whose sample lacks that column. A node of any release accepts that test.
 */
export const EMBEDDED_NAMES = "embedded fields";

/** A hidden boolean column of `records()`: whether the line is a header, a comment or empty, and so is no row of `logs`. */
export const IGNORED_LINE = "ignored line";

/** Whether a search tries a column without knowing that it exists. No log has a key of that name. */
export const isOptionalColumn = (name: string): boolean =>
  [CONTAINER_TEXT, FILLED_MESSAGE, EMBEDDED_NAMES, IGNORED_LINE].includes(name);

/** Returns the keys that a record must have for a source to apply. The source's own key is first. */
export const keysOf = (source: Source): readonly string[] =>
  "key" in source ? [source.key, ...(source.fraction ? [source.fraction.key] : []), ...(source.when ?? [])] : [];

/** Removes case and separators, so that `LogLevel` equals `log_level`. Keep in sync with kernels/assembly/key-spellings.ts. */
export const normalizedName = (name: string): string => name.toLowerCase().replace(/[-_@. ]/g, "");

/** A name with n dots has 2^n paths. Above this many dots, only the flat and the fully nested path are tried. */
const MAX_DOTS = 6;

/** Returns the JSON paths that a dotted name can denote: `a.b` is `{"a.b":1}` or `{"a":{"b":1}}`. */
export function pathsOf(name: string): readonly (readonly string[])[] {
  if (!name.includes(".")) return [[name]];
  const parts = name.split(".");
  if (parts.length - 1 > MAX_DOTS) return [[name], parts];
  return parts.flatMap((_, index) => {
    const head = parts.slice(0, index + 1).join(".");
    if (index === parts.length - 1) return [[head]];
    return pathsOf(parts.slice(index + 1).join(".")).map((rest) => [head, ...rest]);
  });
}
