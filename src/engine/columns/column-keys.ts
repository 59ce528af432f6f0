/**
 * Names stored columns by what determines their values, apart from the text. The *layout* covers how the text divides into
 * records and which of them parse. A column's key covers the steps that produce it, so a widened type changes only its own key.
 */

import { digestOf } from "../../base/digest.js";
import { canonicalValue, RECORD_ZONE, withCanonicalFields } from "../formats/canonical/canonical-fields.js";
import { recordOperationOf } from "../formats/canonical/sampled-keys.js";
import { skipsNuls, splitsAtNuls } from "../formats/lines/nul-runs.js";
import { inputsOf, isRequired, neededNames, outputsOf } from "../formats/model/field-dependencies.js";
import type { Derivation, FieldOperation, Format, KeyedField } from "../formats/model/format.js";
import { keysOf, pathsOf } from "../formats/model/pick.js";
import { supplies } from "../formats/model/supplied-columns.js";
import { resolveField } from "../formats/model/synonyms.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import { isConverted } from "../operators/other-format-reader.js";
import { hasSampleChecks } from "../operators/sample-checks.js";
import { hasTimeChecks } from "../operators/time-checks.js";

const KEY_DIGITS = 16;
/** These derivations change the column that they read, and so every other name for it. */
const IN_PLACE: readonly Derivation["kind"][] = ["without-port", "continued", "joined-text"];
const ALIASES: readonly Derivation["kind"][] = ["copy", "same", ...IN_PLACE];
/** Increment these when the same text yields other fields, so that stored columns are not reused. */
const EMBEDDED_SYNTAX = 2;
const LOGFMT_SYNTAX = 2;
const CLIENT_SYNTAX = 2;
const TRACE_SYNTAX = 2;
const ORIGINS = ["_file", "_node", RECORD_ZONE];

const keyOf = (description: unknown): string => digestOf(JSON.stringify(description)).slice(0, KEY_DIGITS);

const distinctPaths = (paths: readonly (readonly string[])[]): readonly string[] =>
  [...new Set(paths.map((path) => JSON.stringify(path)))].sort();

const pathsOfField = ({ path, others = [] }: KeyedField): readonly string[] => distinctPaths([path, ...others]);

/** Describes an operation without the fields of a record that are not among `names`. */
function narrowed(operation: FieldOperation, names: ReadonlySet<string>): unknown {
  if (operation.kind === "csv")
    return {
      ...operation,
      columns: operation.columns.map((column) => (column && names.has(column.field) ? column : null)),
    };
  if (operation.kind !== "json" && operation.kind !== "logfmt") return operation;
  const fields = operation.fields.filter(({ field }) => names.has(field));
  return [
    operation.kind,
    fields.map((one) => [one.field, one.conversion, one.isRequired, one.guessed, pathsOfField(one)]),
  ];
}

function describeLayout(format: Format): unknown {
  const { required, derivations, startShapes, joins, cleanup, zone } = format;
  const needed = neededNames(format, new Set());
  const operations = required.map((operation) => narrowed(operation, needed));
  const nuls = [skipsNuls(format), splitsAtNuls(format)];
  return [operations, derivations.filter(isRequired), format.elements ?? startShapes, joins, cleanup, zone, nuls];
}

/** The steps of one format that run for a set of fields. */
class RunningSteps {
  readonly format: Format;
  readonly #derivations: readonly Derivation[];
  readonly #conflicts: unknown;

