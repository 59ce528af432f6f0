/**
 * Labeled values as columns: `key=value` pairs after an access log line, as in `pairs(rt#,upstream):combined`, and LTSV
 * (ltsv.org), as in `ltsv:time,host,status#`. `#` marks a key whose sampled values are numbers. Among pairs, `#` alone is
 * a request time without a key, and `#2` is one that follows two other values. `#rt` is one after the label `rt:`.
 */

import { isResponseTimeKey } from "../canonical/response-times.js";
import {
  COMMON_FIELDS,
  type Conversion,
  type Derivation,
  type FieldSpec,
  type Format,
  fieldNamed,
  fieldsNamed,
} from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { latin1Of } from "../model/latin1.js";
import { withPrefix } from "../model/spec-syntax.js";
import { bareSecondsOf, QUOTED, secondsPattern } from "./bare-seconds.js";
import { requestParts } from "./request-log.js";

const KEY = String.raw`[A-Za-z_][\w.-]*`;
export const PAIR_KEY = new RegExp(`^${KEY}$`);
/** nginx separates the values of several upstream servers with a comma and a space. */
const VALUE = String.raw`${QUOTED}|(?:, \d|[^ ])*`;
const PAIR = new RegExp(`${QUOTED}| (${KEY})=(${VALUE})`, "g");
/** As in `rt:0.300`, after the last quoted value. */
const COLON_LABEL = new RegExp(String.raw` (${KEY}):\d[^ "]*(?=[^"]*$)`, "g");
const AFTER_BYTES = /" \d{3} (?:\d+|-)( .*=.*)/;
const BARE_ITEM = /(?:^|,)#(\d?|rt|request_time)$/;
const LABELED_TIME = / (rt|request_time): ?\d+(?:\.\d+)?(?![^ ,])(?=[^"]*$)/;
const LTSV_LINE = new RegExp(`^${KEY}:[^\\t]*(?:\\t${KEY}:[^\\t]*)+\\t?$`);
const SIZE = /^"?\d+(?:\.\d+)? ?[kKMGT]?i?B[",]?$/;
const NUMBERS = /^"?(?:-?\d+(?:\.\d+)?(?:[num]?s)?|-|)(?:(?:, | : )[\d.-]+)*[",]?$/;
/** Limits the size of the format string. */
const MAX_KEYS = 64;
export const TAIL = "labeled values";

/** The standard fields that well-known keys supply. Durations are in seconds. */
const PAIR_NAMES: Readonly<Record<string, string>> = {
  rt: "request_time",
  urt: "upstream_time",
  upstream_response_time: "upstream_time",
  xff: "http_x_forwarded_for",
};
const LTSV_NAMES: Readonly<Record<string, string>> = {
  host: "remote_addr",
  vhost: "host",
  forwardedfor: "http_x_forwarded_for",
  user: "remote_user",
  req: "request",
  uri: "url",
  size: "bytes",
  ua: "user_agent",
  cache: "cache_status",
  reqtime: "request_time",
  apptime: "upstream_time",
};

function keyList(pairs: readonly (readonly [key: string, value: string])[]): string {
  const areNumbers = new Map<string, boolean>();
  // A standard field such as `bytes` is converted without units.
  const isSize = (key: string, value: string): boolean => SIZE.test(value) && fieldNamed(key).type === "string";
  for (const [key, value] of pairs)
    areNumbers.set(key, areNumbers.get(key) !== false && (NUMBERS.test(value) || isSize(key, value)));
  return [...areNumbers]
    .slice(0, MAX_KEYS)
    .map(([key, isNumber]) => (isNumber ? `${key}#` : key))
    .join(",");
}

/** Returns the label of the request time, if most lines have one with a colon. */
function timeLabelOf(lines: readonly Uint8Array[]): string | undefined {
  const labels = lines.flatMap((line) => LABELED_TIME.exec(latin1Of(line))?.[1] ?? []);
  return labels.filter((label) => label === labels[0]).length * 2 > lines.length ? labels[0] : undefined;
}

function pairsIn(lines: readonly Uint8Array[]): readonly (readonly [key: string, value: string])[] {
  const tails = lines.map((line) => AFTER_BYTES.exec(latin1Of(line))?.[1] ?? "");
  return tails.flatMap((tail) =>
    [...tail.matchAll(PAIR)].flatMap(([, key, value = ""]) => (key === undefined ? [] : [[key, value] as const])),
  );
}

