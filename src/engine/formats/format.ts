/** What a format is: data that the tokenizer runs, and the fields that come of it. */

import type { GuessedType, TextContent, ValueType } from "../plan.js";
import type { MessageDerivation } from "./message-derivations.js";
import type { TextDerivation } from "./text-derivation.js";
import type { WordOperation } from "./word-operations.js";

export interface FieldSpec {
  readonly name: string;
  readonly type: ValueType;
  readonly description: string;
  /** What its text is, if that is known. */
  readonly holds?: TextContent;
  /** `SELECT *` leaves it out, since few files of the format have it. */
  readonly isHidden?: boolean;
}

/** How a time is written; see `formats/interpreter/time-layouts.ts`. */
export type TimeLayout =
  | "clf"
  | "clf-local"
  | "iso"
  /** As `iso`, with a T between date and clock. */
  | "rfc3339"
  | "ctime"
  /** One of `iso`, `clf`, `clf-local`, `ctime`, or a number, whichever it looks like. */
  | "any"
  /** Without a year: `lastMonth` is the last it may lie in, as months since the year 0. */
  | { readonly syslog: { readonly lastMonth: number } }
  /**
   * By a pattern of strftime with `%Y %y %m %b %d %a %H %M %S %p %T %F`; a fraction may follow the seconds, but not those of
   * `%i`. `%z` is an offset or nothing, `%Z` an offset or a zone such as `CET`. Without a year, `lastMonth` is as for syslog.
   */
  | { readonly written: string; readonly lastMonth?: number }
  /** A number; the units in a second, of which only whole seconds have a fraction. */
  | { readonly epoch: 1 | 1000 | 1_000_000 };

/**
 * The type of a value. A double is divided by its `divisor`: 1000 makes seconds of milliseconds. A `wholeDivisor` divides only
 * numbers without a fraction: with 1000, both `13` and `0.013` are 0.013.
 */
export type Conversion =
  | { readonly type: "string" }
  | { readonly type: "i64" }
  | { readonly type: "f64"; readonly divisor?: number; readonly wholeDivisor?: number }
  | { readonly type: "bool" }
  | { readonly type: "timestamp"; readonly layout: TimeLayout };

/** A value of a record. If it `isRequired`, a line without it, or where it does not convert, is no row. */
export interface RecordField {
  readonly field: string;
  readonly conversion: Conversion;
  readonly isRequired?: boolean;
  /** The type that the first lines suggest; absent if the format itself has a type for the field. */
  readonly guessed?: GuessedType;
}

export interface KeyedField extends RecordField {
  /** The key, and those within nested objects. */
  readonly path: readonly string[];
  /** Other paths to the same name: `{"a":{"b":1}}` and `{"a.b":1}`. If a line has several, the last one counts. */
  readonly others?: readonly (readonly string[])[];
}

/** A regular expression that takes a whole line; see `regex/line-pattern.ts`. */
export interface PatternOperation {
  readonly kind: "pattern";
  readonly pattern: string;
  readonly groups: readonly { readonly field: string; readonly index: number }[];
}

/** Operations that read a whole line. */
export type RecordOperation =
  /** A JSON object: `{"a":"x\\ty"}`. Escapes are decoded. The value of an array or an object is its text. */
  | { readonly kind: "json"; readonly fields: readonly KeyedField[] }
  /** Pairs of logfmt: `level=info msg="it works"`. The first word must be a pair. */
  | { readonly kind: "logfmt"; readonly fields: readonly KeyedField[] }
  /** As many values as `columns`, separated by `delimiter`; null skips one. The lines `header` and `others` are no rows. */
  | {
      readonly kind: "csv";
      readonly delimiter: string;
      readonly header: string;
      readonly others?: readonly string[];
      readonly columns: readonly (RecordField | null)[];
    };

/**
 * One operation of a field program, applied where the one before stopped. `field` names what it fills: a field of the
 * format or a part that a derivation takes; null skips. A token that is exactly `-` is NULL, except in records.
 */
