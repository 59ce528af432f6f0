/** A format is data: a program for the tokenizer, and the fields that it produces. */

import type { GuessedType, TextContent, ValueType } from "../../plan.js";
import type { TimeLayout } from "../../time/time-layout.js";
import type { TimeZone } from "../../time/time-zone.js";
import type { Cleanup } from "./cleanup.js";
import type { EmbeddedColumn } from "./format-spec.js";
import type { HostDerivation } from "./host-derivation.js";
import type { MessageDerivation } from "./message-derivations.js";
import type { PickDerivation, Roles } from "./pick.js";
import { STANDARD_FIELDS } from "./standard-fields.js";
import type { TextDerivation } from "./text-derivation.js";
import type { Traits } from "./traits.js";
import type { WordOperation } from "./word-operations.js";

export interface VariedColumn {
  /** See `ownTypeOf`. */
  readonly ownType: string;
  /** The field inside text that supplies the missing values. */
  readonly inText?: string;
  /** For a column that the sample lacks, a word of its name. Every record with a value contains that word, in any case. */
  readonly word?: string;
}

export interface FieldSpec {
  /** Set for numeric strings of which some are known to have a fraction. */
  readonly hasFractions?: boolean;
  readonly name: string;
  readonly type: ValueType;
  readonly description: string;
  /** What a string field contains, if known. */
  readonly holds?: TextContent;
  /** Omitted from `SELECT *`, because few files of the format have it. */
  readonly isHidden?: boolean;
  /** Set if nothing suggests that the lines have this value, so a line that is cut short is not reported as having lost it. */
  readonly isSpeculative?: boolean;
  /** A hidden, older name of another field, which `detect` does not list. */
  readonly isAlias?: boolean;
  /** Set for an address from which the format has removed any port. */
  readonly lacksPort?: boolean;
}

export type { TimeLayout } from "../../time/time-layout.js";

/**
 * The type of a value. A double is divided by `divisor`: 1000 converts milliseconds to seconds. `wholeDivisor` applies
 * only to numbers without a fraction: with 1000, both `13` and `0.013` become 0.013.
 */
export type Conversion =
  /** With `hasByteArrays`, an array such as `[104,105]` becomes the text with those bytes. */
  | { readonly type: "string"; readonly hasByteArrays?: boolean }
  | { readonly type: "i64" }
  /** With `hasUnits`, a duration such as `31.25ms` or `1m30s` becomes seconds. */
  | { readonly type: "f64"; readonly divisor?: number; readonly wholeDivisor?: number; readonly hasUnits?: true }
  | { readonly type: "bool" }
  | { readonly type: "timestamp"; readonly layout: TimeLayout };

/** A field of a record. With `isRequired`, a line is unparsed if the value is missing or does not convert. */
export interface RecordField {
  readonly field: string;
  readonly conversion: Conversion;
  readonly isRequired?: boolean;
  /** The type inferred from the sample. Absent if the format defines the field's type. */
  readonly guessed?: GuessedType;
}

export interface KeyedField extends RecordField {
  /** The key, followed by the keys of nested objects. */
  readonly path: readonly string[];
  /** Other paths with the same name, as in `{"a":{"b":1}}` and `{"a.b":1}`. The last one in a line wins. */
  readonly others?: readonly (readonly string[])[];
}

/** A regular expression that matches a whole line. See `regex/line-pattern.ts`. */
export interface PatternOperation {
  readonly kind: "pattern";
  readonly pattern: string;
  readonly groups: readonly { readonly field: string; readonly index: number }[];
}

/** Operations that consume a whole line. */
export type RecordOperation =
  /** A JSON object. Escapes are decoded, and an array or object becomes its JSON text. */
  | { readonly kind: "json"; readonly fields: readonly KeyedField[]; readonly roles?: Roles }
  /** logfmt pairs, as in `level=info msg="it works"`. The first word must be a pair. */
  | { readonly kind: "logfmt"; readonly fields: readonly KeyedField[]; readonly roles?: Roles }
  /** One value per entry of `columns`; null skips a value. Lines equal to `header` or `others` are ignored. */
  | {
      readonly kind: "csv";
      readonly delimiter: string;
      readonly header: string;
      readonly others?: readonly string[];
      /** Set if a row may lack its last values. */
      readonly fewest?: number | undefined;
      readonly roles?: Roles;
      readonly columns: readonly (RecordField | null)[];
    };

/**
 * One operation of a field program, applied where the previous one stopped. `field` names the field or intermediate
 * value to fill, or is null to skip the token. Outside records, the token `-` is NULL.
 */
