/** Helpers for call compilers that derive string columns from other columns. */

import type { Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import { storeNeedles } from "../../formats/steps/stored-needles.js";
import { VECTOR } from "../../kernels/kernel-constants.js";
import type { Address, VectorAddress } from "../../kernels/kernel-exports.js";
import type { LinearMemory } from "../../kernels/linear-memory.js";
import type { Needles } from "../../regex/needles.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";

/** Concatenates two columns. The result is NULL if either input is NULL. */
export function joinColumns(compiler: Compilation, left: Column, right: Column): Column {
  const kernels = compiler.batch.kernels.call;
  const buffer = new ScratchBuffer(compiler.batch);
  return addColumn(compiler, "string", (out, rows) => {
    const bytes = Number(kernels.stringBytes(left.vector, rows) + kernels.stringBytes(right.vector, rows));
    checkStringLength("||", bytes, rows);
    const target = buffer.take(bytes);
    kernels.joinStrings(left.vector, right.vector, target, out, rows);
  });
}

/** A slice position that means the end of the string. */
export const END = 2 ** 31 - 1;

/** Like JavaScript's `slice(from, to)`, but counts code points. */
export function sliceColumn(compiler: Compilation, text: Column, from: number, to: number): Column {
  return addColumn(compiler, "string", (out, rows) =>
    compiler.batch.kernels.call.sliceStrings(text.vector, from, to, out, rows),
  );
}

/** Returns the column with NULL in the rows that are not live, so that an expensive kernel skips them. */
export function liveOnly(compiler: Compilation, text: Column): Column {
  const { batch } = compiler;
  const live = batch.shared("live rows", () => batch.newColumnOver("bool", batch.live));
  return addColumn(compiler, "string", (out, rows) =>
    batch.kernels.call.nullUnless(live.vector, text.vector, out, rows),
  );
}

/** One invalid byte expands to at most this many bytes of U+FFFD. */
const MAX_REPAIRED_BYTES = 3;

/** Returns the column with invalid UTF-8 replaced by U+FFFD. */
export function repaired(compiler: Compilation, text: Column): Column {
  const { batch } = compiler;
  const { call } = batch.kernels;
  const buffer = new ScratchBuffer(batch);
  return addColumn(compiler, "string", (out, rows) => {
    const invalidBytes = Number(call.illFormedBytes(text.vector, rows));
    if (invalidBytes === 0) call.copyWide(text.vector, out, rows);
    else call.repairStrings(text.vector, buffer.take(MAX_REPAIRED_BYTES * invalidBytes), out, rows);
  });
}

/** Transforms a column with the kernel `write`. `maxBytesOf` bounds the output size, given the input size and the row count. */
export function writtenColumn(
  compiler: Compilation,
  text: Column,
  maxBytesOf: (textBytes: number, rows: number) => number,
  write: (text: VectorAddress, target: Address, out: VectorAddress, rows: number) => void,
): Column {
  const { batch } = compiler;
  const buffer = new ScratchBuffer(batch);
  return addColumn(compiler, "string", (out, rows) => {
    const target = buffer.take(maxBytesOf(Number(batch.kernels.call.stringBytes(text.vector, rows)), rows));
    write(text.vector, target, out, rows);
  });
}

/** Like {@link writtenColumn}, but repairs the column's UTF-8 first. */
export const rewrittenColumn: typeof writtenColumn = (compiler, text, maxBytesOf, write) =>
  writtenColumn(compiler, repaired(compiler, text), maxBytesOf, write);

/** Empties the strings that contain none of the needles, so that a slower matcher rejects them at once. */
export function candidates(compiler: Compilation, text: Column, needles: Needles): Column {
  if (needles === undefined) return text;
  const { batch } = compiler;
  const stored = storeNeedles(batch, needles);
  return addColumn(compiler, "string", (out, rows) =>
    batch.kernels.call.keepCandidates(text.vector, stored, out, rows),
  );
}

/** Compiles a function of one string. An invalid sequence counts as U+FFFD, as it does after grouping, where strings are already decoded. */
export const textKernel =
  (kernel: "countBytes" | "measureStrings" | "urlPaths" | "hashStrings", type: "i64" | "string"): CallCompiler =>
  (compiler, call) => {
    const text = repaired(compiler, compiler.compile(argumentOf(call, 0)));
    return addColumn(compiler, type, (out, rows) => compiler.batch.kernels.call[kernel](text.vector, out, rows));
  };

/** Decodes one row of a string column. */
export function textAt({ view, texts }: LinearMemory, { vector }: Column, row: number): string {
  const span = view.getUint32(vector + VECTOR.values, true) + row * view.getUint32(vector + VECTOR.stride, true);
  const start = view.getUint32(span, true);
  return texts.toString("utf8", start, start + view.getUint32(span + 4, true));
}
