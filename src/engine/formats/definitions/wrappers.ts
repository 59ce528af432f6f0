/**
 * Wrappers are prefixes or envelopes added to lines by a container runtime, a log viewer or syslog. A format string
 * such as `docker:combined` names the wrapper and then the inner format.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { sampleCache } from "../lines/sample-cache.js";
import { namesIn } from "../model/field-dependencies.js";
import {
  COMMON_FIELDS,
  type Derivation,
  type FieldOperation,
  type Format,
  fieldNamed,
  keepEmpty,
  mapStray,
  type RecordJoin,
} from "../model/format.js";
import { synonymsOf } from "../model/synonyms.js";
import type { Wrapper } from "../model/wrapper.js";
import { type InnerLines, innerTexts } from "../parsing/split-records.js";
import { wrapperReader } from "../parsing/unwrap-line.js";
import { withCleanup } from "./modifiers.js";

/** Plain text inside a wrapper becomes `message`, since `_raw` includes the wrapper. */
const withMessage = (plain: Format): Format => ({
  ...plain,
  optional: plain.required.length > 0 ? [] : [{ kind: "rest", field: "message" }],
  fields: [fieldNamed("message"), ...plain.fields.filter(({ name }) => name !== "message")],
});

/** Wraps a format. The inner format's field names take precedence. */
export function wrapFormat(wrapper: Wrapper, wrapped: Format): Format {
  const inner = wrapped.isPlain === true ? withMessage(wrapped) : wrapped;
  const { others, strays, messageFormats } = inner;
  const taken = namesIn(inner);
  const isTaken = (name: string): boolean => taken.has(name) || synonymsOf(name).some((other) => taken.has(other));
  /** Shadowed fields need another name, because the kernels have one column per name. */
  const renamed = (name: string): string => (isTaken(name) ? `${name} in front` : name);
  const fields = inner.fields.filter((field) => !COMMON_FIELDS.includes(field));
  const rejections = Object.entries(wrapper.rejections ?? {}).map(([name, pattern]) => [renamed(name), pattern]);
  const operations = wrapper.operations.map((operation) => renameFields(operation, renamed));
  const joins = joinOf(wrapper, inner);
  const isJoined = joins !== undefined && inner.joins === undefined;
  // A record may start with an empty line.
  const entered = isJoined ? operations.map(keepEmpty) : operations;
  const joined: readonly FieldOperation[] = isJoined ? [{ kind: "joined" }] : [];
  const format: Format = {
    name: `${wrapper.name}:${inner.name}`,
    description: `${wrapper.description} around: ${inner.description}`,
    required: [...entered, ...joined, ...inner.required],
    ...(joins === undefined ? {} : { joins }),
    optional: inner.optional,
    derivations: [...wrapper.derivations.map((derivation) => renameFields(derivation, renamed)), ...inner.derivations],
    fields: [...fields, ...wrapper.fields.filter(({ name }) => !isTaken(name)), ...COMMON_FIELDS],
    rejections: { ...inner.rejections, ...Object.fromEntries(rejections) },
    ...(wrapper.matchesProse === true && { matchesProse: true }),
    ...(wrapper.guess && { priority: "guessed", ...(inner.looseAfterPrefix && { loose: inner.looseAfterPrefix }) }),
    ...(inner.hasZone === true && { hasZone: true }),
    ...(inner.zone && { zone: inner.zone }),
    ...(others && { others: { ...others, formats: others.formats.map((other) => wrapFormat(wrapper, other)) } }),
    ...(strays && { strays: () => strays().map((stray) => mapStray(stray, (one) => wrapFormat(wrapper, one))) }),
    ...(messageFormats && { messageFormats }),
  };
  return inner.cleanup === undefined ? format : withCleanup(format, inner.cleanup);
}

const MAX_STREAM_FIELDS = 4;

