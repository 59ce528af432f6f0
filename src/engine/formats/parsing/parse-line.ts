/**
 * Parses one line or record outside a scan. The files of this directory run the steps of a scan on the scratch kernels
 * (batches/scratch.ts), so detection, inference and `tail` read a log exactly as a query does.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import type { Column } from "../../batches/batch.js";
import { SCRATCH_ROWS, type Scratch, withText } from "../../batches/scratch.js";
import { noFailures } from "../../batches/step.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { FAILED_CURSOR, LINE_BYTES, VECTOR } from "../../kernels/layout.js";
import { RECORD_TIME } from "../canonical/canonical-fields.js";
import { joinLines, type LogRecord } from "../lines/lines.js";
import type { Format } from "../model/format.js";
import { LEVEL_COLUMN, supplies } from "../model/supplied-columns.js";
import { FieldColumns } from "../steps/field-columns.js";

/** A string is a byte array. An integer or a timestamp is a bigint. */
export type FieldValue = Uint8Array | bigint | number | boolean | null;

export interface ParsedLine {
  /** The requested values by name. Those that the format lacks are absent. */
  readonly values: ReadonlyMap<string, FieldValue>;
  /** Whether all optional operations succeeded. */
  readonly isWhole: boolean;
  /** Number of malformed fields among the requested ones. */
  readonly malformed: number;
}

/** A line is `ignored` if it is empty, a comment or a header. */
export type LineOutcome = ParsedLine | "ignored" | "unparsed";

const NO_NAMES: ReadonlySet<string> = new Set();

/** A format, compiled for one set of names. */
class RecordParser {
  readonly #scratch: Scratch;
  readonly #fields: FieldColumns;
  readonly #outputs: readonly (readonly [string, Column])[];
  readonly #ignored: Address;
  readonly #isWrapped: boolean;
  #isWhole = true;

