/**
 * Adds the canonical columns to a format: `_time`, `_level`, `_message`, `_offset`, `_pattern` and `_zone`. A structured access
 * log also gets the standard access log fields. All of them are hidden from `SELECT *`, and a log's own field of the same name wins.
 *
 * `sources.ts` decides where the values come from, based on the data in `profiles.ts`.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { hasCrashRule } from "../lines/record-shapes.js";
import { type Derivation, type FieldSpec, type Format, fieldNamed } from "../model/format.js";
import type { MessageDerivation } from "../model/message-derivations.js";
import {
  AUDIT_TIME,
  CONTAINER_TEXT,
  DATE_AND_TIME,
  FILLED_MESSAGE,
  IGNORED_LINE,
  INSTANT,
  INSTANT_KEYS,
  LEVEL_IN_MESSAGE,
  MAP_BODY,
  NESTED_LEVEL_KEYS,
  type PickDerivation,
  RECORD_TEXT,
  type Source,
  TEMPLATE_KEYS,
} from "../model/pick.js";
import { resolveField } from "../model/synonyms.js";
import { ACTOR_FIELDS, withActorColumns } from "./actor-columns.js";
import { withClientAddress } from "./client-address.js";
import { withEmbeddedColumns } from "./embedded-columns.js";
import { EXCEPTION_FIELDS, withExceptionColumns } from "./exception-columns.js";
import {
  FILLED_TEMPLATE,
  filledTemplateOf,
  mayHaveTemplates,
  templateKeyOf,
  timeOfInstant,
  writtenTimeOf,
} from "./key-derivations.js";
import { FIND_SEVERITY } from "./message-codes.js";
import { type RequestFields, requestFieldsOf, requestValue } from "./request-fields.js";
import { recordOperationOf, SampledKeys } from "./sampled-keys.js";
import { type Sources, sourcesOf } from "./sources.js";

export const CANONICAL_FIELDS: readonly FieldSpec[] = [
  { name: "_time", type: "timestamp", description: "the record's timestamp, or else its container's", isHidden: true },
  { name: "_level", type: "string", description: "trace, debug, info, warn, error or fatal", isHidden: true },
  { name: "_message", type: "string", description: "the text without color codes, or else the record", isHidden: true },
  { name: "_offset", type: "i64", description: "the record's byte offset in the decompressed file", isHidden: true },
  { name: "_pattern", type: "string", description: "the message with its variables masked", isHidden: true },
  { name: "_zone", type: "string", description: "the zone of the node in _node, or NULL", isHidden: true },
];

const IGNORED_FIELD: FieldSpec = {
  name: IGNORED_LINE,
  type: "bool",
  description: "a header, a comment or empty",
  isHidden: true,
};

/** The columns that every format gets. A key of the same name is another object. */
export const ADDED_FIELDS: readonly FieldSpec[] = [
  ...CANONICAL_FIELDS,
  ...ACTOR_FIELDS,
  ...EXCEPTION_FIELDS,
  IGNORED_FIELD,
];

/** Returns the intermediate value that holds a canonical column, even if the log's own key has taken its name. */
export const canonicalValue = (name: string): string => `record ${name.slice(1)}`;

export const RECORD_TIME = canonicalValue("_time");
export const RECORD_OFFSET = canonicalValue("_offset");
export const RECORD_ZONE = canonicalValue("_zone");

/** Whether a field is a log's own key that a command must not mistake for the canonical column of that name. */
export const shadowsCanonical = ({ name, type, isHidden }: Omit<FieldSpec, "description">): boolean =>
  isHidden !== true &&
  !(name === "_time" && type === "timestamp") &&
  CANONICAL_FIELDS.some((field) => field.name === name.toLowerCase());

/** In a query that ends with this comment, the canonical columns take precedence over keys of the same name. */
export const PREFER_CANONICAL = "\n-- logmr: prefer canonical columns";

/** Maps each format to its extended form, and each extended form to itself. */
const extended = new WeakMap<Format, Format>();

/** Returns the format with its canonical columns. Applying it twice has no further effect. */
export function withCanonicalFields(format: Format): Format {
  return getOrCreate(extended, format, () => extendLike(format, format));
}

/** Whether `_time` is exactly the format's `time`, as in most text formats. */
export function isTimeCanonical(format: Format): boolean {
  const { derivations, fields, others } = withCanonicalFields(format);
  const [source, other] = derivations.flatMap((step) =>
    step.kind === "pick" && step.field === RECORD_TIME ? step.sources : [],
  );
  const isTime = source !== undefined && other === undefined && "field" in source && source.field === "time";
  return (
    isTime &&
    format.timedLines === undefined &&
    others?.columns.test("_time") !== true &&
    fields.some(({ name, type }) => name === "time" && type === "timestamp")
  );
}

