/** Calls the kernels that find the root cause of each record's stack trace. The rules are in `kernels/assembly/traces`. */

import type { Batch } from "../batches/batch.js";
import { ScratchBuffer } from "../batches/scratch-buffer.js";
import { MAX_EXCEPTION_BYTES, TRACE_SLACK_BYTES } from "../kernels/kernel-constants.js";
import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import { LIBRARY_LISTS } from "./library-code.js";

export interface ExceptionColumns {
  readonly texts: VectorAddress;
  /** The texts of wrapped records with several lines, or 0. */
  readonly joined: Address;
  /** The results, each 0 if it is not needed. A row without an exception is NULL. */
  readonly types: VectorAddress;
  readonly messages: VectorAddress;
  readonly signatures: VectorAddress;
}

/** An empty span ends each list. */
const storeLibraryLists = (batch: Batch): Address =>
  batch.storeWords(LIBRARY_LISTS.map((list) => batch.storeSpans([...list, ""].map((word) => Buffer.from(word)))));

/** Returns a function that fills the columns for the rows of a batch. The values are valid until its next call. */
export function exceptionFinder(
  batch: Batch,
  { texts, joined, types, messages, signatures }: ExceptionColumns,
): (rows: number) => void {
  const { call } = batch.kernels;
  const input = [texts, batch.records, joined] as const;
  const libraries = batch.shared("library lists", () => storeLibraryLists(batch));
  const list = batch.shared("possible traces", () => batch.newList());
  const [decoded, values] = [new ScratchBuffer(batch), new ScratchBuffer(batch)];
  return (rows) => {
    const listed = call.listPossibleTraces(...input, list, rows);
    const [count, longest] = [Number(listed & 0xffffffffn), Number(listed >> 32n)];
    const workspace = decoded.take(3 * (longest + TRACE_SLACK_BYTES));
    const target = values.take(3 * (count + 1) * MAX_EXCEPTION_BYTES);
    call.findExceptions(...input, list, count, libraries, workspace, target, types, messages, signatures, rows);
  };
}
