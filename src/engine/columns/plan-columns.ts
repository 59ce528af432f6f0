/** The columns that a program's parser fills, and which of them stored columns can replace. */

import type { Batch, Column } from "../batches/batch.js";
import type { Step } from "../batches/step.js";
import { IGNORED_LINE } from "../formats/model/pick.js";
import { VECTOR } from "../kernels/layout.js";
import { conjunctsOf, isSilent, mayOverflow } from "../operators/conditions.js";
import { fieldsOf } from "../operators/dictionaries/string-uses.js";
import { ExpressionCompiler } from "../operators/expressions.js";
import type { BatchProgram } from "../pipeline/batch-program.js";
import type { Expression } from "../plan.js";
import { OFFSETS, PARSED } from "./column-cache.js";
import { columnKeys } from "./column-keys.js";

export interface PlanColumn {
  readonly key: string;
  readonly name: string;
  readonly column: Column;
  /** Set if the column has offsets to which the position of the file is added. */
  readonly isPosition?: boolean;
}

/** The conditions of a filter that read only stored columns. */
export interface StoredFilter {
  readonly columns: readonly PlanColumn[];
  /** They clear `live` for the rows that fail a condition. */
  readonly steps: readonly Step[];
}

export class PlanColumns {
  readonly layout: string;
  /** False if every scan must read the text. */
  readonly isUsable: boolean;
  readonly columns: readonly PlanColumn[];
  /** The sorted keys that determine the parser's failures. */
  readonly keys: readonly string[];
  /** Whether the plans must read the text of their matches, even if all `columns` are stored. */
  readonly needsText: boolean;
  readonly #batch: Batch;
  readonly #program: BatchProgram;
  /** `columns` is undefined for a condition that reads text. */
  readonly #conditions: readonly { readonly test: Expression; readonly columns: readonly PlanColumn[] | undefined }[];
  readonly #filters = new Map<string, StoredFilter>();

  constructor(batch: Batch, program: BatchProgram) {
    const { plans, fields, format, names, positions } = program.parts;
    const { layout, keyOf } = columnKeys(
      format,
      names,
      fields,
      plans[0]?.withUnparsed === true,
      program.takesTimedRows,
    );
    const parsed = names.flatMap((name) => {
      const column = fields.find(name);
      if (name === "_raw" || name === IGNORED_LINE || column === undefined || column.isConstant === true) return [];
      return { name, column, key: column === fields.offset ? OFFSETS : keyOf(name) };
    });
    // A column that cannot be NULL is the text of the record.
    const own = parsed.flatMap(({ key, name, column }) =>
      key !== undefined && batch.kernels.memory.view.getUint32(column.vector + VECTOR.nullStride, true) !== 0
        ? { key, name, column }
        : [],
    );
    this.#batch = batch;
    this.#program = program;
    this.layout = layout;
    this.isUsable =
      own.length === parsed.length &&
      (program.inheritedTimes ?? program.sample) === undefined &&
      !program.checksEncoding &&
      plans.every(({ code, unnests, ofUnparsed }) => (code ?? unnests) === undefined && ofUnparsed !== true);
    this.columns = [
      ...own,
      ...positions.map((column) => ({ key: OFFSETS, name: "_offset", column, isPosition: true })),
    ];
    this.keys = [...new Set([PARSED, ...own.map(({ key }) => key).filter((key) => key !== OFFSETS)])].sort();
    const filter = plans.length === 1 ? (plans[0]?.filter ?? null) : null;
    // A prefilter hides most rows from the filter, which therefore must not fail on them.
    const readsRecords = names.includes("_raw") || fields.unlistedKeys !== undefined;
    this.needsText = readsRecords || (program.needle !== undefined && filter !== null && !isSilent(filter));
    this.#conditions = (filter === null || mayOverflow(filter) ? [] : conjunctsOf(filter)).map((test) => {
      const read = fieldsOf(test).map(({ name }) => name);
      const isUsable = !read.includes("_raw") && (program.needle === undefined || isSilent(test));
      return { test, columns: isUsable ? own.filter(({ name }) => read.includes(name)) : undefined };
    });
  }

  /** Returns undefined if no condition has all of its columns, or if skipping the other conditions could change the counters. */
  filterOver(isStored: (key: string) => boolean): StoredFilter | undefined {
    const marks = this.#conditions.map(({ columns }) => columns?.every(({ key }) => isStored(key)) === true);
    const known = this.#filters.get(String(marks));
    if (known !== undefined) return known;
    if (!marks.includes(true) || this.#conditions.some(({ test }, at) => !marks[at] && !isSilent(test)))
      return undefined;
    const { kernels, live } = this.#batch;
    const usable = this.#conditions.filter((_, at) => marks[at]);
    const compiler = new ExpressionCompiler(this.#batch, this.#program.parts.fields);
    // As in the plan's own filter, each condition is evaluated for all rows.
    for (const { vector } of usable.map(({ test }) => compiler.compile(test)))
      compiler.addStep((rows) => kernels.call.keepTrue(vector, live, rows));
    const filter = {
      columns: [...new Set(usable.flatMap(({ columns = [] }) => columns))],
      steps: compiler.takeSteps(),
    };
    this.#filters.set(String(marks), filter);
    return filter;
  }
}
