/** Steps that make a column of strings of others, for compilers of calls. */

import type { Address, VectorAddress } from "../../kernels/kernel-exports.js";
import type { Column } from "../batch.js";
import { BatchRoom } from "./batch-room.js";
import type { Compilation } from "./call-compiler.js";

/** Both strings behind each other; NULL if one of them is. */
export function joinColumns(compiler: Compilation, left: Column, right: Column): Column {
  const kernels = compiler.batch.kernels.call;
  const out = compiler.batch.newColumn("string");
  const room = new BatchRoom(compiler.batch);
  compiler.addStep((rows) => {
    const target = room.take(Number(kernels.stringBytes(left.vector, rows) + kernels.stringBytes(right.vector, rows)));
    kernels.joinStrings(left.vector, right.vector, target, out.vector, rows);
  });
  return out;
}

/** Stands for the end of a text. */
export const END = 2 ** 31 - 1;

/** `slice(from, to)` over code points, as JavaScript has it. */
export function sliceColumn(compiler: Compilation, text: Column, from: number, to: number): Column {
  const out = compiler.batch.newColumn("string");
  compiler.addStep((rows) => compiler.batch.kernels.call.sliceStrings(text.vector, from, to, out.vector, rows));
  return out;
}

/** Of U+FFFD, where a byte is. */
const MAX_REPAIRED_BYTES = 3;

/** The texts as decoders have them, with U+FFFD for what is no UTF-8. */
export function repaired(compiler: Compilation, text: Column): Column {
  const { batch } = compiler;
  const { call } = batch.kernels;
  const out = batch.newColumn("string");
  const room = new BatchRoom(batch);
  compiler.addStep((rows) => {
    const brokenBytes = Number(call.illFormedBytes(text.vector, rows));
    if (brokenBytes === 0) call.copyWide(text.vector, out.vector, rows);
    else call.repairStrings(text.vector, room.take(MAX_REPAIRED_BYTES * brokenBytes), out.vector, rows);
  });
  return out;
}

/** Texts in UTF-8, made into others by a kernel that writes no more than `roomOf` says: of the texts, and of the rows. */
export function rewrittenColumn(
  compiler: Compilation,
  text: Column,
  roomOf: (textBytes: number, rows: number) => number,
  write: (text: VectorAddress, target: Address, out: VectorAddress, rows: number) => void,
): Column {
  const { batch } = compiler;
  const whole = repaired(compiler, text);
  const out = batch.newColumn("string");
  const room = new BatchRoom(batch);
  compiler.addStep((rows) => {
    const target = room.take(roomOf(Number(batch.kernels.call.stringBytes(whole.vector, rows)), rows));
    write(whole.vector, target, out.vector, rows);
  });
  return out;
}
