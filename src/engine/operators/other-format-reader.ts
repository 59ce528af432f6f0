/** Reads the chosen rows of a batch in another format than the log's main one, and copies their values to the log's columns. */

import { mergeDropped } from "../../job/dropped-values.js";
import type { Batch, Column } from "../batches/batch.js";
import { noFailures, type ScanFailures } from "../batches/step.js";
import { canonicalValue, withCanonicalFields } from "../formats/canonical/canonical-fields.js";
import type { Format } from "../formats/model/format.js";
import { resolveField } from "../formats/model/synonyms.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import { tokenAt } from "../formats/steps/pick-steps.js";
import { VECTOR } from "../kernels/layout.js";
import type { FieldExpression } from "../plan.js";
import { ExpressionCompiler } from "./expressions.js";
import { convertedValue } from "./plan-for-format.js";

/** The outcomes of `keepOutcomes` in assembly/dropped-values.ts. */
export const HAS_VALUE = 3;
export const IS_NULL = 4;

export interface OtherFormatReader {
  /** Leaves those of the chosen rows live that parse, have the evidence, and do not just look like the format. */
  parse(rows: number, failures: ScanFailures, isChosen: Column): void;
  /** Copies the values of the live rows, except NULLs. */
  copy(rows: number): void;
}

interface Reading {
  readonly format: Format;
  /** For each of the log's columns, the format's columns that can supply it. The first one of its type does, or else the first that exists. */
  readonly sources: ReadonlyMap<string, readonly string[]>;
  /** The columns that a record of the format has values for. */
  readonly evidence?: readonly ("_time" | "_level")[];
  /** Only the rows in which this column of the log is NULL are read. */
  readonly lacking?: Column | undefined;
  /** The log's format, if its sample has shown this one. The values then take the log's types, and their failures count. */
  readonly mixedInto?: Format;
}

type Copy = (rows: number) => void;

export function otherFormatReader(batch: Batch, main: FieldColumns, reading: Reading): OtherFormatReader {
  const { call } = batch.kernels;
  const { format, sources, lacking, mixedInto } = reading;
  const evidence = (reading.evidence ?? []).map(canonicalValue);
  const rejections = mixedInto === undefined ? Object.entries(format.rejections ?? {}) : [];
  const names = new Set([...[...sources.values()].flat(), ...evidence, ...rejections.map(([name]) => name)]);
  const columns = new FieldColumns(batch, format, names);
  const copies = [...sources].flatMap(([name, candidates]): Copy | [] => {
    const found = candidates.flatMap((candidate) => columns.find(candidate) ?? []);
    const to = main.find(name);
    const from = found.find(({ type }) => type === to?.type) ?? found[0];
    if (from === undefined || to === undefined || to.isConstant === true) return [];
    if (from.type === to.type)
      return to.type !== "bool" || mixedInto?.others?.typed?.includes(name) === true ? liveCopy(batch, from, to) : [];
    const field = { kind: "field", type: from.type, name } as const;
    return mixedInto && isConverted(mixedInto, format, name) ? convertedCopy(batch, columns, field, to) : [];
  });
  const required = evidence.map((name) => columns.find(name) ?? batch.constant("string", null));
  const report = mixedInto && failureReporter(mixedInto, sources);
  return {
    parse(rows, failures, isChosen) {
      const own = noFailures();
      columns.run(rows, own);
      report?.(own, failures);
      call.keepTrue(isChosen.vector, batch.live, rows);
      for (const { vector } of required) call.keepOutcomes(vector, HAS_VALUE, batch.live, rows);
      if (lacking !== undefined) call.keepOutcomes(lacking.vector, IS_NULL, batch.live, rows);
      for (const [name, pattern] of rejections) dropMatches(batch, columns.find(name), pattern, rows);
    },
    copy(rows) {
      for (const copy of copies) copy(rows);
    },
  };
}

/** Returns a function that adds the failures of another format to those of the log. */
function failureReporter({ embedded = [], others }: Format, sources: Reading["sources"]) {
  const typed = new Set([...embedded.map(({ name }) => name), ...(others?.typed ?? [])]);
  return (own: ScanFailures, failures: ScanFailures): void => {
    failures.mismatches.push(...own.mismatches.filter(({ field }) => typed.has(field)));
    // A main format that has parsed a row has also looked for its canonical and embedded columns.
    if (others?.supply === "details") return;
    const dropped = own.dropped.filter(({ column }) => sources.has(column));
    failures.dropped = mergeDropped(failures.dropped, dropped);
  };
}

function liveCopy(batch: Batch, from: Column, to: Column): Copy {
  const { call } = batch.kernels;
  if (to.type !== "bool") return (rows) => call.copyLiveValues(from.vector, batch.live, to.vector, rows);
  const isLive = batch.newColumnOver("bool", batch.live);
  return (rows) => call.chooseBools(isLive.vector, from.vector, to.vector, to.vector, rows);
}

/** Whether a column that the query names has another type in one of the other formats, whose values are then converted. */
export function isConverted(format: Format, other: Format, name: string): boolean {
  const [own, theirs] = [format, other].map((one) => resolveField(withCanonicalFields(one).fields, name)?.type);
  const isNamed = format.others?.typed?.includes(name) === true;
  return isNamed && own !== undefined && theirs !== undefined && own !== theirs;
}

/** Like {@link liveCopy}, for a column of another type. A value that does not convert is NULL. */
function convertedCopy(batch: Batch, columns: FieldColumns, field: FieldExpression, to: Column): Copy {
  const compiler = new ExpressionCompiler(batch, columns);
  const copy = liveCopy(batch, compiler.compile(convertedValue(field, to.type)), to);
  const steps = compiler.takeSteps();
  return (rows) => {
    for (const step of steps) step(rows, noFailures());
    copy(rows);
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
