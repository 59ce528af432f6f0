/** Reads the chosen rows of a batch in a format that the sample has not shown, and copies their values to the log's columns. */

import type { Batch, Column } from "../batches/batch.js";
import { noFailures } from "../batches/step.js";
import { canonicalValue } from "../formats/canonical/canonical-fields.js";
import type { Format } from "../formats/model/format.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import { tokenAt } from "../formats/steps/pick-steps.js";
import type { Address } from "../kernels/kernel-exports.js";
import { VECTOR } from "../kernels/layout.js";

/** Of the outcomes of `keepOutcomes` in assembly/dropped-values.ts, those other than NULL. */
const HAS_VALUE = 3;

export interface OtherFormatReader {
  /** Leaves those of the chosen rows live that parse, have the evidence, and do not just look like the format. */
  parse(rows: number): void;
  /** Copies the values of the live rows, except NULLs. */
  copy(rows: number): void;
}

interface Reading {
  readonly format: Format;
  /** The columns that a record of the format has values for. */
  readonly evidence: readonly ("_time" | "_level")[];
  /** One byte per row, which is 1 for the rows to read. */
  readonly chosen: Address;
  /** For each of the log's columns, the format's columns that can supply it. The first one that exists does. */
  readonly sources: ReadonlyMap<string, readonly string[]>;
}

export function otherFormatReader(batch: Batch, main: FieldColumns, reading: Reading): OtherFormatReader {
  const { call } = batch.kernels;
  const { format, sources } = reading;
  const evidence = reading.evidence.map(canonicalValue);
  const rejections = Object.entries(format.rejections ?? {});
  const names = new Set([...[...sources.values()].flat(), ...evidence, ...rejections.map(([name]) => name)]);
  const columns = new FieldColumns(batch, format, names);
  const copies = [...sources].flatMap(([name, candidates]) => {
    const [from] = candidates.flatMap((candidate) => columns.find(candidate) ?? []);
    const to = main.find(name);
    return from === undefined || from.type !== to?.type || to.isConstant === true || to.type === "bool"
      ? []
      : { from, to };
  });
  const required = evidence.map((name) => columns.find(name) ?? batch.constant("string", null));
  const isChosen = batch.newColumnOver("bool", reading.chosen);
  return {
    parse(rows) {
      columns.run(rows, noFailures());
      call.keepTrue(isChosen.vector, batch.live, rows);
      for (const { vector } of required) call.keepOutcomes(vector, HAS_VALUE, batch.live, rows);
      for (const [name, pattern] of rejections) dropMatches(batch, columns.find(name), pattern, rows);
    },
    copy(rows) {
      for (const { from, to } of copies) call.copyLiveValues(from.vector, batch.live, to.vector, rows);
    },
  };
}

/** Clears the live rows whose text matches. See `Format.rejections`. */
function dropMatches(batch: Batch, column: Column | undefined, pattern: RegExp, rows: number): void {
  if (column?.type !== "string" || column.isConstant === true) return;
  const { memory } = batch.kernels;
  const nulls = memory.view.getUint32(column.vector + VECTOR.nulls, true);
  const live = memory.bytes.subarray(batch.live, batch.live + rows);
  const tokens = { tokens: column, kinds: 0, isCsv: false };
  for (let row = live.indexOf(1); row >= 0; row = live.indexOf(1, row + 1)) {
    if (memory.bytes[nulls + row] === 0 && pattern.test(tokenAt(batch, tokens, row).text)) live[row] = 0;
  }
}
