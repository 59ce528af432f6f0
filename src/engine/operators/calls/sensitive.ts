/** Compiles `sensitive_kinds`, which runs the detectors of masks without changing the text. */

import { MASK_KINDS } from "../../../job/masks.js";
import type { Column } from "../../batches/batch.js";
import { storeMaskSettings, workspaceBytes } from "../../kernels/masking/mask-tables.js";
import { kindsText } from "../../kernels/masking/masker.js";
import type { CallExpression } from "../../plan.js";
import { argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";

const PIECE_BYTES = 256 * 1024;

function compileSensitiveKinds(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const { memory, call: kernels } = batch.kernels;
  const texts = compiler.compile(argumentOf(call, 0));
  const { settings, names, workspace } = batch.shared("sensitive_kinds", () => ({
    settings: storeMaskSettings(memory, MASK_KINDS.join()),
    names: batch.storeSpans(Array.from({ length: 2 ** MASK_KINDS.length }, (_, bits) => Buffer.from(kindsText(bits)))),
    workspace: memory.allocate(workspaceBytes(PIECE_BYTES)).address,
  }));
  const out = { ...batch.newColumn("string"), isInterned: true };
  compiler.addStep((rows) =>
    kernels.findSensitive(texts.vector, settings, names, workspace, PIECE_BYTES, out.vector, rows),
  );
  return out;
}

export const SENSITIVE: Readonly<Record<string, CallCompiler>> = { sensitive_kinds: compileSensitiveKinds };