export type FieldOperation =
  | RecordOperation
  | PatternOperation
  | WordOperation
  /**
   * Reads up to `delimiter` (1 to 8 ASCII characters) and skips it. With `mayEnd`, the end of the line also ends the
   * token.
   */
  | { readonly kind: "until"; readonly delimiter: string; readonly mayEnd?: boolean; readonly field: string | null }
  /** Reads at least one character, up to any of 1 to 4 ASCII characters or the end of the line. */
  | { readonly kind: "until-any"; readonly delimiters: string; readonly field: string | null }
  /** Reads values separated by `, ` or ` : `, up to any other space: `0.1, 0.2 200` gives `0.1, 0.2`. */
  | { readonly kind: "list"; readonly field: string | null }
  /**
   * Reads an optional token between two strings of 1 to 8 characters, such as `[pid ` and `] `. Without `open`, the
   * field is NULL and nothing is consumed.
   */
  | { readonly kind: "between"; readonly open: string; readonly close: string; readonly field: string | null }
  /** Reads the rest of the line. */
  | { readonly kind: "rest"; readonly field: string | null }
  /** Skips any number of spaces. */
  | { readonly kind: "spaces" }
  /** Skips an optional string of 1 to 8 ASCII characters. */
  | { readonly kind: "skip"; readonly text: string }
  /** Requires exactly this string of 1 to 8 ASCII characters. */
  | { readonly kind: "literal"; readonly text: string }
  /**
   * Reads the start of an access log line through the timestamp's opening bracket: an optional virtual host, the client
   * or clients, and the user. See `assembly/access-heads.ts`.
   */
  | { readonly kind: "access-head"; readonly host: string; readonly client: string; readonly user: string }
  /** Reads `dd/Mon/yyyy:hh:mm:ss +hhmm`. */
  | { readonly kind: "clf-time"; readonly field: string }
  /** Reads a timestamp in this layout, or `-` unless `rejectsDash` is set. */
  | { readonly kind: "time"; readonly layout: TimeLayout; readonly rejectsDash?: true; readonly field: string }
  /** Reads an i64 or `-`, followed by the one-character `delimiter` or, with `mayEnd`, the end of the line. */
  | { readonly kind: "integer"; readonly delimiter: string; readonly mayEnd: boolean; readonly field: string }
  /** Reads a double-quoted string, in which a backslash escapes the next byte. */
  | { readonly kind: "quoted"; readonly field: string | null }
  /** Reads an optionally quoted value up to the one-character `delimiter` or, with `mayEnd`, the end of the line. */
  | { readonly kind: "value"; readonly delimiter: string; readonly mayEnd?: boolean; readonly field: string | null }
  /**
   * Reads an unquoted request such as `GET /a b HTTP/1.1`, up to the delimiter after `HTTP/…` or else the first
   * delimiter.
   */
  | {
      readonly kind: "bare-request";
      readonly delimiter: string;
      readonly mayEnd?: boolean;
      readonly field: string | null;
    }
  /** Reads RFC 5424 structured data: `[id key="value"]` or `-`. */
  | { readonly kind: "structured-data"; readonly field: string | null }
  /** Ignores a line with these 1 to 8 characters here as a comment. It does not count as unparsed. */
  | { readonly kind: "not"; readonly text: string }
  /**
   * Reads through the first group of a pattern, which is the token. The pattern may look past that group. `usual` is a simpler
   * pattern for some of the same matches. `pattern` is then compiled only for a line that needs it.
   */
  | { readonly kind: "match"; readonly pattern: string; readonly usual?: string; readonly field: string | null }
  /** Ignores a line equal to this header. It does not count as unparsed. */
  | { readonly kind: "header"; readonly text: string }
  /**
   * Requires a line that starts with `prefix` to equal `whole`, ignoring spaces. Any other such line fails the scan,
   * because the columns have changed.
   */
  | { readonly kind: "same-directive"; readonly prefix: string; readonly whole: string }
  /** Continues parsing inside a field of the record, which must be present in every row. */
  | { readonly kind: "enter"; readonly field: string; readonly keepsEmpty?: boolean }
  /** Continues parsing in the joined text of the record's lines. See {@link RecordJoin}. */
  | { readonly kind: "joined" };

/** Describes how wrapped lines are joined into multiline records. */
export interface RecordJoin {
  /** Consumes the wrapper, ending with an `enter`. */
  readonly wrapper: readonly FieldOperation[];
  /** Up to four fields that identify interleaved streams. */
  readonly streams: readonly string[];
  /** Marks a partial line that continues in its stream's next line: the tag `P`, or a long text without a newline. */
  readonly part?: { readonly field: string; readonly kind: "tag" | "no-line-end" };
  /** {@link Format.startShapes} of the inner format. */
  readonly startShapes?: readonly string[];
  readonly cleanup?: readonly Cleanup[];
  /** Set if only the first line of a record has the wrapper. A line without it continues the preceding line. */
  readonly takesBareLines?: boolean;
  /** Set if the lines stay rows, and only `_exception` reads the joined text. `startShapes` are those of the rows. */
  readonly rows?: { readonly startShapes?: readonly string[] | undefined };
  /** For journal entries: the fields of the time, in microseconds, and of the priority. See `mayFollow` in assembly/join-texts.ts. */
  readonly entries?: { readonly time: string; readonly priority: string };
}