export type FieldOperation =
  | RecordOperation
  | PatternOperation
  | WordOperation
  /**
   * Up to `delimiter`, 1 to 8 ASCII characters, which is stepped over: of `GET /a`, a space as delimiter gives `GET`. With
   * `mayEnd` the end of the line is a delimiter too.
   */
  | { readonly kind: "until"; readonly delimiter: string; readonly mayEnd?: boolean; readonly field: string | null }
  /** One character or more, up to any of 1 to 4 ASCII characters or the line's end: of `web-1 | up`, ` |` gives `web-1`. */
  | { readonly kind: "until-any"; readonly delimiters: string; readonly field: string | null }
  /** Values with `, ` or ` : ` between them, up to any other space: of `0.1, 0.2 200` the list is `0.1, 0.2`. */
  | { readonly kind: "list"; readonly field: string | null }
  /**
   * An optional part between two texts of 1 to 8 characters: of `[pid 7] started`, `[pid ` and `] ` give `7`. If `open` does not
   * stand here, the field is NULL and nothing is taken.
   */
  | { readonly kind: "between"; readonly open: string; readonly close: string; readonly field: string | null }
  /** The rest of the line. */
  | { readonly kind: "rest"; readonly field: string | null }
  /** Any number of spaces. */
  | { readonly kind: "spaces" }
  /** An optional text of 1 to 8 ASCII characters. Without it nothing is taken. */
  | { readonly kind: "skip"; readonly text: string }
  /** Exactly this text, 1 to 8 ASCII characters; otherwise the operation fails. */
  | { readonly kind: "literal"; readonly text: string }
  /**
   * What stands before the time of an access log's line, and the bracket that opens it: a client or a list of them, and a
   * user, perhaps with a virtual host. `formats/interpreter/access-head.ts` says how they are told apart.
   */
  | { readonly kind: "access-head"; readonly host: string; readonly client: string; readonly user: string }
  /** `dd/Mon/yyyy:hh:mm:ss +hhmm`. */
  | { readonly kind: "clf-time"; readonly field: string }
  /** A time in that layout, or `-`. */
  | { readonly kind: "time"; readonly layout: TimeLayout; readonly field: string }
  /** Decimal digits that fit an i64, or `-`; then one character `delimiter`, or the end of the line if `mayEnd`. */
  | { readonly kind: "integer"; readonly delimiter: string; readonly mayEnd: boolean; readonly field: string }
  /** Text in double quotes, such as `"a \"b\""`: a backslash escapes the next byte. */
  | { readonly kind: "quoted"; readonly field: string | null }
  /** Text up to `delimiter`, one character, with or without double quotes; with `mayEnd` also up to the line's end. */
  | { readonly kind: "value"; readonly delimiter: string; readonly mayEnd?: boolean; readonly field: string | null }
  /** A request without quotes, `GET /a b HTTP/1.1`: up to the delimiter after `HTTP/…`, otherwise up to the first one. */
  | {
      readonly kind: "bare-request";
      readonly delimiter: string;
      readonly mayEnd?: boolean;
      readonly field: string | null;
    }
  /** Structured data of syslog (RFC 5424): `[id key="value"]`, or `-`. */
  | { readonly kind: "structured-data"; readonly field: string | null }
  /** A line with this character here is a comment: no row, and not counted as unparsed. */
  | { readonly kind: "not"; readonly character: string }
  /** A line that is exactly this text is a header: no row, and not counted as unparsed. */
  | { readonly kind: "header"; readonly text: string }
  /**
   * A line that begins with `prefix` has to be `whole`, apart from spaces: `#Fields: date time`. Any other one ends the scan with
   * an error, since the columns are not the expected ones from there on.
   */
  | { readonly kind: "same-directive"; readonly prefix: string; readonly whole: string }
  /** Goes on within the text of a field of a record, which has a value in every row. */
  | { readonly kind: "enter"; readonly field: string; readonly keepsEmpty?: boolean }
  /** Goes on within the text of all lines of the record, as {@link RecordJoin} says. */
  | { readonly kind: "joined" };

/** How lines with something in front become records of several lines. */
export interface RecordJoin {
  /** Takes what is in front, and ends with an `enter`. */
  readonly wrapper: readonly FieldOperation[];
  /** Fields that tell apart whose lines lie between each other; four at most. */
  readonly streams: readonly string[];
  /** Tells that a line goes on in the next one of its stream: a tag `P`, or a long text without a line end. */
  readonly part?: { readonly field: string; readonly kind: "tag" | "no-line-end" };
  /** As {@link Format.begins}, of what is inside. */
  readonly begins?: readonly string[];
}