/** Adds the canonical columns of `sampled` to `format`, which is the same format with more keys. */
export function extendLike(format: Format, sampled: Format): Format {
  const sources = sourcesOf(sampled);
  const operation = recordOperationOf(sampled);
  const keys = operation && SampledKeys.of(operation);
  const header = afterHeaderOf(sampled, sources);
  const texts = [...header.map(({ field }) => ({ field })), ...sources.message];
  const templateKey = templateKeyOf(sampled);
  // A template makes a better pattern than its message.
  const message = operation?.kind === "json" ? "message or template" : canonicalValue("_message");
  const messages = [...texts, { field: RECORD_TEXT }];
  const request = keys && requestFieldsOf(keys);
  const derivations: Derivation[] = [
    ...(request?.derivations ?? []),
    ...dateAndTimeOf(keys),
    ...writtenTimeOf(keys?.roles),
    ...(sampled.hasMessageCodes === true ? FIND_SEVERITY : []),
    ...(keys?.isAudit === true ? TIME_OF_AUDIT : []),
    ...(keys?.hasAll(INSTANT_KEYS) === true ? TIME_OF_INSTANT : []),
    ...(keys?.hasMapBodies === true ? BODY_AS_JSON : []),
    ...header,
    ...levelInMessage(sources, keys?.roles.levelWithin),
    { kind: "pick", as: "time", sources: sources.time, field: RECORD_TIME },
    { kind: "pick", as: "level", sources: sources.level, field: canonicalValue("_level") },
    { kind: "pick", as: "message", sources: messages, field: message },
    ...(templateKey === undefined ? [] : filledMessageOf(templateKey, message)),
    ...(templateKey === undefined && operation?.kind === "json" ? [messageWithLaterTemplates(messages)] : []),
  ];
  derivations.push(patternOf(sampled, sources, request, message));
  const taken = new Set(sampled.fields.map(({ name }) => name.toLowerCase()));
  const fields: FieldSpec[] = taken.has(IGNORED_LINE) ? [] : [IGNORED_FIELD];
  const add = (field: FieldSpec, from: string | Pick<PickDerivation, "as" | "sources">): void => {
    if (taken.has(field.name)) return;
    fields.push(field.isHidden === true ? field : { ...field, isHidden: true });
    derivations.push({
      ...(typeof from === "string" ? { kind: "copy", from } : { kind: "pick", ...from }),
      field: field.name,
    });
  };
  for (const field of CANONICAL_FIELDS) add(field, canonicalValue(field.name));
  if (format.joins !== undefined) {
    // Only the message includes the continuation lines of a multiline record, and the text of journald's byte arrays.
    const { startShapes, entries } = format.joins;
    const isLine = startShapes === undefined || (keys !== undefined && entries === undefined && hasCrashRule(format));
    const inner = [...(isLine ? [] : sources.message), { field: RECORD_TEXT }];
    add({ name: CONTAINER_TEXT, type: "string", description: "the unwrapped text" }, { as: "text", sources: inner });
  }
  if (templateKey !== undefined) add(FILLED_FIELD, FILLED_TEMPLATE);
  else if (mayHaveTemplates(sampled)) add(FILLED_FIELD, canonicalValue("_message"));
  // The other formats of a mixed file need a column to write to.
  else if (sampled.others?.formats.some(mayHaveTemplates) === true) add(FILLED_FIELD, { as: "text", sources: [] });
  if (keys !== undefined) {
    if (request !== undefined) add(fieldNamed("time"), RECORD_TIME);
    for (const name of request?.names ?? []) add(fieldNamed(name), requestValue(name));
    if (request?.hasNamedUnit === true && !taken.has("request_time")) {
      fields.push({ ...fieldNamed("request_time"), isHidden: true });
      derivations.push({ kind: "copy", from: requestValue("request_time"), field: "request_time" });
    }
    const level = resolveField(sampled.fields, "level") === undefined ? levelAlias(sources, keys) : undefined;
    if (level !== undefined) add(fieldNamed("level"), level);
  }
  const canonical = withClientAddress({
    ...format,
    derivations: [...format.derivations, ...derivations],
    fields: [...format.fields, ...fields],
  });
  const described = withExceptionColumns(withActorColumns(canonical, keys, texts));
  return markExtended(withEmbeddedColumns(described, canonicalValue("_message")));
}

/** Records that a format already has its canonical columns. */
function markExtended(format: Format): Format {
  extended.set(format, format);
  return format;
}

const FILLED_FIELD: FieldSpec = { name: FILLED_MESSAGE, type: "string", description: "the template with its values" };

const filledMessageOf = (templateKey: string, unfilled: string): readonly Derivation[] => [
  ...filledTemplateOf(templateKey),
  { kind: "either", from: FILLED_TEMPLATE, other: unfilled, field: canonicalValue("_message") },
];

