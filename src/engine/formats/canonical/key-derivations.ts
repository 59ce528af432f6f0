/** The derivations for keys whose values need more than a pick: timestamps in parts or in a layout, and message templates. */

import { layoutOf } from "../../time/date-layouts.js";
import { VALUE_REACH } from "../../time/date-values.js";
import type { Derivation, Format } from "../model/format.js";
import {
  FILLED_MESSAGE,
  type PickDerivation,
  RECORD_TEXT,
  type Roles,
  TEMPLATE_KEYS,
  WRITTEN_TIME,
} from "../model/pick.js";
import { recordOperationOf } from "./sampled-keys.js";

const textOf = (key: string, field: string): PickDerivation => ({
  kind: "pick",
  as: "text",
  sources: [{ key }],
  field,
});

/** Computes {@link WRITTEN_TIME}, if the roles have a `dateKey`. */
export function writtenTimeOf(roles: Roles = {}): readonly Derivation[] {
  const { dateKey, clockKey, zoneKey, layout: name, otherLayout, month } = roles;
  if (dateKey === undefined) return [];
  const [from, field, layout] = ["written timestamp", WRITTEN_TIME, layoutOf(name ?? "any", month)];
  const parts: readonly Derivation[] =
    clockKey === undefined
      ? [textOf(dateKey, from)]
      : [
          textOf(dateKey, "written date"),
          textOf(clockKey, "written clock"),
          { kind: "join-url", from: "written date", query: "written clock", separator: " ", url: from },
        ];
  if (otherLayout !== undefined) {
    return [
      ...parts,
      { kind: "time-within", from, layout, reach: VALUE_REACH, field: "first layout" },
      { kind: "time-within", from, layout: layoutOf(otherLayout, month), reach: VALUE_REACH, field: "other layout" },
      { kind: "pick", as: "time", sources: [{ field: "first layout" }, { field: "other layout" }], field },
    ];
  }
  if (zoneKey === undefined) return [...parts, { kind: "time-within", from, layout, reach: VALUE_REACH, field }];
  return [
    ...parts,
    textOf(zoneKey, "written zone"),
    { kind: "time-in-zone", from, other: "written zone", ...(name !== undefined && { layout }), field },
  ];
}

/** Joins seconds with their nanoseconds, which are first padded to nine digits. */
export const timeOfInstant = (seconds: string, nanoseconds: string, field: string): readonly Derivation[] => [
  { kind: "join-url", from: seconds, query: nanoseconds, separator: "00000000", url: "padded instant" },
  { kind: "match", from: "padded instant", pattern: String.raw`\d{10,}(\d{9})$`, field: "nine digits" },
  { kind: "join-url", from: seconds, query: "nine digits", separator: ".", url: field },
];

/** Returns the key of Serilog's message templates, unless the log also has the rendered messages. */
export function templateKeyOf(format: Format): string | undefined {
  const operation = recordOperationOf(format);
  const has = (key: string): boolean =>
    operation?.kind === "json" && operation.fields.some(({ field }) => field === key);
  return [...TEMPLATE_KEYS].find(([key, rendered]) => has(key) && !has(rendered))?.[0];
}

/** Whether a log is Serilog's, so that any record may have a template, even if the sample has only rendered messages. */
export function mayHaveTemplates(format: Format): boolean {
  const operation = recordOperationOf(format);
  const keys = ["@t", ...[...TEMPLATE_KEYS].flat()];
  return operation?.kind === "json" && operation.fields.some(({ field }) => keys.includes(field));
}

/** The intermediate value behind {@link FILLED_MESSAGE}. */
export const FILLED_TEMPLATE = `${FILLED_MESSAGE} of the record`;

export const filledTemplateOf = (key: string): readonly Derivation[] => [
  textOf(key, "template text"),
  { kind: "pick", as: "text", sources: [{ field: RECORD_TEXT }], field: "template values" },
  { kind: "fill-template", from: "template text", other: "template values", field: FILLED_TEMPLATE },
];
