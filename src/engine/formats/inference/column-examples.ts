/** The columns that `logmr detect` lists: those of a format, and the fields inside the text of its records. */

import { withCanonicalFields } from "../canonical/canonical-fields.js";
import { mayEmbed, withEmbeddedKeys } from "../definitions/embedded-keys.js";
import { formatByName } from "../definitions/formats.js";
import { recordSpecOf } from "../definitions/record-formats.js";
import type { Format } from "../model/format.js";
import type { EmbeddedKey } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { mayBeNumeric } from "../model/standard-fields.js";
import { type FieldExample, fieldExamples, textsOfFields } from "../parsing/field-examples.js";
import { areNumbers, typeOfValues } from "./column-types.js";

type Lines = readonly Uint8Array[];

export interface ColumnExample extends FieldExample {
  readonly isInText?: boolean;
}

const MAX_NAMES = 50;
/** Only nominates a name, as in `route=`, `"route":` and `, route: `. The kernels decide whether it is a field. */
const NAME = /(?<![\w.?&/-])([A-Za-z][\w.]{0,63})=|"([A-Za-z][\w.]{0,63})": ?[^\s{]|[,;'"] ([A-Za-z]\w{0,63}): /g;

/** Returns the most frequent names that may be fields inside text. */
function namesInText(format: Format, lines: Lines): readonly string[] {
  const found = new Map<string, { readonly name: string; readonly count: number }>();
  for (const line of lines) {
    for (const [, ...groups] of latin1Of(line).matchAll(NAME)) {
      const written = groups.join("");
      const { name = written, count = 0 } = found.get(written.toLowerCase()) ?? {};
      found.set(written.toLowerCase(), { name, count: count + 1 });
    }
  }
  for (const { name } of format.fields) found.delete(name.toLowerCase());
  return [...found.values()]
    .sort((left, right) => right.count - left.count)
    .slice(0, MAX_NAMES)
    .flatMap(({ name }) => (mayEmbed(format, name) ? name : []));
}

function fieldsInText(text: string, lines: Lines): readonly ColumnExample[] {
  const names = namesInText(formatByName(text), lines);
  if (names.length === 0) return [];
  const formatWith = (keys: readonly EmbeddedKey[]): Format =>
    withCanonicalFields(formatByName(withEmbeddedKeys(text, keys)));
  const texts = textsOfFields(formatWith(names.map((name) => ({ name, type: "string" }))), lines, names);
  const typed = formatWith([...texts].map(([name, values]) => ({ name, type: typeOfValues(name, values) })));
  return fieldExamples(typed, lines)
    .filter(({ name, example }) => texts.has(name) && example !== null)
    .map((field) => ({ ...field, isInText: true }));
}

/** `lines` are a sample of a file in the format `text`. */
export function columnExamples(text: string, lines: Lines): readonly ColumnExample[] {
  const format = formatByName(text);
  const own = fieldExamples(format, lines);
  if (recordSpecOf(text) !== undefined) return own;
  const untyped = own.flatMap(({ name, type }) => (type === "string" && mayBeNumeric(name) ? name : []));
  const texts = textsOfFields(format, lines, untyped);
  const typed = own.map(
    (field): ColumnExample =>
      areNumbers(field.name, texts.get(field.name) ?? []) ? { holds: "numbers", ...field } : field,
  );
  return [...typed, ...fieldsInText(text, lines)];
}
