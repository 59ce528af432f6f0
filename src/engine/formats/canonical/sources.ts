/**
 * Decides where the time, the level and the message of a format come from. No other code makes that choice. The sources
 * of each column are tried per record, in this order:
 *
 * 1. the fields of a text format, or those that a custom format maps;
 * 2. the keys of the profiles that the record matches;
 * 3. common key names;
 * 4. a key of the sample whose name, type or values suggest the role;
 * 5. the fields of a wrapper, such as a container's timestamp.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { lazy } from "../../../base/lazy.js";
import { type GuessedType, isWrittenTimes } from "../../plan.js";
import { namesIn, recordFieldsOf } from "../model/field-dependencies.js";
import type { Format } from "../model/format.js";
import {
  AUDIT_TIME,
  DATE_AND_TIME,
  DEVICE_SEVERITY,
  type FieldSource,
  INSTANT,
  INSTANT_KEYS,
  JOURNAL_LEVELS,
  JOURNAL_TEXT,
  type KeySource,
  keysOf,
  LEVEL_IN_MESSAGE,
  MAP_BODY,
  normalizedName,
  type Role,
  type Source,
  STATUS_IN_MESSAGE,
  WHOLE_MESSAGE,
  WRITTEN_TIME,
  XML_LEVEL,
} from "../model/pick.js";
import { withFractions } from "./fraction-keys.js";
import {
  COMMON_KEYS,
  COMMON_REQUEST_KEYS,
  KUBERNETES_EVENTS,
  listOf,
  PROFILES,
  type Profile,
  PYTHON_SIGNATURES,
  SCALED_LEVELS,
  WINDOWS_EVENTS,
} from "./profiles.js";
import { hasFractions, requestValue } from "./request-fields.js";
import { recordOperationOf, SampledKeys } from "./sampled-keys.js";

export type Sources = Readonly<Record<Role, readonly Source[]>>;

const byRole = <Value>(create: (role: Role) => Value): Readonly<Record<Role, Value>> => ({
  time: create("time"),
  level: create("level"),
  message: create("message"),
});

function sourcesOfProfile(profile: Profile, role: Role): readonly KeySource[] {
  const { signature, scale = "common", defaultLevel, request } = profile;
  const when = listOf(signature);
  const keys = listOf(profile[role]);
  if (role !== "level") return keys.map((key) => ({ key, when }));
  return [
    ...listOf(request?.status).map((key): KeySource => ({ key, when, scale: "status" })),
    ...keys.map((key) => ({ key, when, scale })),
    ...(defaultLevel === undefined ? [] : when.map((key) => ({ key, implies: defaultLevel }))),
  ];
}

const profileSources = lazy(() =>
  byRole((role) => [...WINDOWS_EVENTS, ...PROFILES].flatMap((profile) => sourcesOfProfile(profile, role))),
);

/** Without a level, a record that has a status and a method is a request. */
function statusSources(sampled: SampledKeys): readonly KeySource[] {
  const { status, method, line } = COMMON_REQUEST_KEYS;
  const methods = sampled.withSpellings(`${method} ${line}`);
  const known = sampled.withSpellings(status).flatMap((key) => methods.map((other) => [key, other] as const));
  // Some loggers nest the request under a key of the application's choice.
  const nested = [...sampled.types.keys()]
    .map((key) => [key, key.replace(/\.status(?:_?code)?$/i, ".method")] as const)
    .filter(([key, other]) => key !== other && sampled.types.has(other));
  return [...known, ...nested].map(([key, other]) => ({ key, when: [other], scale: "status" }));
}

const NOT_TIMES: readonly GuessedType[] = ["bool", "truths", "string", "commas", "dates", "codes", "ids"];

/** Whether the sample shows that a source supplies values. */
function isSampled(source: Source, role: Role, sampled: SampledKeys | undefined): boolean {
  if (!("key" in source)) return true;
  const type = source.inAnySpelling ? undefined : sampled?.types.get(source.key);
  if (type === undefined || sampled?.hasAll(keysOf(source)) !== true) return false;
  return role !== "time" || !NOT_TIMES.includes(type);
}

