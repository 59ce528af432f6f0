/**
 * Lines with something put in front of them, or around them: by a container runtime, by a tool that shows the logs of several
 * containers, by syslog. A text such as `docker:combined` names the wrapper, then the format of what is inside.
 */

import {
  COMMON_FIELDS,
  type Derivation,
  type FieldOperation,
  type FieldSpec,
  type Format,
  keepEmpty,
  namesIn,
  type RecordJoin,
} from "./format.js";
import { FormatError } from "./format-error.js";
import { textsInside } from "./interpreter/join-texts.js";
import { isOwn } from "./own-formats.js";
import { PLAIN } from "./plain.js";
import { synonymsOf } from "./synonyms.js";

export interface Wrapper {
  /** What stands before the colon in the name of a format: `docker` in `docker:combined`. */
  readonly name: string;
  readonly description: string;
  /** Takes what is in front of a line, and ends with an `enter`: the format inside begins there. */
  readonly operations: readonly FieldOperation[];
  readonly derivations: readonly Derivation[];
  /** Fields that tell whose lines they are, and how a line is told that goes on in the next: see `RecordJoin`. */
  readonly streams: readonly string[];
  readonly part?: RecordJoin["part"];
  /** What it knows of a line. A field inside that has one of these names, or a synonym, hides it. */
  readonly fields: readonly FieldSpec[];
  readonly unlikely?: Readonly<Record<string, RegExp>>;
  /** How its lines look, for detection. It runs on the first lines of a file. */
  readonly looksLike?: RegExp;
}

/** A wrapper may be within a wrapper, as when syslog takes the lines of Docker. */
export const MAX_WRAPPERS = 4;

const WRAPPED =
  /^(own:[a-z][a-z0-9_-]*(?:\?[^:]*)?|docker|cri|compose|kubectl|stern|timestamps|syslog-iso|syslog5424|syslog:\d{4}-\d\d|syslog(?!:\d)):(.*)$/is;

/** The text of a format within a wrapper. */
export interface WrappedText {
  /** `docker`, `syslog:2024-11`; or `syslog` where nobody has looked at the file yet. */
  readonly outer: string;
  readonly inner: string;
}

/** Undefined for a text that names no wrapper. `syslog:2024-11` alone is syslog itself. */
export function wrappedText(text: string): WrappedText | undefined {
  const [, outer, inner] = WRAPPED.exec(text) ?? [];
  return outer === undefined || inner === undefined
    ? undefined
    : { outer: isOwn(outer) ? outer : outer.toLowerCase(), inner };
}

/** All wrappers of a text, as they are written, and what is inside. */
export function withoutWrappers(text: string): { readonly wrappers: string; readonly inner: string } {
  let inner = text;
  for (let next = wrappedText(inner); next !== undefined; next = wrappedText(inner)) inner = next.inner;
  return { wrappers: text.slice(0, text.length - inner.length), inner };
}

/** Throws a {@link FormatError}. */
export function requireFewWrappers(text: string): void {
  let inner: string | undefined = text;
  for (let count = 0; inner !== undefined; count += 1) {
    if (count > MAX_WRAPPERS) {
      throw new FormatError(
        "bad-text",
        `A format has ${MAX_WRAPPERS} wrappers such as docker: at most, and this one more`,
      );
    }
    inner = wrappedText(inner)?.inner;
  }
}

/** Within a wrapper a text is a field: `_raw` is the whole line, with what is in front. */
const TEXT: Format = {
  ...PLAIN,
  optional: [{ kind: "rest", field: "message" }],
  fields: [{ name: "message", type: "string", description: "the text" }, ...COMMON_FIELDS],
};

/** The format of lines of `wrapped` within a wrapper. Names of the inner format's fields come first. */
export function wrapFormat(wrapper: Wrapper, wrapped: Format): Format {
  const inner = wrapped === PLAIN ? TEXT : wrapped;
  const taken = namesIn(inner);
  const isTaken = (name: string): boolean => taken.has(name) || synonymsOf(name).some((other) => taken.has(other));
  /** What is hidden needs another name: the kernels have one column for each. */
  const renamed = (name: string): string => (isTaken(name) ? `${name} in front` : name);
  const fields = inner.fields.filter((field) => !COMMON_FIELDS.includes(field));
  const unlikely = Object.entries(wrapper.unlikely ?? {}).map(([name, pattern]) => [renamed(name), pattern]);
  const operations = wrapper.operations.map((operation) => renameFields(operation, renamed));
  const joins = joinOf(wrapper, inner);
  const isJoined = joins !== undefined && inner.joins === undefined;
  // A record may begin with a line without text.
  const entered = isJoined ? operations.map(keepEmpty) : operations;
  const joined: readonly FieldOperation[] = isJoined ? [{ kind: "joined" }] : [];
  return {
    name: `${wrapper.name}:${inner.name}`,
    description: `${wrapper.description} around: ${inner.description}`,
    required: [...entered, ...joined, ...inner.required],
    ...(joins === undefined ? {} : { joins }),
    optional: inner.optional,
    derivations: [...wrapper.derivations.map((derivation) => renameFields(derivation, renamed)), ...inner.derivations],
    fields: [...fields, ...wrapper.fields.filter(({ name }) => !isTaken(name)), ...COMMON_FIELDS],
    unlikely: { ...inner.unlikely, ...Object.fromEntries(unlikely) },
  };
}

const MAX_STREAM_FIELDS = 4;

/** Within wrappers in wrappers all of them are taken off before lines are joined. */
function joinOf(wrapper: Wrapper, inner: Format): RecordJoin | undefined {
  const { operations, streams, part } = wrapper;
  const within = inner.joins;
  if (within !== undefined) {
    const all = [...within.streams, ...streams].slice(0, MAX_STREAM_FIELDS);
    return { ...within, wrapper: [...operations, ...within.wrapper], streams: all };
  }
  if (part === undefined && inner.begins === undefined) return undefined;
  return {
    wrapper: operations,
    streams,
    ...(part === undefined ? {} : { part }),
    ...(inner.begins === undefined ? {} : { begins: inner.begins }),
  };
}

/** Of the texts in operations and derivations, those that name no field. */
const OTHER_TEXTS: ReadonlySet<string> = new Set([
  ...["kind", "delimiter", "delimiters", "open", "close", "text", "layout", "whole", "follower"],
]);

function renameFields<Part extends FieldOperation | Derivation>(part: Part, renamed: (name: string) => string): Part {
  const entries = Object.entries(part).map(([key, value]: [string, unknown]) => {
    if (key === "fields")
      return [key, (value as readonly FieldOperation[]).map((field) => renameFields(field, renamed))];
    return [key, typeof value === "string" && !OTHER_TEXTS.has(key) ? renamed(value) : value];
  });
  return Object.fromEntries(entries) as Part;
}

/** Goes on within what is left of the line, as if that were a line of its own. */
export const enterRest = (field: string): readonly FieldOperation[] => [
  { kind: "rest", field },
  { kind: "enter", field },
];

/** What a format has in front of its `message`, as a wrapper: a message of syslog may be a line of any other format. */
export function messageWrapper(format: Format): Wrapper {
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
    fields: format.fields.filter((field) => !COMMON_FIELDS.includes(field)),
    ...(format.unlikely === undefined ? {} : { unlikely: format.unlikely }),
  };
}

/** The lines within a wrapper's lines; those that are not of the wrapper are left out. */
export const unwrapLines = (
  { operations, streams, part }: Wrapper,
  lines: readonly Uint8Array[],
): readonly Uint8Array[] =>
  textsInside({ wrapper: operations, streams, ...(part === undefined ? {} : { part }) }, lines);