/** Fields computed from others, for every row. */
export type Derivation =
  | TextDerivation
  | MessageDerivation
  /** `METHOD URL PROTOCOL`; without a protocol, a URL without spaces still counts. What does not split is NULL. */
  | {
      readonly kind: "request";
      readonly from: string;
      readonly method: string;
      readonly url: string;
      readonly protocol: string;
    }
  /** A URL up to its first `?`, and what is behind it. */
  | { readonly kind: "url"; readonly from: string; readonly path: string; readonly query: string }
  /** Up to the last `delimiter` and behind it; without one, all is the `whole` one, and the other NULL. */
  | {
      readonly kind: "split-last";
      readonly from: string;
      readonly delimiter: string;
      readonly before: string;
      readonly behind: string;
      readonly whole: "before" | "behind";
    }
  /** Path and query with a `?` between them. */
  | { readonly kind: "join-url"; readonly from: string; readonly query: string; readonly url: string }
  /** The number of a syslog message. */
  | { readonly kind: "priority"; readonly from: string; readonly severity: string; readonly facility: string }
  /** Seconds that parts of a whole took, to the microsecond; NULL if one is missing, or negative since it never began. */
  | { readonly kind: "duration"; readonly from: string; readonly others: readonly string[]; readonly field: string }
  /** The same column under another name. */
  | { readonly kind: "copy"; readonly from: string; readonly field: string }
  /** The first string of an array in JSON. */
  | { readonly kind: "first"; readonly from: string; readonly field: string }
  /** A token as a value; what does not convert is NULL and counted, or makes the line no row if `isRequired`. */
  | {
      readonly kind: "convert";
      readonly from: string;
      readonly field: string;
      readonly conversion: Exclude<Conversion, { readonly type: "string" }>;
      readonly isRequired?: boolean;
    };

export interface Format {
  /** A known name, or the text that the format was made from: either finds it again. */
  readonly name: string;
  readonly description: string;
  /** A line is a row if and only if these succeed, and the derivations that are required. */
  readonly required: readonly FieldOperation[];
  /** Run behind the required ones; where one fails, its field and all later ones are NULL. */
  readonly optional: readonly FieldOperation[];
  /** In the order in which they are computed. */
  readonly derivations: readonly Derivation[];
  readonly fields: readonly FieldSpec[];
  /**
   * Values that show that something was put in front of the line, such as a container's name. Detection does not count such
   * lines; queries do.
   */
  readonly unlikely?: Readonly<Record<string, RegExp>>;
  /**
   * How the lines look that begin a record, as record-shapes.ts has it. Other lines go on with the record before them, to the
   * end of `_raw` and of what takes the rest of the line. Without it each line is a record.
   */
  readonly begins?: readonly string[];
  /** Instead of `begins`, for lines with something in front, such as the time of a container's log. */
  readonly joins?: RecordJoin;
  /** A typical line: `logmr formats NAME` shows what its fields hold. */
  readonly sample?: string;
  /** Its lines can be those of a more specific format too, as with syslog and JSON. */
  readonly isGeneral?: boolean;
}

/** Fields that every format has. */
export const COMMON_FIELDS: readonly FieldSpec[] = [
  { name: "_raw", type: "string", description: "the whole line" },
  { name: "_file", type: "string", description: "the file it is from; NAME:path in a cluster" },
  { name: "_node", type: "string", description: "the node that holds the file; NULL for shared sources" },
];

/** The fields that an operation fills. */
function filledBy(operation: FieldOperation): readonly string[] {
  switch (operation.kind) {
    case "json":
    case "logfmt":
    case "csv":
      return recordFieldsOf(operation).map(({ field }) => field);
    case "pattern":
      return operation.groups.map(({ field }) => field);
    case "literal":
    case "spaces":
    case "skip":
    case "not":
    case "header":
    case "same-directive":
    case "joined":
    case "enter":
      return [];
    case "access-head":
      return [operation.host, operation.client, operation.user];
    default:
      return operation.field === null ? [] : [operation.field];
  }
}

/** Every name that a format fills a column of, also those of parts that become other fields. */
export const namesIn = ({ fields, required, optional, derivations }: Format): ReadonlySet<string> =>
  new Set([
    ...fields.map(({ name }) => name),
    ...[...required, ...optional].flatMap(filledBy),
    ...derivations.flatMap(outputsOf),
  ]);

/** The fields to extract for a plan that reads `names`: also what they are derived from, and what rows depend on. */
export function neededNames(format: Format, names: ReadonlySet<string>): ReadonlySet<string> {
  const needed = new Set(names);
  for (const operation of format.required) {
    if (operation.kind === "enter") needed.add(operation.field);
    for (const { field, isRequired } of recordFieldsOf(operation)) if (isRequired === true) needed.add(field);
  }
  for (const derivation of format.derivations.toReversed()) {
    if (isRequired(derivation) || outputsOf(derivation).some((name) => needed.has(name))) {
      for (const input of inputsOf(derivation)) needed.add(input);
    }
  }
  return needed;
}