/** Returns the items of `pairs(…)` that supply the column `name` in these lines, or "" if they lack it. */
export const pairItemsOf = (name: string, lines: readonly Uint8Array[]): string =>
  keyList(pairsIn(lines).filter(([key]) => pairKeysOf(name).includes(key)));

/** Returns the format string for access log lines: `base`, with the pairs that follow the fields of any of the lines. */
export function withPairs(base: Format, lines: readonly Uint8Array[]): string {
  const pairs = pairsIn(lines);
  const seconds = bareSecondsOf(base, lines);
  const time = seconds ? [`#${timeLabelOf(lines) ?? seconds.position ?? ""}`] : [];
  const items = [...(pairs.length === 0 ? [] : [keyList(pairs)]), ...time];
  return items.length === 0 ? base.name : withPrefix({ kind: "pairs", keys: items.join(",") }, base.name);
}

/** Whether `request_time` comes from a position, although another value or label in the lines could be that time. */
export function isRequestTimeGuessed(list: string, base: Format, lines: readonly Uint8Array[]): boolean {
  const keys = list.replaceAll("#", "").split(",");
  if (!BARE_ITEM.test(list) || keys.some((key) => key === "request_time" || PAIR_NAMES[key] === "request_time"))
    return false;
  const labels = lines.flatMap((line) => [...latin1Of(line).matchAll(COLON_LABEL)].flatMap(([, key]) => key ?? []));
  return [...keys, ...labels].some(isResponseTimeKey) || bareSecondsOf(base, lines)?.hasRival === true;
}

/** Returns the format string for the LTSV lines of a sample, or undefined if it has none. */
export function ltsvFormatString(lines: readonly Uint8Array[]): string | undefined {
  const texts = lines
    .flatMap((line) => (line.includes(0x09) ? latin1Of(line) : []))
    .filter((text) => LTSV_LINE.test(text));
  const items = texts.flatMap((text) => text.trimEnd().split("\t"));
  const pairs = items.map((item) => [item.slice(0, item.indexOf(":")), item.slice(item.indexOf(":") + 1)] as const);
  return pairs.length === 0 ? undefined : `ltsv:${keyList(pairs)}`;
}

interface Column {
  readonly field: FieldSpec;
  readonly derivations: readonly Derivation[];
}

/** Throws a {@link FormatError} for an invalid list. */
function keysOf(list: string): readonly { readonly key: string; readonly field: FieldSpec }[] {
  return list.split(",").map((item) => {
    if (!new RegExp(`^${KEY}#?$`).test(item)) throw new FormatError("bad-text", `"${item}" is not a valid key`);
    const key = item.replace("#", "");
    return { key, field: { name: key, type: "string", description: "", ...(key !== item && { holds: "numbers" }) } };
  });
}

const literal = (key: string): string => key.replaceAll(".", "\\.");

/** Returns the standard field `name`, computed from the text in `from`. */
function standardColumn(name: string, from: string): Column {
  const field = fieldNamed(name);
  const { type } = field;
  if (type === "f64" || type === "i64") return { field, derivations: [{ kind: "total", from, type, field: name }] };
  if (type !== "timestamp") return { field, derivations: [{ kind: "same", from, field: name }] };
  const conversion: Conversion = { type, layout: "any" };
  const derivations: readonly Derivation[] = [
    { kind: "match", from, pattern: String.raw`\[?([^\]]*)`, field: `${name} as text` },
    { kind: "convert", from: `${name} as text`, field: name, conversion },
  ];
  return { field, derivations };
}

/** Fills `KEY value` with the value of the first pair whose key matches a pattern. */
export const findValue = (key: string, pattern: string): readonly Derivation[] => [
  { kind: "match", from: TAIL, pattern: `(?:(?:[^ "]|${QUOTED})* )*?${pattern}=(${VALUE})`, field: `${key} token` },
  { kind: "match", from: `${key} token`, pattern: '"?(.*?)[",]?$', field: `${key} value` },
];

/** Returns the keys that can supply a column: its name, and well-known ones, such as `rt` for `request_time`. */
export const pairKeysOf = (name: string): readonly string[] => [
  name,
  ...Object.keys(PAIR_NAMES).filter((key) => PAIR_NAMES[key] === name),
];

