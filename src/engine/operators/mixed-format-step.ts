/**
 * Parses a batch of a file that mixes formats; see formats/definitions/mixed-formats.ts. The main format runs first. Each other format
 * then parses the rows that are still pending, and its values are copied into the main format's columns.
 */

import { mergeDropped } from "../../job/dropped-values.js";
import type { Batch, Column } from "../batches/batch.js";
import { noFailures, type ScanFailures, type Step } from "../batches/step.js";
import { canonicalValue, RECORD_TIME, withCanonicalFields } from "../formats/canonical/canonical-fields.js";
import type { Format } from "../formats/model/format.js";
import { supplies } from "../formats/model/supplied-columns.js";
import { resolveField } from "../formats/model/synonyms.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";
import type { FieldExpression } from "../plan.js";
import { ExpressionCompiler } from "./expressions.js";
import { clearUnparsedStep } from "./keep-unparsed.js";
import type { DetailsStep } from "./message-details.js";
import { convertedValue } from "./plan-for-format.js";

/** Parses rows that `pending` marks, and moves their marks to `parsed`. It overwrites the lines and `live` of the batch. */
export type TakeRows = (pending: Address, parsed: Address, rows: number, failures: ScanFailures) => void;

interface Scan {
  /** The fields that the plan reads. */
  readonly names: ReadonlySet<string>;
  /** The marks of ignored lines, which the main format sets. */
  readonly ignored: Address;
  /** Whether the plan reads `records()`. */
  readonly readsAll: boolean;
  /** Takes the rows whose details only a plain format has supplied, or none. */
  readonly readRest: DetailsStep | undefined;
  /** Takes the records of well-known formats, before the plain formats are tried. */
  readonly takeKnown: TakeRows | undefined;
}

/** Returns a function that copies the values of the live rows. */
function liveCopy(batch: Batch, from: Column, to: Column): (rows: number) => void {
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
function convertedCopy(
  batch: Batch,
  columns: FieldColumns,
  field: FieldExpression,
  to: Column,
): (rows: number) => void {
  const compiler = new ExpressionCompiler(batch, columns);
  const copy = liveCopy(batch, compiler.compile(convertedValue(field, to.type)), to);
  const steps = compiler.takeSteps();
  return (rows) => {
    for (const step of steps) step(rows, noFailures());
    copy(rows);
  };
}

/** Returns a step that replaces `main.run`, or undefined if the scan needs no other format. */
export function mixedFormatStep(
  batch: Batch,
  format: Format,
  main: FieldColumns,
  { names, ignored, readsAll, readRest, takeKnown }: Scan,
): Step | undefined {
  const { call, memory } = batch.kernels;
  const { lines, records, live } = batch;
  const { others, cleanup, zone, startShapes, joins } = format;
  if (others === undefined || (others.supply === "records" && !readsAll)) return undefined;
  const supplied = new Set([...names].filter((name) => others.columns.test(name)));
  if (others.supply === "details" && supplied.size === 0) return undefined;
  // As for stray records, a format without a key `time` supplies its `_time`.
  const borrowsTime = format.strays !== undefined && supplied.has("time");
  const read = borrowsTime ? new Set([...supplied, RECORD_TIME]) : supplied;
  const parsers = others.formats.map((other) => {
    const columns = new FieldColumns(batch, { ...other, ...(cleanup && { cleanup }), ...(zone && { zone }) }, read);
    const copies = [...supplied].flatMap((name) => {
      const own = columns.find(name) ?? (borrowsTime && name === "time" ? columns.find(RECORD_TIME) : undefined);
      const [from, to] = [supplies(others, other, name) ? own : undefined, main.find(name)];
      if (from === undefined || to === undefined || to.isConstant === true) return [];
      if (from.type !== to.type) {
        const field = { kind: "field", type: from.type, name } as const;
        return isConverted(format, other, name) ? convertedCopy(batch, columns, field, to) : [];
      }
      return to.type !== "bool" || others.typed?.includes(name) === true ? liveCopy(batch, from, to) : [];
    });
    // A main format that has parsed a row has also looked for its canonical and embedded columns.
    const isOwn = (name: string): boolean =>
      others.supply !== "details" && supplied.has(name) && supplies(others, other, name);
    return { columns, copies, isOwn };
  });
  const [text, ownLevel] = [others.within?.text, others.within?.level].map(
    (name) => (name && main.find(name)) || undefined,
  );
  const level = main.find(canonicalValue("_level"));
  const embedded = new Set([...(format.embedded ?? []).map(({ name }) => name), ...(others.typed ?? [])]);
  const allocate = (rowBytes: number): Address => memory.allocate(BATCH_ROWS * rowBytes).address;
  const [savedLines, savedRecords] = [allocate(LINE_BYTES), allocate(LINE_BYTES)];
  const [pending, parsed, unknown] = [allocate(1), allocate(1), allocate(1)];
  const clearUnparsed = clearUnparsedStep(batch, main.parsedColumns);
  const lineCounts = startShapes === undefined && joins === undefined ? 0 : records;
  const hasPending = (rows: number): boolean => memory.bytes.subarray(pending, pending + rows).includes(1);
  const restore = (rows: number): void => {
    call.copyMemory(lines, savedLines, rows * LINE_BYTES);
    call.copyMemory(records, savedRecords, rows * LINE_BYTES);
  };
  return (rows, failures) => {
    call.copyMemory(savedLines, lines, rows * LINE_BYTES);
    call.copyMemory(savedRecords, records, rows * LINE_BYTES);
    memory.bytes.fill(0, ignored, ignored + rows);
    main.run(rows, failures);
    call.copyMemory(pending, live, rows);
    if (others.supply !== "details") call.invertLive(pending, ignored, rows);
    if (!hasPending(rows)) return;
    call.copyMemory(parsed, live, rows);
    clearUnparsed(rows);
    let rest = pending;
    for (const [index, { columns, copies, isOwn }] of parsers.entries()) {
      if (index === others.firstPlain) {
        takeKnown?.(pending, parsed, rows, failures);
        rest = unknown;
        call.copyMemory(rest, pending, rows);
      }
      restore(rows);
      if (text !== undefined) call.enterStrings(lines, rows, text.vector);
      call.keepPendingLines(lines, records, pending, rows);
      const own = noFailures();
      columns.run(rows, own);
      failures.mismatches.push(...own.mismatches.filter(({ field }) => embedded.has(field)));
      failures.dropped = mergeDropped(
        failures.dropped,
        own.dropped.filter(({ column }) => isOwn(column)),
      );
      const taken = call.takePendingRows(live, pending, parsed, lineCounts, rows);
      if (others.supply !== "details") failures.unparsed -= taken;
      for (const copy of copies) copy(rows);
      if (!hasPending(rows)) break;
    }
    restore(rows);
    call.copyMemory(live, parsed, rows);
    if (ownLevel !== undefined && level !== undefined) call.copyLiveValues(ownLevel.vector, live, level.vector, rows);
    readRest?.(rest, rows);
  };
}
