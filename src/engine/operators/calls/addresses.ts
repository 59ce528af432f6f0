/** Compiles `ip_prefix`. A kernel handles IPv4, and other addresses fall back to a memoized call. */

import type { Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { CallExpression } from "../../plan.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";
import { compileMemoized, compileWithRest } from "./memoized.js";

const V4_BITS = 32;
const DEFAULT_V4_BITS = 24;
/** Maximum size of an IPv4 network as the kernel writes it. */
const MAX_NETWORK_BYTES = 20;

function compileNetwork(compiler: Compilation, call: CallExpression): Column {
  const [address, bitsArgument] = call.arguments;
  const given = bitsArgument?.kind === "literal" && bitsArgument.value !== null ? Number(bitsArgument.value) : -1;
  const bits = Math.min(V4_BITS, bitsArgument === undefined ? DEFAULT_V4_BITS : given);
  if (address?.kind === "literal" || bits < 0) return compileMemoized(compiler, call);
  const { batch } = compiler;
  const { call: kernels } = batch.kernels;
  const text = compiler.compile(argumentOf(call, 0));
  const buffer = new ScratchBuffer(batch);
  return compileWithRest(compiler, call, (out, rest, rows) => {
    const target = buffer.take((rows + 1) * MAX_NETWORK_BYTES);
    return kernels.writeNetworks(text.vector, batch.live, bits, target, out, rest, rows);
  });
}

function compileWithoutPort(compiler: Compilation, call: CallExpression): Column {
  const { call: kernels } = compiler.batch.kernels;
  const text = compiler.compile(argumentOf(call, 0)).vector;
  return addColumn(compiler, "string", (out, rows) => {
    kernels.coalesceWide(text, text, out, rows);
    kernels.stripHostNames(out, rows);
    kernels.stripPorts(out, rows);
  });
}

export const ADDRESSES: Readonly<Record<string, CallCompiler>> = {
  ip_prefix: compileNetwork,
  without_port: compileWithoutPort,
};