/** Returns the column `name`, which comes from a pair with one of its keys. */
export function pairColumn(name: string): Column {
  const keys = pairKeysOf(name);
  const { field, derivations } = standardColumn(name, `${name} value`);
  return { field, derivations: [...findValue(name, `(?:${keys.map(literal).join("|")})`), ...derivations] };
}

/** `list` is the text in `pairs(…)`. A key that names a field of `base` is ignored, unless that field is hidden. */
export function pairsFormat(list: string, base: Format): Format {
  const shown = base.fields.filter(({ isHidden }) => isHidden !== true);
  const hasAgent = shown.some(({ name }) => name === "user_agent");
  const fields = new Map(shown.map((field) => [field.name, field]));
  const derivations: Derivation[] = [];
  const add = (column: Column): void => {
    if (fields.has(column.field.name)) return;
    fields.set(column.field.name, column.field);
    derivations.push(...column.derivations);
  };
  const [bare, place = ""] = BARE_ITEM.exec(list) ?? [];
  for (const { key, field } of list === bare ? [] : keysOf(list.replace(BARE_ITEM, ""))) {
    const value = `${key} value`;
    derivations.push(...findValue(key, literal(key)));
    const isTyped = fieldNamed(key).type !== "string" && field.holds === "numbers";
    add(isTyped ? standardColumn(key, value) : { field, derivations: [{ kind: "same", from: value, field: key }] });
    const standard = Object.hasOwn(PAIR_NAMES, key) ? PAIR_NAMES[key] : undefined;
    if (standard !== undefined) add(standardColumn(standard, value));
  }
  if (bare !== undefined) {
    const pattern = /^\d?$/.test(place)
      ? secondsPattern(place ? Number(place) : undefined)
      : `(?:(?:[^ "]|${QUOTED})* )*?${place}: ?([^ ,]*)`;
    derivations.push({ kind: "match", from: TAIL, pattern, field: "bare seconds" });
    add(standardColumn("request_time", "bare seconds"));
  }
  const hidden = base.fields.filter(
    ({ name }) => !fields.has(name) && (hasAgent || !/^(?:referer|user_agent)$/.test(name)),
  );
  return {
    ...base,
    name: withPrefix({ kind: "pairs", keys: list }, base.name),
    optional: [...(hasAgent ? base.optional : []), { kind: "rest", field: TAIL }],
    derivations: [...base.derivations, ...derivations],
    fields: [...fields.values(), ...hidden],
  };
}

/** In an access log, the labels that ltsv.org recommends get the standard field names. */
export function ltsvFormat(list: string): Format {
  const keys = keysOf(list).filter(({ key }) => !COMMON_FIELDS.some(({ name }) => name === key));
  const has = (name: string): boolean => keys.some(({ key }) => key === name);
  const isAccessLog = has("status") && (has("req") || has("uri"));
  const columns = keys.map(({ key, field }): Column => {
    const value = `${key} value`;
    const standard = isAccessLog && Object.hasOwn(LTSV_NAMES, key) ? LTSV_NAMES[key] : undefined;
    const name = standard === undefined || (has(standard) && standard !== "host") ? key : standard;
    const isStandard =
      name !== key || name === "time" || (fieldNamed(name).type !== "string" && field.holds === "numbers");
    const own: Column = { field, derivations: [{ kind: "same", from: value, field: name }] };
    const column = isStandard ? standardColumn(name, value) : own;
    const pattern = String.raw`(?:[^\t]*\t)*?${literal(key)}:([^\t]*)`;
    return { ...column, derivations: [{ kind: "match", from: TAIL, pattern, field: value }, ...column.derivations] };
  });
  const fields = columns.map(({ field }) => field);
  const derivations = columns.flatMap((column) => column.derivations);
  const names = fields.map(({ name }) => name);
  if (isAccessLog) derivations.push(...requestParts(names, has("req"), (name) => fields.push(fieldNamed(name))));
  return {
    name: `ltsv:${list}`,
    description: "labeled tab-separated values",
    mixing: "main",
    required: [{ kind: "match", pattern: `(${KEY}:.*)`, field: TAIL }],
    optional: [],
    derivations,
    fields: [...fields, ...fieldsNamed()],
    rejections: { [TAIL]: /^[^\t]*$/ },
  };
}
