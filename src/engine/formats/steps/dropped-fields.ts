/**
 * Attributes the parser's failures to the fields of a format. This runs after the whole field program, because another step may
 * still supply the value, and only for a batch with failures.
 */

import type { Batch, Column } from "../../batches/batch.js";
import type { ScanFailures } from "../../batches/step.js";
import { inputsOf, outputsOf } from "../model/field-dependencies.js";
import type { Format } from "../model/format.js";
import { DroppedRows, type DropSource } from "./dropped-rows.js";

/** Adds the number of values that a step failed to read in the current batch. */
export type CountMalformed = (count: number, failures: ScanFailures) => void;

interface WatchedStep {
  readonly outputs: readonly string[];
  readonly sources: () => readonly DropSource[];
  /** The fields that depend on `outputs`. They are resolved at the first failure. */
  fields?: readonly ReportedField[];
}

/** A field, and the name of the value that holds its column. They differ for a copy. */
interface ReportedField {
  readonly name: string;
  readonly value: string;
}

export class DroppedFields {
  readonly #batch: Batch;
  readonly #rows: DroppedRows;
  /** The steps that failed in the current batch, in order. */
  readonly #failed: WatchedStep[] = [];

  constructor(batch: Batch) {
    this.#batch = batch;
    this.#rows = new DroppedRows(batch);
  }

  /**
   * Registers a step that fills `outputs`, which are fields or intermediate values. `sources` returns the text that the step has
   * read, which must stay valid until {@link report}.
   */
  watch(outputs: readonly string[], sources: () => readonly DropSource[]): CountMalformed {
    const step: WatchedStep = { outputs, sources };
    return (count, failures) => {
      failures.malformedFields += count;
      if (count > 0) this.#failed.push(step);
    };
  }

  /** Adds the values that are still NULL in the parsed rows. `columns` has the values that the program extracts. */
  report(format: Format, columns: ReadonlyMap<string, Column>, rows: number, failures: ScanFailures): void {
    if (this.#failed.length === 0) return;
    this.#rows.begin();
    for (const step of this.#failed.splice(0)) {
      step.fields ??= nearestFields(format, step.outputs);
      for (const { name, value } of step.fields) {
        const out = columns.get(value);
        if (out === undefined || out.isConstant === true) continue;
        for (const source of step.sources())
          this.#rows.add(name, source, this.#rows.find(source, out, source.mask ?? this.#batch.live, rows), failures);
      }
    }
  }
}

/**
 * Returns the fields among `values`, and the first fields that are derived from the others. A value is reported as its first copy,
 * whichever name the plan reads: all of them share one stored column, and thus its stored failures.
 */
function nearestFields({ fields, derivations }: Format, values: readonly string[]): readonly ReportedField[] {
  const names = new Set(fields.map(({ name }) => name));
  /** By name, the value that holds the column. */
  const reached = new Map(values.map((value) => [value, value]));
  for (const derivation of derivations) {
    if (!inputsOf(derivation).some((input) => reached.has(input) && !names.has(input))) continue;
    const copied = derivation.kind === "copy" ? reached.get(derivation.from) : undefined;
    for (const output of outputsOf(derivation)) reached.set(output, copied ?? output);
  }
  const expected = new Set(fields.flatMap(({ name, isSpeculative }) => (isSpeculative === true ? [] : name)));
  const all = [...reached].flatMap(([name, value]) => (expected.has(name) ? { name, value } : []));
  return all.filter(({ value }, index) => all.findIndex((other) => other.value === value) === index);
}