/** Describes the records of an XML log. See lines/xml-elements.ts. */
export interface ElementRule {
  /** The usual name of a record. Undefined if the sample has several, each on a line of its own. */
  readonly element: string | undefined;
  /** The names of the fields that may have the time, and of those that may have the level or the message. */
  readonly times: readonly string[];
  readonly details: readonly string[];
}

/** Fields computed from other fields, for every row. */
export type Derivation =
  | TextDerivation
  | MessageDerivation
  | PickDerivation
  | HostDerivation
  /**
   * Splits `METHOD URL PROTOCOL`. The protocol may be missing if the URL has no spaces. Otherwise the parts are NULL.
   */
  | {
      readonly kind: "request";
      readonly from: string;
      readonly method: string;
      readonly url: string;
      readonly protocol: string;
    }
  /** Splits a URL at its first `?`. */
  | { readonly kind: "url"; readonly from: string; readonly path: string; readonly query: string }
  /** Splits at the last `delimiter`. Without one, the side named by `whole` gets the text and the other is NULL. */
  | {
      readonly kind: "split-last";
      readonly from: string;
      readonly delimiter: string;
      readonly before: string;
      readonly after: string;
      readonly whole: "before" | "after";
    }
  /** Joins a path and a query with `separator` (1 to 8 ASCII characters), which defaults to `?`. */
  | {
      readonly kind: "join-url";
      readonly from: string;
      readonly query: string;
      readonly separator?: string;
      readonly url: string;
    }
  /** Decodes a syslog priority. */
  | { readonly kind: "priority"; readonly from: string; readonly severity: string; readonly facility: string }
  /**
   * Sums durations in seconds, to the microsecond. NULL if any is missing or negative, which means that it never
   * started.
   */
  | { readonly kind: "duration"; readonly from: string; readonly others: readonly string[]; readonly field: string }
  /** The first timestamp that starts a word within `reach` bytes, or NULL. */
  | {
      readonly kind: "time-within";
      readonly from: string;
      readonly layout: TimeLayout;
      readonly reach: number;
      readonly field: string;
      /** A line without a timestamp is unparsed. */
      readonly isRequired?: boolean;
    }
  /** `_pattern` of the message. `request` names the method and the integer status, if the format has them. */
  | { readonly kind: "mask"; readonly from: string; readonly request: readonly string[]; readonly field: string }
  /** The root cause of the stack trace in the record's text. With `isJoined`, that is the joined text of a wrapped record. */
  | {
      readonly kind: "exception";
      readonly from: string;
      readonly type: string;
      readonly message: string;
      readonly signature: string;
      readonly isJoined: boolean;
      /** The first row of a stack trace has the text of all its rows. See {@link Format.traceJoin}. */
      readonly spansRows?: true;
    }
  /** The same column under another name. */
  | { readonly kind: "copy"; readonly from: string; readonly field: string }
  /** The first string of a JSON array. */
  | { readonly kind: "first"; readonly from: string; readonly field: string }
  /**
   * Converts a token. On failure, the field is NULL and counted as malformed, or with `isRequired` the line is
   * unparsed.
   */
  | {
      readonly kind: "convert";
      readonly from: string;
      readonly field: string;
      readonly conversion: Exclude<Conversion, { readonly type: "string" }>;
      readonly isRequired?: boolean;
      /** See {@link RecordField.guessed}. */
      readonly guessed?: GuessedType;
    };

export interface Format extends Traits {
  /** A known name or the format string that it was built from. `formatByName` accepts both. */
  readonly name: string;
  readonly description: string;
  /** In a scan, the columns in which other formats differ. */
  readonly varied?: ReadonlyMap<string, VariedColumn>;
  /** A line parses if and only if these operations and the required derivations succeed. */
  readonly required: readonly FieldOperation[];
  /** Run after the required operations. If one fails, its field and all later ones are NULL. */
  readonly optional: readonly FieldOperation[];
  /** In evaluation order. */
  readonly derivations: readonly Derivation[];
  readonly fields: readonly FieldSpec[];
  /**
   * Shapes of the lines that start a record; see record-shapes.ts. Other lines are appended to the previous record's
   * `_raw` and to its `rest` field. If absent, each line is a record.
   */
  readonly startShapes?: readonly string[];
  /** Replaces `startShapes` for wrapped lines, such as those of a container log. */
  readonly joins?: RecordJoin;
  /** Replaces `startShapes` for XML that has no wrapper. */
  readonly elements?: ElementRule;
  /** Applied to each record before it is parsed, and to `_raw`. */
  readonly cleanup?: readonly Cleanup[];
  /** The zone of timestamps that have none. The default is UTC. */
  readonly zone?: TimeZone;
  /** Messages have codes such as `%ASA-4-106023`. See canonical/message-codes.ts. */
  readonly hasMessageCodes?: boolean;
  /** Set if the file has records of other formats too. See mixed-formats.ts. */
  readonly others?: OtherFormats;
  /** Set by adaptive-formats.ts if each line of a stack trace is a row. It finds the lines of each trace. */
  readonly traceJoin?: RecordJoin;
  /** Set by adaptive-formats.ts. Returns the formats for the records that neither this one nor `others` parses. */
  readonly strays?: () => readonly StrayFormat[];
  /** Set by adaptive-formats.ts for syslog and plain text. Returns the formats for the messages that `others` does not parse. */
  readonly messageFormats?: () => readonly MessageFormat[];
  /** Fields inside the text. They become columns together with the canonical ones. */
  readonly embedded?: readonly EmbeddedColumn[];
}

