/** Compiles a derivation that has no kernel to a loop over the live rows. */

import type { Column } from "../../batches/batch.js";
import type { Step } from "../../batches/step.js";
import { VECTOR } from "../../kernels/layout.js";
import type { HostDerivation } from "../model/host-derivation.js";
import type { FieldContext } from "./field-context.js";
import { deriveOnHost } from "./host-derivations.js";

const CELL_BYTES = 8;

export function hostDerivationStep(context: FieldContext, derivation: HostDerivation): Step {
  const { kernels, live } = context.batch;
  const { memory } = kernels;
  const [from, other] = [context.columnOf(derivation.from), context.columnOf(derivation.other)];
  const out = context.newColumn(derivation.field, derivation.kind === "time-in-zone" ? "timestamp" : "string");
  const buffer = context.newBuffer();
  const partOf = ({ vector }: Column, part: number): number => memory.view.getUint32(vector + part, true);
  const textAt = (column: Column, row: number): string | null => {
    if (memory.bytes[partOf(column, VECTOR.nulls) + row] !== 0) return null;
    const cell = partOf(column, VECTOR.values) + row * CELL_BYTES;
    const { view } = memory;
    return Buffer.from(view.buffer, view.getUint32(cell, true), view.getUint32(cell + 4, true)).toString("latin1");
  };
  return (rows) => {
    const results = Array.from({ length: rows }, (_, row) =>
      memory.bytes[live + row] === 0 ? null : deriveOnHost(derivation, textAt(from, row), textAt(other, row)),
    );
    let end = buffer.take(
      results.reduce((sum: number, value) => sum + (typeof value === "string" ? value.length : 0), 0),
    );
    // Taking the buffer may have grown the memory.
    const { view, bytes } = memory;
    const text = Buffer.from(view.buffer);
    const [values, nulls] = [partOf(out, VECTOR.values), partOf(out, VECTOR.nulls)];
    for (const [row, value] of results.entries()) {
      const cell = values + row * CELL_BYTES;
      bytes[nulls + row] = Number(value === null);
      if (typeof value !== "string") {
        view.setBigInt64(cell, value ?? 0n, true);
        continue;
      }
      view.setUint32(cell, end, true);
      view.setUint32(cell + 4, value.length, true);
      end += text.write(value, end, value.length, "latin1");
    }
  };
}
