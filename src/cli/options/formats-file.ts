/**
 * `--formats FILE`: user-defined formats, each with sample lines. The samples are tested when the file is loaded, so
 * that a mistake is found before a query depends on it.
 */

import { isScalar, type Node } from "yaml";
import { type OnWarning, YamlFile } from "../../base/yaml-file.js";
import { nearestName } from "../../engine/front/display.js";
import {
  CUSTOM_NAME,
  customFormatString,
  detectionRequest,
  type FieldSet,
  type FieldSource,
  type FieldValue,
  FormatError,
  fieldNamed,
  formatByName,
  isTimeUnit,
  resolveFormat,
  runFieldProgram,
  TIME_UNITS,
} from "../../engine/front/formats.js";
import { checkFunctions } from "../../engine/front/sql.js";
import { computedField, declaredTime, fieldEntries, globsOf, hasSql, keysRead } from "./computed-entries.js";
import { sampleValues } from "./computed-samples.js";

export interface NamedFormat {
  readonly name: string;
  /** The definition, as `formatByName` and nodes accept it. Undefined for `format: auto`, which only adds fields. */
  readonly text: string | undefined;
  readonly computed?: FieldSet;
  /** For `format: auto` with a declared time: a definition for each kind of log that can have its key. */
  readonly timed?: readonly string[];
}

/** Returns the definitions among which detection chooses. */
export const definitionsOf = (formats: readonly NamedFormat[]): readonly string[] =>
  formats.flatMap(({ text, timed }) => text ?? timed ?? []);

const AUTO = "auto";
const KEYED_FORMATS = ["json", "logfmt", "csv"];

interface Sample {
  readonly line: Node;
  readonly bytes: Buffer;
  readonly expected: readonly (readonly [string, Node])[];
}

/** Throws a YamlError or a QueryError with the file name and line of a mistake. */
export function parseFormatsFile(path: string, content: string, onWarning?: OnWarning): readonly NamedFormat[] {
  const yaml = new YamlFile(path, content, onWarning);
  const { contents } = yaml;
  if (contents === null) return [];
  const entries = yaml.entries(contents, "a mapping from names to formats");
  const read = entries.map(([name, node]) => readFormat(yaml, name, node));
  const detection = detectionRequest(definitionsOf(read.map(({ format }) => format)));
  for (const { format, samples } of read) testComputed(yaml, format, samples, detection);
  return read.map(({ format }) => format);
}

function readFormat(
  yaml: YamlFile,
  name: string,
  node: Node,
): { readonly format: NamedFormat; readonly samples: readonly Sample[] } {
  if (!CUSTOM_NAME.test(name))
    throw yaml.mistake(node, `invalid format name "${name}"; use lowercase letters, digits, - and _`);
  const parts = new Map(yaml.entries(node, `"format" and "samples" for ${name}`));
  const unknown = [...parts].find(([key]) => !["format", "files", "fields", "samples"].includes(key));
  if (unknown !== undefined) {
    throw yaml.mistake(
      unknown[1],
      `unknown key "${unknown[0]}"; a format has "format", "files", "fields" and "samples"`,
    );
  }
  const definition = parts.get("format");
  if (definition === undefined)
    throw yaml.mistake(node, `${name} has no "format", such as re:(?<time>\\S+) (?<message>.*)`);
  const isAuto = yaml.text(definition) === AUTO;
  const all = fieldEntries(yaml, parts.get("fields"));
  const times = all.flatMap((entry) => declaredTime(yaml, entry) ?? []);
  const entries = all.filter((entry) => declaredTime(yaml, entry) === undefined);
  const samples = readSamples(yaml, parts.get("samples"));
  const files = parts.get("files");
  if (isAuto) {
    if (all.length === 0) throw yaml.mistake(node, `${name} has "format: auto", so it needs "fields" to add`);
    const fields = entries.map((entry) => computedField(yaml, entry));
    const computed = { name, fields, files: globsOf(yaml, files), isTested: samples.length > 0 };
    if (times.length === 0) return { format: { name, text: undefined, computed }, samples };
    if (files !== undefined)
      throw yaml.mistake(
        files,
        'a declared time applies to every log that has its key; move it to an entry without "files"',
      );
    const timed = KEYED_FORMATS.map((inner) => customFormatString({ name, sources: times, inner }));
    return { format: { name, text: undefined, computed, timed }, samples };
  }
  if (files !== undefined)
    throw yaml.mistake(files, '"files" needs "format: auto"; any other format applies to the files that it parses');
  const sources = [...times, ...entries.filter((entry) => !hasSql(entry)).map((entry) => readSource(yaml, entry))];
  const fields = entries.filter(hasSql).map((entry) => computedField(yaml, entry));
  if (samples.length === 0)
    throw yaml.mistake(
      parts.get("samples") ?? node,
      `${name} needs "samples": example lines with their expected values`,
    );
  const custom = { name, sources, inner: yaml.text(definition) };
  const text = customFormatString(custom);
  const resolved = testSamples(yaml, text, definition, samples, fields.length === 0);
  if (fields.length === 0) return { format: { name, text }, samples };
  const computed = { name, fields, isTested: true };
  return {
    format: { name, text: customFormatString({ ...custom, ...keysRead(computed, resolved) }), computed },
    samples,
  };
}

