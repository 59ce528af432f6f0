/** Compiles `ip_prefix`. A kernel handles IPv4, and other addresses fall back to a memoized call. */

import type { CallExpression } from "../../plan.js";
import type { Column } from "../batch.js";
import { BatchRoom } from "./batch-room.js";
import { argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";
import { compileRemembered } from "./remembered.js";

const V4_BITS = 32;
const USUAL_V4_BITS = 24;
/** Maximum size of an IPv4 network as the kernel writes it. */
const MAX_NETWORK_BYTES = 20;

function compileNetwork(compiler: Compilation, call: CallExpression): Column {
  const [address, written] = call.arguments;
  const given = written?.kind === "literal" && written.value !== null ? Number(written.value) : -1;
  const bits = Math.min(V4_BITS, written === undefined ? USUAL_V4_BITS : given);
  if (address?.kind === "literal" || bits < 0) return compileRemembered(compiler, call);
  const { batch } = compiler;
  const { call: kernels } = batch.kernels;
  const text = compiler.compile(argumentOf(call, 0));
  const [out, others] = [batch.newColumn("string"), batch.newColumn("string")];
  const room = new BatchRoom(batch);
  let otherRows = 0;
  compiler.addStep((rows) => {
    const target = room.take((rows + 1) * MAX_NETWORK_BYTES);
    otherRows = kernels.writeNetworks(text.vector, batch.live, bits, target, out.vector, others.vector, rows);
  });
  const rest = compileRemembered(
    {
      batch,
      compile: () => others,
      addStep: (step) => compiler.addStep((rows, failures) => (otherRows === 0 ? undefined : step(rows, failures))),
    },
    call,
  );
  compiler.addStep((rows) => {
    if (otherRows > 0) kernels.coalesceWide(out.vector, rest.vector, out.vector, rows);
  });
  return out;
}

export const ADDRESSES: Readonly<Record<string, CallCompiler>> = { ip_prefix: compileNetwork };
