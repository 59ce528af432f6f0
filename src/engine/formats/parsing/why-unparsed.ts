/** Explains why a line does not parse. */

import { fitWidth, safeText } from "../../../base/safe-text.js";
import { cleanText } from "../lines/clean-text.js";
import { isRequired, recordFieldsOf } from "../model/field-dependencies.js";
import { type Derivation, type FieldOperation, type Format, fieldNamed } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { runFieldProgram } from "./parse-line.js";

/** Maximum display width of the quoted text. */
const QUOTED_COLUMNS = 60;

/** Returns a printable description of the first parse failure. */
export function whyUnparsed(format: Format, line: Uint8Array): string {
  const failed = failedStepOf(format, line);
  const text = quoted(failed?.rest ?? Buffer.from(line).toString("latin1"));
  const wanted = failed === undefined ? undefined : wantedBy(failed.step, format);
  if (failed?.rest === "") return `expected ${wanted}, but the line ends`;
  if (wanted === undefined) return `it is ${text}`;
  return `expected ${wanted}, but found ${text}`;
}

const REST = "unread text";

/** Returns the first required step that fails, and the remaining text as Latin-1. It runs ever longer prefixes of the program. */
function failedStepOf(
  { others: _, ...format }: Format,
  line: Uint8Array,
): { readonly step: FieldOperation | Derivation; readonly rest: string } | undefined {
  const bare = { ...format, optional: [], derivations: [], fields: [...format.fields, fieldNamed(REST)] };
  let rest = latin1Of(cleanText(line, format.cleanup));
  for (const [index, step] of format.required.entries()) {
    const required: readonly FieldOperation[] = [...format.required.slice(0, index + 1), { kind: "rest", field: REST }];
    const row = runFieldProgram({ ...bare, required }, line, new Set([REST]));
    if (row === undefined) return { step, rest };
    const text = row.values.get(REST);
    rest = text instanceof Uint8Array ? latin1Of(text) : "-";
  }
  const step = format.derivations.find(
    (one, index, all) => isRequired(one) && !runFieldProgram({ ...bare, derivations: all.slice(0, index + 1) }, line),
  );
  return step && { step, rest };
}

const quoted = (latin1: string): string =>
  `"${fitWidth(safeText(Buffer.from(latin1, "latin1").toString("utf8").trim()), QUOTED_COLUMNS)}"`;

function wantedBy(step: FieldOperation | Derivation, format: Format): string | undefined {
  switch (step.kind) {
    case "json":
    case "logfmt": {
      const names = recordFieldsOf(step).filter((field) => field.isRequired === true);
      const keys = names.map(({ field }) => `"${field}"`).join(" and ");
      const record = step.kind === "json" ? "a JSON object" : "a line of key=value pairs";
      return keys === "" ? record : `${record} with ${keys}`;
    }
    case "csv":
      return `a line of ${step.columns.length} values`;
    case "literal":
      return JSON.stringify(step.text);
    default: {
      const own = "field" in step ? step.field : undefined;
      return own ?? nextField(step, format);
    }
  }
}

/** Returns the next named field, for a step that fills none. */
function nextField(step: FieldOperation | Derivation, { required }: Format): string | undefined {
  const after = required.slice(required.findIndex(({ kind }, at) => kind === step.kind && required[at] === step) + 1);
  return after.flatMap((operation) => ("field" in operation ? (operation.field ?? []) : []))[0];
}
