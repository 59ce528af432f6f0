/** Compiles URL functions and string hashes. */

import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { LOAD_SLACK_BYTES, SPAN_BYTES, VECTOR } from "../../kernels/layout.js";
import type { CallExpression } from "../../plan.js";
import { argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";
import { compileMemoized } from "./memoized.js";
import { rewrittenColumn, textAt, textKernel, writtenColumn } from "./text-columns.js";

/** Maximum expansion of a route: `7` becomes `:id`. */
const MAX_GROWTH = 3;

function compileRoute(compiler: Compilation, call: CallExpression): Column {
  const { urlRoutes } = compiler.batch.kernels.call;
  const url = compiler.compile(argumentOf(call, 0));
  return rewrittenColumn(compiler, url, (bytes, rows) => MAX_GROWTH * bytes + rows + LOAD_SLACK_BYTES, urlRoutes);
}

const sameSize = (bytes: number): number => bytes;

function compileParameter(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [url, name] = [argumentOf(call, 0), argumentOf(call, 1)];
  if (name.kind !== "literal" || name.value === null) return compileMemoized(compiler, call);
  const nameBytes = new TextEncoder().encode(String(name.value));
  const stored = batch.storeBytes(nameBytes);
  const { urlParameters } = batch.kernels.call;
  return rewrittenColumn(compiler, compiler.compile(url), sameSize, (text, target, out, rows) =>
    urlParameters(text, stored, nameBytes.length, target, out, rows),
  );
}

const compileDecoded: CallCompiler = (compiler, call) =>
  rewrittenColumn(compiler, compiler.compile(argumentOf(call, 0)), sameSize, compiler.batch.kernels.call.decodeUrls);

/** Length of an MD5 digest in hexadecimal. */
const DIGEST_BYTES = 32;

const compileDigest: CallCompiler = (compiler, call) => {
  const { digestStrings } = compiler.batch.kernels.call;
  const text = compiler.compile(argumentOf(call, 0));
  return rewrittenColumn(compiler, text, (_, rows) => DIGEST_BYTES * rows, digestStrings);
};

function compileHost(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  // No repair step is needed: `lowerRows` decodes non-ASCII hosts, which also replaces invalid UTF-8.
  const url = compiler.compile(argumentOf(call, 0));
  const out = batch.newColumn("string");
  const [buffer, lowered] = [new ScratchBuffer(batch), new ScratchBuffer(batch)];
  const fallback = batch.newList();
  compiler.addStep((rows) => {
    const target = buffer.take(Number(batch.kernels.call.stringBytes(url.vector, rows)));
    const count = batch.kernels.call.urlHosts(url.vector, target, out.vector, fallback, rows);
    if (count > 0) lowerRows(batch, out, fallback, count, lowered);
  });
  return out;
}

/** Lowercases the listed rows in JavaScript, which handles non-ASCII letters. */
function lowerRows({ kernels }: Batch, column: Column, list: Address, count: number, buffer: ScratchBuffer): void {
  const spanOf = (index: number): Address => {
    const { view } = kernels.memory;
    return view.getUint32(column.vector + VECTOR.values, true) + view.getUint32(list + index * 4, true) * SPAN_BYTES;
  };
  const rows = new Uint32Array(kernels.memory.bytes.buffer, list, count);
  const texts = Array.from(rows, (row) => Buffer.from(textAt(kernels.memory, column, row).toLowerCase()));
  let top = buffer.take(texts.reduce((sum, { length }) => sum + length, 0));
  for (const [index, text] of texts.entries()) {
    const { bytes, view } = kernels.memory;
    bytes.set(text, top);
    view.setUint32(spanOf(index), top, true);
    view.setUint32(spanOf(index) + 4, text.length, true);
    top += text.length;
  }
}

/** Invalid UTF-8 is not repaired first, because most strings have no escapes and are not copied. */
function compileUnescaped(compiler: Compilation, call: CallExpression): Column {
  const text = compiler.compile(argumentOf(call, 0));
  return writtenColumn(compiler, text, sameSize, compiler.batch.kernels.call.decodeEscapes);
}

export const URLS: Readonly<Record<string, CallCompiler>> = {
  url_host: compileHost,
  url_route: compileRoute,
  url_path: textKernel("urlPaths", "string"),
  url_param: compileParameter,
  url_decode: compileDecoded,
  decode_escapes: compileUnescaped,
  hash: textKernel("hashStrings", "i64"),
  md5: compileDigest,
};
