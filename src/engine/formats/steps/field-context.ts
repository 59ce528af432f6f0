/** State shared while compiling a field program: the batch, the needed fields and their columns. */

import { assert } from "../../../base/assert.js";
import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { ScanFailures } from "../../batches/step.js";
import type { Address, VectorAddress } from "../../kernels/kernel-exports.js";
import type { ValueType } from "../../plan.js";
import type { Derivation, FieldOperation, RecordOperation } from "../model/format.js";
import { DroppedFields } from "./dropped-fields.js";

const NOT_NEEDED = 0;

export type Operation<Kind extends FieldOperation["kind"]> = Extract<FieldOperation, { kind: Kind }>;
export type Derived<Kind extends Derivation["kind"]> = Extract<Derivation, { kind: Kind }>;

/** Runs an operation on a batch, and returns what its kernel counts. */
export type Take = (rows: number) => number;

/** Receives the tokens of a record key that a pick reads. */
export interface KeySlot {
  readonly tokens: Column;
  readonly kinds: Address;
  readonly isCsv: boolean;
  /** The address of a byte that is 0 until a record has had the key. Before that, the buffers are not valid. */
  readonly usedFlag: Address;
}

/** Finds the keys of records that their format does not list. See operators/unlisted-keys.ts. */
export interface KeyWatcher {
  /** The paths that the format lists. */
  readonly listed: readonly (readonly string[])[];
  watch(slots: readonly KeySlot[]): void;
  saveRecords(rows: number): void;
  markRows(rows: number): void;
  report(failures: ScanFailures): void;
}

/** The keys that picks read, and the operation that must extract them. */
export interface PickedKeys {
  readonly operation: RecordOperation | undefined;
  readonly keys: ReadonlySet<string>;
  /** The normalized names of those that are read in any spelling. */
  readonly spelled: ReadonlySet<string>;
  /** Whether other formats or inherited times write to the results of picks, which then need columns of their own. */
  readonly isMixed: boolean;
  /** See `readsSingleQuotes` in formats/canonical/sampled-keys.ts. */
  readonly readsSingleQuotes: boolean;
  /** Set if the scan also looks for the keys that the format does not list. */
  readonly unlisted?: KeyWatcher | undefined;
}

export class FieldContext {
  readonly batch: Batch;
  /** Fields and intermediate values to extract. */
  readonly needed: ReadonlySet<string>;
  readonly columns = new Map<string, Column>();
  /** One byte per row, set to 1 for ignored lines. The address is 0 if they are not tracked. */
  readonly ignored: Address;
  readonly picked: PickedKeys;
  readonly dropped: DroppedFields;
  readonly keySlots = new Map<string, KeySlot>();
  /** By normalized name, the slots of all spellings. */
  readonly spellingSlots = new Map<string, readonly KeySlot[]>();

  constructor(batch: Batch, needed: ReadonlySet<string>, ignored: Address, picked: PickedKeys) {
    this.picked = picked;
    this.batch = batch;
    this.needed = needed;
    this.ignored = ignored;
    this.dropped = new DroppedFields(batch);
  }

  /** Allocates an operation's output column, or returns 0 if the field is not needed. */
  outOf(field: string | null, type: ValueType): VectorAddress {
    return field !== null && this.needed.has(field) ? this.newColumn(field, type).vector : NOT_NEEDED;
  }

  newColumn(field: string, type: ValueType): Column {
    const column = this.batch.newColumn(type);
    this.columns.set(field, column);
    return column;
  }

  /** Returns a column that an earlier step fills. */
  columnOf(field: string): Column {
    const column = this.columns.get(field);
    assert(column !== undefined, `${field} is computed before the fields derived from it`);
    return column;
  }

  /** Allocates one token kind byte per row. */
  allocateKinds(): Address {
    return this.batch.kernels.memory.allocate(this.batch.capacity).address;
  }

  newBuffer(): ScratchBuffer {
    return new ScratchBuffer(this.batch);
  }
}

/** Packs a field program literal of 1 to 8 ASCII characters into a little-endian word. */
export function wordOf(text: string): bigint {
  return asciiCodes(text).reduceRight((sum, code) => sum * 256n + BigInt(code), 0n);
}

export function asciiCodes(text: string): readonly number[] {
  const codes = Array.from(text, (character) => character.charCodeAt(0));
  assert(
    codes.length > 0 && codes.length <= 8 && codes.every((code) => code < 256),
    `the field program literal "${text}" has 1 to 8 Latin-1 characters`,
  );
  return codes;
}