function readSource(yaml: YamlFile, [field, node]: readonly [string, Node]): FieldSource {
  if (isScalar(node)) return { field, from: yaml.text(node) };
  const parts = new Map(yaml.entries(node, `the key that becomes ${field}`));
  const from = parts.get("from");
  if (from === undefined)
    throw yaml.mistake(node, `${field} needs "from": its key in the log, or "sql": an expression`);
  const unitNode = parts.get("unit");
  // Without its unit, every value of the field would be off by a factor.
  const typo = [...parts].find(([key]) => nearestName(key, ["unit"]) !== undefined);
  if (unitNode === undefined && typo !== undefined)
    throw yaml.mistake(typo[1], `unknown key "${typo[0]}"; did you mean "unit"?`);
  warnOfUnknown(yaml, parts, "a field", ["from", "unit"]);
  const unit = unitNode === undefined ? undefined : yaml.text(unitNode);
  if (unit !== undefined && !isTimeUnit(unit)) {
    throw yaml.mistake(unitNode ?? node, `unknown unit "${unit}"; the units are ${Object.keys(TIME_UNITS).join(", ")}`);
  }
  return { field, from: yaml.text(from), ...(unit === undefined ? {} : { unit }) };
}

function warnOfUnknown(yaml: YamlFile, parts: ReadonlyMap<string, Node>, noun: string, keys: readonly string[]): void {
  for (const [key, value] of parts) {
    if (!keys.includes(key)) yaml.warn(value, `"${key}" has no effect; ${noun} has "${keys.join('" and "')}"`);
  }
}

function readSamples(yaml: YamlFile, node: Node | undefined): readonly Sample[] {
  const problem = '"samples" must be a list, where each item begins with "- line:"';
  return (node === undefined ? [] : yaml.items(node, problem)).map((sample) => {
    const parts = new Map(yaml.entries(sample, `"line" and "expect"`));
    const line = parts.get("line");
    if (line === undefined) throw yaml.mistake(sample, 'a sample needs a "line"');
    warnOfUnknown(yaml, parts, "a sample", ["line", "expect"]);
    const expect = parts.get("expect");
    const expected = expect === undefined ? [] : yaml.entries(expect, "a mapping from field names to values");
    return { line, bytes: Buffer.from(yaml.text(line)), expected };
  });
}

/** Returns the format of the samples. The keys of JSON and logfmt are inferred from all of them together. */
function testSamples(
  yaml: YamlFile,
  text: string,
  definition: Node,
  cases: readonly Sample[],
  testsValues: boolean,
): string {
  const bytes = Buffer.concat(cases.flatMap((one) => [one.bytes, Buffer.from("\n")]));
  const format = resolveSamples(yaml, text, definition, bytes);
  for (const { line, bytes: lineBytes, expected } of cases) {
    const names = new Set(expected.map(([name]) => name));
    const row = runFieldProgram(formatByName(format), new Uint8Array(lineBytes), names);
    if (row === undefined) throw yaml.mistake(line, "this line does not match the format");
    for (const [name, node] of testsValues ? expected : []) {
      const { type } = formatByName(format).fields.find((field) => field.name === name) ?? fieldNamed(name);
      expectValue(yaml, name, valueText(row.values.get(name) ?? null, type), type, node);
    }
  }
  return format;
}

/** `detection` chooses among all formats of the file. */
function testComputed(
  yaml: YamlFile,
  { text, computed }: NamedFormat,
  samples: readonly Sample[],
  detection: string,
): void {
  if (computed === undefined) return;
  checkFunctions(computed);
  if (samples.length === 0) return;
  const names = [
    ...computed.fields.map(({ name }) => name),
    ...samples.flatMap(({ expected }) => expected.map(([name]) => name)),
  ];
  const columns = [...new Set(names)];
  const rows = sampleValues(
    text ?? detection,
    computed,
    samples.map(({ bytes }) => bytes),
    columns,
  );
  for (const [index, { line, expected }] of samples.entries()) {
    const row = rows[index];
    if (row === undefined && expected.length > 0) throw yaml.mistake(line, "this line does not start a record");
    for (const [name, node] of expected) {
      const value = row?.[columns.indexOf(name)] ?? null;
      const type =
        typeof value === "number" ? "f64" : /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(`${value}`) ? "timestamp" : "string";
      expectValue(yaml, name, value === null ? null : String(value), type, node);
    }
  }
}

function expectValue(yaml: YamlFile, name: string, value: string | null, type: string, node: Node): void {
  const expectedValue = isScalar(node) && node.value === null ? null : yaml.text(node);
  if (!isSame(value, expectedValue, type))
    throw yaml.mistake(node, `${name} is ${JSON.stringify(value)}, not ${JSON.stringify(expectedValue)}`);
}

function resolveSamples(yaml: YamlFile, text: string, definition: Node, bytes: Uint8Array): string {
  try {
    return resolveFormat(text, { bytes, isWhole: true, referenceMs: 0 }).format;
  } catch (error) {
    if (error instanceof FormatError) throw yaml.mistake(definition, error.message);
    throw error;
  }
}

function valueText(value: FieldValue, type: string): string | null {
  if (value === null) return null;
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (type !== "timestamp" || typeof value !== "bigint") return String(value);
  const micros = String(value % 1000n)
    .padStart(3, "0")
    .replace(/^000$/, "");
  return new Date(Number(value / 1000n)).toISOString().replace("Z", `${micros}Z`);
}

function isSame(value: string | null, expectedValue: string | null, type: string): boolean {
  if (value === null || expectedValue === null || value === expectedValue) return value === expectedValue;
  if (type === "timestamp")
    return (
      Date.parse(value) ===
      Date.parse(/(?:Z|[+-]\d\d:?\d\d)$/.test(expectedValue) ? expectedValue : `${expectedValue}Z`)
    );
  return type === "f64" && Number(value) === Number(expectedValue);
}