export const OTHER_EVENT = /expir|birth|deadline|until|valid|due|next|last|prev/i;
const EVENT_TIME = /^(?:(?:event|log|logged|record)_?(?:time|timestamp|date|at)|when)$/i;
const EPOCH_NAME = /timestamp|epoch|unix|(?:_at|(?:cre|upd)atedAt|_ts|(?:event|start|log|record)_?time)(?:_?[mun]s)?$/i;
const LEVEL_NAME = /(?:^|[._ ]|log)(?:level|severity|sev|lvl)(?:_?(?:name|text|label))?$/i;
const MESSAGE_NAME = /(?:^|[._ ]|log)(?:message|msg)$|^(?:content|line|description)$/i;

const isTime = (type: GuessedType): boolean => type === "timestamp" || type === "times" || isWrittenTimes(type);

/** Returns the sampled key that most likely has a role, for a log that has none of the known keys. */
function guessedSources(role: Role, { types, roles }: SampledKeys): readonly KeySource[] {
  const find = (fits: (key: string, type: GuessedType) => boolean): string | undefined =>
    [...types].find(([key, type]) => fits(key, type) && (role !== "time" || !OTHER_EVENT.test(key)))?.[0];
  const key =
    role === "time"
      ? (find((name, type) => isTime(type) && EVENT_TIME.test(name)) ??
        find((_, type) => isTime(type)) ??
        find((name, type) => EPOCH_NAME.test(name) && !NOT_TIMES.includes(type)))
      : find((name, type) => type === "string" && (role === "level" ? LEVEL_NAME : MESSAGE_NAME).test(name));
  const best = key ?? roles[role];
  return best === undefined ? [] : [{ key: best, scale: "names" }];
}

/** A logger that is passed an exception or another object writes the object in place of the message. */
const isNestedMessage = (key: string): boolean => /^(?:message|msg)\.(?:message|msg)$/i.test(key);

const NESTED_MESSAGES = listOf("message.message message.msg msg.message msg.msg").map((key) => ({ key }));

/** The JSON of Kubernetes components has no level. An error has no verbosity, and usually has `err`. */
const KUBERNETES_LEVELS: readonly KeySource[] = [
  { key: "v", implies: "info" },
  { key: "err", implies: "error" },
];

const eventSources = (role: Role, sampled: SampledKeys): readonly KeySource[] =>
  KUBERNETES_EVENTS.filter(({ signature }) => sampled.hasAll([signature, "reason", "type"]))
    .flatMap((profile) => sourcesOfProfile(profile, role))
    .map((source) => ({ ...source, lacksAlias: true }));

const PYTHON_LEVELS = PYTHON_SIGNATURES.flatMap((signature) =>
  ["level", "severity"].map((key): KeySource => ({ key, when: listOf(signature), scale: "python", lacksAlias: true })),
);

const OCSF_LEVEL: Source = { key: "severity_id", when: ["class_uid"], scale: "ocsf" };

const WHOLE_STATUS: Source = { field: requestValue("status"), scale: "status" };

/** A query derives several formats from the same keys, and needs the sources of each. */
const knownKeySources = new WeakMap<SampledKeys, Map<string, readonly KeySource[]>>();

function keySources(role: Role, sampled: SampledKeys, mayGuess: boolean): readonly KeySource[] {
  const known = getOrCreate(knownKeySources, sampled, () => new Map());
  return getOrCreate(known, `${role} ${mayGuess}`, () => findKeySources(role, sampled, mayGuess));
}

