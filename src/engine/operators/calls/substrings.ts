/** Compiles substring functions. Calls whose other arguments are not constant fall back to memoized evaluation. */

import type { Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import type { CallExpression, Expression } from "../../plan.js";
import { constantOf } from "../literals.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, callOf, textOf } from "./call-compiler.js";
import { compileMemoized } from "./memoized.js";
import { END, repaired, rewrittenColumn, sliceColumn, textKernel, writtenColumn } from "./text-columns.js";

const ASCII = 0x80;
/** One invalid byte expands to at most this many bytes of U+FFFD. */
const MAX_REVERSED_BYTES = 3;

/** Returns an integer literal that is small enough for position arithmetic not to overflow. */
function positionOf(expression: Expression | undefined): number | undefined {
  const position = Number(constantOf(expression));
  return Math.abs(position) < END / 4 ? position : undefined;
}

const trimming =
  (ends: number): CallCompiler =>
  (compiler, call) => {
    const { batch } = compiler;
    const characters = call.arguments.length === 1 ? undefined : constantOf(call.arguments[1]);
    const codes = Array.from(characters ?? "", (character) => character.codePointAt(0) ?? ASCII);
    if ((characters === undefined && call.arguments.length > 1) || codes.some((code) => code >= ASCII)) {
      return compileMemoized(compiler, call);
    }
    const stripped = new Uint8Array(ASCII);
    for (const code of codes) stripped[code] = 1;
    const set = characters === undefined ? 0 : batch.storeBytes(stripped);
    const text = compiler.compile(argumentOf(call, 0));
    return addColumn(compiler, "string", (out, rows) =>
      batch.kernels.call.trimStrings(text.vector, set, ends, out, rows),
    );
  };

function compileSplit(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const separator = new TextEncoder().encode(constantOf(call.arguments[1]));
  const number = positionOf(call.arguments[2]);
  if (separator.length === 0 || number === undefined) return compileMemoized(compiler, call);
  const stored = batch.storeBytes(separator);
  const text = compiler.compile(argumentOf(call, 0));
  return addColumn(compiler, "string", (out, rows) =>
    batch.kernels.call.splitStrings(text.vector, stored, separator.length, number, out, rows),
  );
}

/** Repairs invalid UTF-8 first, because the search string may contain U+FFFD. */
function compileReplace(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [part, other] = call.arguments.slice(1).map(constantOf);
  if (part === undefined || part === "" || other === undefined) return compileMemoized(compiler, call);
  const [from, to] = [part, other].map((text) => new TextEncoder().encode(text)) as [Uint8Array, Uint8Array];
  const [storedFrom, storedTo] = [from, to].map((bytes) => batch.storeBytes(bytes)) as [number, number];
  const text = repaired(compiler, compiler.compile(argumentOf(call, 0)));
  const buffer = new ScratchBuffer(batch);
  const { call: kernels } = batch.kernels;
  return addColumn(compiler, "string", (out, rows) => {
    const growth = to.length - from.length;
    const added =
      growth > 0 ? Number(kernels.countOccurrences(text.vector, storedFrom, from.length, rows)) * growth : 0;
    const bytes = Number(kernels.stringBytes(text.vector, rows)) + added;
    checkStringLength("replace", bytes, rows);
    const target = buffer.take(bytes);
    kernels.replaceOccurrences(text.vector, storedFrom, from.length, storedTo, to.length, target, out, rows);
  });
}

const DROPPED = 0xff;

/** The kernel handles only ASCII mappings. Others fall back to memoized evaluation. */
function compileTranslate(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [from, to] = call.arguments.slice(1).map(constantOf);
  if (from === undefined || to === undefined || !/^[\0-\x7f]*$/.test(from + to)) {
    return compileMemoized(compiler, call);
  }
  const map = Uint8Array.from({ length: ASCII }, (_, code) => code);
  // The first occurrence of a character takes precedence.
  for (let position = from.length - 1; position >= 0; position -= 1) {
    map[from.charCodeAt(position)] = position < to.length ? to.charCodeAt(position) : DROPPED;
  }
  const stored = batch.storeBytes(map);
  const text = compiler.compile(argumentOf(call, 0));
  const { translateStrings } = batch.kernels.call;
  return rewrittenColumn(
    compiler,
    text,
    (bytes) => bytes + 1,
    (column, target, out, rows) => translateStrings(column, stored, target, out, rows),
  );
}

function compileStrpos(compiler: Compilation, call: CallExpression): Column {
  const text = repaired(compiler, compiler.compile(argumentOf(call, 0)));
  const part = repaired(compiler, compiler.compile(argumentOf(call, 1)));
  return addColumn(compiler, "i64", (out, rows) =>
    compiler.batch.kernels.call.locateStrings(text.vector, part.vector, out, rows),
  );
}

type Bounds = readonly [from: number, to: number];

/**
 * Compiles a function as a slice of code points. `boundsOf` returns undefined if the call cannot be expressed as a
 * slice.
 */
const slicing =
  (boundsOf: (first: number, second?: number) => Bounds | undefined): CallCompiler =>
  (compiler, call) => {
    const [first, second] = call.arguments.slice(1).map(positionOf);
    const isConstant = first !== undefined && (second !== undefined || call.arguments.length < 3);
    const bounds = isConstant ? boundsOf(first, second) : undefined;
    if (bounds === undefined) return compileMemoized(compiler, call);
    return sliceColumn(compiler, compiler.compile(argumentOf(call, 0)), ...bounds);
  };

const leftBounds = (count: number): Bounds => [0, count];

const rightBounds = (count: number): Bounds => (count === 0 ? [0, 0] : [-count, END]);

/** As in DuckDB, start 0 is the position before the first character, and a negative start counts from the end. */
function substringBounds(start: number, length?: number): Bounds | undefined {
  if (length === undefined) return [start > 0 ? start - 1 : start, END];
  if (length < 0) return undefined;
  if (start > 0) return [start - 1, start - 1 + length];
  if (start === 0) return [0, Math.max(0, length - 1)];
  return [start, start + length >= 0 ? END : start + length];
}

function compileReverse(compiler: Compilation, call: CallExpression): Column {
  const { reverseStrings } = compiler.batch.kernels.call;
  const text = compiler.compile(argumentOf(call, 0));
  return writtenColumn(compiler, text, (bytes) => MAX_REVERSED_BYTES * bytes, reverseStrings);
}

/** `concat` treats NULL as an empty string. */
function compileConcat(compiler: Compilation, call: CallExpression): Column {
  const parts = call.arguments.map((part) => callOf("coalesce", "string", part, textOf("")));
  return compiler.compile(parts.reduce((joined, part) => callOf("join", "string", joined, part)));
}

export const SUBSTRINGS: Readonly<Record<string, CallCompiler>> = {
  trim: trimming(3),
  ltrim: trimming(1),
  rtrim: trimming(2),
  split_part: compileSplit,
  left: slicing(leftBounds),
  right: slicing(rightBounds),
  substring: slicing(substringBounds),
  reverse: compileReverse,
  replace: compileReplace,
  translate: compileTranslate,
  strpos: compileStrpos,
  strlen: textKernel("countBytes", "i64"),
  concat: compileConcat,
};