/** All nested wrappers are removed before lines are joined. */
function joinOf(wrapper: Wrapper, inner: Format): RecordJoin | undefined {
  const { operations, streams, part, takesBareLines } = wrapper;
  const within = inner.joins;
  if (within !== undefined) {
    const all = [...within.streams, ...streams].slice(0, MAX_STREAM_FIELDS);
    return { ...within, wrapper: [...operations, ...within.wrapper], streams: all };
  }
  if (part === undefined && inner.startShapes === undefined) return undefined;
  return {
    wrapper: operations,
    streams,
    ...(part === undefined ? {} : { part }),
    ...(inner.startShapes === undefined ? {} : { startShapes: inner.startShapes }),
    ...(takesBareLines && { takesBareLines }),
  };
}

/** String properties of operations and derivations that are not field names. */
const OTHER_TEXTS: ReadonlySet<string> = new Set([
  ...["kind", "delimiter", "delimiters", "open", "close", "text", "layout", "whole", "follower", "pattern", "usual"],
]);

function renameFields<Part extends FieldOperation | Derivation>(part: Part, renamed: (name: string) => string): Part {
  const entries = Object.entries(part).map(([key, value]: [string, unknown]) => {
    if (key === "fields")
      return [key, (value as readonly FieldOperation[]).map((field) => renameFields(field, renamed))];
    return [key, typeof value === "string" && !OTHER_TEXTS.has(key) ? renamed(value) : value];
  });
  return Object.fromEntries(entries) as Part;
}

/** Continues parsing the rest of the line as a line of its own. */
export const enterRest = (field: string): readonly FieldOperation[] => [
  { kind: "rest", field },
  { kind: "enter", field },
];

/** A wrapper's operations are compiled once per identity, and detection tries the same wrappers on every file. */
const messageWrappers = new WeakMap<Format, Wrapper>();

/**
 * Turns everything before a format's `message` into a wrapper, since a syslog message can be a line of any other
 * format.
 */
export const messageWrapper = (format: Format): Wrapper => getOrCreate(messageWrappers, format, newMessageWrapper);

function newMessageWrapper(format: Format): Wrapper {
  const isMessage = (operation: FieldOperation): boolean => operation.kind === "rest" && operation.field === "message";
  return {
    name: format.name,
    description: format.description,
    operations: [
      ...format.required,
      ...format.optional.filter((operation) => !isMessage(operation)),
      ...enterRest("message"),
    ],
    derivations: format.derivations,
    streams: ["host", "app", "pid"],
    needsInnerFormat: true,
    matchesProse: true,
    isShared: true,
    fields: format.fields.filter((field) => !COMMON_FIELDS.includes(field)),
    ...(format.rejections === undefined ? {} : { rejections: format.rejections }),
  };
}

/** Tests whether the wrapper parses at least `count` of the lines. It reads no more of them than it takes to decide. */
export function wrapsAtLeast({ operations, streams }: Wrapper, lines: readonly Uint8Array[], count: number): boolean {
  const read = lines.length < count ? undefined : wrapperReader({ wrapper: operations, streams });
  let missing = count;
  for (let index = 0; missing > 0 && missing <= lines.length - index; index += 1) {
    const line = lines[index];
    if (line !== undefined && read?.(line) !== undefined) missing -= 1;
  }
  return missing <= 0;
}

/** By the name of a wrapper. Detection unwraps the same lines to choose a format, and again to find other formats. */
const knownTexts = sampleCache<Uint8Array, Map<string, readonly Uint8Array[]>>();

/** Returns the inner lines, with partial lines joined. Returns undefined for a wrapper that never splits a line. */
export const joinParts = (
  { operations, streams, part }: Wrapper,
  lines: readonly Uint8Array[],
): InnerLines | undefined => part && innerTexts({ wrapper: operations, streams, part }, lines);

/** Returns the inner lines, dropping those that the wrapper does not parse. */
export function unwrapLines(wrapper: Wrapper, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  const joined = joinParts(wrapper, lines);
  if (joined !== undefined) return joined.lines;
  const { name, operations } = wrapper;
  const read = wrapperReader({ wrapper: operations, streams: [] });
  return lines.flatMap((line) => {
    const byName = knownTexts.entries.get(line) ?? new Map<string, readonly Uint8Array[]>();
    const row = byName.has(name) ? undefined : read(line);
    const texts = byName.get(name) ?? (row === undefined ? [] : [new Uint8Array(row.text)]);
    knownTexts.entries.set(line, byName.set(name, texts));
    return texts;
  });
}