  constructor(scratch: Scratch, format: Format, names: ReadonlySet<string>) {
    const { row, memory } = scratch;
    this.#scratch = scratch;
    this.#isWrapped = format.joins !== undefined;
    this.#ignored = row.shared("ignored lines", () => memory.allocate(row.capacity).address);
    this.#fields = new FieldColumns(row, format, names, {
      ignored: this.#ignored,
      isSingleRecord: true,
      beforeOptional: ({ kind }) => {
        if (kind !== "rest" && this.#word(row.lines) === this.#word(row.lines + 4)) this.#isWhole = false;
      },
    });
    const within = Object.values(format.others?.within ?? {});
    this.#outputs = [...names, ...within].flatMap((name) => {
      const column = this.#fields.findExactly(name);
      return column === undefined ? [] : [[name, column] as const];
    });
  }

  /** The record's text is at `start`. The inner text of a wrapped record with several lines follows it. */
  parse({ first, text, lines, inner }: LogRecord, start: Address): LineOutcome {
    const { row, memory } = this.#scratch;
    const end = start + text.length;
    const innerEnd = inner === undefined || lines === 1 ? 0 : end + 1 + inner.text.length;
    this.#setPair(row.lines, start, start + first.length);
    this.#setPair(row.records, this.#isWrapped ? innerEnd : end, this.#isWrapped && innerEnd === 0 ? 1 : lines);
    this.#setPair(row.joinedRaws, start, text.length);
    if (innerEnd === 0) this.#setPair(row.joinedTexts, 0, 0);
    else this.#setPair(row.joinedTexts, end + 1, end + 1 + (inner?.firstLength ?? 0));
    memory.bytes[this.#ignored] = 0;
    this.#isWhole = true;
    const failures = noFailures();
    this.#fields.run(1, failures);
    if (memory.bytes[row.live] === 0) return memory.bytes[this.#ignored] === 0 ? "unparsed" : "ignored";
    const values = new Map<string, FieldValue>();
    for (const [name, column] of this.#outputs) values.set(name, this.#valueOf(column));
    const isWhole = this.#isWhole && this.#word(row.lines) !== FAILED_CURSOR;
    return { values, isWhole, malformed: failures.malformedFields };
  }

  /** The lines are at `first`, each followed by a newline. Returns false if all are unparsed. The format must not be wrapped. */
  acceptsAny(lines: readonly Uint8Array[], first: Address): boolean {
    const { row, memory } = this.#scratch;
    let start = first;
    for (const [index, { length }] of lines.entries()) {
      this.#setPair(row.lines + index * LINE_BYTES, start, start + length);
      this.#setPair(row.records + index * LINE_BYTES, start + length, 1);
      start += length + 1;
    }
    memory.bytes.fill(0, this.#ignored, this.#ignored + lines.length);
    this.#fields.run(lines.length, noFailures());
    return lines.some((_, index) => memory.bytes[row.live + index] !== 0 || memory.bytes[this.#ignored + index] !== 0);
  }

  #valueOf({ type, vector }: Column): FieldValue {
    const { view, bytes } = this.#scratch.memory;
    if (bytes[this.#word(vector + VECTOR.nulls)] !== 0) return null;
    const cell = this.#word(vector + VECTOR.values);
    if (type === "string") return this.#scratch.copy(this.#word(cell), this.#word(cell) + this.#word(cell + 4));
    if (type === "bool") return bytes[cell] !== 0;
    return type === "f64" ? view.getFloat64(cell, true) : view.getBigInt64(cell, true);
  }

  #word(address: Address): number {
    return this.#scratch.memory.view.getUint32(address, true);
  }

  #setPair(address: Address, first: number, second: number): void {
    const { view } = this.#scratch.memory;
    view.setUint32(address, first, true);
    view.setUint32(address + 4, second, true);
  }
}

const knownKeys = new WeakMap<ReadonlySet<string>, string>();
const LINE_END = new Uint8Array([0x0a]);

function parserOf(scratch: Scratch, format: Format, names: ReadonlySet<string>): RecordParser {
  const key = getOrCreate(knownKeys, names, () => JSON.stringify([...names]));
  return scratch.cached(format, key, () => new RecordParser(scratch, format, names));
}

function readWith(format: Format, record: LogRecord, names: ReadonlySet<string>): LineOutcome {
  const { text, inner, lines } = record;
  const all = inner === undefined || lines === 1 ? text : Buffer.concat([text, LINE_END, inner.text]);
  return withText(all, 0, (scratch, start) => parserOf(scratch, format, names).parse(record, start));
}

const recordOfLine = (line: Uint8Array): LogRecord => ({ first: line, text: line, lines: 1 });

const knownOthers = new WeakMap<Format, readonly Format[]>();

/** The other formats of a mixed file have the cleanup and the zone of the main one. */
function otherFormatsOf(format: Format): readonly Format[] {
  const { others, cleanup, zone } = format;
  const adapted = (other: Format): Format =>
    (cleanup ?? zone) === undefined ? other : { ...other, ...(cleanup && { cleanup }), ...(zone && { zone }) };
  return getOrCreate(knownOthers, format, () => others?.formats.map(adapted) ?? []);
}

/**
 * Returns the fields of a record for a plan that reads `names`. The `rest` field and its derivations include the continuation
 * lines. In a mixed file, the first of the other formats that parses the record adds its values.
 */
export function readRecord(format: Format, record: LogRecord, names: ReadonlySet<string>): LineOutcome {
  const own = readWith(format, record, names);
  const { others } = format;
  if (others === undefined || others.supply !== (own === "unparsed" ? "rows" : own !== "ignored" && "details"))
    return own;
  const row = typeof own === "string" ? { values: new Map(), isWhole: true, malformed: 0 } : own;
  const [text, level] = [others.within?.text, others.within?.level].map((name = "") => row.values.get(name));
  if (others.within !== undefined && !text) return own;
  const isKept = (name: string): boolean => Boolean(level) && LEVEL_COLUMN.test(name);
  for (const other of otherFormatsOf(format)) {
    const parsed = readWith(other, text instanceof Uint8Array ? recordOfLine(text) : record, names);
    if (typeof parsed === "string") continue;
    const supplied = [...parsed.values].filter(
      ([name, value]) => value !== null && !isKept(name) && supplies(others, other, name),
    );
    return { ...row, values: new Map([...row.values, ...supplied]) };
  }
  return own;
}

/** Like {@link readRecord}, for a line on its own. */
export const readLine = (format: Format, line: Uint8Array, names = NO_NAMES): LineOutcome =>
  readRecord(format, recordOfLine(line), names);

/** Whether {@link readLine} returns anything but `unparsed` for one of the lines. A few lines are parsed as one batch. */
export function acceptsAny(format: Format, lines: readonly Uint8Array[]): boolean {
  if (lines.length <= 1 || lines.length > SCRATCH_ROWS || (format.others ?? format.joins) !== undefined)
    return lines.some((line) => readLine(format, line) !== "unparsed");
  return withText(joinLines(lines), 0, (scratch, start) =>
    parserOf(scratch, format, NO_NAMES).acceptsAny(lines, start),
  );
}

/** Like {@link readLine}, but returns undefined if the line is not a row. */
export function runFieldProgram(format: Format, line: Uint8Array, names = NO_NAMES): ParsedLine | undefined {
  const read = readLine(format, line, names);
  return typeof read === "string" ? undefined : read;
}

const TIME = new Set([RECORD_TIME]);

/** Returns the `_time` of a line, or undefined if it does not parse. */
export const lineTime = (format: Format, line: Uint8Array): FieldValue | undefined =>
  runFieldProgram(format, line, TIME)?.values.get(RECORD_TIME);
