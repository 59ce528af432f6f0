/** The fallback for files in no known format: one row per line, or per line and its stack trace. */

import { layoutOf } from "../../time/date-layouts.js";
import { COMMON_FIELDS, type Derivation, type Format, fieldNamed } from "../model/format.js";
import { type LevelPlace, type PlainSpec, WORD_SEPARATORS } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { STATUS_IN_MESSAGE, WHOLE_MESSAGE } from "../model/pick.js";
import { printBase } from "../model/spec-syntax.js";
import { hasLevel } from "../parsing/find-level.js";

export const PLAIN: Format = {
  name: "plain",
  description: "any text, one row per line, in the field _raw",
  required: [],
  optional: [],
  derivations: [],
  fields: COMMON_FIELDS,
  priority: "none",
  isPlain: true,
  matchesProse: true,
};

/** As in `GET / HTTP/1.1" 200`, `GET /cart 200 12 ms`, `GET /cart (12 ms) 200` and `Completed /cart 200 OK`. */
const STATUS_AFTER_REQUEST = String.raw`(?: HTTP/[\d.]+"?|(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|Completed) /[^ \n]*(?: \(\d+ ms\))?) ([1-5]\d\d)(?:[^\d.]|$)`;
export const HAS_STATUS = new RegExp(STATUS_AFTER_REQUEST);

/** Whether the start of a line has the status of a request, but no level. */
export function hasBareRequest(line: Uint8Array): boolean {
  const start = latin1Of(line.subarray(0, 240));
  return HAS_STATUS.test(start) && !hasLevel(start, false);
}

export const FIND_STATUS: Extract<Derivation, { kind: "match" }> = {
  kind: "match",
  from: "message",
  pattern: `.*?${STATUS_AFTER_REQUEST}`,
  field: STATUS_IN_MESSAGE,
};

/** Rails logs the status on a line of its own, as in `Completed 500 Internal Server Error in 5ms`. */
export const STATUS_OF_RAILS = String.raw`Completed ([1-5]\d\d) [A-Za-z ]*in [\d.]+ms`;

/** As in `method=GET path=/ status=200`. As an alternative in {@link FIND_STATUS}, it would double the time to compile that pattern. */
const STATUS_IN_PAIRS = String.raw`method=[A-Z]+ (?:.* )?status=([1-5]\d\d)(?:[^\d.]|$)`;
const HAS_STATUS_IN_PAIRS = new RegExp(STATUS_IN_PAIRS);

/** For the messages of a syslog file that has such requests. A message without a level gets that of its status. */
export const REQUEST_MESSAGES: Format = {
  ...PLAIN,
  name: "requests",
  isPlain: false,
  priority: "syslog-details",
  // A line that starts with `<` has a severity.
  isCandidate: ({ sampled }) =>
    sampled.some((line) => HAS_STATUS_IN_PAIRS.test(latin1Of(line.subarray(0, 512)))) &&
    sampled.every((line) => line[0] !== 0x3c),
  description: "messages that may have a request and its status",
  optional: [{ kind: "rest", field: "message" }],
  derivations: [
    { kind: "level-within", from: "message", search: "strict", field: "level" },
    { kind: "copy", from: "message", field: WHOLE_MESSAGE },
    { kind: "match", from: "message", pattern: `.*?${STATUS_IN_PAIRS}`, field: STATUS_IN_MESSAGE },
  ],
  fields: [fieldNamed("level"), fieldNamed("message"), ...COMMON_FIELDS],
};

export const plainFormatString = (options: PlainSpec): string =>
  Object.keys(options).length === 0 ? PLAIN.name : printBase({ kind: "plain", options });

const [EPOCH, UNIX, WRITTEN] = ["Unix time as text", "Unix time", "time without a year"];

const [PLACED_LEVEL, FOUND_LEVEL] = ["level in its place", "level anywhere"];

function patternOfPlace([word, part]: LevelPlace): string {
  const marks = String.raw`[^\w${WORD_SEPARATORS}]`;
  const words = `(?:[^${WORD_SEPARATORS}]+[${WORD_SEPARATORS}]+){${word}}`;
  return String.raw` *${words}${marks}*(?:\w+${marks}+){${part}}([A-Za-z]+)(?:\W|$)`;
}

function levelDerivations({ level, levelPlace }: PlainSpec): readonly (Derivation & { readonly field: string })[] {
  if (level === undefined) return [];
  const search = { kind: "level-within", from: "message", search: level === "bare" ? level : "marked" } as const;
  if (levelPlace === undefined) return [{ ...search, field: "level" }];
  return [
    { ...search, field: FOUND_LEVEL },
    { kind: "match", from: "message", pattern: patternOfPlace(levelPlace), field: PLACED_LEVEL },
    { kind: "pick", as: "level", sources: [{ field: PLACED_LEVEL }, { field: FOUND_LEVEL }], field: "level" },
  ];
}

/** The fields are hidden from `SELECT *`. */
export function plainFormat(options: PlainSpec): Format {
  const { time = "iso", reach = 0, month, keepsHeader, hasRequests, needsTime, begins } = options;
  const isRequired = needsTime === true;
  const derivations: (Derivation & { readonly field: string })[] = [];
  const { epochColumn } = options;
  if (reach > 0) {
    derivations.push({
      kind: "time-within",
      from: "message",
      layout: layoutOf(time, month || undefined),
      reach,
      field: epochColumn === undefined ? "time" : WRITTEN,
      isRequired,
    });
  }
  if (epochColumn !== undefined) {
    const before = epochColumn.includes(" ")
      ? String.raw`(?:[^ ]+ +){${epochColumn.length}}\[?`
      : epochColumn.replace(/./g, "[^$&]*[$&]");
    derivations.push(
      { kind: "match", from: "message", pattern: String.raw`${before}(\d{10}[\d.]*)`, field: EPOCH },
      { kind: "time-within", from: EPOCH, layout: "any", reach: 2, field: reach > 0 ? UNIX : "time" },
    );
    if (reach > 0)
      derivations.push({ kind: "pick", as: "time", sources: [{ field: UNIX }, { field: WRITTEN }], field: "time" });
  }
  derivations.push(...levelDerivations(options));
  const names = [
    ...derivations.map(({ field }) => field).filter((name) => name === "time" || name === "level"),
    "message",
  ];
  if (keepsHeader === true) derivations.push({ kind: "copy", from: "message", field: WHOLE_MESSAGE });
  if (hasRequests === true) derivations.push(FIND_STATUS);
  if (hasRequests === "rails") derivations.push({ ...FIND_STATUS, pattern: `.*?${STATUS_OF_RAILS}` });
  return {
    ...PLAIN,
    name: printBase({ kind: "plain", options }),
    ...(begins && { startShapes: begins }),
    [isRequired ? "required" : "optional"]: [{ kind: "rest", field: "message" }],
    derivations,
    fields: [...names.map((name) => ({ ...fieldNamed(name), isHidden: true })), ...COMMON_FIELDS],
  };
}