function findKeySources(role: Role, sampled: SampledKeys, mayGuess: boolean): readonly KeySource[] {
  const known = [
    ...profileSources()[role],
    ...(role === "level" ? PYTHON_LEVELS : []),
    ...sampled.sourcesFor(COMMON_KEYS[role]),
    ...(role === "message" ? [...sampled.types.keys()].filter(isNestedMessage).map((key) => ({ key })) : []),
    ...(role === "message" ? NESTED_MESSAGES.filter(({ key }) => !sampled.types.has(key)) : []),
    ...(role === "level" ? SCALED_LEVELS.map(([key, scale]) => ({ key, scale })) : []),
  ];
  // A number under `time` can be a duration, so it does not rule out another key.
  const isCertain = (source: KeySource): boolean =>
    isSampled(source, role, sampled) && (source.key !== "time" || sampled.types.get("time") === "timestamp");
  const guessed = mayGuess && !known.some(isCertain) ? guessedSources(role, sampled) : [];
  const isKubernetes =
    role === "level" && guessed.length === 0 && !known.some(isCertain) && sampled.hasAll(["ts", "caller", "msg", "v"]);
  if (role === "time") return withFractions([...known, ...guessed], sampled);
  return [
    ...known,
    ...(isKubernetes ? KUBERNETES_LEVELS : guessed),
    ...(role === "level" ? statusSources(sampled) : []),
  ];
}

/** `wrapFormat` appends ` in front` to the name of a wrapper's field that an inner field shadows. */
const WRAPPER_FIELDS: Readonly<Record<Role, readonly string[]>> = {
  time: ["time", "time in front", "container_time", "container_time in front"],
  level: ["severity", "severity in front"],
  message: [],
};

const JOURNAL_SOURCES: Readonly<Record<Role, readonly string[]>> = {
  time: [],
  level: Object.values(JOURNAL_LEVELS),
  message: [JOURNAL_TEXT],
};

const MAP_BODY_SOURCES: readonly Source[] = [{ key: "body.message" }, { key: "body.msg" }, { field: MAP_BODY }];

function textFormatSources({ fields }: Format, role: Role, names: ReadonlySet<string>): readonly FieldSource[] {
  const usable = fields.filter(({ name, type }) => {
    return (
      names.has(name) && (type === "string" || type === (role === "time" ? "timestamp" : role === "level" && "i64"))
    );
  });
  const named = listOf(role === "message" ? "message msg" : COMMON_KEYS[role]).flatMap((key) =>
    usable.filter(({ name }) => normalizedName(name) === normalizedName(key)),
  );
  if (role === "message" && names.has(WHOLE_MESSAGE)) return [{ field: WHOLE_MESSAGE }];
  if (role === "message" && names.has("statement")) return [{ field: "statement" }, { field: "message" }];
  const [field] = [...named, ...usable.filter(({ type }) => type === "timestamp")];
  return field === undefined ? [] : [{ field: field.name }];
}

/** Returns the sources of each canonical column, in the order in which to try them. */
export function sourcesOf(format: Format): Sources {
  const operation = recordOperationOf(format);
  const keyed = new Set(operation === undefined ? [] : recordFieldsOf(operation).map(({ field }) => field));
  const entered = new Set(format.required.flatMap((step) => (step.kind === "enter" ? step.field : [])));
  const names = new Set([...namesIn(format)].filter((name) => !keyed.has(name) && !entered.has(name)));
  const sampled = operation && SampledKeys.of(operation);
  const isRequest = names.has("status") && format.fields.some(({ name }) => ["method", "url", "path"].includes(name));
  const isSyslog = names.has("facility") && names.has("message");
  const isMapped = (role: Role): boolean =>
    format.derivations.some((step) => "field" in step && step.field === role && "from" in step && keyed.has(step.from));
  return byRole((role) => {
    if (sampled?.isAudit === true && role === "message") return [];
    const own =
      sampled === undefined ? textFormatSources(format, role, names) : isMapped(role) ? [{ field: role }] : [];
    const outer = WRAPPER_FIELDS[role].filter((field) => names.has(field) && field !== own[0]?.field);
    const status = role === "level" && isRequest ? [{ field: "status", scale: "status" } as const] : [];
    return [
      ...(names.has(JOURNAL_TEXT) ? JOURNAL_SOURCES[role].map((field) => ({ field })) : []),
      ...status,
      ...(role === "level" && format.hasMessageCodes === true
        ? [{ field: DEVICE_SEVERITY, scale: "syslog" } as const]
        : []),
      ...own,
      ...(role === "level" && names.has(XML_LEVEL) ? [{ field: XML_LEVEL }] : []),
      ...(role === "time" && sampled?.roles.epochKey !== undefined ? [{ key: sampled.roles.epochKey }] : []),
      ...(role === "time" && sampled?.roles.dateKey !== undefined ? [{ field: WRITTEN_TIME }] : []),
      ...(role === "level" && names.has(STATUS_IN_MESSAGE)
        ? [{ field: STATUS_IN_MESSAGE, scale: "status" } as const]
        : []),
      ...(role === "time" && sampled?.isAudit === true ? [{ field: AUDIT_TIME }] : []),
      ...(role === "time" && sampled?.hasAll(INSTANT_KEYS) === true ? [{ field: INSTANT }] : []),
      ...(role === "time" && sampled?.dateAndTime !== undefined ? [{ field: DATE_AND_TIME }] : []),
      ...(role === "level" && sampled !== undefined ? [OCSF_LEVEL] : []),
      ...(sampled === undefined ? [] : eventSources(role, sampled)),
      ...(sampled === undefined ? [] : keySources(role, sampled, own.length + outer.length === 0)),
      ...(role === "level" && sampled !== undefined && (sampled.isCloudfront || hasFractions(sampled, "status"))
        ? [WHOLE_STATUS]
        : []),
      ...(role === "message" && sampled?.hasMapBodies === true ? MAP_BODY_SOURCES : []),
      ...outer.map((field) => ({ field })),
      ...(role === "level" && ((own[0]?.field === "severity" && isSyslog) || sampled?.roles.levelWithin)
        ? [{ field: LEVEL_IN_MESSAGE }]
        : []),
    ];
  });
}

