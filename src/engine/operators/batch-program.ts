/** A map plan compiled for one format: lines become columns, and these groups. JavaScript only sequences kernel calls. */

import { assert } from "../../base/assert.js";
import type { Format } from "../formats/format.js";
import { fieldOf } from "../formats/formats.js";
import { RECORD_REACH_BYTES } from "../formats/record-shapes.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, SHARED_BATCH_TEXT_BYTES } from "../kernels/layout.js";
import type { PlanGroups } from "../partial/plan-groups.js";
import { inputOrderLimit } from "../plan.js";
import type { Batch } from "./batch.js";
import { FieldColumns } from "./field-columns.js";
import { FirstUnparsed, type UnparsedLine } from "./first-unparsed.js";
import { type Needle, prefilterOf } from "./line-prefilter.js";
import type { RecordRule, RowKind } from "./line-splitter.js";
import { collectFindings } from "./odd-values.js";
import { fieldsRead, TIME } from "./plan-steps.js";
import { recordRule } from "./record-rule.js";
import { SharedSteps } from "./shared-steps.js";
import type { ScanFailures } from "./step.js";
import { TextJoiner } from "./text-joiner.js";
import { ZoneMapBuilder } from "./zone-map-builder.js";

export class BatchProgram {
  readonly #batch: Batch;
  readonly #fields: FieldColumns;
  /** Where the lines that are meant to be no rows are noted. */
  readonly #passed: Address;
  readonly #isOfUnparsed: boolean;
  readonly #firstUnparsed: FirstUnparsed;
  readonly #format: string;
  readonly #steps: SharedSteps;
  /** The first line that was no row, with its number in the batch; none where the plan is of such lines. */
  unparsed: UnparsedLine | undefined;
  /** Undefined where not every row's time is read. */
  readonly watch: ZoneMapBuilder | undefined;
  /** The `Needle` of assembly/sieve-lines.ts that each line of the answer holds; undefined where none is known. */
  readonly needle: Address | undefined;
  /** Undefined where each line is a record. */
  readonly records: RecordRule | undefined;
  readonly csv: RowKind["csv"];
  readonly batchTextBytes: RowKind["batchTextBytes"];
  readonly joiner: RowKind["joiner"];
  /** Whether a batch may have lines of several files of one node: nothing is read that tells them apart, and each line is a record. */
  readonly canMixFiles: boolean;
  /** Whether the answer is the first rows of the input, so that it matters where one is. */
  readonly #isCutByPlace: boolean;

  /** Throws a `PlanError` for what the kernels cannot compute. */
  constructor(batch: Batch, groupings: readonly PlanGroups[], format: Format) {
    const [first] = groupings;
    assert(first !== undefined, "there is a plan");
    const { plan } = first;
    const names = new Set(groupings.flatMap((grouping) => [...fieldsRead(grouping.plan, grouping.schema)]));
    this.#batch = batch;
    this.batchTextBytes = groupings.length > 1 ? SHARED_BATCH_TEXT_BYTES : undefined;
    this.needle = groupings.length > 1 ? undefined : storeNeedle(batch, prefilterOf(plan, format));
    this.records =
      format.begins === undefined ? undefined : recordRule(batch.kernels, format.begins, RECORD_REACH_BYTES);
    this.joiner = format.joins === undefined ? undefined : new TextJoiner(batch, format.joins);
    const [start] = format.required;
    this.csv =
      start?.kind === "csv" ? { delimiter: start.delimiter.charCodeAt(0), columns: start.columns.length } : undefined;
    this.#format = format.name;
    this.#isOfUnparsed = plan.ofUnparsed === true;
    this.#passed = batch.kernels.memory.allocate(BATCH_ROWS).address;
    this.#fields = new FieldColumns(batch, format, names, this.#passed);
    this.#firstUnparsed = new FirstUnparsed(batch, this.#passed, this.#fields.raw);
    this.#isCutByPlace = inputOrderLimit(plan) !== undefined;
    const readsTimes = names.has(TIME.name) && fieldOf(format, TIME.name)?.type === TIME.type;
    this.watch =
      readsTimes && this.needle === undefined && !this.#isOfUnparsed
        ? new ZoneMapBuilder(batch, this.#fields.column(TIME.name, TIME.type))
        : undefined;
    this.#steps = new SharedSteps(batch, groupings, this.#fields);
    const hasRecords = this.records !== undefined || this.joiner !== undefined || this.csv !== undefined;
    this.canMixFiles = !hasRecords && !this.#fields.readsFile && this.#steps.positions.length === 0;
  }

  /** Values of the fields `_file` and `_node` for the batches that follow. */
  setOrigin(fileName: string, nodeName: string | null): void {
    this.#fields.setOrigin(fileName, nodeName);
    this.#steps.setOrigin(fileName, nodeName);
  }

  /**
   * Takes the first `rows` lines of the batch into the table; returns how many are part of the answer. `origin`: position
   * of a line at address 0.
   */
  run(rows: number, failures: ScanFailures, origin: bigint): number {
    const { kernels, lines, live } = this.#batch;
    const { call } = kernels;
    const { positions } = this.#steps;
    for (const position of positions) call.positionLines(lines, rows, origin, position.vector);
    const malformedBefore = failures.malformedFields;
    this.#tokenize(rows, failures, origin);
    if (failures.odd.length > 0) collectFindings(kernels, failures, this.#isCutByPlace ? positions[0] : undefined);
    if (this.watch !== undefined) {
      this.watch.malformedFields += failures.malformedFields - malformedBefore;
      this.watch.note(rows);
    }
    if (this.#isOfUnparsed) call.invertLive(live, this.#passed, rows);
    return this.#steps.take(rows, failures);
  }

  /** Fills the fields; notes the first line that is no row, for which nothing is done once there is one. */
  #tokenize(rows: number, failures: ScanFailures, origin: bigint): void {
    if (this.unparsed !== undefined) {
      this.#fields.run(rows, failures);
      return;
    }
    const unparsedBefore = failures.unparsed;
    this.#batch.kernels.memory.bytes.fill(0, this.#passed, this.#passed + rows);
    this.#firstUnparsed.begin();
    this.#fields.run(rows, failures);
    if (this.#isOfUnparsed || failures.unparsed === unparsedBefore) return;
    const found = this.#firstUnparsed.find(rows);
    if (found === undefined) return;
    const { start, line, text } = found;
    this.unparsed = { position: origin + BigInt(start), line, format: this.#format, text };
  }
}

function storeNeedle(batch: Batch, needle: Needle | undefined): Address | undefined {
  if (needle === undefined) return undefined;
  return batch.storeWords([batch.storeBytes(needle.bytes), needle.bytes.length, ...needle.places]);
}