/** If the sample needs no templates, only the records whose message is one pay for filling it in. */
function messageWithLaterTemplates(sources: readonly Source[]): Derivation {
  const marked = sources.map(
    (source): Source => ("key" in source && TEMPLATE_KEYS.has(source.key) ? { ...source, isTemplate: true } : source),
  );
  return { kind: "pick", as: "message", sources: marked, field: canonicalValue("_message") };
}

/** The pattern of a request consists of its method and status. */
function patternOf({ fields }: Format, { level }: Sources, keyed: RequestFields | undefined, from: string): Derivation {
  const has = (name: string, type: string): boolean =>
    fields.some((field) => field.name === name && field.type === type);
  const hasStatus = level.some((source) => "field" in source && source.field === "status");
  const isRequest = hasStatus && has("method", "string") && has("status", "i64");
  const names = ["method", "status"];
  const request = isRequest ? names : keyed === undefined ? [] : names.map(requestValue);
  return { kind: "mask", from, request, field: canonicalValue("_pattern") };
}

/** If a format finds its time or level within the message, they are not part of `_message`. */
function afterHeaderOf({ derivations }: Format, { message: [source] }: Sources): readonly MessageDerivation[] {
  const time = derivations.find((step) => step.kind === "time-within");
  const level = derivations.find((step) => step.kind === "level-within");
  if (source === undefined || !("field" in source) || (time ?? level)?.from !== source.field) return [];
  const search = level?.search ?? "marked";
  return [{ kind: "after-header", from: source.field, search, ...(time && { time }), field: "after header" }];
}

function levelInMessage({ level }: Sources, key: string | undefined): readonly Derivation[] {
  if (!level.some((source) => "field" in source && source.field === LEVEL_IN_MESSAGE)) return [];
  const search = { kind: "level-within", search: "strict", field: LEVEL_IN_MESSAGE } as const;
  if (key === undefined) return [{ ...search, from: "message" }];
  const [from, record, word] = ["text with a level", "record in the message", "level in the text"];
  const members = NESTED_LEVEL_KEYS.map(
    (name) => ({ kind: "embedded", from: record, key: name, isDecoded: true, field: `inner ${name}` }) as const,
  );
  const sources = [...members.map(({ field }) => ({ field })), { field: word }];
  return [
    { kind: "pick", as: "message", sources: [{ key }], field: from },
    { kind: "match", from, pattern: String.raw`(\{.*)`, field: record },
    ...members,
    { ...search, from, field: word },
    { kind: "pick", as: "text", sources, field: LEVEL_IN_MESSAGE },
  ];
}

const BODY_AS_JSON: readonly Derivation[] = [
  { kind: "pick", as: "text", sources: [{ field: RECORD_TEXT }], field: "text with a body" },
  { kind: "embedded", from: "text with a body", key: "body", isDecoded: true, field: MAP_BODY },
];

const TIME_OF_AUDIT: readonly Derivation[] = [
  { kind: "pick", as: "text", sources: [{ field: RECORD_TEXT }], field: "audit text" },
  { kind: "match", from: "audit text", pattern: String.raw`.*?audit\(([\d.]+):`, field: AUDIT_TIME },
];

const TIME_OF_INSTANT: readonly Derivation[] = [
  ...INSTANT_KEYS.map(
    (key, index): Derivation => ({ kind: "pick", as: "text", sources: [{ key }], field: `instant ${index}` }),
  ),
  ...timeOfInstant("instant 0", "instant 1", INSTANT),
];

/** Joins a separate date and time of day with a space. */
function dateAndTimeOf(keys: SampledKeys | undefined): readonly Derivation[] {
  const parts = keys?.dateAndTime?.map(
    (key): PickDerivation => ({ kind: "pick", as: "text", sources: [{ key }], field: `${key} as text` }),
  );
  const [date, time] = parts ?? [];
  if (date === undefined || time === undefined) return [];
  return [date, time, { kind: "join-url", from: date.field, query: time.field, separator: " ", url: DATE_AND_TIME }];
}

/** Returns `level` as another name for a key that holds level names, such as `log.level`. The values are unchanged. */
function levelAlias({ level }: Sources, keys: SampledKeys): Pick<PickDerivation, "as" | "sources"> | undefined {
  const named = level.filter((source) => {
    if (!("key" in source) || source.scale === "status" || source.implies !== undefined) return false;
    const hasAlias = source.lacksAlias !== true && source.inAnySpelling !== true;
    return hasAlias && keys.types.get(source.key) === "string" && keys.hasAll(source.when ?? []);
  });
  return named.length === 0 ? undefined : { as: "text", sources: [{ key: "level" }, { key: "severity" }, ...named] };
}