/** Whether an empty line is meant to be no row: it is one of plain text, and of values in a single column. */
export function mayBeEmpty({ required: [first] }: Format): boolean {
  return first !== undefined && !(first.kind === "csv" && first.columns.length === 1);
}

export const isRequired = (derivation: Derivation): boolean =>
  derivation.kind === "convert" && derivation.isRequired === true;

export function recordFieldsOf(operation: FieldOperation): readonly RecordField[] {
  if (operation.kind === "json" || operation.kind === "logfmt") return operation.fields;
  return operation.kind === "csv" ? operation.columns.filter((column) => column !== null) : [];
}

/** How many optional operations a plan needs that reads `needed`: those behind fill nothing it wants. */
export function neededOptional(format: Format, needed: ReadonlySet<string>): number {
  return format.optional.findLastIndex((operation) => filledBy(operation).some((name) => needed.has(name))) + 1;
}

/** What a derivation reads, and what it fills. */
function inputsOf(derivation: Derivation): readonly string[] {
  if (derivation.kind === "either") return [derivation.from, derivation.other];
  if (derivation.kind === "date-time") return [derivation.from, derivation.clock];
  if (derivation.kind === "duration") return [derivation.from, ...derivation.others];
  return derivation.kind === "join-url" ? [derivation.from, derivation.query] : [derivation.from];
}

export function outputsOf(derivation: Derivation): readonly string[] {
  switch (derivation.kind) {
    case "request":
      return [derivation.method, derivation.url, derivation.protocol];
    case "url":
      return [derivation.path, derivation.query];
    case "split-last":
      return [derivation.before, derivation.behind];
    case "join-url":
      return [derivation.url];
    case "priority":
      return [derivation.severity, derivation.facility];
    default:
      return [derivation.field];
  }
}

/** Contract names of the fields of logs, what they hold and mean. */
const KNOWN_FIELDS: Readonly<Record<string, readonly [ValueType, string]>> = {
  time: ["timestamp", "when it happened"],
  remote_addr: ["string", "the client's address or host name"],
  remote_user: ["string", "the authenticated user"],
  method: ["string", "the request's method, such as GET"],
  url: ["string", "the request's target, with its query"],
  path: ["string", "the target up to the first ?"],
  query: ["string", "the target behind the first ?"],
  protocol: ["string", "such as HTTP/1.1"],
  status: ["i64", "the response's status code"],
  bytes: ["i64", "bytes sent to the client"],
  received_bytes: ["i64", "bytes that the client sent"],
  target_status_code: ["i64", "the status code of the server behind"],
  object_size: ["i64", "bytes of the whole object"],
  referer: ["string", "the page that the client came from"],
  user_agent: ["string", "the client's name for itself"],
  host: ["string", "the host that was asked, or that logs"],
  request_time: ["f64", "seconds that the request took"],
  upstream_time: ["f64", "seconds that the server behind took"],
  cache_status: ["string", "what the cache did"],
  tls_protocol: ["string", "such as TLSv1.3"],
  mime_type: ["string", "the response's content type"],
  app: ["string", "the program"],
  pid: ["string", "its process"],
  severity: ["string", "how serious it is, such as err"],
  level: ["string", "how serious it is, such as ERROR"],
  thread: ["string", "the thread that wrote it"],
  logger: ["string", "the part of the program that wrote it"],
  uptime: ["f64", "seconds since the system started"],
  facility: ["string", "the part of the system, such as daemon"],
  message: ["string", "the text"],
  stream: ["string", "stdout or stderr of the container"],
  container_time: ["timestamp", "when the container wrote the line"],
  service: ["string", "the service of Docker Compose, with the number of its container"],
  pod: ["string", "the pod of Kubernetes"],
  container: ["string", "the container within its pod"],
};

export function fieldNamed(name: string, type?: ValueType): FieldSpec {
  const [knownType, description] = KNOWN_FIELDS[name] ?? ["string", ""];
  return { name, type: type ?? knownType, description };
}

/** Fields by name, with those that every format has. */
export const fieldsNamed = (...names: readonly string[]): readonly FieldSpec[] => [
  ...names.map((name) => fieldNamed(name)),
  ...COMMON_FIELDS,
];

/** Lets an `enter` go on with a line of which nothing is left. */
export const keepEmpty = (operation: FieldOperation): FieldOperation =>
  operation.kind === "enter" ? { ...operation, keepsEmpty: true } : operation;
