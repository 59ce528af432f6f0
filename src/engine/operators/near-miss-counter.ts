/** Counts the near misses among the rows of each batch. See near-miss-rules.ts. */

import { lazy } from "../../base/lazy.js";
import { type DroppedValues, MAX_COLUMN_LENGTH, mergeDropped } from "../../job/dropped-values.js";
import type { NearMissCause } from "../../job/near-miss-notes.js";
import type { Batch, Column } from "../batches/batch.js";
import { noFailures, type ScanFailures } from "../batches/step.js";
import { leastExample } from "../formats/steps/dropped-rows.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES, VECTOR } from "../kernels/layout.js";
import type { Expression } from "../plan.js";
import { fieldsOf } from "./dictionaries/string-uses.js";
import { ExpressionCompiler, type FieldSource } from "./expressions.js";
import type { NearMissRule } from "./near-miss-rules.js";

interface Condition {
  /** The names of the fields that it reads. */
  readonly fields: readonly string[];
  /** Clears `live` in the rows that fail it. */
  readonly apply: (rows: number) => void;
}

interface CompiledRule {
  readonly rule: NearMissRule;
  readonly conditions: readonly Condition[];
  readonly isRejected: readonly Condition[];
  /** The column whose values are examples. */
  readonly examples: Column | undefined;
}

/** Stored columns do not show these near misses, so a scan reads the text of the blocks that may have some. */
const NEED_TEXT: readonly NearMissCause[] = ["unparsed", "repeated", "foreign"];

/** Returns the name under which a user knows a field. */
const shownName = (field: string): string =>
  Buffer.from(field.replace(/^record /, "_").slice(0, MAX_COLUMN_LENGTH)).toString();

export class NearMissCounter {
  readonly #batch: Batch;
  readonly #fields: FieldSource;
  readonly #rules: readonly CompiledRule[];
  /** One byte per row each. The first two are valid only while `#hasMarks` is set, and `foreign` while `#hasForeign` is. */
  readonly #flags: Readonly<Record<"parsed" | "unparsed" | "foreign" | "live", Address>>;
  #hasMarks = false;
  #hasForeign = false;
  /** The subject of the current rule in the rows that passed its first test. It is empty in the others, which then cost little. */
  readonly #text: Column;