  constructor(base: Format, names: readonly string[]) {
    this.format = withCanonicalFields(base);
    const needed = neededNames(this.format, new Set(names.map((name) => this.#resolve(name))));
    this.#derivations = this.format.derivations.filter((step) => outputsOf(step).some((name) => needed.has(name)));
    this.#conflicts = this.format.required.map((operation) => this.#conflictsIn(operation, needed));
  }

  /** Returns the steps that produce a field, and the names of all values that they read. */
  describe(name: string): { readonly steps: unknown; readonly inputs: ReadonlySet<string> } {
    let field = this.#resolve(name);
    const inputs = new Set([field]);
    const used: Derivation[] = [];
    for (const step of this.#derivations.toReversed()) {
      if (!outputsOf(step).some((output) => inputs.has(output))) continue;
      if (step.kind === "copy" && used.length === 0) {
        inputs.clear();
        field = step.from;
      } else used.push(step);
      for (const input of inputsOf(step)) inputs.add(input);
    }
    const changes = this.#derivations.filter(
      (step, index) => IN_PLACE.includes(step.kind) && inputs.has(this.#sourceOf(index)),
    );
    const { required, optional, fields } = this.format;
    const operations = [...required, ...optional].map((operation) => narrowed(operation, inputs));
    const types = [...inputs].map((input) => fields.find((one) => one.name === input)?.type);
    const syntax = [
      ...(used.some(({ kind }) => kind === "embedded") ? [EMBEDDED_SYNTAX] : []),
      ...(required.some(({ kind }) => kind === "logfmt") ? [{ logfmt: LOGFMT_SYNTAX }] : []),
      ...(used.some(({ kind }) => kind === "client") ? [{ client: CLIENT_SYNTAX }] : []),
      ...(used.some(({ kind }) => kind === "exception") ? [{ trace: TRACE_SYNTAX }] : []),
    ];
    return { steps: [field, used, changes, operations, types, this.#conflicts, ...syntax], inputs };
  }

  #resolve(name: string): string {
    return resolveField(this.format.fields, name)?.name ?? name;
  }

  /** Returns the first name of the column that a derivation reads. */
  #sourceOf(index: number): string {
    return this.#derivations
      .slice(0, index)
      .reduceRight(
        (name, step) => (ALIASES.includes(step.kind) && outputsOf(step).includes(name) ? (step.from ?? name) : name),
        this.#derivations[index]?.from ?? "",
      );
  }

  /** A path has only one slot (see record-steps.ts), so fields and picked keys whose paths overlap affect each other. */
  #conflictsIn(operation: FieldOperation, needed: ReadonlySet<string>): unknown {
    if (operation.kind !== "json" && operation.kind !== "logfmt") return [];
    const picks = operation === recordOperationOf(this.format) ? this.#derivations : [];
    const keys = new Set(picks.flatMap((step) => (step.kind === "pick" ? step.sources.flatMap(keysOf) : [])));
    const fields = operation.fields.filter(({ field }) => needed.has(field)).map(pathsOfField);
    const texts = new Set(fields.map(String));
    const picked = [...keys].map((key) => distinctPaths(operation.kind === "json" ? pathsOf(key) : [[key]]));
    const all = [...fields, ...picked.filter((paths) => !texts.has(String(paths)))];
    const uses = new Map<string, number>();
    for (const path of all.flat()) uses.set(path, (uses.get(path) ?? 0) + 1);
    return all.filter((paths) => paths.some((path) => uses.get(path) !== 1));
  }
}

export interface ColumnKeys {
  readonly layout: string;
  /** Returns undefined if the values depend on the file or the node. */
  keyOf(name: string): string | undefined;
}

/** `parser` was compiled for `format` and the fields in `names`. `readsAll` is set for `FROM records()`. */
export function columnKeys(
  format: Format,
  names: readonly string[],
  parser: FieldColumns,
  readsAll: boolean,
  takesTimedRows = false,
): ColumnKeys {
  const main = new RunningSteps(format, names);
  const others = format.others?.supply === "records" && !readsAll ? undefined : format.others;
  const supplied = names.filter((name) => others?.columns.test(name)).sort();
  const parsers = others?.formats.map((other) => new RunningSteps(other, supplied)) ?? [];
  /** See other-format-reader.ts. Other formats write to a column under each of its names that the plan reads. */
  const describeOthers = (name: string): unknown => {
    const column = parser.find(name);
    const aliases = supplied.filter((other) => parser.find(other) === column);
    const isLevel = column === parser.find(canonicalValue("_level"));
    if (others === undefined || (aliases.length === 0 && !isLevel)) return null;
    const within = [others.within?.text, isLevel ? others.within?.level : undefined];
    return [
      supplied.length > 0,
      within.map((value) => value && parser.find(value) && main.describe(value).steps),
      parsers.map((other) =>
        aliases.map(
          (alias) =>
            supplies(others, other.format, alias) && [
              other.describe(alias).steps,
              others.typed?.includes(alias) === true,
              ...(isConverted(format, other.format, alias) ? ["converted"] : []),
            ],
        ),
      ),
    ];
  };
  return {
    layout: keyOf([
      others?.supply,
      [main, ...parsers].map((one) => describeLayout(one.format)),
      ...(format.traceJoin === undefined ? [] : ["adaptive"]),
      ...(takesTimedRows ? ["timed rows"] : []),
      // The findings of the checks are stored with the columns.
      ...(hasSampleChecks(format) ? ["checked"] : []),
      ...(hasTimeChecks(format) ? ["times checked"] : []),
    ]),
    keyOf(name) {
      const { steps, inputs } = main.describe(name);
      return ORIGINS.some((origin) => inputs.has(origin)) ? undefined : keyOf([steps, describeOthers(name)]);
    },
  };
}
