/** Helpers for defining message log formats. */

import { outputsOf } from "../../model/field-dependencies.js";
import { type Derivation, type FieldOperation, type Format, fieldsNamed, type TimeLayout } from "../../model/format.js";
import { NO_LEVEL } from "../../model/levels.js";
import { WHOLE_MESSAGE } from "../../model/pick.js";
import type { Traits } from "../../model/traits.js";

/** Unlike in an access log, a dash is not a missing timestamp. It starts an item of a list or a rule. */
export const timeIn = (layout: TimeLayout): FieldOperation => ({
  kind: "time",
  layout,
  rejectsDash: true,
  field: "time",
});

export const TIME = timeIn("iso");
export const SPACES: FieldOperation = { kind: "spaces" };
export const LEVEL: FieldOperation = { kind: "level", field: "level" };
export const MESSAGE: FieldOperation = { kind: "rest", field: "message" };

export const text = (literal: string): FieldOperation => ({ kind: "literal", text: literal });
export const skip = (literal: string): FieldOperation => ({ kind: "skip", text: literal });
export const until = (delimiter: string, field: string | null): FieldOperation => ({ kind: "until", delimiter, field });
export const word = (delimiters: string, field: string | null): FieldOperation => ({
  kind: "until-any",
  delimiters,
  field,
});
export const bracketed = (field: string | null): FieldOperation => ({ kind: "bracketed", field });
export const optionalBracketed = (field: string | null, follower?: string): FieldOperation => ({
  kind: "bracketed",
  mayLack: true,
  field,
  ...(follower === undefined ? {} : { follower }),
});
/** A timestamp in a strftime pattern. */
export const strptime = (pattern: string, lastMonth?: number): FieldOperation =>
  timeIn(lastMonth === undefined ? { strptime: pattern } : { strptime: pattern, lastMonth });

/** Derivations that keep a field at the start of `_message` if it matches `pattern`. {@link LABEL_PARTS} are their outputs. */
export const keepLabel = (from: string, pattern: string, separator: string): readonly Derivation[] => [
  { kind: "match", from, pattern, field: "label" },
  { kind: "join-url", from: "label", query: "message", separator, url: "labeled" },
  { kind: "either", from: "labeled", other: "message", field: WHOLE_MESSAGE },
];
export const LABEL_PARTS = ["label", "labeled", WHOLE_MESSAGE];

/** Derives `level` from the value `letter`, which is the initial of a usual level or one of `levels`. */
export function levelByLetter(...levels: readonly string[]): Pick<MessageLog, "derivations" | "parts"> {
  const names = Object.fromEntries(["FATAL", "ERROR", "WARNING", "INFO", ...levels].map((name) => [name[0], name]));
  return { derivations: [{ kind: "named", from: "letter", field: "level", names }], parts: ["letter"] };
}

/** Gives a log without levels the column that it has as `plain`. */
export const NULL_LEVEL: Derivation = { kind: "pick", as: "text", sources: [], field: "level" };

/** Derives `time` from the values `date part` and `clock part`. `pattern` has a space between them. */
export const timeOfParts = (pattern: string): readonly Derivation[] => [
  { kind: "join-url", from: "date part", query: "clock part", separator: " ", url: "both parts" },
  { kind: "time-within", from: "both parts", layout: { strptime: pattern }, reach: 2, field: "time" },
];

/** The definition of a message log format. */
export interface MessageLog extends Traits {
  readonly name: string;
  readonly description: string;
  readonly sample: string;
  readonly required: readonly FieldOperation[];
  /** Defaults to a possibly empty message. */
  readonly optional?: readonly FieldOperation[];
  readonly derivations?: readonly Derivation[];
  /** Intermediate values that are not exposed as fields. */
  readonly parts?: readonly string[];
  /**
   * See {@link Format.startShapes}. If the line starts with a timestamp, optionally in brackets, this defaults to its shape.
   */
  readonly startShapes?: readonly string[];
}

/** Accepts any date separator, as in `2026/03/02`. */
const ISO_SHAPE = "dddd?dd?dd?dd:dd";

/** A message that starts like this is the rest of a 12-hour timestamp. */
export const MERIDIEM = /^[AP]M\b/i;

function shapesOf([first, second]: readonly FieldOperation[]): readonly string[] | undefined {
  if (first === TIME) return [ISO_SHAPE];
  return first?.kind === "literal" && first.text === "[" && second === TIME
    ? [`[${ISO_SHAPE.slice(0, -1)}`]
    : undefined;
}

/** Builds a format. Fields are in line order, followed by derived fields and then the message. */
export function messageLog(log: MessageLog): Format {
  const { required, optional = [MESSAGE], derivations = [], parts = [], rejections = {}, ...traits } = log;
  const taken = [...required, ...optional].flatMap((operation) =>
    "field" in operation && operation.field !== null ? [operation.field] : [],
  );
  const names = new Set([...taken, ...derivations.flatMap(outputsOf)].filter((name) => !parts.includes(name)));
  const startShapes = log.startShapes ?? shapesOf(required);
  const hasMessage = names.delete("message");
  return {
    ...traits,
    required,
    optional,
    derivations,
    fields: fieldsNamed(...names, ...(hasMessage ? ["message"] : [])),
    rejections: { ...(taken.includes("level") && { level: NO_LEVEL }), severity: NO_LEVEL, ...rejections },
    ...(startShapes === undefined ? {} : { startShapes }),
  };
}
