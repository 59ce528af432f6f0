/** Joins the wrapped lines of a batch into records. See assembly/join-texts.ts. */

import { assert } from "../../../base/assert.js";
import type { Batch } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { noFailures } from "../../batches/step.js";
import type { Address, VectorAddress } from "../../kernels/kernel-exports.js";
import { LINE_BYTES, SPAN_BYTES, TEXT_JOIN } from "../../kernels/layout.js";
import { MAX_CLEANUP_GROWTH } from "../lines/clean-text.js";
import { recordRule } from "../lines/record-rule.js";
import { entryGapOf, wrappedReachOf } from "../lines/record-shapes.js";
import { type Format, keepEmpty, type RecordJoin } from "../model/format.js";
import { FieldColumns } from "./field-columns.js";
import type { JoinedRows, RowJoiner, SplitLines } from "./line-splitter.js";

export const PART_KINDS = { tag: 1, "no-line-end": 2 } as const;
const KEYS = [TEXT_JOIN.key0, TEXT_JOIN.key1, TEXT_JOIN.key2, TEXT_JOIN.key3] as const;
/** Extra space for inserted newlines, and for kernel loads past the end of the text. */
const SLACK_BYTES = 4096;

export const isNestedWrapper = (wrapper: RecordJoin["wrapper"]): boolean =>
  wrapper.filter(({ kind }) => kind === "enter").length > 1;

/** Returns a format that parses only the wrapper, and has these of its values as fields. */
export const wrapperFormatOf = (
  { wrapper, cleanup }: Pick<RecordJoin, "wrapper" | "cleanup">,
  names: ReadonlySet<string>,
): Format => ({
  name: "wrapper",
  description: "",
  // An empty line inside a record belongs to it.
  required: wrapper.map(keepEmpty),
  optional: [],
  derivations: [],
  fields: [...names].map((name) => ({ name, type: "string", description: "" })),
  ...(cleanup && { cleanup }),
});

export class TextJoiner implements RowJoiner {
  readonly reachBytes: number;
  readonly partKind: number;
  readonly joinsFullLines: boolean;
  readonly hasVisibleJoins: boolean;
  readonly crashWindowBytes: number | undefined;
  readonly #batch: Batch;
  readonly #columns: FieldColumns;
  readonly #join: Address;
  readonly #raw: Address;
  readonly #buffer: ScratchBuffer;
  /** Bytes of output per byte of input: the inner texts and the raw lines. */
  readonly #growth: number;

  constructor(
    batch: Batch,
    { wrapper, streams, part, startShapes, cleanup, entries, takesBareLines, rows }: RecordJoin,
    reachBytes = wrappedReachOf({ entries }),
  ) {
    const rule = startShapes && recordRule(batch.kernels, startShapes, reachBytes);
    const { isLinewise = false, windowBytes = 0 } = rule?.crashes ?? {};
    this.reachBytes = reachBytes + 2 * windowBytes;
    this.partKind = part === undefined ? 0 : PART_KINDS[part.kind];
    this.joinsFullLines = startShapes !== undefined || entries !== undefined;
    const isVisible = cleanup === undefined && !isNestedWrapper(wrapper);
    this.crashWindowBytes = isLinewise && isVisible && part !== undefined ? windowBytes : undefined;
    this.hasVisibleJoins = isVisible && (!this.joinsFullLines || this.crashWindowBytes !== undefined);
    const { memory } = batch.kernels;
    this.#batch = batch;
    this.#growth = 1 + (cleanup === undefined ? 1 : MAX_CLEANUP_GROWTH);
    const names = new Set([...streams, ...(part === undefined ? [] : [part.field]), ...Object.values(entries ?? {})]);
    this.#columns = new FieldColumns(batch, wrapperFormatOf({ wrapper, ...(cleanup && { cleanup }) }, names), names);
    this.#raw = batch.allocateSpans();
    this.#buffer = new ScratchBuffer(batch);
    this.#join = memory.allocate(TEXT_JOIN.sizeBytes).address;
    assert(streams.length <= KEYS.length, "a wrapper identifies streams by at most four fields");
    const columnOf = (name: string | undefined): VectorAddress =>
      name === undefined ? 0 : this.#columns.column(name, "string").vector;
    this.#set(TEXT_JOIN.raw, this.#raw);
    this.#set(TEXT_JOIN.inner, batch.lines);
    for (const [index, key] of KEYS.entries()) this.#set(key, columnOf(streams[index]));
    this.#set(TEXT_JOIN.part, columnOf(part?.field));
    this.#set(TEXT_JOIN.partKind, this.partKind);
    this.#set(TEXT_JOIN.shapes, rule?.shapes ?? 0);
    this.#set(TEXT_JOIN.takesBareLines, Number(takesBareLines === true && startShapes !== undefined));
    this.#set(TEXT_JOIN.keepsRows, Number(rows !== undefined));
    const rowRule = rows?.startShapes && recordRule(batch.kernels, rows.startShapes, reachBytes);
    this.#set(TEXT_JOIN.rowShapes, rowRule?.shapes ?? 0);
    const gapBytes = entries === undefined ? 0 : entryGapOf(reachBytes);
    this.#set(TEXT_JOIN.reach, reachBytes - gapBytes);
    this.#set(TEXT_JOIN.gap, gapBytes);
    this.#set(TEXT_JOIN.time, entries === undefined ? 0 : this.#columns.column(entries.time, "i64").vector);
    this.#set(TEXT_JOIN.priority, columnOf(entries?.priority));
    this.#set(TEXT_JOIN.texts, batch.joinedTexts);
    this.#set(TEXT_JOIN.raws, batch.joinedRaws);
    this.#set(TEXT_JOIN.records, batch.records);
  }

  join(rows: number, at: SplitLines, needle: Address = 0): JoinedRows {
    const { kernels, lines } = this.#batch;
    const { bytes } = kernels.memory;
    bytes.copyWithin(this.#raw, lines, lines + rows * LINE_BYTES);
    this.#columns.run(rows, noFailures());
    const first = rows === 0 ? at.next : kernels.memory.view.getUint32(this.#raw, true);
    this.#set(TEXT_JOIN.buffer, this.#buffer.take(this.#growth * (at.next - first) + rows * SPAN_BYTES + SLACK_BYTES));
    this.#set(TEXT_JOIN.rangeStart, Math.max(0, at.rangeStart));
    this.#set(TEXT_JOIN.rangeEnd, at.rangeEnd);
    this.#set(TEXT_JOIN.next, at.next);
    this.#set(TEXT_JOIN.isLastText, at.isLastText ? 1 : 0);
    this.#set(TEXT_JOIN.isFull, at.isFull ? 1 : 0);
    this.#set(TEXT_JOIN.needles, needle);
    this.#set(TEXT_JOIN.lines, lines);
    const records = kernels.call.joinTexts(this.#join, rows);
    const word = (offset: number): number => kernels.memory.view.getUint32(this.#join + offset, true);
    return {
      rows: records,
      lines: word(TEXT_JOIN.lineCount),
      bytes: word(TEXT_JOIN.byteCount),
      areObjects: word(TEXT_JOIN.areObjects) !== 0,
      cut: word(TEXT_JOIN.cut),
    };
  }

  #set(offset: number, value: number): void {
    this.#batch.kernels.memory.view.setUint32(this.#join + offset, value, true);
  }
}