export function hasSeveralTimeKeys(format: Format): boolean {
  const operation = recordOperationOf(format);
  return operation !== undefined && [...SampledKeys.of(operation).types.values()].filter(isTime).length > 1;
}

/** Known keys that also name other times, such as the date of an invoice or the start of a process. */
const VAGUE_TIME_KEY = /^(?:date|start_?time)$/i;

/** Whether `_time` comes from one of several timestamp keys, and its name does not show that it is the time of the event. */
export function isTimeKeyGuessed(format: Format): boolean {
  const operation = recordOperationOf(format);
  if (operation === undefined || !hasSeveralTimeKeys(format)) return false;
  const sampled = SampledKeys.of(operation);
  const [key = ""] = canonicalOrigins(format)._time;
  const isKnown = [...eventSources("time", sampled), ...keySources("time", sampled, false)].some(
    (source) =>
      source.key === key && (source.when === undefined ? !VAGUE_TIME_KEY.test(key) : sampled.hasAll(source.when)),
  );
  return sampled.types.has(key) && key !== sampled.roles.epochKey && !isKnown && !EVENT_TIME.test(key);
}

/** The names of the keys and fields that supply each canonical column. A list is empty if the log has none. */
export type CanonicalOrigins = Readonly<Record<"_time" | "_level" | "_message", readonly string[]>>;

/** Returns the sources that a file's sample shows, in order. Records outside the sample may use others. */
export function canonicalOrigins(format: Format): CanonicalOrigins {
  return getOrCreate(knownOrigins, format, originsOf);
}

const knownOrigins = new WeakMap<Format, CanonicalOrigins>();

function originsOf(format: Format): CanonicalOrigins {
  const operation = recordOperationOf(format);
  const sampled = operation && SampledKeys.of(operation);
  const sources = sourcesOf(format);
  const nameOf = (source: Source): string => {
    if ("field" in source && source.field === WRITTEN_TIME)
      return sampled?.roles.clockKey === undefined ? (sampled?.roles.dateKey ?? "") : DATE_AND_TIME;
    if (!("key" in source)) return source.field.replace(/^(.*) in front$/, "$1 of the wrapper");
    return source.implies === undefined ? source.key : `${source.implies} by default`;
  };
  const others = format.others?.supply === "records" ? [] : (format.others?.formats ?? []);
  const { time, level, message } = byRole((role) => [
    ...new Set(sources[role].filter((source) => isSampled(source, role, sampled)).map(nameOf)),
    ...(format.others?.columns.test(`_${role}`) &&
    others.some((other) => canonicalOrigins(other)[`_${role}`].length > 0)
      ? ["the record's own format"]
      : []),
  ]);
  return { _time: time, _level: level, _message: message };
}
