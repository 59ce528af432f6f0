/** The fallback for files in no known format: one row per line, or per line and its stack trace. */

import { COMMON_FIELDS, type Derivation, type Format, fieldNamed, type TimeLayout } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { STATUS_IN_MESSAGE, WHOLE_MESSAGE } from "../model/pick.js";

export const PLAIN: Format = {
  name: "plain",
  description: "any text, one row per line, in the field _raw",
  required: [],
  optional: [],
  derivations: [],
  fields: COMMON_FIELDS,
};

/** Whether a format is `plain`, with or without a time and a level, and has no wrapper. */
export const isPlain = ({ description }: Format): boolean => description === PLAIN.description;

/** Where the lines of a plain file have a time and a level. */
export interface PlainSpec {
  /** A named layout such as `iso`, or a strftime pattern. */
  readonly time?: string;
  /** The time starts within this many bytes. */
  readonly reach?: number;
  /** For a pattern without a year: the latest possible month, such as `2024-11`. */
  readonly month?: string;
  /** See `LevelSearch` in message-derivations.ts. */
  readonly level?: "marked" | "bare";
  /** The lines have a time of day that cannot be `_time`, so their header stays in `_message`. */
  readonly keepsHeader?: boolean;
  /** Some lines have a request line and a status, which then determines `_level`. */
  readonly hasRequests?: boolean | "rails";
  /** Lines without the time do not parse. It lets a file have several layouts; see mixed-formats.ts. */
  readonly needsTime?: boolean;
  /** See {@link Format.startShapes}. */
  readonly begins?: readonly string[];
}

/** As in `GET / HTTP/1.1" 200`, `GET /cart 200 12 ms`, `GET /cart (12 ms) 200` and `Completed /cart 200 OK`. */
export const STATUS_AFTER_REQUEST = String.raw`(?: HTTP/[\d.]+"?|(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|Completed) /[^ \n]*(?: \(\d+ ms\))?) ([1-5]\d\d)(?:[^\d.]|$)`;

export const FIND_STATUS: Extract<Derivation, { kind: "match" }> = {
  kind: "match",
  from: "message",
  pattern: `.*?${STATUS_AFTER_REQUEST}`,
  field: STATUS_IN_MESSAGE,
};

/** Rails logs the status on a line of its own, as in `Completed 500 Internal Server Error in 5ms`. */
export const STATUS_OF_RAILS = String.raw`Completed ([1-5]\d\d) [A-Za-z ]*in [\d.]+ms`;

/** As in `method=GET path=/ status=200`. As an alternative in {@link FIND_STATUS}, it would double the time to compile that pattern. */
export const STATUS_IN_PAIRS = String.raw`method=[A-Z]+ (?:.* )?status=([1-5]\d\d)(?:[^\d.]|$)`;

/** For the messages of a syslog file that has such requests. A message without a level gets that of its status. */
export const REQUEST_MESSAGES: Format = {
  ...PLAIN,
  name: "requests",
  description: "messages that may have a request and its status",
  optional: [{ kind: "rest", field: "message" }],
  derivations: [
    { kind: "level-within", from: "message", search: "strict", field: "level" },
    { kind: "copy", from: "message", field: WHOLE_MESSAGE },
    { kind: "match", from: "message", pattern: `.*?${STATUS_IN_PAIRS}`, field: STATUS_IN_MESSAGE },
  ],
  fields: [fieldNamed("level"), fieldNamed("message"), ...COMMON_FIELDS],
};

export const PLAIN_PREFIX = "plain:";
const NAMED_LAYOUTS = ["iso", "clf", "clf-local", "ctime", "any"] as const;

export const plainFormatString = (spec: PlainSpec): string =>
  Object.keys(spec).length === 0 ? PLAIN.name : `${PLAIN_PREFIX}${JSON.stringify(spec)}`;

export function layoutOf(time: string, month = "0000-01"): TimeLayout {
  const [year = 0, monthOfYear = 1] = month.split("-").map(Number);
  return NAMED_LAYOUTS.find((name) => name === time) ?? { strptime: time, lastMonth: year * 12 + monthOfYear - 1 };
}

const isShape = (shape: unknown): boolean => typeof shape === "string" && /^[ -~]{1,16}$/.test(shape);

/** Throws a {@link FormatError} for an invalid string. */
function specOf(text: string): PlainSpec {
  try {
    const { time = "iso", reach = 0, month = "", ...spec } = JSON.parse(text.slice(PLAIN_PREFIX.length));
    const isValid =
      /^[ -~]+$/.test(time) && typeof time === "string" && /^\d{1,3}$/.test(reach) && typeof month === "string";
    if (isValid && (spec.begins ?? []).every(isShape))
      return { ...spec, ...(reach > 0 && { time, reach }), ...(month !== "" && { month }) };
  } catch {
    // Reported below.
  }
  throw new FormatError("bad-text", `"${text}" is not a valid format string; pass --format plain`);
}

/** The fields are hidden from `SELECT *`. Throws a {@link FormatError} for an invalid string. */
export function plainFormat(text: string): Format {
  const { time, reach = 0, month, level, keepsHeader, hasRequests, needsTime, begins } = specOf(text);
  const isRequired = needsTime === true;
  const derivations: (Derivation & { readonly field: string })[] = [];
  if (time !== undefined) {
    derivations.push({
      kind: "time-within",
      from: "message",
      layout: layoutOf(time, month),
      reach,
      field: "time",
      isRequired,
    });
  }
  if (level !== undefined) {
    derivations.push({
      kind: "level-within",
      from: "message",
      search: level === "bare" ? level : "marked",
      field: "level",
    });
  }
  const names = [...derivations.map(({ field }) => field), "message"];
  if (keepsHeader === true) derivations.push({ kind: "copy", from: "message", field: WHOLE_MESSAGE });
  if (hasRequests === true) derivations.push(FIND_STATUS);
  if (hasRequests === "rails") derivations.push({ ...FIND_STATUS, pattern: `.*?${STATUS_OF_RAILS}` });
  return {
    ...PLAIN,
    name: text,
    ...(begins && { startShapes: begins }),
    [isRequired ? "required" : "optional"]: [{ kind: "rest", field: "message" }],
    derivations,
    fields: [...names.map((name) => ({ ...fieldNamed(name), isHidden: true })), ...COMMON_FIELDS],
  };
}