export interface StrayFormat {
  readonly format: Format;
  /** For timestamps without a year: returns the format for the twelve months up to one such as `2024-11`. `format` reads no time. */
  readonly upTo?: (month: string) => Format;
  /** Only a line with one of these starts can be such a record. */
  readonly shapes?: readonly string[];
  /** What shows that a record is not a damaged one: a stack trace, or values of these columns. */
  readonly evidence: "trace" | readonly ("_time" | "_level")[];
  /** The format's `message` has the whole record, but the log's column of that name gets only the text after the header. */
  readonly omitsHeader?: boolean;
  /** A well-known format. It precedes the plain formats that detection has inferred for a file's other lines. */
  readonly isKnown?: true;
}

/** Applies `change` to each format of a stray. */
export const mapStray = ({ format, upTo, ...stray }: StrayFormat, change: (format: Format) => Format): StrayFormat => ({
  ...stray,
  format: change(format),
  ...(upTo && { upTo: (month) => change(upTo(month)) }),
});

/** A format of the records inside `message`. */
export interface MessageFormat {
  readonly format: Format;
  /** Only a message with one of these starts can be such a record. */
  readonly shapes: readonly string[];
  /** The columns that such a record has values for. */
  readonly evidence: readonly ("_time" | "_level")[];
  /** It supplies only a level, and only to a row without one. */
  readonly onlyFillsLevel?: boolean;
}

export interface OtherFormats {
  /** The first one that parses a record applies. */
  readonly formats: readonly Format[];
  /**
   * - `rows`: they parse the records that the main format rejects, and those become rows.
   * - `records`: the same, but only for `FROM records()`. The records remain unparsed.
   * - `details`: they supply the canonical columns of rows that the main format has parsed.
   */
  readonly supply: "rows" | "records" | "details";
  /** The columns that they supply. */
  readonly columns: RegExp;
  /** Those that they read with the query's type. Only these can be booleans, or widen that type. */
  readonly typed?: readonly string[];
  /** Set if they parse the main format's value `text` instead of the line. Its value `level` then wins over theirs. */
  readonly within?: { readonly text: string; readonly level: string };
}

/** Fields that every format has. */
export const COMMON_FIELDS: readonly FieldSpec[] = [
  { name: "_raw", type: "string", description: "the whole line" },
  { name: "_file", type: "string", description: "the source file; NAME:path on a cluster" },
  { name: "_node", type: "string", description: "the node that holds the file; NULL for shared sources" },
];

/** Tests whether empty lines are ignored. They are rows in plain text and in single-column CSV. */
export function mayBeEmpty({ required: [first] }: Format): boolean {
  return first !== undefined && !(first.kind === "csv" && first.columns.length === 1);
}

export function fieldNamed(name: string, type?: ValueType): FieldSpec {
  const [knownType, description] = STANDARD_FIELDS[name] ?? ["string", ""];
  return { name, type: type ?? knownType, description };
}

/** Returns the named fields, followed by the common ones. */
export const fieldsNamed = (...names: readonly string[]): readonly FieldSpec[] => [
  ...names.map((name) => fieldNamed(name)),
  ...COMMON_FIELDS,
];

/** Makes an `enter` accept an empty remainder. */
export const keepEmpty = (operation: FieldOperation): FieldOperation =>
  operation.kind === "enter" ? { ...operation, keepsEmpty: true } : operation;

/** Some servers append the client's port to its address. */
export const CLIENT_WITHOUT_PORT: Derivation = { kind: "without-port", from: "remote_addr", field: "remote_addr" };

/** Whether a container runtime or the journal has dated every record. */
export const isWrapperTimed = ({ joins, fields }: Format): boolean =>
  joins?.entries !== undefined || fields.some(({ name }) => name === "container_time");