  constructor(batch: Batch, fields: FieldSource, rules: readonly NearMissRule[]) {
    this.#batch = batch;
    this.#fields = fields;
    this.#flags = batch.shared("near miss flags", () => {
      const flags = (): Address => batch.storeBytes(new Uint8Array(BATCH_ROWS));
      return { parsed: flags(), unparsed: flags(), foreign: flags(), live: flags() };
    });
    this.#text = batch.shared("near miss text", () => batch.newColumn("string"));
    this.#rules = rules.map((rule) => {
      const { cause, subject, near, conditions, isRejected } = rule;
      const column = subject === undefined ? undefined : fields.column(subject, "string");
      const compile = (test: Expression, isFirst = false): Condition => this.#compile(test, subject, isFirst);
      const isMarked = cause === "unparsed" || cause === "foreign";
      const [first, ...others] = [
        ...(near && column ? [this.#compileNear(rule, column)] : []),
        ...(isMarked ? [{ fields: [], apply: () => undefined }] : []),
        ...conditions.map((test, index) => compile(test, index === 0 && near === undefined && !isMarked)),
      ];
      return {
        rule,
        conditions: first === undefined ? [] : [column ? this.#narrowing(first, column) : first, ...others],
        isRejected: isRejected === undefined ? [] : [compile(isRejected)],
        examples: rule.column === "" ? undefined : column,
      };
    });
  }

  counts(cause: NearMissCause): boolean {
    return this.#rules.some(({ rule }) => rule.cause === cause);
  }

  /**
   * Call this for a batch whose records did not all parse, while `live` marks those that did. `ignored` marks the lines that are not
   * records, such as comments. Without it, all other rows are such lines.
   */
  markParsed(rows: number, ignored: Address | undefined): void {
    const { call } = this.#batch.kernels;
    const { parsed, unparsed } = this.#flags;
    call.copyMemory(parsed, this.#batch.live, rows);
    if (ignored === undefined) call.clearMemory(unparsed, BATCH_ROWS);
    else {
      call.copyMemory(unparsed, this.#batch.live, rows);
      call.invertLive(unparsed, ignored, rows);
    }
    this.#hasMarks = true;
  }

  /** Call this after {@link markParsed}, while `live` marks the stray records. They count as parsed. */
  markStrays(rows: number): void {
    const { bytes } = this.#batch.kernels.memory;
    const strays = bytes.subarray(this.#batch.live, this.#batch.live + rows);
    for (let row = strays.indexOf(1); row >= 0; row = strays.indexOf(1, row + 1)) {
      bytes[this.#flags.parsed + row] = 1;
      bytes[this.#flags.unparsed + row] = 0;
    }
  }

  /** Call this while `live` marks the rows that are not in the format of their log. */
  markForeign(rows: number): void {
    this.#batch.kernels.call.copyMemory(this.#flags.foreign, this.#batch.live, rows);
    this.#hasForeign = true;
  }

  /** Adds the near misses of a batch to `failures`. Call it before the filter. */
  count(rows: number, failures: ScanFailures): void {
    failures.dropped = mergeDropped(failures.dropped, this.find(rows));
  }

  /**
   * Returns the near misses of a batch, and leaves `live` unchanged. If only some fields are filled, no row may pass the filter. The
   * result is then undefined if it depends on the other fields.
   */
  find(rows: number, isFilled?: (field: string) => boolean): readonly DroppedValues[] | undefined {
    const { kernels, live, selection } = this.#batch;
    const { call } = kernels;
    const found: DroppedValues[] = [];
    let isExact = true;
    call.copyMemory(this.#flags.live, live, rows);
    for (const { rule, conditions, isRejected, examples } of this.#rules) {
      const { cause } = rule;
      if ((isFilled !== undefined || this.#batch.isStored) && NEED_TEXT.includes(cause)) continue;
      if (!this.#selectRows(rule, rows)) continue;
      const needed = isFilled === undefined ? [...conditions, ...isRejected] : conditions;
      const usable = needed.filter(({ fields }) => isFilled === undefined || fields.every(isFilled));
      if (!usable.every((condition) => this.#keepsAny(condition, rows))) continue;
      isExact &&= usable.length === needed.length;
      const count = call.selectLive(live, rows, selection);
      if (count === 0 || !isExact) continue;
      const example = examples === undefined ? "" : leastExample(this.#batch, examples, selection, count);
      found.push({ column: shownName(rule.column), cause, count, example });
    }
    call.copyMemory(live, this.#flags.live, rows);
    this.#hasMarks = false;
    this.#hasForeign = false;
    return isExact ? found : undefined;
  }

  #keepsAny({ apply }: Condition, rows: number): boolean {
    apply(rows);
    return this.#batch.hasLiveRow(rows);
  }

  /** Sets `live` to the rows that a rule applies to. Returns false if there are none. */
  #selectRows({ cause }: NearMissRule, rows: number): boolean {
    const { kernels, live } = this.#batch;
    const { call } = kernels;
    if (cause === "foreign") {
      if (this.#hasForeign) call.copyMemory(live, this.#flags.foreign, rows);
      return this.#hasForeign;
    }
    if (cause !== "unparsed") {
      call.copyMemory(live, this.#hasMarks ? this.#flags.parsed : this.#flags.live, rows);
      return true;
    }
    if (!this.#hasMarks) return false;
    call.copyMemory(live, this.#flags.unparsed, rows);
    return true;
  }

  /** Returns a condition that also fills `#text` from `subject`. */
  #narrowing({ fields, apply }: Condition, subject: Column): Condition {
    const { kernels, live } = this.#batch;
    const narrow = (rows: number): void => {
      apply(rows);
      if (!this.#batch.hasLiveRow(rows)) return;
      const spans = kernels.memory.view.getUint32(this.#text.vector + VECTOR.values, true);
      kernels.call.clearMemory(spans, BATCH_ROWS * LINE_BYTES);
      kernels.call.copyLiveValues(subject.vector, live, this.#text.vector, rows);
    };
    return { fields, apply: narrow };
  }

  #compileNear({ cause, subject = "", near: values = [] }: NearMissRule, column: Column): Condition {
    const { kernels, live } = this.#batch;
    const constants = this.#batch.storeSpans(values.map((value) => Buffer.from(value)));
    const keep = cause === "case" ? "keepOtherCase" : cause === "list" ? "keepListing" : "keepPrefixed";
    const apply = (rows: number): void => kernels.call[keep](column.vector, constants, values.length, live, rows);
    return { fields: [subject], apply };
  }

  #compile(test: Expression, subject: string | undefined, isFirst: boolean): Condition {
    const { kernels, live } = this.#batch;
    const compiled = lazy(() => {
      const compiler = new ExpressionCompiler(this.#batch, this.#fields);
      for (const field of isFirst ? [] : fieldsOf(test))
        if (field.name === subject && field.type === "string") compiler.define(field, this.#text);
      return { result: compiler.compile(test), steps: compiler.takeSteps() };
    });
    // Columns that are created along with the program share their memory with the programs of other formats.
    if (isFirst) compiled();
    const apply = (rows: number): void => {
      const { result, steps } = compiled();
      // The filter counts the values that do not convert.
      const failures = noFailures();
      for (const step of steps) step(rows, failures);
      kernels.call.keepTrue(result.vector, live, rows);
    };
    return { fields: fieldsOf(test).map(({ name }) => name), apply };
  }
}
